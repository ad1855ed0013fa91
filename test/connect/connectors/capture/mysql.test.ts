/** The MySQL and MariaDB sources against recorded conversations with real servers. */
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  mariadbSource,
  mysqlSource,
} from '../../../../src/connect/connectors/debezium/mysql/mysql-plugin.ts';
import { startBroker } from '../../../../src/index.ts';
import {
  mysqlConfig,
  runMysqlScenario,
  startBinlogServer,
  withoutPlaces,
} from '../../../suites/connect/debezium/mysql-capture.ts';
import { MYSQL_SCENARIOS } from '../../../suites/connect/debezium/mysql-scenarios.ts';
import { startOdradekCapture } from '../../../suites/connect/debezium/odradek-capture.ts';
import { readRecording } from '../../../suites/connect/debezium/recording.ts';
import { waitUntil } from '../../../support/progress.ts';
import { startSource } from '../databases/tasks.ts';
import { replayedDatabase } from './replayed-database.ts';
import {
  type Config,
  expectRun,
  type Shop,
  streamedOffset,
  TABLES,
  testResuming,
  WITHOUT_RETRIES,
} from './resuming.ts';

const REPEATABLE = {
  'database.ssl.mode': 'disabled',
  'database.server.id': '1000',
  ...WITHOUT_RETRIES,
};
const HISTORY = 'schema.history.internal.kafka.topic';
/** Heartbeats depend on timing, and the code tables of Asian character sets are large. */
const SCENARIOS = MYSQL_SCENARIOS.filter(({ name }) => !/heartbeats|character sets/.test(name));
const debezium = readRecording('debezium-mysql-scenarios');

let bootstrapServers: string;
beforeAll(async () => {
  const broker = await startBroker({ port: 0 });
  bootstrapServers = broker.bootstrapServers;
  return () => broker.stop();
});

describe.each(['mysql', 'mysql-files', 'mariadb'] as const)('%s', (flavor) => {
  const server = replayedDatabase(flavor, () => startBinlogServer(flavor));

  if (flavor === 'mysql')
    it.each(SCENARIOS.map((it) => [it.name, it] as const))(
      "the MySQL source produces Debezium's records: %s",
      async (name, scenario) => {
        const config = { ...scenario.config, ...REPEATABLE };
        const [records] = await runMysqlScenario(
          { flavor, server, bootstrapServers },
          { ...scenario, config },
          startOdradekCapture,
        );
        expect(withoutPlaces(records!)).toEqual(debezium[name]);
      },
    );

  describe('with a stored offset', () => {
    let base: Config;
    const shop: Shop = {
      sql: (text) => server.sql(text, 'shop'),
      start: (offset, config) =>
        startSource(
          flavor === 'mariadb' ? mariadbSource : mysqlSource,
          { ...base, ...config },
          () => offset,
        ),
      async discardLog() {
        if (flavor === 'mariadb')
          await server.sql(
            'set @a = 0 /*M!110400 , global slave_connections_needed_for_purge = 0 */',
          );
        await server.sql('flush binary logs');
        await waitUntil(async () => {
          const files = await server.sql('show binary logs');
          await server.sql(`purge binary logs to '${files.at(-1)!['Log_name']}'`);
          return files.length === 1;
        }, 'the purge');
      },
      async disconnect() {
        const [reader] = await server.sql(
          "select max(id) id from information_schema.processlist where command like 'Binlog Dump%'",
        );
        await server.sql(`kill ${reader!['id']}`);
      },
    };
    beforeEach(async () => {
      base = {
        ...mysqlConfig({ flavor, server, bootstrapServers }),
        ...REPEATABLE,
        'include.schema.changes': 'false',
      };
      await server.sql(`create database shop; use shop; ${TABLES}`);
      return () => server.sql('drop database shop');
    });

    testResuming(shop);

    it('an offset from another binlog fails the task', async () => {
      const offset = await streamedOffset(shop);
      await expect(shop.start({ ...offset, file_id: '1-1' })).rejects.toThrow(
        "is not this server's",
      );
      if (flavor === 'mysql-files')
        await expect(shop.start({ ...offset, server_uuid: 'other' })).rejects.toThrow(
          'belongs to the server other',
        );
      else
        await expect(shop.start({ ...offset, gtids: `${offset['gtids']}00` })).rejects.toThrow(
          'lacks transactions',
        );
    });

    if (flavor !== 'mysql') return;

    it('a snapshot fails if its user may lock neither the server nor the tables', async () => {
      await server.sql(
        'create user cdc; grant select, replication slave, replication client on *.* to cdc',
      );
      await expect(
        shop.start(null, { 'database.user': 'cdc', 'database.password': '' }),
      ).rejects.toThrow('neither RELOAD nor LOCK TABLES');
    });

    it('a lost schema history fails the task, and snapshot.mode=recovery rebuilds it', async () => {
      const offset = await streamedOffset(shop);
      await shop.sql('insert into t values (4, 0)');
      base[HISTORY] += '-new';
      const recovery = { 'snapshot.mode': 'recovery' };
      await expect(shop.start(offset)).rejects.toThrow('snapshot.mode=recovery');
      await expect(shop.start(null, recovery)).rejects.toThrow('needs a stored offset');
      await expectRun(shop.start(offset, recovery), ['c 4,0']);
      await expectRun(shop.start(offset), ['c 4,0']);
    });

    it('a task without a snapshot stores its start, and stops at a write in the statement format', async () => {
      const [start] = await expectRun(shop.start(null, { 'snapshot.mode': 'no_data' }), [
        'heartbeat',
      ]);
      await shop.sql("insert into t values (3, 0); set binlog_format = 'STATEMENT'; delete from t");
      await shop.sql('insert into t values (4, 0)');
      const source = await shop.start(start!);
      const [inserted] = await source.take(1);
      await expect(source.take(1)).rejects.toThrow('binlog_format=ROW');
      await expect(expectRun(shop.start(inserted!.position.offset), ['c 4,0'])).rejects.toThrow(
        'binlog_format=ROW',
      );
    });
  });
});
