// The release directory and the single executable.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { root } from '../../config/release/files.js';
import { temporaryDirectory } from '../support/run.js';
import { checkRun } from './workspace.js';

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
    for (const name of ['Odradek', 'Node.js', 'snappy', 'lz4-napi', '@node-rs/crc32', 'fastify']) {
      assert.match(text, new RegExp(`^${name} [\\d.]+ \\(.+\\)\n\n\\s*\\S`, 'm'), name);
    }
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
    const first = await workspace.run(workspace.executable, ['--version'], { env });
    const app = join(env.ODRADEK_CACHE, readdirSync(env.ODRADEK_CACHE)[0], 'app');
    rmSync(join(app, 'bin'), { recursive: true });
    truncateSync(join(app, 'dist/bundle/main.cjs'), 10);
    assert.equal(await workspace.run(workspace.executable, ['--version'], { env }), first);
  },

  async 'an unusable cache directory is reported with the variable that moves it'(workspace) {
    const env = { ODRADEK_CACHE: join(temporaryDirectory('cache'), 'file') };
    writeFileSync(env.ODRADEK_CACHE, '');
    const output = await workspace.run(workspace.executable, ['--version'], { env, exitCode: 1 });
    assert.match(output, /^odradek: cannot unpack .*ENOTDIR.*\nSet ODRADEK_CACHE/);
  },

  'a cluster of child processes serves each codec'(workspace) {
    return withBroker(workspace, ['--brokers', '3'], /serving on (\S+)/, async (servers) => {
      const odradek = (...args) => workspace.run(workspace.executable, [...args, '-b', servers]);
      const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
      for (const codec of codecs) await odradek('produce', 'codecs', '-z', codec, codec);
      const values = await odradek('consume', 'codecs', '--from-beginning', '--exit');
      assert.equal(values, `${codecs.join('\n')}\n`);
    });
  },

  'odradek run'(workspace) {
    return checkRun(workspace, (args, options) =>
      workspace.run(workspace.executable, args, options),
    );
  },

  async 'start --detach, status and stop'(workspace) {
    const env = { TMPDIR: temporaryDirectory('t') };
    const odradek = (args, exitCode) =>
      workspace.run(workspace.executable, args, { env, exitCode });
    const [, servers] = /serving on (\S+)/.exec(
      await odradek(['start', '--detach', '--memory', '--port=0']),
    );
    const status = await odradek(['status']).finally(() => odradek(['stop']));
    assert.ok(status.includes(servers), status);
    await odradek(['status'], 1);
  },

  'an optional library is found in the working directory'(workspace) {
    return withBroker(workspace, [], /serving on (\S+)/, async (servers) => {
      const cwd = temporaryDirectory('project');
      const args = ['sql', '--csv', 'select 6 * 7 as answer', '-b', servers];
      const missing = await workspace.run(workspace.executable, args, { cwd, exitCode: 1 });
      assert.match(missing, /npm install @duckdb\/node-api/);
      symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'));
      assert.match(await workspace.run(workspace.executable, args, { cwd }), /^42$/m);
    });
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

/** Starts the executable, calls `use` with the address that `pattern` finds in its output, and shuts it down. */
async function withBroker({ executable, directory, env }, options, pattern, use) {
  const args = ['start', '--port=0', '--memory', '--with-parent', '--log-level=error', ...options];
  const child = spawn(executable, args, {
    cwd: directory,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child, 'spawn');
  const exited = once(child, 'exit');
  try {
    let output = '';
    for await (const chunk of child.stdout.iterator({ destroyOnReturn: false })) {
      output += chunk;
      if (pattern.test(output)) break;
    }
    assert.match(output, pattern);
    await use(pattern.exec(output)[1]);
  } finally {
    child.kill();
  }
  assert.deepEqual(await exited, [0, null]);
}
