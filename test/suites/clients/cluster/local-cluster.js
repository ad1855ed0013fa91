// Tests `odradek start --brokers 3` through the CLI alone: the cluster serves once it prints its addresses, a signal
// stops all brokers, and a restart keeps the data. The cluster outlives one broker, and exits with 1 after the last.
import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { accepts } from '../../../support/accepts.js';
import { until } from '../../../support/until.js';
import { launcher, startTimeoutMs } from '../target.js';
import { expectEqual, runCase } from './quorum.js';

const run = promisify(execFile);
const BROKERS = 3;
const VALUES = ['one', 'two', 'three'];

/** A running `odradek start --brokers 3`. The first line of its stdout has the bootstrap addresses. */
class LocalCluster {
  constructor(dataDir) {
    const args = ['start', '--brokers', String(BROKERS), '--port', '0', '--data-dir', dataDir];
    this.child = spawn(process.execPath, [launcher, ...args]);
    this.bootstrap = '';
    this.said = [];
    createInterface({ input: this.child.stdout }).on('line', (line) => {
      this.bootstrap ||= /^odradek: serving on (\S+) \(data in /.exec(line)?.[1] ?? '';
    });
    createInterface({ input: this.child.stderr }).on('line', (line) => this.said.push(line));
    this.exited = new Promise((resolve) => {
      this.child.on('close', (code, signal) => {
        this.exitCode = code ?? signal;
        resolve();
      });
    });
  }

  get addresses() {
    return this.bootstrap.split(',');
  }

  async serving() {
    await until('a cluster that serves', startTimeoutMs, () => {
      if (this.exitCode !== undefined) throw new Error(`it ended with ${this.exitCode}`);
      return this.bootstrap !== '';
    });
    expectEqual('addresses', this.addresses.length, BROKERS);
  }

  async odradek(...args) {
    const { stdout } = await run(process.execPath, [launcher, ...args, '-b', this.bootstrap]);
    return stdout;
  }

  /** Returns the PIDs of the brokers, which are child processes of the launcher. */
  brokerPids() {
    const { pid } = this.child;
    const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
    expectEqual('processes', pids.length, BROKERS);
    return pids.map(Number);
  }

  async checkAllGone() {
    for (const address of this.addresses) {
      if (await accepts(address)) throw new Error(`something still listens on ${address}`);
    }
  }

  ended() {
    return until('the cluster to end', 60_000, () => this.exitCode !== undefined);
  }

  async signal(signal) {
    this.child.kill(signal);
    await this.ended();
    expectEqual(`exit code after ${signal}`, this.exitCode, 0);
    await this.checkAllGone();
  }

  /** Sends two signals, because the second one kills all remaining brokers. */
  kill() {
    for (const signal of ['SIGINT', 'SIGTERM']) this.child.kill(signal);
    return this.exited;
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
    await runCase(context, 'stopped by a signal', () => cluster.signal('SIGINT'));
    await runCase(context, 'starts again with what it had', async () => {
      cluster = new LocalCluster(dataDir);
      await cluster.serving();
      await checkValues(cluster);
    });
    const pids = cluster.brokerPids();
    await runCase(context, 'serves without a killed broker', async () => {
      process.kill(pids.splice(1, 1)[0], 'SIGKILL');
      await until('the report of the exit', 60_000, () =>
        cluster.said.some((line) => /^odradek: broker 2 exited .* 2 of 3 brokers/.test(line)),
      );
      const describe = ['topics', 'describe', 'orders', '--json'];
      await until('new leaders', 60_000, async () => {
        const [{ partitions }] = JSON.parse(await cluster.odradek(...describe));
        return partitions.every(({ isr }) => !isr.includes(2));
      });
      await checkValues(cluster);
    });
    await runCase(context, 'ends with its last broker', async () => {
      for (const pid of pids) process.kill(pid, 'SIGKILL');
      await cluster.ended();
      expectEqual('exit code', cluster.exitCode, 1);
      await cluster.checkAllGone();
      const reason = cluster.said.find((line) =>
        /^odradek: the cluster has stopped: broker \d exited/.test(line),
      );
      if (reason === undefined) throw new Error(`no reason given: ${cluster.said.slice(-3)}`);
      return reason;
    });
  } catch (error) {
    console.log(cluster.said.slice(-60).join('\n'));
    throw error;
  } finally {
    await cluster.kill();
  }
}
