// The release directory and the single executable.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { root } from '../../../config/release/files.js';
import { addressesIn, Child, SERVING } from '../../support/process/child.js';
import { temporaryDirectory } from '../../support/run.js';
import { checkSeededStack, connectorCommand, writeStack } from '../../support/seeded-stack.js';
import { checkRun } from './workspace.js';

const PROBE = join(import.meta.dirname, 'snapshot-probe.cjs');
const FILE_LIMIT = 200;

export const executableCases = {
  async 'the PATH of these tests has no Node'(workspace) {
    await workspace.run('sh', ['-c', '! command -v node'], {});
  },

  async 'SHA256SUMS covers every file'(workspace) {
    const output = await workspace.run('sha256sum', ['--check', 'SHA256SUMS'], {
      cwd: workspace.release,
    });
    const files = readdirSync(workspace.release).filter((name) => name !== 'SHA256SUMS');
    assert.deepEqual(
      output.trim().split('\n'),
      files.sort().map((name) => `${name}: OK`),
    );
  },

  async 'the licences cover Node, the native addons and the bundled packages'(workspace) {
    const text = readFileSync(`${workspace.executable}-LICENSES.txt`, 'utf8');
    for (const name of ['Odradek', 'Node.js', 'lz4-napi', '@node-rs/crc32', 'fastify']) {
      assert.match(text, new RegExp(`^${name} \\d[\\w.-]+ \\(.+\\)\n\n\\s*\\S`, 'm'), name);
    }
    assert.match(text, /^lz4_flex\n +Copyright/m);
    if (process.platform === 'linux') assert.match(text, /^@koromix\/koffi-.+\n\nMIT License/m);
  },

  async 'many processes unpack into an empty cache at once'(workspace) {
    const env = { ODRADEK_CACHE: temporaryDirectory('cache') };
    const runs = Array.from({ length: 8 }, () =>
      workspace.run(workspace.executable, ['--version'], { env }),
    );
    for (const output of await Promise.all(runs))
      assert.ok(output.includes(workspace.version), output);
  },

  async 'a damaged cache is repaired'(workspace) {
    const env = { ODRADEK_CACHE: temporaryDirectory('cache') };
    // This command needs files, because the startup snapshot does not contain it.
    const args = ['completion', 'bash'];
    const first = await workspace.run(workspace.executable, args, { env });
    const app = join(env.ODRADEK_CACHE, readdirSync(env.ODRADEK_CACHE)[0], 'app');
    rmSync(join(app, 'bin'), { recursive: true });
    truncateSync(join(app, 'dist/bundle/main.cjs'), 10);
    assert.equal(await workspace.run(workspace.executable, args, { env }), first);
  },

  async 'an unusable cache directory is reported with the variable that moves it'(workspace) {
    const env = { ODRADEK_CACHE: join(temporaryDirectory('cache'), 'file') };
    writeFileSync(env.ODRADEK_CACHE, '');
    const output = await workspace.run(workspace.executable, ['--version'], { env, exitCode: 1 });
    assert.match(output, /^odradek: cannot unpack .*ENOTDIR.*\nSet ODRADEK_CACHE/);
  },

  async "Node's modules keep no state from the build of the startup snapshot"(workspace) {
    const cwd = realpathSync(temporaryDirectory('project'));
    const probe = async (env) => {
      const NODE_OPTIONS = `--max-old-space-size=300 --require ${JSON.stringify(PROBE)}`;
      const startMs = Date.now();
      const output = await workspace.run(workspace.executable, [], {
        cwd,
        env: { ...env, NODE_OPTIONS },
      });
      const { random, clocksMs, ...state } = JSON.parse(output);
      for (const ms of clocksMs) assert.ok(ms >= startMs && ms <= Date.now() + 1, output);
      return { random, state };
    };
    const first = await probe({ TZ: 'Asia/Tokyo', PROBED: 'first' });
    const second = await probe({ TZ: 'America/Lima', PROBED: 'second' });
    assert.equal(new Set([...first.random, ...second.random]).size, 2 * first.random.length);
    const executable = realpathSync(workspace.executable);
    const common = {
      directory: cwd,
      executable,
      signals: [],
      timerQueuePosition: 1,
      hasWorkerLoaded: true,
    };
    assert.deepEqual(first.state, { ...common, hourAtEpoch: 9, variable: 'first' });
    assert.deepEqual(second.state, { ...common, hourAtEpoch: 19, variable: 'second' });
  },

  async 'two brokers have different ids, and their own environment and limits'(workspace) {
    const ids = [];
    for (const partitions of [1, 150]) {
      const data = temporaryDirectory('data');
      const limited = {
        ...workspace,
        executable: 'sh',
        prefix: ['-c', `ulimit -n ${FILE_LIMIT} && exec "$0" "$@"`, workspace.executable],
        storage: `--data-dir=${data}`,
        env: { ...workspace.env, KAFKA_NUM_PARTITIONS: String(partitions) },
      };
      await withBroker(limited, [], SERVING, async (servers, pid) => {
        await workspace.run(workspace.executable, ['produce', 'first', 'value', '-b', servers]);
        if (process.platform !== 'linux') return;
        const files = readdirSync(`/proc/${pid}/fd`).map((fd) => findLink(`/proc/${pid}/fd/${fd}`));
        const openCount = files.filter((path) => path.includes('/first-')).length;
        assert.ok(openCount > 0 && openCount <= FILE_LIMIT / 2, `${openCount} log files are open`);
      });
      assert.equal(
        readdirSync(data).filter((name) => name.startsWith('first-')).length,
        partitions,
      );
      const texts = ['meta.properties', 'first-0/partition.metadata'].map((name) =>
        readFileSync(join(data, name), 'utf8'),
      );
      ids.push(...texts.join('\n').match(/(?<=^(cluster\.id=|directory\.id=|topic_id: )).+/gm));
    }
    assert.equal(new Set(ids).size, 6, ids.join());
  },

  'a cluster of child processes serves each codec'(workspace) {
    return withBroker(workspace, ['--brokers', '3'], SERVING, async (servers) => {
      const odradek = (...args) => workspace.run(workspace.executable, [...args, '-b', servers]);
      const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
      for (const codec of codecs) await odradek('produce', 'codecs', '-z', codec, codec);
      const values = await odradek('consume', 'codecs', '--from-beginning', '--exit');
      assert.equal(values, `${codecs.join('\n')}\n`);
    });
  },

  "accepts a zstd batch of several frames, which Node's zstd does not decode"(workspace) {
    const { CompressionCodecs, CompressionTypes, Kafka, logLevel, Partitioners } = kafkajs;
    // Each frame holds one byte, in an uncompressed block.
    const frameOf = (byte) => [...Buffer.from('28b52ffd0000090000', 'hex'), byte];
    CompressionCodecs[CompressionTypes.ZSTD] = () => ({
      compress: ({ buffer }) => Buffer.from([...buffer].flatMap(frameOf)),
    });
    return withBroker(workspace, [], SERVING, async (servers) => {
      const odradek = (...args) => workspace.run(workspace.executable, [...args, '-b', servers]);
      await odradek('topics', 'create', 'frames');
      const kafka = new Kafka({ brokers: [servers], logLevel: logLevel.NOTHING });
      const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
      await producer.connect();
      await producer
        .send({ topic: 'frames', compression: CompressionTypes.ZSTD, messages: [{ value: 'one' }] })
        .finally(() => producer.disconnect());
      assert.equal(await odradek('consume', 'frames', '--from-beginning', '--exit'), 'one\n');
    });
  },

  'odradek run'(workspace) {
    return checkRun(workspace, (args, options) =>
      workspace.run(workspace.executable, args, options),
    );
  },

  async "a Compose stack runs Kafka's tools and Connect wherever the cache directory is"(
    workspace,
  ) {
    const { executable } = workspace;
    for (const place of [
      { ODRADEK_CACHE: 'relative' },
      { XDG_CACHE_HOME: temporaryDirectory('cache') },
      { HOME: temporaryDirectory('home') },
    ]) {
      const cwd = temporaryDirectory('project');
      const env = { ODRADEK_CACHE: undefined, XDG_CACHE_HOME: undefined, ...place };
      await checkSeededStack(cwd, (args) => workspace.run(executable, args, { cwd, env }), [
        executable,
      ]);
    }
  },

  async 'start --detach, status and stop'(workspace) {
    const env = { TMPDIR: temporaryDirectory('t') };
    const odradek = (args, exitCode) =>
      workspace.run(workspace.executable, args, { env, exitCode });
    const [servers] = addressesIn(await odradek(['start', '--detach', '--memory', '--port=0']));
    const status = await odradek(['status']).finally(() => odradek(['stop']));
    assert.ok(status.includes(servers), status);
    await odradek(['status'], 1);
  },

  'an optional library is found in the working directory'(workspace) {
    return withBroker(workspace, [], SERVING, async (servers) => {
      const cwd = temporaryDirectory('project');
      const args = ['sql', '--csv', 'select 6 * 7 as answer', '-b', servers];
      const missing = await workspace.run(workspace.executable, args, { cwd, exitCode: 1 });
      assert.match(missing, /npm install @duckdb\/node-api/);
      symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
      assert.match(await workspace.run(workspace.executable, args, { cwd }), /^42$/m);
    });
  },

  async "a Compose stack's Connect worker finds a library in the cache"(workspace) {
    const { libraryDirectory } = await import('../../../dist/platform/optional-package.js');
    const cwd = temporaryDirectory('project');
    const env = { ODRADEK_CACHE: temporaryDirectory('cache') };
    const create = connectorCommand({
      'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
      'connection.url': 'jdbc:postgresql://kafka:5432/shop',
      topics: 'orders',
    });
    // The output of a script is printed only if it fails.
    await writeStack(cwd, [create, 'exit 1']);
    const response = () =>
      workspace.run(workspace.executable, ['run', '--compose', '--', 'true'], {
        cwd,
        env,
        exitCode: 1,
      });
    assert.match(await response(), /odradek install pg/);
    const library = libraryDirectory('pg', env);
    mkdirSync(library, { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(library, 'node_modules'));
    assert.match(await response(), /"type":"sink"/);
  },

  async "install loads npm's libraries, and asks the registry of .npmrc"(workspace) {
    const registry = createServer((_, response) => response.end('other')).listen(0, '127.0.0.1');
    await once(registry, 'listening');
    const cwd = temporaryDirectory('project');
    const npmrc = `registry=http://127.0.0.1:${registry.address().port}/\nnoproxy=127.0.0.1`;
    writeFileSync(join(cwd, 'npmrc'), `\ufeff${npmrc}`, 'utf16le');
    const env = { NPM_CONFIG_USERCONFIG: join(cwd, 'npmrc') };
    const output = await workspace
      .run(workspace.executable, ['install', 'aws4fetch'], { cwd, env, exitCode: 1 })
      .finally(() => registry.close());
    assert.match(output, /127\.0\.0\.1.*does not have the expected checksum/);
  },

  'a child process runs Connect'(workspace) {
    return withBroker(workspace, ['--connect-port', '0'], /Connect on (\S+)/, async (url) => {
      assert.deepEqual(await (await fetch(`${url}/connectors`)).json(), []);
    });
  },

  'a worker thread serves the schema registry'(workspace) {
    return withBroker(
      workspace,
      ['--schema-registry', '0'],
      /schema registry on (\S+)/,
      async (url) => {
        assert.deepEqual(await (await fetch(`${url}/subjects`)).json(), []);
      },
    );
  },
};

/** Returns the target of a link, or an empty string if the link has gone. */
function findLink(path) {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

/**
 * Starts the executable, calls `use` with the address that `pattern` finds in its output and with its process id, and
 * shuts it down. `prefix` has the arguments before `start`.
 */
async function withBroker(setting, options, pattern, use) {
  const { executable, directory, env, prefix = [], storage = '--memory' } = setting;
  const args = ['start', '--port=0', storage, '--with-parent', '--log-level=error', ...options];
  const child = new Child(executable, [...prefix, ...args], {
    cwd: directory,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await use((await child.printed(pattern))[1], child.pid);
  } finally {
    child.signal('SIGTERM');
  }
  assert.equal(await child.ended, 0);
}
