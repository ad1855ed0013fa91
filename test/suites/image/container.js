// Helpers for containers of the image under test, and for a client on the host.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Child } from '../../support/process/child.js';
import { run } from '../../support/run.js';

export const image = 'odradek-test';
const launcher = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const START_TIMEOUT_MS = 60_000;

/** Starts a container with `docker run OPTIONS IMAGE COMMAND`, calls `work`, and then removes the container. */
export async function withContainer(options, command, work) {
  const text = await run('docker', ['run', '--detach', ...options, image, ...command]);
  // The output may also contain warnings from the daemon.
  const [id] = /^[0-9a-f]{64}$/m.exec(text);
  try {
    return await work(new Container(id));
  } finally {
    await run('docker', ['rm', '--force', '--volumes', id]);
  }
}

/** Returns the `--env` options of `docker run` for these variables. */
export function variables(values) {
  return Object.entries(values).flatMap(([name, value]) => ['--env', `${name}=${value}`]);
}

class Container {
  constructor(id) {
    this.id = id;
  }

  /** Returns the host port that is mapped to a container port. */
  async publishedPort(port) {
    const text = await run('docker', ['port', this.id, String(port)]);
    return Number(/:(\d+)$/m.exec(text)[1]);
  }

  async inspect(format) {
    return (await run('docker', ['inspect', '--format', format, this.id])).trim();
  }

  logs() {
    return run('docker', ['logs', this.id]);
  }

  exec(...command) {
    return run('docker', ['exec', this.id, ...command]);
  }

  async copyIn(path, text) {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-copy-'));
    try {
      writeFileSync(join(directory, 'file'), text, { mode: 0o777 });
      await run('docker', ['cp', join(directory, 'file'), `${this.id}:${path}`]);
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  /** Resolves when the container's log matches the pattern. Rejects with the log if the container exits first. */
  async logged(pattern) {
    const logs = new Child('docker', ['logs', '--follow', this.id]);
    await logs.printed(pattern, START_TIMEOUT_MS).finally(() => logs.kill());
  }

  /** Runs `docker stop`, and resolves to its duration and the container's exit code. */
  async stop() {
    const startMs = performance.now();
    await run('docker', ['stop', this.id]);
    const seconds = (performance.now() - startMs) / 1000;
    return { seconds, exitCode: Number(await this.inspect('{{.State.ExitCode}}')) };
  }
}

/** Produces a record and reads it back, which shows that the broker's advertised address is reachable. */
export async function checkClient(bootstrapServer) {
  const odradek = (...args) =>
    run(process.execPath, [launcher, ...args, '--bootstrap-server', bootstrapServer]);
  const value = `at ${performance.now()}`;
  await odradek('produce', 'orders', value);
  const read = await odradek('consume', 'orders', '--offset', '-1', '--exit');
  expectEqual('the last record', read.trim(), value);
}

export function expectEqual(what, actual, expected) {
  if (actual !== expected) throw new Error(`${what}: ${actual}, expected ${expected}`);
}
