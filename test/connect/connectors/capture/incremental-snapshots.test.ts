/** Incremental snapshots against a model of a database whose log the stream reads with a delay. */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { StreamRecords } from '../../../../src/connect/connectors/debezium/common/stream-records.ts';
import { PostgresEvents } from '../../../../src/connect/connectors/debezium/postgres/events/change-events.ts';
import { postgresConfig } from '../../../../src/connect/connectors/debezium/postgres/postgres-config.ts';
import type { ChunkTable } from '../../../../src/connect/connectors/debezium/signals/chunk.ts';
import {
  type ChunkSource,
  IncrementalSnapshots,
} from '../../../../src/connect/connectors/debezium/signals/incremental-snapshots.ts';
import { withoutProgress } from '../../../../src/connect/connectors/debezium/signals/progress.ts';
import type { Struct } from '../../../../src/connect/data/data.ts';
import { ConnectError, RetriableError } from '../../../../src/connect/data/errors.ts';
import type { Flat, SourceRecord } from '../../../../src/connect/data/record.ts';

type Row = (string | null)[];
type Change = { table: string; op: 'c' | 'd' | 't'; row: Row };

const config = postgresConfig.parse({
  ...{
    'database.hostname': '127.0.0.1',
    'database.user': 'u',
    'database.dbname': 'd',
    'topic.prefix': 'p',
  },
  ...{ 'signal.data.collection': 's.signals', 'incremental.snapshot.chunk.size': '2' },
  ...{ 'skipped.operations': 'none', 'tombstones.on.delete': 'false' },
  // A snapshot goes by the primary key, because a record key need not be unique.
  'message.key.columns': 's.b:n',
});
const events = new PostgresEvents(config, { taskId: 0, runId: '', wallMs: () => 0, warn() {} });
const type = { kind: 'scalar', name: 'text', modifier: -1 } as const;
const columns = ['id', 'n'].map((name) => ({ name, type, isRequired: false, defaultSql: null }));
const MAPPINGS = new Map(
  ['a', 'b', 'keyless', 'signals'].map((name) => [
    `s.${name}`,
    events.mapTable({ schema: 's', name, columns, keyNames: name === 'keyless' ? [] : ['id'] }),
  ]),
);

function applyChange(rows: Row[], { op, row }: Change): Row[] {
  return op === 't' ? [] : [...rows.filter(([id]) => id !== row[0]), ...(op === 'd' ? [] : [row])];
}

function changeOf({ topic, value }: SourceRecord): Change {
  const field = (name: string) => (value.value as Struct).get(name);
  const row = (field('after') ?? field('before')) as Struct | null;
  return { table: topic.slice(2), op: field('op'), row: [row?.get('id'), row?.get('n')] } as Change;
}

const keyOf = (row: Row, names: readonly string[]): Row =>
  names.map((name) => row[name === 'id' ? 0 : 1]!);

/** Evaluates `a,b > x,y` and `a IS NULL`, with NOT and OR. */
function matches(row: Row, condition: string): boolean {
  if (condition.startsWith('NOT ')) return !matches(row, condition.slice(4));
  return condition
    .slice(1, -1)
    .trim()
    .split(' OR ')
    .some((term) => {
      const [names, operator, operand] = term.split(' ');
      const key = keyOf(row, names!.split(','));
      return operator === 'IS' ? key[0] === null : String(key) > operand!;
    });
}

class Capture implements ChunkSource<string> {
  /** Each table's rows before the log. */
  initial: Row[] = [...'12345'].map((id) => [id, '0']);
  readonly log: Change[] = [];
  /** Queries do not see this many of the last changes yet. */
  hiddenCount = 0;
  isAltered = false;
  failure: Error | null = null;
  readonly warnings: string[] = [];
  private readCount = 0;
  private records!: StreamRecords<string>;
  private snapshots!: IncrementalSnapshots<string>;

  constructor() {
    this.restart({ read: 0 });
  }

  restart(offset: Flat): void {
    const log = {
      debug() {},
      info() {},
      error() {},
      warn: (text: string) => void this.warnings.push(text),
    };
    this.readCount = Number(offset['read']);
    this.records = new StreamRecords(
      events,
      { source: this.source, transactionId: () => null },
      withoutProgress(offset),
    );
    this.snapshots = IncrementalSnapshots.open(events, () => this, offset, log)!;
    this.records.observer = this.snapshots;
  }

