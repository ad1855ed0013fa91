/** Tests `startTestBroker`: initial topics, producing and reading records, and waiting for groups. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { queryObjects } from 'node:v8';
import { afterAll, afterEach, beforeAll, describe, expect, expectTypeOf, it, vi } from 'vitest';
import { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { newProgram } from '../../src/cli/program.ts';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { ShareConsumer } from '../../src/client/share/share-consumer.ts';
import { AcknowledgeType } from '../../src/protocol/acknowledge-type.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';

/** The timeout of waits that are expected to succeed. It is generous because the machine may be overloaded. */
const timeoutMs = 60_000;

let kafka: TestBroker;
let client: Client;

beforeAll(async () => {
  kafka = await startTestBroker({ timeoutMs, config: POSTPONED_RETENTION });
  client = new Client(kafka);
});

afterAll(async () => {
  await client.close();
  await kafka.stop();
});

afterEach(() => {
  vi.useRealTimers();
});

describe('records', () => {
  it('returns the initial records of a topic, with their types', async () => {
    await using broker = await startTestBroker({
      topics: {
        orders: { partitions: 3, records: [{ key: '1', value: { total: 3 } }] },
        log: { config: { 'retention.ms': 1000 }, records: [{ value: 'a' }, { value: 'b' }] },
        empty: {},
      },
    });
    const [order] = await broker.records('orders');
    expectTypeOf(order!.value).toEqualTypeOf<{ total: number }>();
    expect(order).toMatchObject({ topic: 'orders', key: '1', value: { total: 3 }, headers: {} });
    const lines = await broker.records('log');
    expectTypeOf(lines[0]!.value).toEqualTypeOf<string>();
    expect(lines.map(({ value }) => value)).toEqual(['a', 'b']);
    expect(await broker.records('empty')).toEqual([]);
  });

  it('round-trips text, JSON, null and bytes', async () => {
    const values = ['text', '5', 'true', '{ not json', '', null, [1, 2], { a: { b: null } }];
    const bytes = Buffer.from([0, 0, 0, 0, 7, 255]);
    await kafka.produce(
      'forms',
      [...values, bytes].map((value) => ({ value, partition: 0 })),
    );
    const read = await kafka.records('forms');
    expect(read.map(({ value }) => value)).toEqual([...values, bytes]);
  });

  it('returns keys, headers and timestamps with the values', async () => {
    const timestamp = new Date('2026-01-02T03:04:05Z');
    const headers = { trace: 'a', none: null, twice: ['1', '2'] };
    await kafka.produce('whole', { key: 'k', value: 'v', headers, timestamp });
    expect(await kafka.records('whole')).toEqual([
      {
        topic: 'whole',
        partition: 0,
        offset: 0,
        timestamp: timestamp.getTime(),
        key: 'k',
        value: 'v',
        headers,
      },
    ]);
  });

  it('distributes records without a key round-robin, and returns them in timestamp order', async () => {
    await using broker = await startTestBroker({ topics: { turns: { partitions: 3 } } });
    const records = Array.from({ length: 7 }, (_, i) => ({
      value: String(i),
      timestamp: 1000 + i,
    }));
    await broker.produce('turns', records);
    const read = await broker.records('turns');
    expect(read.map(({ value }) => value)).toEqual(['0', '1', '2', '3', '4', '5', '6']);
    expect(read.map(({ partition }) => partition)).toEqual([0, 1, 2, 0, 1, 2, 0]);
    const second = await broker.records('turns', { partition: 1 });
    expect(second.map(({ value }) => value)).toEqual(['1', '4']);
  });

  it('waits for `count` records, also in a topic that does not exist yet', async () => {
    const waiting = kafka.records('later', { count: 2 });
    await kafka.produce('later', { value: 'first' });
    await kafka.produce('later', [{ value: 'second' }, { value: 'third' }]);
    expect((await waiting).map(({ value }) => value)).toEqual(['first', 'second']);
  });

  it('allows concurrent produce calls to a new topic', async () => {
    await Promise.all(['a', 'b', 'c'].map((value) => kafka.produce('at-once', { value })));
    expect(await kafka.records('at-once')).toHaveLength(3);
  });

  it('lists the existing records when a wait times out', async () => {
    await kafka.produce('few', { key: 'k', value: { total: 1 } });
    await expect(kafka.records('few', { count: 2, timeoutMs: 50 })).rejects.toThrow(
      "waited 50 ms for 2 records in few: there is 1 record\n  { partition: 0, offset: 0, key: 'k', value: { total: 1 } }",
    );
    await expect(kafka.records('nowhere', { count: 1, timeoutMs: 50 })).rejects.toThrow(
      'waited 50 ms for 1 record in nowhere: there is no such topic',
    );
  });

  it('reports that retention has deleted records when a wait times out', async () => {
    const records = [{ value: 'a', timestamp: new Date('2019-01-01') }];
    const topics = { old: {}, kept: { records, config: { 'retention.ms': -1 } } };
    await using broker = await startTestBroker({ topics, timeoutMs });
    await broker.produce('old', records);
    await broker.time.advance('10m');
    const wait = (topic: string) => () =>
      broker.records(topic, { count: 2, timeoutMs: 50 }).catch(String);
    await expect.poll(wait('old')).toContain('there are none\nold-0 starts at offset 1: retention');
    await expect.poll(wait('kept')).toMatch(/there is 1 record\n.*'a' }(?!\nkept-0)/);
  });

  it('retries on a leader change or too few replicas, until the timeout', async () => {
    const topics = { orders: { records: [{ value: 'a' }] } };
    await using broker = await startTestBroker({ topics, timeoutMs: 200 });
    const clientId = 'odradek-testing';
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const moving = broker.faults.add({ api: 'ListOffsets', clientId, error, times: 2 });
    expect(await broker.records('orders', { timeoutMs })).toHaveLength(1);
    expect(moving.hits).toBe(2);
    broker.faults.add({ api: 'ListOffsets', clientId, error });
    await expect(broker.records('orders')).rejects.toThrow(
      'waited 200 ms for the records in orders: offsets of orders-0:',
    );
    const away = broker.faults.add({ api: 'Produce', clientId, error: 'NOT_ENOUGH_REPLICAS' });
    const late = 'ms for records to be acknowledged: producing to orders failed: fewer replicas';
    await expect(broker.produce('orders', { value: 'b' })).rejects.toThrow(`waited 200 ${late}`);
    expect(away.hits).toBeGreaterThan(1);
    const sooner = broker.produce('orders', { value: 'b' }, { timeoutMs: 0 });
    await expect(sooner).rejects.toThrow(`waited 0 ${late}`);
  });

  it('passes the bytes to a custom decoder', async () => {
    await kafka.produce('numbers', { value: '42' });
    const decode = (bytes: Buffer): number => Number(bytes.toString());
    const [record] = await kafka.records('numbers', { decode });
    expectTypeOf(record!.value).toEqualTypeOf<number>();
    expect(record!.value).toBe(42);
  });

  it('refuses an invalid record, and sends no record of its list', async () => {
    const wrong = [{ value: 'fine' }, { value: 3 as unknown as string }];
    await kafka.produce('strict', []);
    await expect(kafka.produce('strict', wrong)).rejects.toThrow('text, bytes or null, not number');
    await expect(kafka.produce('strict', {} as { value: string })).rejects.toThrow(
      'a record requires a value: use null for a tombstone',
    );
    await expect(kafka.produce('strict', { value: 'a', partition: 9 })).rejects.toThrow(
      'partition 9 does not exist: the last partition is 0',
    );
    await expect(kafka.produce('strict', { value: 'a', partition: -1 })).rejects.toThrow(
      'partition -1 does not exist: the last partition is 0',
    );
    expect(await kafka.records('strict')).toEqual([]);
    await expect(kafka.records('strict', { count: 1, timeoutMs: Number.NaN })).rejects.toThrow(
      'records: timeoutMs must be a number',
    );
    await expect(kafka.records('strict', { partition: 4 })).rejects.toThrow(
      'partition 4 does not exist: strict has 1 partition',
    );
  });

  it('works under fake timers', async () => {
    vi.useFakeTimers({ now: new Date('1999-12-31') });
    const topics = { held: { records: [{ value: 'a' }] } };
    await using broker = await startTestBroker({ topics, timeoutMs });
    const waiting = broker.records('held', { count: 2 });
    await broker.produce('held', { value: 'b' });
    expect(await waiting).toHaveLength(2);
    await expect(broker.records('held', { count: 3, timeoutMs: 20 })).rejects.toThrow(
      'there are 2',
    );
  });

  it('authenticates if the broker requires it', async () => {
    const users = { alice: 'secret' };
    const topics = { safe: { records: [{ value: 'a' }] } };
    await using broker = await startTestBroker({ users, tls: true, topics });
    expect(await broker.records('safe')).toHaveLength(1);
  });
});

