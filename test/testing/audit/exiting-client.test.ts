/** A busy broker reads a client's last write, its close and the request for the audit in one turn of the event loop. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { TestingClient } from '../../../src/testing/api/testing-client.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { TcpClient } from '../../support/tcp-client.ts';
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
