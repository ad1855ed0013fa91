// Tests brokers that share a data directory but cannot see each other's processes, like two containers on one volume.
// Each broker runs in its own PID namespace, created by `unshare`. If the machine does not permit that, the suite fails
// with the reason.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Child } from '../../../support/process/child.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { until } from '../../../support/until.js';
import { expectEqual } from '../cluster/quorum.js';
import { runCase } from '../run-case.js';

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

class Container extends Child {
  constructor(dataDir, ...args) {
    const start = [launcher, 'start', '--port', '0', '--data-dir', dataDir, ...args];
    super('unshare', [...NEW_NAMESPACE, process.execPath, ...start]);
  }

  async odradek(...args) {
    const [address] = await this.serving();
    const { stdout } = await run(process.execPath, [launcher, ...args, '-b', address]);
    return stdout.trim();
  }

  /** Sends a signal to the broker process, which is PID 1 in its namespace, and resolves when it has exited. */
  signalBroker(signal) {
    const { pid } = this;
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
      await first.serving(startTimeoutMs);
      await first.odradek('produce', 'orders', 'one');
      const second = start('--override', 'odradek.lock.timeout.ms=1000');
      expectEqual('exit code', await second.ended, 1);
      if (!second.output.includes('is in use by a broker in another container')) {
        throw new Error(second.output);
      }
      expectEqual('records', await consume(first), 'one');
    });
    await runCase(context, 'an update waits for the end of the old one', async () => {
      const next = start();
      await until('it to wait', startTimeoutMs, () => next.output.includes(WAITS));
      await first.odradek('produce', 'orders', 'two');
      expectEqual('exit code', await first.signalBroker('SIGTERM'), 0);
      await next.serving(startTimeoutMs);
      expectEqual('records', await consume(next), 'one\ntwo');
    });
    await runCase(context, 'nobody waits for one that was killed', async () => {
      const killed = containers.at(-1);
      const lock = join(dataDir, '.lock');
      await until('the kernel to guard it', 10_000, () =>
        readFileSync(lock, 'utf8').includes('guarded'),
      );
      await killed.signalBroker('SIGKILL');
      const next = start();
      await next.serving(startTimeoutMs);
      expectEqual('waited', next.output.includes(WAITS), false);
      expectEqual('records', await consume(next), 'one\ntwo');
    });
  } finally {
    await Promise.all(containers.map((it) => it.kill()));
  }
}
