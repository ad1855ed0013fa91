// Tests `odradek start --brokers 3` through the CLI alone: the cluster serves once it prints its addresses, a signal
// stops all brokers, and a restart keeps the data. The cluster outlives one broker, and exits with 1 after the last.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { accepts } from '../../../support/accepts.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher, Odradek } from '../../../support/process/odradek.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';
import { expectEqual } from './quorum.js';

const run = promisify(execFile);
const BROKERS = 3;
const VALUES = ['one', 'two', 'three'];

/** A running `odradek start --brokers 3`. It has ended when no broker holds its output any longer. */
class LocalCluster extends Odradek {
  constructor(dataDir) {
    const args = ['start', '--brokers', String(BROKERS), '--port', '0', '--data-dir', dataDir];
    super(args, { endEvent: 'close', killSignal: 'SIGTERM' });
  }

  async serving() {
    this.addresses = await super.serving(startTimeoutMs);
    expectEqual('addresses', this.addresses.length, BROKERS);
  }

  async odradek(...args) {
    const { stdout } = await run(process.execPath, [
      launcher,
      ...args,
      '-b',
      this.addresses.join(),
    ]);
    return stdout;
  }

  /** Returns the PIDs of the brokers, which are child processes of the launcher. */
  brokerPids() {
    const { pid } = this;
    const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
    expectEqual('processes', pids.length, BROKERS);
    return pids.map(Number);
  }

  async checkEnd(exitCode) {
    await this.until('its end', () => !this.isRunning, 60_000);
    expectEqual('exit code', this.exitCode, exitCode);
    for (const address of this.addresses) {
      if (await accepts(address)) throw new Error(`something still listens on ${address}`);
    }
  }

  /** Sends two signals, because the second one kills all remaining brokers. */
  kill() {
    for (const signal of ['SIGINT', 'SIGTERM']) this.signal(signal);
    return this.ended;
  }
}

async function checkValues(cluster) {
  const said = await cluster.odradek('consume', 'orders', '--from-beginning', '--exit');
  expectEqual('records', said.trim().split('\n').sort().join(), [...VALUES].sort().join());
}

export async function runLocalClusterSuite(context) {
  const dataDir = join(context.directory, 'cluster');
  let cluster = new LocalCluster(dataDir);
  try {
    await runCase(context, 'serves', async () => {
      await cluster.serving();
      await cluster.odradek('topics', 'create', 'orders', '-p', '3');
      for (const value of VALUES) await cluster.odradek('produce', 'orders', value);
      await checkValues(cluster);
      const described = await cluster.odradek('topics', 'describe', 'orders', '--json');
      const [{ partitions }] = JSON.parse(described);
      expectEqual('replicas', partitions[0].replicas.length, BROKERS);
    });
    await runCase(context, 'stopped by a signal', () => {
      cluster.signal('SIGINT');
      return cluster.checkEnd(0);
    });
    await runCase(context, 'starts again with what it had', async () => {
      cluster = new LocalCluster(dataDir);
      await cluster.serving();
      await checkValues(cluster);
    });
    const pids = cluster.brokerPids();
    await runCase(context, 'serves without a killed broker', async () => {
      process.kill(pids.splice(1, 1)[0], 'SIGKILL');
      await cluster.printed(/^odradek: broker 2 exited .* 2 of 3 brokers/m, 60_000);
      const describe = ['topics', 'describe', 'orders', '--json'];
      await until('new leaders', 60_000, async () => {
        const [{ partitions }] = JSON.parse(await cluster.odradek(...describe));
        return partitions.every(({ isr }) => !isr.includes(2));
      });
      await checkValues(cluster);
    });
    await runCase(context, 'ends with its last broker', async () => {
      for (const pid of pids) process.kill(pid, 'SIGKILL');
      await cluster.checkEnd(1);
      return (await cluster.printed(/^odradek: the cluster has stopped: broker \d exited.*/m))[0];
    });
  } catch (error) {
    console.log(cluster.tail(60));
    throw error;
  } finally {
    await cluster.kill();
  }
}
