/** A recording with a size limit keeps its last parts, and each part can be replayed on its own. */
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { Replay } from '../../../src/broker/recorder/replay.ts';
import { UnreplayedRequests } from '../../../src/broker/recorder/unreplayed-requests.ts';
import { BrokerProcess } from '../../../src/broker/runtime/broker-process.ts';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { LazyPinoLogger } from '../../../src/platform/process/pino-logger.ts';
import { startAdmin } from '../../../src/start/admin.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import { openRecording, startTestBroker } from '../../../src/testing/index.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { TcpClient } from '../../support/tcp-client.ts';

const MEGABYTE_BYTES = 1e6;
const RECORDS = 60;

let directory: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'odradek-limited-'));
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

it.each([true, false])(
  'clients keep working when a new part begins (in memory: %s)',
  async (memory) => {
    const record = join(directory, `parts-${memory}`);
    const users = { alice: 'no-secret-at-all' };
    const options = { users, topics: { orders: {} }, recordMegabytes: 1, record };
    const dataDir = join(directory, 'data');
    const kafka = await startTestBroker(memory ? options : { ...options, dataDir });
    const properties = new Map(Object.entries(kafka.clientSettings().java));
    const client = new Client({ bootstrapServers: kafka.bootstrapServers, properties });
    const member = new GroupMember(client, 'billing', ['orders']);
    expect(await member.join()).toHaveLength(1);
    const value = 'x'.repeat(40_000);
    for (let i = 0; i < RECORDS; i++) await kafka.produce('orders', [{ value: `${i} ${value}` }]);
    const records = await kafka.records('orders', { count: RECORDS });
    expect(records.map((it) => Number.parseInt(String(it.value), 10))).toEqual([...records.keys()]);
    await member.leave();
    await client.close();
    await kafka.stop();

    for (const path of [record, `${record}.before`]) {
      // The records alone take two and a half megabytes, and are also read back.
      expect(statSync(path).size).toBeLessThan(2 * MEGABYTE_BYTES);
      const recording = openRecording(path);
      expect(recording.run()).toEqual({ kind: 'end' });
    }
    const paused = openRecording(record);
    expect(paused.run({ until: 1 })).toBeNull();
    paused.close();
    // The count includes requests that were handed over from the previous broker instance.
    let handledCount = 0;
    const replay = new Replay(record, {
      onRequest: () => {
        handledCount++;
      },
    });
    while (replay.step());
    expect([...new UnreplayedRequests(record)]).toHaveLength(handledCount);
  },
);

it('a connection that a fault has silenced stays silent when a new part begins', async () => {
  const record = join(directory, 'silent');
  const kafka = await startTestBroker({ record, recordMegabytes: 1, topics: { orders: {} } });
  const client = await TcpClient.open(kafka.listeners[0]!.port);
  const fault = kafka.faults.add({ api: 'ListGroups', connection: 'silent', times: 1 });
  const asked = [1, 2].map(() => client.request('ListGroups', 4, { statesFilter: [] }));
  const answers = Promise.allSettled(asked);
  await fault.hit({ timeoutMs: 60_000 });
  const value = 'x'.repeat(40_000);
  for (let i = 0; i < RECORDS; i++) await kafka.produce('orders', [{ value }]);
  expect(existsSync(`${record}.before`)).toBe(true);
  expect(client.socket.bytesRead).toBe(0);
  expect(client.socket.readyState).toBe('open');
  await kafka.stop();
  expect((await answers).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});

it('old segments and deleted topics are removed, however quickly parts follow each other', async () => {
  const record = join(directory, 'retention');
  const dataDir = join(directory, 'retention-data');
  const config = { 'segment.bytes': 1024 * 1024, 'retention.bytes': 1 };
  const topics = { orders: { config }, gone: {} };
  const kafka = await startTestBroker({ record, recordMegabytes: 1, dataDir, topics });
  const client = await TcpClient.open(kafka.listeners[0]!.port);
  await client.request('DeleteTopics', 5, { topicNames: ['gone'], timeoutMs: 10_000 });
  await client.close();
  const value = 'x'.repeat(40_000);
  for (let i = 0; i < RECORDS; i++) await kafka.produce('orders', [{ value }]);
  const [oldest] = await kafka.records('orders');
  expect(oldest!.offset).toBeGreaterThan(0);
  await vi.waitFor(() => {
    expect(readdirSync(dataDir).filter((name) => name.startsWith('gone-'))).toEqual([]);
  }, 60_000);
  await kafka.stop();
});

it("the broker keeps running when the recording's disk is full, and warns once", async () => {
  // Every write to this device fails with ENOSPC.
  const record = '/dev/full';
  if (!existsSync(record)) return;
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const kafka = await startTestBroker({ record, recordMegabytes: 1, topics: { orders: {} } });
  const value = 'x'.repeat(100_000);
  const produce = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) await kafka.produce('orders', [{ value }]);
  };
  // Write less than one part, because opening the next part would add its own warning.
  await produce(3);
  await vi.waitFor(() => expect(warn).toHaveBeenCalled(), 60_000);
  await produce(17);
  expect(await kafka.records('orders')).toHaveLength(20);
  await kafka.stop();
  const warnings = warn.mock.calls.map(([message]) => String(message));
  warn.mockRestore();
  expect(warnings).toEqual([
    expect.stringMatching(/^\/dev\/full: recording has stopped until the next startup: ENOSPC/),
  ]);
});

/** A process that can start only one broker instance. */
class StartsOnce extends BrokerProcess {
  private startCount = 0;

  get isTicking(): boolean {
    return this.loop?.isStopped === false;
  }

  protected override newBroker(): Broker {
    if (this.startCount++ > 0) throw new Error('there is no other machine');
    return super.newBroker();
  }
}

it('a broker that cannot begin a part halts, and stops ticking the instance that it closed', async () => {
  const config = new KafkaConfig(nodeProperties({ port: 0, memory: true }));
  const logger = new LazyPinoLogger({ level: 'silent', fd: 2, pretty: false });
  const record = join(directory, 'starts-once');
  const broker = new StartsOnce({ config, logger, startAdmin, record, recordMegabytes: 1 });
  await broker.start();
  const client = await TcpClient.open(broker.listeners[0]!.port);
  await createTopicOverTcp(client, 'orders');
  expect(broker.isTicking).toBe(true);
  const records = batchOf(['x'.repeat(600_000)]);
  const produced = client.request('Produce', PRODUCE_BY_NAME, produceRequest('orders', 0, records));
  await expect(broker.closed).rejects.toThrow('there is no other machine');
  expect(broker.isTicking).toBe(false);
  expect((await produced).responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
  await client.closed;
});

it.each([
  [{ recordMegabytes: 1 }, 'no file to record to'],
  [{ record: 'file', recordMegabytes: 0 }, 'at least 1 megabyte'],
  [
    {
      record: 'file',
      recordMegabytes: 1,
      config: {
        'process.roles': 'broker',
        'node.id': 1,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.bootstrap.servers': '127.0.0.1:1',
      },
    },
    'only on a standalone node',
  ],
])('the recording options %j are rejected', async (options, message) => {
  await expect(startTestBroker(options)).rejects.toThrow(message);
});
