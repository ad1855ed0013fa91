/** File ranges on real sockets and files. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  closeSync,
  ftruncateSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, TLSSocket } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadPackage } from '../../../../src/base/load-package.ts';
import {
  LARGE_COPY_BYTES,
  SMALL_COPY_BYTES,
} from '../../../../src/broker/connections/memory-limits.ts';
import { processDescriptors } from '../../../../src/broker/runtime/descriptor-budget.ts';
import {
  HAS_LINUX_CALLS,
  type LinuxCalls,
  loadLinuxCalls,
} from '../../../../src/broker/runtime/net/linux-calls.ts';
import { descriptorOf } from '../../../../src/broker/runtime/net/send-queue.ts';
import { ServerConnection } from '../../../../src/broker/runtime/net/server-connection.ts';
import { SocketSendfile } from '../../../../src/broker/runtime/net/socket-sendfile.ts';
import { startBroker } from '../../../../src/index.ts';
import { FileRange } from '../../../../src/protocol/file-range.ts';
import { batchesOf, batchOf, fetchRequest, produceRequest } from '../../../simulator/topics.ts';
import { createTopicOverTcp } from '../../../support/create-topic.ts';
import { TcpClient } from '../../../support/tcp-client.ts';
import { CapturingLogger } from '../../log/store.ts';
import { listenerContext, readFile } from './listener-context.ts';

const MIB = 1024 * 1024;
/** More than the kernel buffers for a connection whose peer does not read. */
const CONTENT = randomBytes(12 * MIB);
const ID = 7;
const KEYSTORES = fileURLToPath(new URL('../../../fixtures/keystores', import.meta.url));

const refuseLoad = () => expect.fail('read ahead');

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-sendfile-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Serves one connection, whose client reads nothing until `receive` is called. */
async function serve(load: () => LinuxCalls = loadLinuxCalls) {
  const file = { handle: openSync(join(newDirectory(), 'segment'), 'w+') };
  writeSync(file.handle, CONTENT);
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  const [closed, clientClosed] = [socket, client].map(
    (it) => new Promise((resolve) => it.on('error', () => {}).on('close', resolve)),
  );
  const logger = new CapturingLogger();
  const connections = new Map<number, ServerConnection>();
  const sendfile = new SocketSendfile(connections, logger, load, readFile);
  const onDrained = (): boolean => connection.unsentBytes === 0 && socket.emit('empty');
  const context = listenerContext({ onDrained }, { ranges: sendfile });
  const { budget } = context;
  const connection: ServerConnection = new ServerConnection(ID, socket, context);
  connections.set(ID, connection);
  sendfile.prepare(CONTENT.length);
  onTestFinished(async () => {
    client.destroy();
    socket.destroy();
    server.close();
    await closed;
    closeSync(file.handle);
    expect([sendfile.holds(file), budget.usage.responseBytes]).toEqual([false, 0]);
    expect(processDescriptors().sendingCount).toBe(0);
  });
  const receive = async (): Promise<Buffer> => {
    const chunks: Buffer[] = [];
    client.on('data', (chunk) => chunks.push(chunk));
    await clientClosed;
    return Buffer.concat(chunks);
  };
  const whole = new FileRange(file, 0, CONTENT.length);
  return {
    file,
    whole,
    client,
    socket,
    connection,
    sendfile,
    logger,
    closed,
    receive,
    budget,
  };
}

function expectIncomplete(received: Buffer): void {
  expect(received.length).toBeLessThan(CONTENT.length);
  expect(received.equals(CONTENT.subarray(0, received.length))).toBe(true);
}

describe('a broker with a data directory', () => {
  /** Produces and fetches 10 MB. Returns the bytes that the broker has sent with `sendfile`. */
  async function readBack(configs: Record<string, string>, open = TcpClient.open): Promise<number> {
    const config = { ...configs, 'odradek.tail.bytes': String(MIB) };
    const broker = await startBroker({ port: 0, adminPort: 0, dataDir: newDirectory(), config });
    onTestFinished(() => broker.stop());
    const client = await open(broker.listeners[0]!.port);
    await createTopicOverTcp(client, 't');
    const values = Array.from({ length: 30 }, (_, i) => `${i},`.repeat(120_000));
    for (const value of values)
      await client.request('Produce', 9, produceRequest('t', 0, batchOf([value])));
    const read: string[] = [];
    while (read.length < values.length) {
      const { responses } = await client.request(
        'Fetch',
        12,
        fetchRequest('t', 0, read.length, { maxBytes: MIB }),
      );
      for (const { records } of batchesOf(responses[0]!.partitions[0]!))
        read.push(String(records[0]!.value));
    }
    await client.close();
    expect(read.every((value, i) => value === values[i])).toBe(true);
    const metrics = await (await fetch(`${broker.adminUrl}/metrics`)).text();
    return Number(/^odradek_sendfile_bytes_total (\d+)/m.exec(metrics)![1]);
  }

  it.each([true, false])('serves the same records with odradek.sendfile=%s', async (isOn) => {
    const sentBytes = await readBack({ 'odradek.sendfile': String(isOn) });
    expect(sentBytes > 0).toBe(isOn && HAS_LINUX_CALLS);
  });

  it('serves file ranges over TLS, without sendfile', async () => {
    const read = vi.spyOn(SocketSendfile.prototype, 'read');
    onTestFinished(() => read.mockRestore());
    const configs = {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': join(KEYSTORES, 'broker.p12'),
      'ssl.keystore.password': 'store-secret',
      'ssl.keystore.type': 'PKCS12',
    };
    const ca = readFileSync(join(KEYSTORES, 'ca.pem'));
    const sentBytes = await readBack(configs, (port) =>
      TcpClient.over(connectTls({ port, host: '127.0.0.1', ca }), 'secureConnect'),
    );
    expect([sentBytes, read.mock.calls.length > 0]).toEqual([0, HAS_LINUX_CALLS]);
  });
});

