/** Every setting of an original connector, and every one that people's files use with it, has a declared status. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import datagen from '../../../src/connect/connectors/datagen/index.ts';
import {
  mariadbSource,
  mysqlSource,
} from '../../../src/connect/connectors/debezium/mysql/mysql-plugin.ts';
import { postgresSource } from '../../../src/connect/connectors/debezium/postgres/postgres-plugin.ts';
import elasticsearch from '../../../src/connect/connectors/elasticsearch/index.ts';
import file from '../../../src/connect/connectors/file/index.ts';
import hdfs from '../../../src/connect/connectors/hdfs/index.ts';
import jdbc from '../../../src/connect/connectors/jdbc/index.ts';
import mirror from '../../../src/connect/connectors/mirror/index.ts';
import s3 from '../../../src/connect/connectors/s3/index.ts';
import { pluginSettingStatus } from '../../../src/connect/core/framework-config.ts';
import { BUILT_IN_DATA_PLUGINS } from '../../../src/connect/data/built-in.ts';
import { settingStatus } from '../../../src/connect/data/setting-support.ts';
import { BUILT_IN_MODULES } from '../../../src/connect/worker/plugins/built-in.ts';

/** The settings of converters belong to other plug-ins. */
const CONVERTER_SETTING = /^(key|value|header)\.converter\./;

/** Both files have the class in their first column, and the setting in their third. */
const ROWS = ['original-settings.tsv', 'usage.tsv']
  .flatMap((name) => readFileSync(`test/fixtures/connect/${name}`, 'utf8').split('\n'))
  .map((line) => line.split('\t'));

it.each([
  ...s3,
  ...hdfs,
  ...elasticsearch,
  ...file,
  ...datagen,
  ...jdbc,
  mirror[0]!,
  postgresSource,
  mysqlSource,
  mariadbSource,
])('each setting of $className is implemented, or refused or ignored with a reason', (plugin) => {
  const names = ROWS.filter(([className]) => className === plugin.className)
    .map((row) => row[2]!)
    .filter((name) => !CONVERTER_SETTING.test(name));
  expect(names.length).toBeGreaterThan(5);
  const unexplained = names.filter((name) => {
    const found = pluginSettingStatus(plugin, name);
    return found.status !== 'implemented' && !('reason' in found && found.reason !== '');
  });
  expect(unexplained).toEqual([]);
});

it("each setting that people's files use with a built-in transform or predicate has a status", async () => {
  const modules = await Promise.all(BUILT_IN_MODULES.map(({ load }) => load()));
  const stages = [...BUILT_IN_DATA_PLUGINS, ...modules.flatMap((it) => it.default)].filter(
    ({ kind }) => kind === 'transformation' || kind === 'predicate',
  );
  const used = stages.flatMap(({ className, config }) =>
    ROWS.filter(
      ([name, , setting]) => name === className && setting !== '' && setting !== 'predicate',
    ).map(([, , setting]) => ({
      name: `${className} ${setting}`,
      ...settingStatus(config, setting!),
    })),
  );
  expect(used.length).toBeGreaterThan(60);
  expect(used.filter(({ status }) => status === 'unknown').map(({ name }) => name)).toEqual([]);
});
