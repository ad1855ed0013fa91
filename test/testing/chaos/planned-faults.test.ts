/** The faults that only `odradek run --check` plans, as a broker delivers them to real requests. */

import { expect, it, onTestFinished } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerOptions } from '../../../src/client/consumer/consumer-options.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { DecodedRecord } from '../../../src/protocol/records/decode-batch.ts';
import { TestingClient } from '../../../src/testing/api/testing-client.ts';
import { LaterRounds } from '../../../src/testing/chaos/application/later-rounds.ts';
import { type Fault, kindOf, LATER_ROUNDS_MAX } from '../../../src/testing/verdict/faults/fault.ts';
import { formOf } from '../../../src/testing/verdict/faults/fault-form.ts';
import type { ChaosFault } from '../../../src/testing/verdict/faults/fault-text.ts';
import { waitUntil } from '../../support/progress.ts';
import { until } from '../../support/until.js';
import { brokerWithApi } from '../launch-with-api.ts';

/** Starts a broker with a fault at one stream, and a client whose group `billing` reads `topic`. */
async function start(
  fault: Fault,
  stream: string,
  topic: string = 'orders',
  options: ConsumerOptions = { groupProtocol: 'consumer' },
) {
  const broker = await brokerWithApi({
    overrides: new Map([['offsets.topic.num.partitions', '1']]),
  });
  onTestFinished(() => broker.stop());
  const api = new TestingClient(broker.adminUrl!);
  const usual = [{ name: 'bills shop', recordCount: 1, isOutput: true, isOneToOne: true }];
  await api.call('POST /testing/chaos/traffic', { body: { usual } });
  const targets = [{ name: stream, position: 1 }];
  await api.call('POST /testing/chaos', {
    body: { seed: 0, kind: kindOf(fault), form: formOf(fault), targets },
  });
  const bootstrapServers = `127.0.0.1:${broker.listeners[0]!.port}`;
  const client = new Client({ bootstrapServers, clientId: 'shop' });
  onTestFinished(() => client.close());
  const consumer = new Consumer(client, {
    groupId: 'billing',
    offsetReset: 'earliest',
    ...options,
  });
  onTestFinished(() => consumer.close());
  const send = async (to: string, retryMs: number = 30_000) => {
    const creator = new Producer(client, { allowAutoTopicCreation: true });
    const sender = new Producer(client, { isIdempotent: false, retryMs });
    sender.setTopic(await creator.loadTopic(to));
    const record = { key: Buffer.from('order-1'), value: Buffer.from('10'), headers: [] };
    return sender.send(to, { ...record, timestampMs: Date.now(), partition: 0 });
  };
  const read = async (count: number) => {
    const records: DecodedRecord[] = [];
    await waitUntil(async () => {
      for (const batch of await consumer.poll(50)) records.push(...batch.records());
      return records.length >= count;
    }, `${count} records`);
    return records;
  };
  return {
    api,
    bootstrapServers,
    consumer,
    send,
    read,
    subscribe: () => consumer.subscribe([topic]),
    commit: (offset: number) => consumer.commit([{ topic, partition: 0, offset }]),
    faults: async () => (await api.call('GET /testing/chaos')).items,
  };
}

it.each([
  ['null', null],
  ['empty', ''],
  ['malformed', '7b22ff'],
  ['unknownSchema', '007fffffff00'],
  ['valid', '3130'],
] as const)(
  'badRecord stores the value %s in front of the first write only',
  async (value, hex) => {
    const { send, subscribe, read, commit, faults } = await start(
      { type: 'insert', value },
      'orders billing',
    );
    expect([await send('orders'), await send('orders')]).toMatchObject([
      { offset: 1 },
      { offset: 2 },
    ]);
    subscribe();
    const [bad] = await read(3);
    expect([`${bad!.key}`, bad!.value?.toString('hex') ?? null]).toEqual(['order-1', hex]);
    await commit(1);
    expect(await faults()).toMatchObject([
      { reach: 'fetched', inserted: { offset: 0 }, isLooping: false },
    ]);
    await commit(2);
    expect(await faults()).toMatchObject([{ reach: 'committed' }]);
  },
);

it('the control for copies stores the output twice, and the input once', async () => {
  const fault: Fault = { type: 'copy', topics: ['bills'], ackDelayMs: 0 };
  const { send, subscribe, read, faults } = await start(fault, 'orders billing', 'bills');
  expect([await send('orders'), await send('bills')]).toMatchObject([{ offset: 0 }, { offset: 1 }]);
  subscribe();
  expect((await read(2)).map(({ key, value }) => `${key} ${value}`)).toEqual([
    'order-1 10',
    'order-1 10',
  ]);
  expect(await faults()).toMatchObject([{ text: 'The output was stored twice.' }]);
});

