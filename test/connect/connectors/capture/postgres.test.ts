/** The PostgreSQL source against recorded conversations with a real server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { postgresSource } from '../../../../src/connect/connectors/debezium/postgres/postgres-plugin.ts';
import type { Flat } from '../../../../src/connect/data/record.ts';
import { connectorConfig, runScenario } from '../../../suites/connect/debezium/capture.ts';
import { startOdradekCapture } from '../../../suites/connect/debezium/odradek-capture.ts';
import { comparable, readRecording } from '../../../suites/connect/debezium/recording.ts';
import { SCENARIOS } from '../../../suites/connect/debezium/scenarios.ts';
import { startPostgres } from '../../../suites/connect/servers/postgres.ts';
import { waitUntil } from '../../../support/progress.ts';
import { jsonText, startSource } from '../databases/tasks.ts';
import { replayedDatabase } from './replayed-database.ts';
import {
  expectNext,
  expectRun,
  type Shop,
  SNAPSHOT,
  streamedOffset,
  TABLES,
  testResuming,
  WITHOUT_RETRIES,
} from './resuming.ts';

// A conversation must have no random bytes (TLS, SCRAM), and no queries that a timer causes.
const REPEATABLE = {
  'database.sslmode': 'disable',
  'status.update.interval.ms': '3600000',
  ...WITHOUT_RETRIES,
};
const server = replayedDatabase('postgres', async () => {
  const real = await startPostgres();
  writeFileSync(join(real.dataDirectory, 'pg_hba.conf'), 'host all all 127.0.0.1/32 trust\n');
  // After a crash, the server reports where its recovery has ended.
  await real.stop();
  await real.start();
  return real;
});
const debezium = readRecording();

it.each(
  SCENARIOS.filter(({ config }) => !('heartbeat.interval.ms' in config)).map(
    (it) => [it.name, it] as const,
  ),
)("the PostgreSQL source produces Debezium's records: %s", async (name, scenario) => {
  const config = { ...scenario.config, ...REPEATABLE };
  expect(
    comparable(await runScenario(server, { ...scenario, config }, startOdradekCapture)),
  ).toEqual(debezium[name]);
});

describe('with a stored offset', () => {
  const released = () =>
    waitUntil(
      async () =>
        (await server.sql('select 1 from pg_replication_slots where active')).length === 0,
      'the release of the slot',
    );
  const shop: Shop = {
    sql: (text) => server.sql(text, 'shop'),
    async start(offset, config) {
      await released();
      return startSource(
        postgresSource,
        { ...connectorConfig(server, 'shop'), ...REPEATABLE, ...config },
        () => offset,
      );
    },
    discardLog: () => released().then(() => shop.sql("select pg_drop_replication_slot('shop')")),
    disconnect: () =>
      shop.sql('select pg_terminate_backend(active_pid) from pg_replication_slots').then(released),
  };
  beforeEach(async () => {
    await server.sql('create database shop');
    await shop.sql(TABLES);
    return () => released().then(() => server.sql('drop database shop with (force)'));
  });

  testResuming(shop);

  it('a restart within a COPY, whose rows share an LSN, emits its remaining rows', async () => {
    const start = await streamedOffset(shop);
    await shop.sql("copy t (id) from program 'seq 4 6'");
    const all = ['c 4,', 'c 5,', 'c 6,'];
    const offsets = await expectRun(shop.start(start), all);
    for (const last of [0, 1]) await expectRun(shop.start(offsets[last]!), all.slice(last + 1));
  });

  it('a change of a table that has since been dropped keeps its key', async () => {
    const start = await streamedOffset(shop);
    await shop.sql('insert into t values (4, 0); drop table t');
    const source = await shop.start(start);
    const [record] = await source.take(1).finally(source.stop);
    expect(JSON.parse(jsonText(record!.key)!).payload).toEqual({ id: 4 });
  });

  it('the slot advances only to the last complete transaction of a committed offset', async () => {
    const start = await streamedOffset(shop);
    for (const id of [4, 5]) await shop.sql(`insert into t values (${id}, 0)`);
    const source = await shop.start(start);
    const [offset] = await expectNext(source, ['c 4,0', 'c 5,0']);
    const commit = (...offsets: Flat[]) =>
      source.task.committed!(offsets.map((offset) => ({ partition: {}, offset })));
    await commit(start);
    await commit({ ...offset, lsn_commit: 2n ** 60n });
    await commit(start, offset!);
    await waitUntil(() => server.flushedLsns.length > 0, 'a status update');
    expect(server.flushedLsns).toEqual([offset!['lsn_commit']]);
    await source.stop();
    await expectRun(shop.start(offset!), ['c 5,0']);
  });

  it('an offset from another history of the server fails the task', async () => {
    const offset = await streamedOffset(shop);
    await expect(shop.start({ ...offset, lsn_commit: 2n ** 60n })).rejects.toThrow(
      'beyond the end',
    );
    await expect(shop.start({ ...offset, system_id: '1' })).rejects.toThrow('database system 1');
    await expect(shop.start({ ...offset, server_start: '1' })).rejects.toThrow(
      'the server has lost',
    );
    const source = await shop.start(
      { ...offset, system_id: '1' },
      { 'snapshot.mode': 'when_needed' },
    );
    await expectNext(source, [...SNAPSHOT, 'r 3,0']).finally(source.stop);
  });

  it('a restart warns of a replaced table and of a slot that is ahead, and of nothing else', async () => {
    const offset = await streamedOffset(shop);
    const warningsAfter = async (sql: string) => {
      await released();
      await shop.sql(sql);
      const source = await shop.start(offset);
      await source.stop();
      return source.warnings;
    };
    const ahead = expect.stringContaining('ahead of the stored offset');
    expect(await warningsAfter('create table other (id int)')).toEqual([]);
    expect(
      await warningsAfter("select pg_replication_slot_advance('shop', pg_current_wal_lsn())"),
    ).toEqual([ahead]);
    expect(await warningsAfter(`drop table t; ${TABLES}`)).toEqual([
      ahead,
      expect.stringContaining('replaced'),
    ]);
  });
});
