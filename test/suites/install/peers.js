// Installs the package in a project that already has the newest, or an old, version of every optional peer. The short
// form only resolves the tree, which is the step at which npm refuses. `--all` also runs the features that load them.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeOf, SHIPPED_NODE } from '../../support/kept-packages.js';
import { temporaryDirectory } from '../../support/run.js';
import { packedFile, run } from './project.js';

/** Each is older than what Odradek supports or is tested with. */
const OLD = {
  '@aws-sdk/credential-providers': '3.600.0',
  '@duckdb/node-api': '1.5.6-r.2',
  aws4fetch: '1.0.17',
  'better-sqlite3': '11.10.0',
  'hyparquet-writer': '0.9.1',
  'jest-environment-node': '27.5.1',
  mysql2: '2.3.3',
  pg: '7.18.2',
  ssh2: '0.8.9',
  vitest: '1.6.1',
};
const NEWEST = Object.fromEntries(Object.keys(OLD).map((name) => [name, 'latest']));

const jdbc = (url) => ({
  'connector.class': 'JdbcSourceConnector',
  'connection.url': url,
  mode: 'bulk',
  'topic.prefix': 'a',
});
const storage = { topics: 'a', 'flush.size': 1 };
/** A connector whose validation loads the library, without a connection. */
const CONNECTORS = {
  pg: jdbc('jdbc:postgresql://127.0.0.1/a'),
  mysql2: jdbc('jdbc:mysql://127.0.0.1/a'),
  'better-sqlite3': jdbc('jdbc:sqlite:a.db'),
  aws4fetch: {
    ...storage,
    'connector.class': 'S3SinkConnector',
    'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
    's3.bucket.name': 'lake',
    'store.url': 'http://127.0.0.1',
    'aws.access.key.id': 'a',
    'aws.secret.access.key': 'b',
  },
  'hyparquet-writer': {
    ...storage,
    'connector.class': 'HdfsSinkConnector',
    'format.class': 'io.confluent.connect.hdfs.parquet.ParquetFormat',
    'store.url': 'webhdfs://127.0.0.1',
  },
};

/** Resolves to the options for a command in the project. */
async function installBeside(versions, flags) {
  const cwd = temporaryDirectory('project');
  const env = { ODRADEK_CACHE: join(cwd, 'cache') };
  const options = { cwd, env, node: await nodeOf(SHIPPED_NODE) };
  const install = (...specs) =>
    run('npm', ['install', '--ignore-scripts', '--no-audit', ...flags, ...specs], options);
  const locked = () => JSON.parse(readFileSync(join(cwd, 'package-lock.json'), 'utf8')).packages;
  const peers = () => Object.keys(versions).map((it) => locked()[`node_modules/${it}`].version);
  writeFileSync(join(cwd, 'package.json'), '{ "name": "project", "private": true }\n');
  await install(...Object.entries(versions).map((it) => it.join('@')));
  const before = peers();
  await install('--save-dev', await packedFile());
  assert.deepEqual(peers(), before);
  const { peerDependencies } = locked()['node_modules/odradek'];
  assert.deepEqual(Object.keys(versions), Object.keys(peerDependencies));
  return options;
}

async function useFeatures(versions) {
  const options = await installBeside(versions, []);
  const program = 'node_modules/odradek/bin/odradek.js';
  const odradek = (args, exitCode = 0) =>
    run(options.node, [program, ...args], { ...options, exitCode });
  const sql = ['run', '--', 'node', program, 'sql', 'select 41 + 1'];
  const connectors = Object.entries(CONNECTORS).map(([name, config]) => ({ name, ...config }));
  writeFileSync(join(options.cwd, 'connectors.json'), JSON.stringify(connectors));
  const check = ['connect', 'check', 'connectors.json'];
  if (versions === NEWEST) await odradek(check);
  else {
    const output = (await odradek(check, 1)) + (await odradek(sql, 1));
    for (const name of [...Object.keys(CONNECTORS), '@duckdb/node-api'])
      assert.match(output, new RegExp(`package ${name} in version .* but found ${OLD[name]}: run`));
    await odradek(['install', '@duckdb/node-api']);
  }
  assert.match(await odradek(sql), /42/);
}

export const peerCases = Object.entries({ newest: NEWEST, old: OLD }).flatMap(([row, versions]) => [
  {
    table: 'Optional peers',
    row,
    column: 'resolved',
    isQuick: true,
    run: () => installBeside(versions, ['--package-lock-only']),
  },
  { table: 'Optional peers', row, column: 'used', run: () => useFeatures(versions) },
]);