it.each([
  ['skips', false, [{ kind: 'sendErrorIgnored', topic: 'bills' }]],
  ['handles', true, []],
])(
  'the audit judges a handler that %s the redelivery after an outage',
  async (_, resends, risks) => {
    const { api, consumer, send, subscribe, read, commit, faults } = await start(
      { type: 'outage' },
      'bills shop',
    );
    await send('orders');
    subscribe();
    await read(1);
    await expect(send('bills', 0)).rejects.toThrow('NOT_ENOUGH_REPLICAS');
    consumer.seek({ topic: 'orders', partition: 0, nextOffset: 0 });
    await read(1);
    if (resends) expect(await send('bills', 0)).toMatchObject({ offset: 0 });
    await commit(1);
    const report = await api.call('GET /testing/audit');
    expect(report.risks.filter(({ kind }) => kind !== 'notResent')).toMatchObject(risks);
    expect((await faults()).map((it) => it.isIncomplete)).toEqual([undefined]);
  },
);

it.each([
  [true, [{ kind: 'sendErrorIgnored', group: 'billing' }]],
  [false, []],
])(
  'the audit blames a write after the reads of two groups if a check tests that: %s',
  async (isInDoubt, risks) => {
    const { api, bootstrapServers, send, subscribe, read, commit } = await start(
      { type: 'refuse', count: 6 },
      'bills shop',
    );
    const usual = [
      { name: 'bills shop', recordCount: 1, isOutput: false, isOneToOne: false, isInDoubt },
    ];
    await api.call('POST /testing/chaos/traffic', { body: { usual } });
    const client = new Client({ bootstrapServers, clientId: 'shop' });
    onTestFinished(() => client.close());
    const mailer = new Consumer(client, { groupId: 'mailer', offsetReset: 'earliest' });
    onTestFinished(() => mailer.close());
    await send('mails');
    await send('orders');
    mailer.subscribe(['mails']);
    await waitUntil(async () => (await mailer.poll(50)).length > 0, 'the mail');
    await mailer.commit([{ topic: 'mails', partition: 0, offset: 1 }]);
    subscribe();
    await read(1);
    await expect(send('bills')).rejects.toThrow();
    await commit(1);
    expect((await api.call('GET /testing/audit')).risks).toMatchObject(risks);
  },
);

it('a write that follows no read is refused once, and its retry is noticed', async () => {
  const { send, faults } = await start({ type: 'refuse', count: 1, isSource: true }, 'rows shop');
  await expect(send('rows')).rejects.toThrow();
  expect((await faults()).map((it) => it.isResent)).toEqual([undefined]);
  await send('rows');
  expect(await faults()).toMatchObject([{ isSource: true, isResent: true }]);
});

it('after a refused write that follows no read, a fetch counts as waiting, and delays no shutdown', async () => {
  const { consumer, send, subscribe, faults } = await start(
    { type: 'refuse', count: 1, isSource: true },
    'orders shop',
  );
  await expect(send('orders')).rejects.toThrow();
  expect((await faults()).map((it) => it.awaitedMs)).toEqual([undefined]);
  subscribe();
  const awaitedBeyond = (ms: number) =>
    waitUntil(async () => {
      await consumer.poll(60_000);
      const { awaitedMs = 0 } = (await faults())[0]!;
      return awaitedMs > ms && awaitedMs;
    }, 'a further fetch');
  await awaitedBeyond(await awaitedBeyond(0));
});

it.each([
  ['after', undefined],
  ['during', true],
])('a record that arrives %s the repeat of an earlier one', async (moment, isPartial) => {
  const { consumer, send, subscribe, read, commit, faults } = await start(
    { type: 'rewind', timing: 'heartbeat', evicts: true, isLater: true },
    'orders billing',
    'orders',
    { heartbeatIntervalMs: 100 },
  );
  const untilRepeated = (offset: number) =>
    waitUntil(async () => {
      await consumer.poll(50);
      const [fault] = await faults();
      return !fault!.isPending && fault!.text.includes(`again from offset ${offset}`);
    }, `the repeat from offset ${offset}`);
  await send('orders');
  subscribe();
  await read(1);
  await commit(1);
  await send('orders');
  await read(1);
  if (moment === 'during') await send('orders');
  await untilRepeated(1);
  if (moment === 'after') {
    await commit(2);
    await send('orders');
    await untilRepeated(2);
  }
  expect((await faults()).map((it) => it.isPartial)).toEqual([isPartial]);
});

it('after a failed fetch, a member is stalled while it keeps running without a commit', async () => {
  const startReader = async () => {
    const reader = await start({ type: 'fetchError' }, 'orders billing');
    await reader.send('orders');
    reader.subscribe();
    await reader.read(1);
    return reader;
  };
  const closed = await startReader();
  await closed.consumer.close();
  const { api, faults, commit } = await startReader();
  expect((await api.call('GET /testing/audit')).fetchedRecords).toBe(1);
  expect(await faults()).toMatchObject([{ text: expect.stringContaining('KAFKA_STORAGE_ERROR') }]);
  await until('a stall', 60_000, async () => (await faults())[0]!.isStalled);
  expect((await closed.faults()).map((it) => it.isStalled)).toEqual([undefined]);
  await commit(1);
  await waitUntil(async () => !(await faults())[0]!.isStalled, 'the recovery');
});

