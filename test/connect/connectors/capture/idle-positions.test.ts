/** Positions and servers that no recorded conversation has. A heartbeat must never pass a change that was not emitted. */
import { expect, it } from 'vitest';
import { streamBatches } from '../../../../src/connect/connectors/debezium/common/stream-batches.ts';
import type { EventBody } from '../../../../src/connect/connectors/debezium/mysql/binlog/events.ts';
import { BinlogPosition } from '../../../../src/connect/connectors/debezium/mysql/events/binlog-position.ts';
import { showWithOldName } from '../../../../src/connect/connectors/debezium/mysql/server.ts';
import { PostgresEvents } from '../../../../src/connect/connectors/debezium/postgres/events/change-events.ts';
import { StreamEvents } from '../../../../src/connect/connectors/debezium/postgres/events/stream-events.ts';
import { postgresConfig } from '../../../../src/connect/connectors/debezium/postgres/postgres-config.ts';
import { findFork } from '../../../../src/connect/connectors/debezium/postgres/replication/server-run.ts';
import type { Flat } from '../../../../src/connect/data/record.ts';

const config = postgresConfig.parse({
  ...{
    'database.hostname': '127.0.0.1',
    'database.user': 'u',
    'database.dbname': 'd',
    'topic.prefix': 'p',
  },
  ...{ 'heartbeat.interval.ms': '3600000', 'heartbeat.action.query': 'select 1' },
});
const events = new PostgresEvents(config, { taskId: 0, runId: '', wallMs: () => 0, warn() {} });
const BEGIN = { type: 'BEGIN', txId: 7n, timeMicros: 0n } as const;

it("PostgreSQL's position follows an idle log only between transactions, and never moves back", () => {
  const stream = new StreamEvents(events, config, { lsn: 10n, lsn_commit: 10n });
  const commitLsnAt = (idleLsn: bigint | null) =>
    stream.currentPosition(idleLsn).offset!['lsn_commit'];
  expect([commitLsnAt(null), commitLsnAt(20n), commitLsnAt(15n)]).toEqual([10n, 20n, 20n]);
  stream.apply(30n, BEGIN);
  expect([commitLsnAt(90n), stream.hasPassed(20n, 90n)]).toEqual([20n, false]);
  stream.apply(35n, { type: 'MESSAGE', prefix: 'a', content: Buffer.alloc(0) });
  expect(stream.currentPosition(90n).offset).toMatchObject({ lsn_commit: 20n, lsn_proc: 35n });
  stream.apply(40n, { type: 'COMMIT', endLsn: 41n });
  expect(commitLsnAt(null)).toBe(41n);
  expect([
    stream.hasPassed(41n, null),
    stream.hasPassed(42n, 41n),
    stream.hasPassed(42n, 42n),
  ]).toEqual([true, false, true]);
});

it("PostgreSQL's position stays within a resumed transaction until the server has sent it again", () => {
  const start = { lsn: 30n, lsn_proc: 30n, lsn_commit: 10n, txId: 7n };
  const stream = new StreamEvents(events, config, start);
  expect(stream.currentPosition(20n).offset).toEqual(start);
  stream.apply(30n, BEGIN);
  stream.apply(40n, { type: 'COMMIT', endLsn: 41n });
  expect(stream.currentPosition(null).offset).toMatchObject({ lsn_commit: 41n });
});

it("a heartbeat follows its batch with the stream's position, once in its interval", async () => {
  const executed: string[] = [];
  const position = { partition: {}, offset: { lsn: 1 } };
  const stream = {
    read: async () => [],
    position: () => position,
    execute: async (sql: string) => executed.push(sql),
  };
  const batches = streamBatches(events, stream, null);
  expect((await batches.next()).value).toMatchObject([
    { topic: '__debezium-heartbeat.p', position },
  ]);
  expect([(await batches.next()).value, executed]).toEqual([[], ['select 1']]);
});

it.each<[string, run: object, slotLsn: bigint, hasNewCommit: boolean, isFork: boolean]>([
  ['recovered the whole log', { recoveredLsn: 60n }, 40n, false, false],
  ['recovered only a part of the open transaction', { recoveredLsn: 59n }, 40n, false, true],
  ['restarted cleanly', {}, 40n, false, false],
  ['written other transactions up to the offset', {}, 40n, true, true],
  ['a log that ends at the offset', { logEnd: 50n }, 40n, false, false],
  ['been upgraded with its slot', { systemId: 'new' }, 51n, false, false],
])(
  'an offset is checked against a PostgreSQL server that has %s',
  async (_name, change, lsn, hasNewCommit, isFork) => {
    const offset = { lsn_commit: 50n, lsn: 60n, system_id: 'id', server_start: '1' };
    const run = {
      systemId: 'id',
      startMicros: 2n,
      recoveredLsn: null,
      logEnd: 99n,
      isStandby: false,
      ...change,
    };
    const sql = { rows: async () => (hasNewCommit ? [['1']] : []) };
    expect(
      (await findFork(sql as never, config, { run, slot: { lsn, snapshotName: null }, offset })) !==
        null,
    ).toBe(isFork);
  },
);

function binlogAt(start: Flat) {
  const at = new BinlogPosition({ file: 'log.1', pos: 100, ...start }, null, null);
  const read = (body: EventBody, end = 0, seconds = 0) =>
    at.advance({ seconds, serverId: 0, end, sizeBytes: 10, decodedBytes: 10, body });
  return { at, read };
}

it("the binlog's position follows heartbeats only between transactions, and in its own file", () => {
  const { at, read } = binlogAt({ file_id: 'old' });
  read({ type: 'HEARTBEAT', file: 'log.1', position: 200 });
  read({ type: 'HEARTBEAT', file: 'log.1', position: 150 });
  read({ type: 'HEARTBEAT', file: 'log.2', position: 900 });
  expect([at.isSettled, at.current.pos]).toEqual([true, 200]);
  read({ type: 'GTID', gtid: null, commitMicros: null, begins: false }, 210);
  read({ type: 'HEARTBEAT', file: 'log.1', position: 900 });
  expect([at.isSettled, at.current.pos]).toEqual([false, 210]);
  at.begin(null);
  read({ type: 'ROTATE', file: 'log.2', position: 4 });
  expect([at.isSettled, at.offset()]).toEqual([true, { ts_sec: 0, file: 'log.2', pos: 4 }]);
});

it('the events of a transaction have its commit time, not their own', () => {
  const { at, read } = binlogAt({});
  read({ type: 'GTID', gtid: null, commitMicros: 9_000_001n, begins: false });
  read({ type: 'OTHER' }, 0, 5);
  expect(at.place.timeMicros).toBe(9_000_001n);
});

it('a statement is repeated in its former spelling only after a syntax error', async () => {
  const serverWith = (errno: number) =>
    ({
      run: async (sql: string) =>
        sql === 'old' ? [['row']] : Promise.reject(new Error('refused', { cause: { errno } })),
    }) as never;
  expect(await showWithOldName(serverWith(1064), 'new', 'old')).toEqual([['row']]);
  await expect(showWithOldName(serverWith(1227), 'new', 'old')).rejects.toThrow('refused');
});

it.each([
  [110, true],
  [120, false],
])(
  'a transaction whose BEGIN ends at %i is the one that an offset at 100 has partly emitted: %s',
  (end, expected) => {
    const { at, read } = binlogAt({ event: 2, row: 2 });
    expect(at.isSettled).toBe(false);
    read({ type: 'OTHER' }, end);
    at.begin(null);
    expect(at.wasEmitted()).toBe(expected);
  },
);