  signal(kind: string, data: object = {}): void {
    this.log.push({
      table: 's.signals',
      op: 'c',
      row: [`${this.log.length}`, `${kind}-snapshot`, JSON.stringify(data)],
    });
  }

  /** Reads at most `count` changes. */
  poll(count = Infinity): Promise<SourceRecord[]> {
    const { records } = this;
    for (const { table, op, row } of this.log.slice(this.readCount, this.readCount + count)) {
      const mapping = MAPPINGS.get(table)!;
      if (op === 'c') records.addWrite(mapping, op, null, row);
      else if (op === 'd') records.addDelete(mapping, row);
      else records.addTruncation(mapping);
      records.complete({ read: ++this.readCount });
    }
    return this.snapshots.advance(records.take(), () => records.position);
  }

  async drain(): Promise<SourceRecord[]> {
    const records = await this.poll();
    for (let polls = 0; this.snapshots.waitMs !== Infinity; polls++) {
      if (polls === 50) throw new Error('the snapshot does not end');
      records.push(...(await this.poll()));
    }
    return records;
  }

  rowsAt(table: string, count: number): Row[] {
    return this.log
      .slice(0, count)
      .filter((it) => it.table === table)
      .reduce(applyChange, this.initial);
  }

  source: ChunkSource<string>['source'] = (table) => events.incrementalSource(table);
  capturedTableIds = async () => [...MAPPINGS.keys(), 's.dropped'];
  isCurrent = async () => !this.isAltered;
  seesEmittedChanges = async () => this.readCount <= this.log.length - this.hiddenCount;

  async markEndOfLog() {
    const end = this.log.length;
    return () => this.readCount >= end;
  }

  async describe(id: string): Promise<ChunkTable<string> | null> {
    const { failure } = this;
    const rows = this.rowsAt(id, this.log.length - this.hiddenCount);
    if (!MAPPINGS.has(id)) return null;
    return {
      mapping: MAPPINGS.get(id)!,
      follows: (names, key) => `${names} > ${key}`,
      quote: String,
      isNullable: (name) => name === 'n',
      async *select({ keyColumns, conditions, isDescending, limit }) {
        if (failure !== null) throw failure;
        yield rows
          .filter((row) => conditions.every((it) => matches(row, it)))
          .map((row) => [...row, ...keyOf(row, keyColumns)])
          .sort((a, b) => (String(a.slice(2)) < String(b.slice(2)) === isDescending ? 1 : -1))
          .slice(0, limit);
      },
    };
  }
}

const tables = (...names: string[]) => ({ 'data-collections': names.map((it) => `s.${it}`) });
/** Returns the table and the ID of each row, such as "a1 a2". */
const idsOf = (records: SourceRecord[]): string =>
  records
    .map(changeOf)
    .filter(({ table }) => table !== 's.signals')
    .map(({ table, row }) => table[2]! + row[0])
    .join(' ');

it('a snapshot emits each row as of its place in the stream, and misses none, under writes and restarts', async () => {
  for (let seed = 1; seed <= 60; seed++) {
    const prng = new Prng(seed);
    const capture = new Capture();
    const topic: SourceRecord[] = [];
    capture.signal('execute', tables('a', 'b'));
    for (let step = 1; step <= 20; step++) {
      const op = prng.below(20) === 0 ? 't' : prng.below(3) === 0 ? 'd' : 'c';
      capture.log.push({
        table: `s.${'ab'[prng.below(2)]}`,
        op,
        row: [`${prng.below(7)}`, `${step}`],
      });
      capture.hiddenCount = prng.below(3) === 0 ? capture.hiddenCount + 1 : 0;
      const records = await capture.poll(prng.below(4));
      const crashes = prng.below(4) === 0;
      topic.push(...records.slice(0, crashes ? prng.below(records.length + 1) : Infinity));
      if (crashes) capture.restart(topic.at(-1)?.position.offset ?? { read: 0 });
    }
    capture.hiddenCount = 0;
    topic.push(...(await capture.drain()));
    for (const table of ['s.a', 's.b']) {
      let copy: Row[] = [];
      for (const record of topic.filter((it) => it.topic.endsWith(table))) {
        copy = applyChange(copy, changeOf(record));
        const actual = capture.rowsAt(table, Number(record.position.offset!['read'])).map(String);
        const stale = copy.find((row) => !actual.includes(String(row)));
        if (stale !== undefined) expect.unreachable(`seed ${seed}: ${table} lacks ${stale}`);
      }
      expect(copy.sort(), `seed ${seed}`).toEqual(capture.rowsAt(table, Infinity).toSorted());
    }
  }
});