describe('options', () => {
  it('an invalid option fails startup', async () => {
    const options = { topic: {} };
    await expect(startTestBroker(options as object)).rejects.toThrow(
      'startTestBroker has no option topic',
    );
    // @ts-expect-error: every line would be logged
    await expect(startTestBroker({ logLevel: 'warning' })).rejects.toThrow(
      'logLevel must be one of debug, info, warn, error, silent, not warning',
    );
    // @ts-expect-error: a number would be read as text
    const numbers = startTestBroker({ topics: { a: { records: [{ value: 3 }] } } });
    await expect(numbers).rejects.toThrow('text, bytes or null, not number');
    const topics = { 'not a name': {} };
    await expect(startTestBroker({ topics })).rejects.toThrow('creating topic not a name');
    const config = { 'retention.ms': 'long' };
    await expect(startTestBroker({ topics: { a: { config } } })).rejects.toThrow('retention.ms');
  });

  it('an unknown option gets a suggestion only if a valid one is similar', async () => {
    await expect(startTestBroker({ timeoutMS: 1 } as object)).rejects.toThrow(
      /\. Did you mean timeoutMs\?$/,
    );
    await expect(startTestBroker({ timeout: 1 } as object)).rejects.toThrow('mean timeoutMs?');
    await expect(startTestBroker({ colour: 1 } as object)).rejects.toThrow(/^[^?]*$/);
  });

  it('topics may be a list of names', async () => {
    await using broker = await startTestBroker({ topics: ['orders', 'bills'] });
    expect(await broker.records('orders')).toEqual([]);
    expect(await broker.records('bills')).toEqual([]);
    for (const topics of [new Set(['orders']), new Map([['orders', {}]])]) {
      await using other = await startTestBroker({ topics } as object);
      expect(await other.records('orders')).toEqual([]);
    }
    for (const topics of ['orders', [{ name: 'orders' }], null, new Set([1])]) {
      await expect(startTestBroker({ topics } as object)).rejects.toThrow(
        'startTestBroker: topics must be an object, such as { orders: { partitions: 3 } }, or an array of names',
      );
    }
  });

  it('unknown or invalid options of topics are reported', async () => {
    for (const [topic, message] of [
      [
        { partition: 3 },
        'topic orders has no option partition: valid options are partitions, config, records',
      ],
      [{ records: { value: 'a' } }, 'topic orders: records must be an array'],
      [[{ value: 'a' }], 'topic orders has no option 0'],
      [3, 'topic orders must be an object'],
      [{ partitions: 1.5 }, 'topic orders: partitions must be an integer, not 1.5'],
    ] as const) {
      const topics = { orders: topic } as never;
      await expect(startTestBroker({ topics })).rejects.toThrow(message);
    }
  });

  it('invalid records and faults are reported', async () => {
    const headers = new Map([['a', 'b']]) as never;
    for (const [act, message] of [
      [
        () => kafka.produce('slips', { value: 'a', keys: 'b' } as never),
        'a record has no field keys',
      ],
      [
        () => kafka.produce('slips', { value: 'a', headers }),
        'headers of a record must be an object',
      ],
      [
        () => kafka.produce('slips', { value: 'a', timestamp: 'soon' as never }),
        'a Date or ms since the epoch, not soon',
      ],
      [
        async () => kafka.faults.add({ api: 'Produce', error: 'NOT_LEADER' as never }),
        'did you mean NOT_LEADER_OR_FOLLOWER?',
      ],
      [() => kafka.produce('slips', [], { timeout: 1 } as object), 'produce has no option timeout'],
      [() => kafka.produce('slips', 'a' as never), "such as { value: 'text' }, not 'a'"],
      [() => kafka.produce('slips', undefined as never), 'a record must be an object'],
      [
        () => kafka.produce('slips', { value: 3 as never }),
        'must be an object, text, bytes or null',
      ],
      [
        () => kafka.produce('slips', { value: { toJSON: () => JSON.parse('') } }),
        'cannot be written as JSON',
      ],
      [() => kafka.produce('slips', { value: new Map() }), 'a Map, pass Object.fromEntries(map)'],
      [() => kafka.produce('slips', { value: new Set() }), 'instead of a Set, pass [...set]'],
      [() => kafka.produce('slips', { value: Promise.resolve() }), 'await the Promise first'],
      [
        () => kafka.produce('slips', { value: new ArrayBuffer(1) }),
        'a Buffer or another Uint8Array',
      ],
    ] as const) {
      await expect(act()).rejects.toThrow(message);
    }
  });

  it('invalid names, and unknown or invalid options of reads and waits are reported', async () => {
    for (const [act, message] of [
      [() => kafka.produce({ topic: 'slips' } as never, []), "string, not { topic: 'slips' }"],
      [
        () => kafka.records(undefined as never),
        'the name of a topic must be a string, not undefined',
      ],
      [async () => kafka.group(undefined as never), 'the name of a group must be a string'],
      [() => kafka.records('slips', { counts: 1 } as object), 'records has no option counts'],
      [() => kafka.records('slips', { count: -1 }), 'count must be a non-negative integer, not -1'],
      [
        () => kafka.records('slips', { decode: 'utf8' as never }),
        'records: decode must be a function',
      ],
      [
        () => kafka.produce('slips', { value: 'a', partition: '0' as never }),
        "the partition of a record must be a number, not '0'",
      ],
      [() => kafka.records('slips', { timeoutMs: -1 }), 'a non-negative number, not -1'],
      [() => startTestBroker({ timeoutMs: -1 }), 'a non-negative number, not -1'],
      [() => kafka.group('g').ready({ member: 1 } as object), 'ready has no option member'],
      [
        () => kafka.group('g').ready({ members: 1.5 }),
        'members must be a non-negative integer, not 1.5',
      ],
      [() => kafka.group('g').offsets({ timeout: 1 } as object), 'offsets has no option timeout'],
      [() => kafka.group('g').caughtUp({ members: 1 } as object), 'caughtUp has no option members'],
      [() => kafka.group('g').reset({ to: 'end' as never }), "'latest' or a Date, not end"],
      [() => kafka.group('g').reset({ topics: 'bills' as never }), 'must be an array, not bills'],
      [() => kafka.time.advance('1s', { expire: true } as object), 'advance has no option expire'],
      [
        () => kafka.faults.add({ delayMs: 1 }).hit({ times: 1 } as object),
        'hit has no option times',
      ],
      [
        () => kafka.faults.add({ delayMs: 1 }).hit({ count: -1 }),
        'count must be a non-negative integer, not -1',
      ],
    ] as const) {
      await expect(act()).rejects.toThrow(message);
    }
    kafka.faults.clear();
  });

  it('records that were read can be produced to another topic unchanged', async () => {
    await kafka.produce('originals', { key: 'k', value: { a: 1 }, headers: { h: 'i' } });
    const originals = await kafka.records<object>('originals');
    await kafka.produce('copies', originals);
    expect(await kafka.records('copies')).toEqual([{ ...originals[0], topic: 'copies' }]);
  });

  it('the config may advertise an address that only remote clients can use', async () => {
    // The advertised address belongs to another server.
    const other = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const config = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}` };
    const topics = { orders: { records: [{ value: 'a' }] } };
    await using broker = await startTestBroker({ config, topics });
    expect(broker.bootstrapServers).toBe(`127.0.0.1:${port}`);
    expect(await broker.records('orders')).toHaveLength(1);
    other.close();
  });

  it('the config may set the listeners', async () => {
    const config = {
      listeners: 'PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT',
    };
    const topics = { orders: { records: [{ value: 'a' }] } };
    await using broker = await startTestBroker({ config, topics });
    expect(broker.listeners.map(({ name }) => name)).toEqual(['PLAINTEXT', 'OTHER']);
    expect(await broker.records('orders')).toHaveLength(1);
  });
});

describe('a stopped broker', () => {
  it('a stopped broker releases its memory even if the test keeps a reference', async () => {
    const { start } = BrokerProcess.prototype;
    let running: WeakRef<BrokerProcess> | null = null;
    BrokerProcess.prototype.start = function (this: BrokerProcess) {
      running = new WeakRef(this);
      return start.call(this);
    };
    const broker = await startTestBroker({ topics: { orders: { records: [{ value: 'a' }] } } });
    BrokerProcess.prototype.start = start;
    const { count } = broker.tickTimes;
    await broker.stop();
    await expect
      .poll(
        () => {
          // `queryObjects` forces a garbage collection.
          queryObjects(BrokerProcess, { format: 'count' });
          return running!.deref() === undefined;
        },
        { timeout: timeoutMs, interval: 500 },
      )
      .toBe(true);
    expect(broker.tickTimes.count).toBeGreaterThanOrEqual(count);
    await broker.stop();
  });

  it('a stopped broker rejects pending waits', async () => {
    const broker = await startTestBroker();
    const clientId = 'odradek-testing';
    const fault = broker.faults.add({ api: 'Metadata', clientId, delayMs: 3_600_000 });
    const waiting = expect(broker.records('bills')).rejects.toThrow('the broker has stopped');
    await fault.hit({ timeoutMs });
    const hit = expect(fault.hit({ count: 9 })).rejects.toThrow('the broker has stopped');
    await broker.stop();
    await waiting;
    await hit;
    await fault.hit();
  });

  it('a stopped broker rejects further calls, but keeps its request log', async () => {
    const broker = await startTestBroker();
    const other = new Client({ ...broker, clientId: 'billing' });
    await other.fetchMetadata(['bills']);
    await other.close();
    const snapshot = await broker.snapshot();
    await broker.stop();
    expect(broker.requests({ api: 'Metadata', topic: 'bills' })).toHaveLength(1);
    expect(broker.report()).toMatch(
      /from billing, returned UNKNOWN_TOPIC_OR_PARTITION: bills\nNo pending requests\.\nPossible causes:\n.*client billing.*$/,
    );
    for (const act of [
      () => broker.snapshot(),
      () => broker.restore(snapshot),
      () => broker.cutPower(),
      () => broker.time.advance('1d'),
      () => broker.produce('bills', { value: 'a' }),
      () => broker.records('bills'),
      () => broker.group('billing').ready(),
      async () => broker.faults.add({ delayMs: 1 }),
    ]) {
      await expect(act()).rejects.toThrow('the broker has stopped');
    }
  });
});

describe('groups', () => {
  it('explains why a group is stuck when caughtUp() times out', async () => {
    await using broker = await startTestBroker({
      topics: { bills: { records: [{ value: 'x' }] } },
    });
    const group = broker.group('billing');
    await group.reset({ topics: ['bills'] });
    await expect(group.caughtUp({ timeoutMs: 20 })).rejects.toThrow(
      /: bills-0 has committed offset 0 and end offset 1\. Why: billing has .*no members.*: the next member resumes at offset 0 of bills-0, which ends at 1$/,
    );
  });

  it('waits for a group, reads its offsets, and resets them', async () => {
    const topics = { bills: { partitions: 2 } };
    await using broker = await startTestBroker({ topics, timeoutMs });
    const bills = [0, 1].map((partition) => ({ value: 'x', partition }));
    await broker.produce('bills', [...bills, ...bills]);
    const group = broker.group('billing');
    await expect(group.ready({ timeoutMs: 20 })).rejects.toThrow(
      'waited 20 ms for members of group billing with a stable assignment: there is no such group',
    );
    await expect(group.reset()).rejects.toThrow('group billing has no committed offsets');
    const ready = group.ready({ members: 1, positions: false });
    const own = new Client(broker);
    const member = new GroupMember(own, 'billing', ['bills']);
    await member.join();
    const [seen] = await ready;
    expect(seen!.assignment).toEqual({ bills: [0, 1] });
    await expect(group.ready({ members: 2, timeoutMs: 20 })).rejects.toThrow(
      'it is Stable, with 1 member: odradek-cli with bills(0,1)',
    );
    await expect(group.caughtUp({ timeoutMs: 20 })).rejects.toThrow(
      'bills-0 has no committed offset and end offset 2, bills-1 has no committed offset and end offset 2',
    );
    const caughtUp = group.caughtUp();
    const at = (nextOffset: number) => {
      return [0, 1].map((partition) => ({ topic: 'bills', partition, nextOffset }));
    };
    await member.commit(at(1));
    expect(await group.offsets()).toEqual([
      { topic: 'bills', partition: 0, offset: 1, end: 2 },
      { topic: 'bills', partition: 1, offset: 1, end: 2 },
    ]);
    await member.commit(at(2));
    await caughtUp;
    await expect(group.reset({ timeoutMs: 20 })).rejects.toThrow(
      'for all members of group billing to leave',
    );
    await member.leave();
    await own.close();
    await group.reset();
    expect((await group.offsets()).map(({ offset }) => offset)).toEqual([0, 0]);
    await group.reset({ to: 'latest' });
    expect((await group.offsets()).map(({ offset }) => offset)).toEqual([2, 2]);
    await group.reset({ to: new Date(0), topics: ['bills'] });
    expect((await group.offsets()).map(({ offset }) => offset)).toEqual([0, 0]);
  });

  it('a group is not caught up while a joining member is about to get unread partitions', async () => {
    const records = [0, 1].map((partition) => ({ value: 'x', partition }));
    await using broker = await startTestBroker({ topics: { bills: { partitions: 2, records } } });
    const own = new Client(broker);
    const before = new GroupMember(own, 'billing', ['bills']);
    await before.join();
    await before.commit([{ topic: 'bills', partition: 0, nextOffset: 1 }]);
    await before.leave();
    const fault = broker.faults.add({ api: 'SyncGroup', connection: 'silent' });
    const joining = new GroupMember(own, 'billing', ['bills']).join();
    joining.catch(() => {});
    await fault.hit({ timeoutMs });
    const group = broker.group('billing');
    await expect(group.caughtUp({ timeoutMs: 20 })).rejects.toThrow(
      'bills-1 has no committed offset and end offset 1',
    );
    expect(await group.offsets()).toEqual([{ topic: 'bills', partition: 0, offset: 1, end: 1 }]);
    await own.close();
    await expect(joining).rejects.toThrow();
  });

  it('the group helpers support share groups', async () => {
    const records = [{ value: 'a' }, { value: 'b' }];
    await using broker = await startTestBroker({ topics: { bills: { records } }, timeoutMs });
    const earliest = ['--group', 'sharing', '--set', 'share.auto.offset.reset=earliest'];
    const words = ['configs', 'alter', ...earliest, '-b', broker.bootstrapServers];
    await runCommand(words, [], () => newProgram().parseAsync(words, { from: 'user' }));
    const group = broker.group('sharing');
    const own = new Client(broker);
    const consumer = new ShareConsumer(own, 'sharing', ['bills']);
    await consumer.join();
    const [member] = await group.ready({ members: 1, positions: false });
    expect(member!.assignment).toEqual({ bills: [0] });
    await expect(group.caughtUp({ timeoutMs: 20 })).rejects.toThrow(
      'no committed offset and end offset 2',
    );
    const taken: string[] = [];
    while (taken.length < 2) {
      for (const record of await consumer.poll(10)) {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        taken.push(String(record.value));
      }
    }
    await consumer.close();
    await own.close();
    await group.caughtUp();
    await group.reset();
    expect((await group.offsets()).map(({ offset }) => offset)).toEqual([0]);
  });
});
