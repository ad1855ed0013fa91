// Tests brokers that share a data directory but cannot see each other's processes, like two containers on one volume.
// Each broker runs in its own PID namespace, created by `unshare`. If the machine does not permit that, the suite fails
// with the reason.
import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../../support/until.js';
import { expectEqual, runCase } from '../cluster/quorum.js';
import { launcher, startTimeoutMs } from '../target.js';

const run = promisify(execFile);
const NEW_NAMESPACE = [
  '--user',
  '--map-root-user',
  '--pid',
  '--fork',
  '--mount-proc',
  '--kill-child',
];
const WAITS = 'waiting for the lock to be released';

class Container {
  constructor(dataDir, ...args) {
    const start = [launcher, 'start', '--port', '0', '--data-dir', dataDir, ...args];
    this.child = spawn('unshare', [...NEW_NAMESPACE, process.execPath, ...start]);
    this.said = '';
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.on('data', (chunk) => {
        this.said += chunk;
      });
    }
    this.ended = new Promise((resolve) => {
      this.child.on('error', ({ message }) => resolve(message));
      this.child.on('close', (code, signal) => resolve(code ?? signal));
    });
    this.ended.then((how) => {
      this.exitCode = how;
    });
  }

  async serving() {
    await until('a broker that serves', startTimeoutMs, () => {
      if (this.exitCode !== undefined) throw new Error(`${this.exitCode}: ${this.said}`);
      return this.bootstrap !== undefined;
    });
  }

  get bootstrap() {
    return /serving on (\S+)/.exec(this.said)?.[1];
  }

  async odradek(...args) {
    const { stdout } = await run(process.execPath, [launcher, ...args, '-b', this.bootstrap]);
    return stdout.trim();
  }

  /** Sends a signal to the broker process, which is PID 1 in its namespace, and resolves when it has exited. */
  signal(signal) {
    const { pid } = this.child;
    const broker = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    process.kill(Number(broker), signal);
    return this.ended;
  }
}

export async function runContainersSuite(context) {
  const dataDir = join(context.directory, 'volume');
  const containers = [];
  const start = (...args) => {
    const container = new Container(dataDir, ...args);
    containers.push(container);
    return container;
  };
  const consume = (container) =>
    container.odradek('consume', 'orders', '--from-beginning', '--exit');
  try {
    const first = start();
    await runCase(context, 'a second one is refused', async () => {
      await first.serving();
      await first.odradek('produce', 'orders', 'one');
      const second = start('--override', 'odradek.lock.timeout.ms=1000');
      expectEqual('exit code', await second.ended, 1);
      if (!second.said.includes('is in use by a broker in another container')) {
        throw new Error(second.said);
      }
      expectEqual('records', await consume(first), 'one');
    });
    await runCase(context, 'an update waits for the end of the old one', async () => {
      const next = start();
      await until('it to wait', startTimeoutMs, () => next.said.includes(WAITS));
      await first.odradek('produce', 'orders', 'two');
      expectEqual('exit code', await first.signal('SIGTERM'), 0);
      await next.serving();
      expectEqual('records', await consume(next), 'one\ntwo');
    });
    await runCase(context, 'nobody waits for one that was killed', async () => {
      const killed = containers.at(-1);
      const lock = join(dataDir, '.lock');
      await until('the kernel to guard it', 10_000, () =>
        readFileSync(lock, 'utf8').includes('guarded'),
      );
      await killed.signal('SIGKILL');
      const next = start();
      await next.serving();
      expectEqual('waited', next.said.includes(WAITS), false);
      expectEqual('records', await consume(next), 'one\ntwo');
    });
  } finally {
    for (const { child } of containers) child.kill('SIGKILL');
    await Promise.all(containers.map(({ ended }) => ended));
  }
}
