/** A single connection to servers that respond in unusual ways. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { ZERO_UUID } from '../../src/base/uuid.ts';
import { Connection } from '../../src/client/connection.ts';
import { FrameSplitter } from '../../src/platform/net/frame-splitter.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { apiVersions, apiVersionsApi } from '../../src/protocol/generated/api-versions.ts';
import { listGroups } from '../../src/protocol/generated/list-groups.ts';
import { type ProduceRequest, produce } from '../../src/protocol/generated/produce.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';

const HOST = '127.0.0.1';
const FRAME_BYTES_MAX = 0x7fff_ffff;

const servers: Server[] = [];
const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});

/** Starts a server and resolves to its port. `answer` writes each response after its length prefix. */
async function serve(answer: (writer: WireWriter, request: Buffer) => void): Promise<number> {
  const server = createServer((socket) => {
    const splitter = new FrameSplitter(FRAME_BYTES_MAX, (request) => {
      const writer = new WireWriter();
      writer.beginFrame();
      answer(writer, request);
      for (const chunk of writer.endFrame()) socket.write(chunk);
    });
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => splitter.push(chunk));
  });
  servers.push(server);
  server.listen(0, HOST);
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** Responds like a broker whose highest ApiVersions version is `maxVersion`. */
function writeVersions(writer: WireWriter, request: Buffer, maxVersion: number): void {
  const asked = request.readInt16BE(2);
  const isKnown = asked <= maxVersion;
  const own = { apiKey: apiVersionsApi.key, minVersion: 0, maxVersion };
  const others = [
    { apiKey: listGroups.key, minVersion: 0, maxVersion: 2 },
    { apiKey: produce.key, minVersion: 3, maxVersion: 9 },
  ];
  const response = {
    errorCode: isKnown ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: isKnown ? [own, ...others] : [own],
    throttleTimeMs: 0,
    supportedFeatures: [],
    finalizedFeaturesEpoch: -1,
    finalizedFeatures: [],
    zkMigrationReady: false,
  };
  writer.int32(request.readInt32BE(4));
  apiVersionsApi.write(writer, response, isKnown ? asked : 0);
}

it.each([0, 3])(
  'connects to a broker whose highest ApiVersions version is %i',
  async (maxVersion) => {
    const port = await serve((writer, request) => writeVersions(writer, request, maxVersion));
    const connection = await Connection.open(HOST, port);
    expect(connection.versionOf(listGroups)).toBe(2);
    connection.close();
  },
);

it('rejects the pending request on a response with another correlation id', async () => {
  const port = await serve((writer, request) => writer.int32(request.readInt32BE(4) + 1));
  await expect(Connection.open(HOST, port)).rejects.toThrow(
    'sent a response with an unexpected correlation id',
  );
});

it('closes the connection if the ApiVersions response is malformed', async () => {
  const port = await serve((writer, request) => writer.int32(request.readInt32BE(4)));
  const refused = expect(Connection.open(HOST, port)).rejects.toThrow();
  const [socket] = (await once(servers[0]!, 'connection')) as [Socket];
  const ended = once(socket, 'end');
  await refused;
  await ended;
});

it('sends the next request after one that cannot be encoded', async () => {
  const port = await serve((writer, request) => writeVersions(writer, request, 4));
  const connection = await Connection.open(HOST, port);
  const nameless = { ...largeRequest(), topicData: undefined as never };
  await expect(connection.request(produce, nameless)).rejects.toThrow(TypeError);
  await expect(connection.send(produce, nameless)).rejects.toThrow(TypeError);
  const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };
  expect((await connection.request(apiVersions, request)).apiKeys).not.toEqual([]);
  connection.close();
});

/** Returns a request that is larger than the socket buffers. */
function largeRequest(): ProduceRequest {
  const partitionData = [{ index: 0, records: Buffer.alloc(64 * 1024 * 1024) }];
  const topicData = [{ name: 'orders', topicId: ZERO_UUID, partitionData }];
  return { transactionalId: null, acks: 0, timeoutMs: 30_000, topicData };
}

it('times out on a broker that stops reading a request, even after an idle period', async () => {
  const port = await serve((writer, request) => writeVersions(writer, request, 4));
  const socket = connect(port, HOST);
  const connection = await Connection.open(HOST, port, {
    connect: () => socket,
    readyEvent: 'connect',
    problemOf: () => null,
    answerTimeoutMs: 50,
  });
  await once(socket, 'timeout');
  sockets[0]!.pause();
  const asked = connection.request(produce, largeRequest());
  await expect(asked).rejects.toThrow('has not responded for 0.05 s');
});

it('applies backpressure to requests without a response', async () => {
  const port = await serve((writer, request) => writeVersions(writer, request, 4));
  const connection = await Connection.open(HOST, port);
  const [broker] = sockets;
  broker!.pause();
  const events: string[] = [];
  const sent = connection.send(produce, largeRequest()).then(() => events.push('sent'));
  await new Promise(setImmediate);
  events.push('read');
  broker!.resume();
  await sent;
  expect(events).toEqual(['read', 'sent']);
});

it.each([
  [
    'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED',
    'tlsv13 alert certificate required',
    'client certificate required: set ssl.keystore.location',
  ],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'tlsv1 alert unknown ca', 'failed: tlsv1 alert unknown ca'],
])('explains %s, which TLS 1.3 sends after the handshake', async (code, reason, message) => {
  const alert = Object.assign(new Error('800C:error:0A00045C:SSL routines'), { code, reason });
  let client: Socket;
  const port = await serve(() => client.destroy(alert));
  const opening = Connection.open(HOST, port, undefined, undefined, (socket) => {
    client = socket;
  });
  await expect(opening).rejects.toThrow(message);
});