it('a snapshot stays paused across a restart, resumes after its last chunk, and runs only once', async () => {
  const capture = new Capture();
  const restartAfter = (records: SourceRecord[]): string => {
    capture.restart(records.at(-1)!.position.offset!);
    return idsOf(records);
  };
  capture.signal('pause');
  capture.signal('execute', tables('a'));
  const first = await capture.poll();
  // This offset has the request, and precedes its signal, which the task therefore reads again.
  restartAfter(first.slice(0, 1));
  capture.signal('resume');
  expect([idsOf(first), idsOf(await capture.poll())]).toEqual(['a1 a2', 'a1 a2']);
  capture.signal('pause');
  expect([restartAfter(await capture.drain()), idsOf(await capture.drain())]).toEqual(['', '']);
  capture.signal('resume');
  expect(restartAfter(await capture.drain())).toBe('a3 a4 a5');
  expect(await capture.drain()).toEqual([]);
});

it.each([
  [['a'], 'b1 b2 b3 b4 b5'],
  [['b'], 'a3 a4 a5'],
  [[], ''],
])('after a signal stops %j, the remaining rows are "%s"', async (names, rest) => {
  const capture = new Capture();
  capture.signal('execute', tables('[ab]'));
  await capture.poll();
  capture.signal('stop', tables(...names));
  // The second chunk is read before the signal arrives.
  expect(await capture.poll(0)).toEqual([]);
  expect(idsOf(await capture.drain())).toBe(rest);
});

it.each([
  [{ 'additional-condition': 'id > 2' }, 'a3 b3'],
  [{ 'additional-conditions': [{ 'data-collection': '"s"."b"', filter: 'id > 3' }] }, 'a1 a2 a3'],
  [{ 'surrogate-key': '"N"' }, 'a3 a1 a2 b3 b1 b2'],
  [{ ...tables('keyless'), 'surrogate-key': 'id' }, 'k1 k2 k3'],
])('a signal with %j reads "%s"', async (data, expected) => {
  const capture = new Capture();
  capture.initial = ['1y', '2y', '3x'].map((it) => [...it]);
  capture.signal('execute', { ...tables('a', 'b'), ...data });
  expect([idsOf(await capture.drain()), capture.warnings]).toEqual([expected, []]);
});

it.each([
  [tables(), 'no data-collections'],
  [tables('other'), 'no captured table'],
  [tables('dropped'), 'does not exist'],
  [tables('keyless'), 'no key'],
  [{ ...tables('keyless'), 'surrogate-key': 'n', 'additional-condition': 'id > 0' }, 'not unique'],
  [{ 'surrogate-key': 'n' }, 'null values'],
  [{ 'surrogate-key': 'x' }, 'no column x'],
  [{ 'surrogate-key': 1 }, 'not a string'],
  [{ 'additional-conditions': [{ 'data-collection': 's.a' }] }, 'and a filter'],
  [{ type: 'blocking' }, 'only incremental'],
])('a signal with %j causes the warning "%s", and the next one runs', async (data, warning) => {
  const capture = new Capture();
  capture.initial = [['0', null], ...['1x', '2y', '3y'].map((it) => [...it])];
  capture.signal('execute', { ...tables('a'), ...data });
  capture.signal('execute', tables('b'));
  expect(idsOf(await capture.drain())).toBe('b0 b1 b2 b3');
  expect(capture.warnings).toEqual([expect.stringContaining(warning)]);
});

it('a chunk is read again after a lost connection, and if its table was altered meanwhile', async () => {
  const capture = new Capture();
  capture.signal('execute', tables('a'));
  capture.failure = new RetriableError('lost');
  await expect(capture.poll()).rejects.toThrow(RetriableError);
  capture.isAltered = true;
  for (capture.failure of [new ConnectError('no such column'), null])
    expect(await capture.poll()).toEqual([]);
  capture.isAltered = false;
  expect(idsOf(await capture.drain())).toBe('a1 a2 a3 a4 a5');
});