it.each(['classic', 'consumer'] as const)(
  'a paused %s group gets no records, and hides no dropped write of another with its client id',
  async (groupProtocol) => {
    const paused = [
      { name: 'orders billing', position: 0 },
      { name: 'orders monitor-1', position: 1 },
    ];
    const { api, bootstrapServers, send, subscribe, read, commit, faults } = await start(
      { type: 'refuse', count: 6, paused },
      'bills shop',
    );
    await send('orders');
    const client = new Client({ bootstrapServers, clientId: 'shop' });
    onTestFinished(() => client.close());
    const monitor = new Consumer(client, {
      groupId: 'monitor-2',
      offsetReset: 'earliest',
      groupProtocol,
    });
    onTestFinished(() => monitor.close());
    monitor.subscribe(['orders']);
    let isRead = false;
    const reading = waitUntil(async () => {
      isRead = (await monitor.poll(50)).length > 0;
      return isRead;
    }, 'a record');
    subscribe();
    await read(1);
    await expect(send('bills')).rejects.toThrow('INVALID_RECORD');
    const remark = 'Group monitor-2 got no records';
    await waitUntil(async () => (await faults())[0]!.text.includes(remark), 'the pause');
    // The first attempt may have come before the pause. This one replaces it.
    await expect(send('bills')).rejects.toThrow('INVALID_RECORD');
    await commit(1);
    expect([isRead, (await api.call('GET /testing/audit')).risks]).toMatchObject([
      false,
      [{ kind: 'sendErrorIgnored', group: 'billing' }],
    ]);
    // Another plan ends the pause.
    await api.call('POST /testing/chaos', { body: { seed: 0, targets: [] } });
    await reading;
  },
);

it('the traffic shows a group that has committed all records but the last', async () => {
  const { api, send, subscribe, read, commit } = await start({ type: 'outage' }, 'bills shop');
  for (let count = 0; count < 3; count++) await send('orders');
  subscribe();
  await read(3);
  const after = async (offset: number) => {
    await commit(offset);
    return (await api.call('GET /testing/chaos/traffic')).readers[0]!.lastUncommitted;
  };
  expect([await after(1), await after(2), await after(3)]).toEqual([
    undefined,
    { partition: 0, offset: 2 },
    undefined,
  ]);
});

it('a reader outside the groups is named, although a group reads its topic too', async () => {
  const { api, bootstrapServers, send, read, subscribe } = await start(
    { type: 'refuse', count: 1 },
    'bills shop',
  );
  await send('orders');
  subscribe();
  await read(1);
  expect(await api.call('GET /testing/chaos/traffic')).toMatchObject({
    ungroupedTopics: [],
    gaps: [],
  });
  const client = new Client({ bootstrapServers, clientId: 'cache' });
  onTestFinished(() => client.close());
  const reader = new Consumer(client, { offsetReset: 'earliest' });
  onTestFinished(() => reader.close());
  reader.assign([{ topic: 'orders', partition: 0 }]);
  await waitUntil(async () => (await reader.poll(50)).length > 0, 'the record');
  expect(await api.call('GET /testing/chaos/traffic')).toMatchObject({
    readers: [{ name: 'orders billing' }],
    ungroupedTopics: ['orders'],
    gaps: [expect.stringContaining('a reader of orders gets no faults')],
  });
});

it('each later delivery of new records is a round, up to a limit that the report names', () => {
  const gaps: string[] = [];
  const rounds = new LaterRounds((gap) => gaps.push(gap));
  const plan = { id: 'point-1', position: 1, variant: 0 } as const;
  const beginsRound = (end: number): boolean =>
    rounds.takeDelivery(plan, 'orders', new Map([['orders-0', end]]), false) !== null;
  const isPartial = () => rounds.merge([{ id: 'point-1/1' } as ChaosFault])[0]!.isPartial;
  expect(rounds.takeWrite('orders')).toBe(false);
  expect([1, 1, 2, 2, 1, 4].map(beginsRound)).toEqual([false, false, true, false, false, true]);
  expect(rounds.takeWrite('orders')).toBe(true);
  expect([gaps, isPartial()]).toEqual([[], undefined]);
  const further = Array.from({ length: LATER_ROUNDS_MAX }, (_, at) => 5 + at);
  expect(further.filter(beginsRound)).toHaveLength(LATER_ROUNDS_MAX - 2);
  expect(gaps[0]).toContain('later deliveries of orders');
  expect(isPartial()).toBe(true);
});

it('the rounds of a stream reach only as far as the least of them', () => {
  const reachOf = (...rounds: Partial<ChaosFault>[]) =>
    new LaterRounds(() => {})
      .merge(rounds.map((it, at) => ({ id: `point-1/${at}`, ...it }) as ChaosFault))
      .map(({ id, reach, isIncomplete }) => [id, reach ?? isIncomplete]);
  expect(reachOf({ reach: 'settled' }, { reach: 'committed' })).toEqual([['point-1', 'committed']]);
  expect(reachOf({ reach: 'settled' }, { isIncomplete: true })).toEqual([['point-1', 'fetched']]);
  expect(reachOf({ isIncomplete: true })).toEqual([['point-1', true]]);
});
