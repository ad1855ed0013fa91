/** A busy broker reads a client's last write, its close and the request for the audit in one turn of the event loop. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { TestingClient } from '../../../src/testing/api/testing-client.ts';
import { encodeRequest } from '../../simulator/messages.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { framed, TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { brokerWithApi } from '../launch-with-api.ts';

it.each([
  ['at once', {}],
  ['after an fsync', { 'log.flush.interval.messages': '1' }],
])('the audit has the missing flush if the broker acknowledges %s', async (_, configs) => {
  const overrides = new Map<string, string>(Object.entries({ ...POSTPONED_RETENTION, ...configs }));
  const dataDir = temporaryDirectory();
  const broker = await brokerWithApi({ overrides, memory: false, dataDir });
  onTestFinished(() => broker.stop());
  const job = await TcpClient.open(broker.listeners[0]!.port, '127.0.0.1', 'job');
  await createTopicOverTcp(job, 'orders');
  const write = () =>
    job.request('Produce', PRODUCE_BY_NAME, produceRequest('orders', 0, batchOf(['a'])));
  await write();
  const { host, hostname, port } = new URL(broker.adminUrl!);
  const http = connect(Number(port), hostname);
  await once(http, 'connect');
  const body = {
    seed: 0,
    kind: 'slowAck',
    targets: [{ name: 'orders job', position: 1 }],
  } as const;
  await new TestingClient(broker.adminUrl!).call('POST /testing/chaos', { body });

  const ended = Promise.all([expect(write()).rejects.toThrow(), job.close()]);
  http.write(`GET /testing/audit HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  expect(await text(http)).toContain('"kind":"notFlushed"');
  await ended;
});

/** Reads the audit while a producer sends a request with `acks=0` in each turn, as the broker sees a socket's backlog. */
async function auditBeside(requestCount: number) {
  const broker = await brokerWithApi({ overrides: new Map(Object.entries(POSTPONED_RETENTION)) });
  onTestFinished(() => broker.stop());
  const { port } = broker.listeners[0]!;
  const admin = await TcpClient.open(port);
  await createTopicOverTcp(admin, 'orders');
  await admin.close();
  const api = new TestingClient(broker.adminUrl!);
  const read = () => api.call('GET /testing/audit');
  await read();
  const job = connect({ port, host: '127.0.0.1', noDelay: true });
  await once(job, 'connect');
  const request = produceRequest('orders', 0, batchOf(['a']), 0);
  const frame = framed(encodeRequest('Produce', PRODUCE_BY_NAME, request, 1, 'job'));
  let isRead = false;
  const report = read().finally(() => {
    isRead = true;
  });
  for (let i = 0; i < requestCount && !isRead; i++) {
    job.write(frame);
    await setImmediate();
  }
  await once(job.end(), 'close');
  return { report: await report, read };
}

it("the audit waits for the backlog of a client's requests", async () => {
  expect((await auditBeside(400)).report).toMatchObject({ producedRecords: 400, gaps: [] });
});

it('the audit says that it is incomplete while the requests do not end', async () => {
  const { report, read } = await auditBeside(Infinity);
  expect(report.gaps).toEqual([expect.stringContaining('clients were still sending')]);
  expect((await read()).gaps).toEqual([]);
});
