// Four librdkafka groups read with sendfile while segments and topics are deleted and an unclean election truncates a
// log. Two of the consumers are frozen meanwhile, so that their ranges stay queued. Every record must be intact, and
// every group must go on reading. SENDFILE_ROUNDS sets the number of rounds.
import { execFile } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../../../support/free-port.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { checkSendfileUse, sendfileConfigs } from '../../../support/sendfile-use.js';
import { until } from '../../../support/until.js';
import { threeNodes } from '../cluster/three-nodes.js';
import { tryCase } from '../run-case.js';

const run = promisify(execFile);
const ROUNDS = Number(process.env['SENDFILE_ROUNDS'] ?? 2);
const TIMEOUT_MS = 120_000;
const TOPICS = ['truncated', 'expired', 'deleted'];
const RECORDS_PER_STEP = 5000;
const CONFIGS = {
  'min.insync.replicas': 1,
  'unclean.leader.election.enable': true,
  'unclean.leader.election.interval.ms': 1000,
  'log.segment.delete.delay.ms': 0,
  'log.initial.task.delay.ms': 0,
  'log.retention.check.interval.ms': 500,
  'group.initial.rebalance.delay.ms': 0,
};

class Soak {
  readers = [];

  constructor(python, cluster) {
    this.python = python;
    this.cluster = cluster;
    this.nodes = cluster.all;
    // Node 3 has no replica of the topics, and is never stopped.
    this.environment = { BOOTSTRAP: this.nodes[2].bootstrap };
  }

  async cli(...args) {
    const all = [launcher, ...args, '--json', '-b', this.environment.BOOTSTRAP];
    return JSON.parse((await run(process.execPath, all, { timeout: TIMEOUT_MS })).stdout);
  }

  client(...args) {
    const options = { env: { ...process.env, ...this.environment } };
    return run(this.python, ['python/reread.py', ...args.map(String)], options);
  }

  /** Waits until the ISR of each partition of `truncated` consists of these nodes, and returns its leader. */
  async untilInSync(...nodes) {
    const isr = nodes.map(({ id }) => id).sort();
    const { leader } = await until(`the ISR ${isr}`, TIMEOUT_MS, async () => {
      const [topic] = await this.cli('topics', 'describe', 'truncated').catch(() => []);
      const isDone = (it) => it.leader > 0 && String(it.isr.sort()) === String(isr);
      return topic?.partitions.every(isDone) && topic.partitions[0];
    });
    return this.nodes[leader - 1];
  }

  async untilRead(readers) {
    const wanted = readers.map(({ count }) => count + RECORDS_PER_STEP);
    await until('every group to go on reading', TIMEOUT_MS, () => {
      for (const { program } of this.readers) program.assertAlive();
      return readers.every(({ count }, i) => count >= wanted[i]);
    });
  }

  async start() {
    await this.cluster.serveAll();
    await this.client('create', 'truncated');
    await this.client('create', 'expired', 'segment.bytes=2000000', 'retention.bytes=6000000');
    await this.client('create', 'deleted');
    for (const topic of TOPICS) await this.client('write', topic, 12);
    this.readers = ['a', 'b', 'c', 'd'].map((group) => {
      const command = [this.python, ['python/reread.py', 'read', group, ...TOPICS]];
      const reader = { count: 0 };
      reader.program = new Program(group, command, this.environment, ([event, count]) => {
        if (event === 'read') reader.count += Number(count);
        return event === 'read';
      });
      return reader;
    });
    await this.untilRead(this.readers);
  }

  async whileTwoAreFrozen(action) {
    const signal = (name) => {
      for (const { program } of this.readers.slice(2)) program.signal(name);
    };
    signal('SIGSTOP');
    await action();
    await this.untilRead(this.readers.slice(0, 2));
    signal('SIGCONT');
    await this.untilRead(this.readers);
  }

  async deleteData() {
    await this.whileTwoAreFrozen(async () => {
      await this.cli('topics', 'delete', 'deleted');
      await this.client('write', 'expired', 16);
      await this.client('create', 'deleted');
      await this.client('write', 'deleted', 12);
    });
  }

  /** The leader commits records alone, and is frozen until the other replica leads. It then truncates those records. */
  async truncate() {
    const replicas = this.nodes.slice(0, 2);
    const leader = await this.untilInSync(...replicas);
    const other = replicas.find((node) => node !== leader);
    await other.stop();
    await this.untilInSync(leader);
    await this.client('write', 'truncated', 16);
    await this.untilRead(this.readers);
    await this.whileTwoAreFrozen(async () => {
      leader.signal('SIGSTOP');
      other.start();
      await this.untilInSync(other);
      await this.client('write', 'truncated', 2);
      leader.signal('SIGCONT');
      await this.untilInSync(...replicas);
    });
  }

  async finish() {
    const used = await checkSendfileUse(this.nodes.map(({ configs }) => configs));
    for (const { program } of this.readers) await program.kill();
    await until('deleted files to be closed', TIMEOUT_MS, () => !this.nodes.some(hasDeletedFiles));
    for (const node of this.nodes) await node.stop();
    return `${this.readers.map(({ count }) => count).join(', ')} records, ${used}`;
  }
}

function hasDeletedFiles(node) {
  const directory = `/proc/${node.process.pid}/fd`;
  try {
    return readdirSync(directory).some((it) =>
      /\.log.*deleted/.test(readlinkSync(join(directory, it))),
    );
  } catch {
    // A descriptor was closed during the listing.
    return true;
  }
}

export async function runSendfileSuite(context, python) {
  const configsOf = async () => ({ ...CONFIGS, ...sendfileConfigs(true, await freePort()) });
  const soak = new Soak(python, await threeNodes(context.directory, configsOf));
  const play = async () => {
    await soak.start();
    for (let round = 0; round < ROUNDS; round++) {
      await soak.deleteData();
      await soak.truncate();
    }
    return soak.finish();
  };
  await tryCase(context, 'slow readers', play, () => {
    console.log(soak.cluster.logTails());
    for (const { program } of soak.readers) console.log(program.said.slice(-10).join('\n'));
  });
  for (const { program } of soak.readers) await program.kill();
  await soak.cluster.killAll();
}