describe('without the native package', () => {
  it('the port gives no ranges, and reports that once', async () => {
    const { sendfile, logger } = await serve(() => loadPackage('./not-installed') as LinuxCalls);
    expect([sendfile.prepare(MIB), sendfile.accepts(ID)]).toEqual([false, false]);
    expect(logger.lines).toEqual([
      expect.stringMatching(/^info sendfile is unavailable.*not-installed'$/),
    ]);
  });

  it('the package is not loaded for the first megabytes', () => {
    const logger = new CapturingLogger();
    const sendfile = new SocketSendfile(new Map(), logger, () => expect.fail('loaded'), readFile);
    expect([sendfile.prepare(MIB), logger.lines]).toEqual([false, []]);
  });
});

describe('a connection that copies its ranges', () => {
  it('copies large pieces once its client has proved to read, within the budget', async () => {
    const { whole, connection, budget, client, closed } = await serve(() => {
      throw new Error('not installed');
    });
    const other = { writtenBytes: 0, isController: false, evict: () => {} };
    const sendAll = async (): Promise<number> => {
      connection.enqueue([whole]);
      await expect.poll(() => connection.unsentBytes).toBe(0);
      return connection.copyBytes;
    };
    client.resume();
    expect(await sendAll()).toBe(SMALL_COPY_BYTES);
    budget.reserveLargeCopies(other);
    expect(await sendAll()).toBe(SMALL_COPY_BYTES);
    budget.releaseLargeCopies(other);
    expect(await sendAll()).toBe(LARGE_COPY_BYTES);
    client.destroy();
    await closed;
    expect(budget.reserveLargeCopies(other)).toBe(LARGE_COPY_BYTES);
  });

  it('does not share the buffer of a piece that its client has not taken yet', async () => {
    const missing = (): never => expect.fail('not installed');
    const [slow, fast] = [await serve(missing), await serve(missing)];
    slow.connection.enqueue([slow.whole]);
    fast.connection.enqueue([fast.whole]);
    for (const { connection, receive } of [fast, slow]) {
      connection.close();
      expect((await receive()).equals(CONTENT)).toBe(true);
    }
  });
});

describe('a disk that makes sendfile wait', () => {
  function waitForDisk(): number {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
    return MIB;
  }

  /** Returns what the port reports about the page cache before a slow transfer, and for the reads after it. */
  function reportsAround(isCached: boolean | null): (boolean | null)[] {
    const file = { handle: 0 };
    const calls = { sendfile: waitForDisk, isCached: () => isCached, load: refuseLoad };
    const sendfile = new SocketSendfile(new Map(), new CapturingLogger(), () => calls, readFile);
    sendfile.prepare(CONTENT.length);
    const before = sendfile.isCached(file, 0, MIB);
    sendfile.transfer(0, file, 0, MIB);
    return [before, ...Array.from({ length: 17 }, () => sendfile.isCached(file, 0, MIB))];
  }

  it('without cachestat, the next reads are copied before sendfile is tried again', () => {
    expect(reportsAround(null)).toEqual([null, ...new Array(16).fill(false), null]);
  });

  it('slow reads for TLS connections have the same effect, once they add up to a megabyte', () => {
    const file = { handle: 0 };
    const calls = {
      sendfile: () => expect.fail('transferred'),
      isCached: () => null,
      load: refuseLoad,
    };
    const read = () => waitForDisk() / 2;
    const sendfile = new SocketSendfile(new Map(), new CapturingLogger(), () => calls, read);
    sendfile.prepare(CONTENT.length);
    const reportAfterRead = (): boolean | null => {
      sendfile.read(file, 0, Buffer.alloc(MIB / 2));
      return sendfile.isCached(file, 0, MIB);
    };
    expect([reportAfterRead(), reportAfterRead()]).toEqual([null, false]);
  });

  it('with cachestat, the kernel alone decides', () => {
    expect(reportsAround(true)).not.toContain(false);
  });
});

if (HAS_LINUX_CALLS) {
  describe('sendfile on a socket', () => {
    it('buffers and ranges reach a slow reader in order, before the connection closes', async () => {
      const { file, whole, connection, sendfile, receive, budget } = await serve();
      const [head, middle, tail] = [Buffer.from('head'), randomBytes(MIB), Buffer.from('tail')];
      connection.send([CONTENT]);
      sendfile.send(ID, [
        head,
        whole,
        middle,
        new FileRange(file, 5, 1),
        new FileRange(file, 3, MIB),
      ]);
      connection.send([tail]);
      const ranges = [CONTENT.subarray(5, 6), CONTENT.subarray(3, 3 + MIB)];
      const expected = Buffer.concat([CONTENT, head, CONTENT, middle, ...ranges, tail]);
      const { bytesWritten, writableLength } = connection.socket;
      expect(connection.unsentBytes).toBe(expected.length - (bytesWritten - writableLength));
      expect([sendfile.holds(file), budget.holds(middle.buffer)]).toEqual([true, true]);
      connection.close();
      expect((await receive()).equals(expected)).toBe(true);
      expect(sendfile.sentBytes).toBeGreaterThan(CONTENT.length);
    });

    it('a connection reports that it has drained after its last range', async () => {
      const { file, whole, client, socket, connection, sendfile } = await serve();
      sendfile.send(ID, [whole]);
      expect(connection.unsentBytes).toBeGreaterThan(0);
      client.resume();
      await once(socket, 'empty');
      expect(sendfile.holds(file)).toBe(false);
    });

    it('a truncation after a revocation changes no byte that the reader gets', async () => {
      const { file, whole, sendfile, receive } = await serve();
      sendfile.send(ID, [whole]);
      // This page is in the socket's send buffer, where a truncation fills it with zeros.
      const sizeBytes = sendfile.sentBytes - 100;
      sendfile.revoke(file);
      expect(sendfile.holds(file)).toBe(false);
      ftruncateSync(file.handle, sizeBytes);
      expectIncomplete(await receive());
    });

    it('a revocation affects only connections that were given the file', async () => {
      const { file, socket, sendfile } = await serve();
      sendfile.send(ID, [new FileRange(file, 0, 10)]);
      sendfile.revoke({ handle: file.handle });
      expect([sendfile.holds(file), socket.destroyed]).toEqual([false, false]);
      sendfile.revoke(file);
      expect(socket.destroyed).toBe(true);
    });

    it.each(['resetAndDestroy', 'end'] as const)('a peer may %s during a range', async (how) => {
      const { whole, client, sendfile, logger, closed } = await serve();
      sendfile.send(ID, [whole]);
      client[how]().resume();
      await closed;
      expect(logger.lines).toEqual([]);
    });

    it('a file that another program has truncated closes the connection', async () => {
      const { file, whole, sendfile, logger, receive } = await serve();
      ftruncateSync(file.handle, MIB);
      sendfile.send(ID, [whole]);
      expectIncomplete(await receive());
      expect(logger.lines).toEqual([expect.stringMatching(/^warn sendfile failed.*shorter/)]);
    });

    it('a range is copied if the file system refuses the call', async () => {
      const calls = {
        sendfile: () => -constants.errno.EINVAL,
        isCached: () => null,
        load: refuseLoad,
      };
      const { file, connection, sendfile, logger, receive } = await serve(() => calls);
      sendfile.send(ID, [new FileRange(file, 1, MIB)]);
      expect(sendfile.accepts(ID)).toBe(false);
      connection.close();
      expect((await receive()).equals(CONTENT.subarray(1, 1 + MIB))).toBe(true);
      expect(logger.lines).toEqual([expect.stringMatching(/^warn sendfile failed.*EINVAL/)]);
    });

    it('pages that are not in the page cache are detected', async () => {
      const { file } = await serve();
      ftruncateSync(file.handle, 2 * CONTENT.length);
      const { isCached } = loadLinuxCalls();
      const results = [
        isCached(file.handle, 4000, MIB),
        isCached(file.handle, CONTENT.length - 1, 2),
      ];
      // A kernel without cachestat reports nothing.
      expect(results).toEqual(results[0] === null ? [null, null] : [true, false]);
    });

    it('Node exposes the descriptor of a socket, and that of a TLS socket is not used', async () => {
      const { client, sendfile } = await serve();
      expect(sendfile.accepts(ID)).toBe(true);
      const secure = new TLSSocket(client).on('error', () => {});
      expect(descriptorOf(secure)).toBe(-1);
      secure.destroy();
    });
  });
}
