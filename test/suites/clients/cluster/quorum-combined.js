// Tests three combined broker and controller nodes: two Odradek and one Apache Kafka. The first node starts as the only
// voter. The others join with `controller.quorum.auto.join.enable`, as does a node whose disk was replaced. Leaders are
// killed while topics are being created.

import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import { startTimeoutMs } from '../../../support/process/node.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';
import { checkEqualLogs, checkQuorum, killLeader, Load, withCluster } from './quorum.js';
import { QuorumCluster } from './quorum-cluster.js';

const RECORDS = 300;

const configs = {
  'controller.quorum.auto.join.enable': 'true',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
};

/** A topic with three partitions, one led by each node. */
const TOPIC = 'everywhere';
const REPLICAS = '1:2:3,2:3:1,3:1:2';

class CombinedNodes {
  constructor(context, javaProgram) {
    this.load = new Load();
    const { onLine } = this.load;
    this.cluster = new QuorumCluster(context.directory, javaProgram, { onLine });
    this.tools = this.cluster.tools;
  }

  get nodes() {
    return this.cluster.all;
  }

  async start() {
    const { cluster } = this;
    for (const [i, kind] of ['odradek', 'kafka', 'odradek'].entries())
      await cluster.addNode(1 + i, kind, 'broker,controller', configs);
    for (const node of this.nodes)
      await node.format(node.id === 1 ? '--standalone' : '--no-initial-controllers');
    for (const node of this.nodes) node.start();
    await this.whenAllServe();
    await checkQuorum(cluster, [1, 2, 3], []);
  }

  async whenAllServe() {
    for (const node of this.nodes) {
      await until(`three brokers as node ${node.id} sees them`, startTimeoutMs, async () => {
        return (await this.tools.run('brokers', node.target).catch(() => '')) === '1 2 3';
      });
    }
  }

  async whenInSync() {
    const lines = [0, 1, 2].map((partition) => {
      const replicas = REPLICAS.split(',')[partition].split(':').join(', ');
      return `${TOPIC}-${partition} [${replicas}] [1, 2, 3]`;
    });
    for (const node of this.nodes) {
      let said = '';
      await until(`replicas in sync as node ${node.id} sees them`, 30_000, async () => {
        said = await this.tools.run('describe', node.target, TOPIC).catch((it) => it.message);
        // The comparison ignores which replica is the current leader.
        return said.replaceAll(/^(\S+) \d+/gm, '$1') === lines.join('\n');
      }).catch((error) => {
        throw new Error(`${error.message}: ${said}`);
      });
    }
  }

  async replicate() {
    await this.tools.run('create', this.nodes[0].target, TOPIC, REPLICAS, '-');
    await this.whenInSync();
    for (const [partition, node] of this.nodes.entries()) {
      const words = [TOPIC, String(partition), '0', String(RECORDS)];
      await this.tools.run('produce', node.target, ...words);
    }
    await this.consumeAll();
  }

  async consumeAll() {
    for (const node of this.nodes) {
      for (const partition of ['0', '1', '2']) {
        const said = await this.tools.run('consume', node.target, TOPIC, partition);
        if (said !== String(RECORDS)) throw new Error(`${said} records of ${TOPIC}-${partition}`);
      }
    }
  }

  async killLeader() {
    const { kind } = await this.cluster.leader();
    const pauseMs = await killLeader(this.cluster, this.load);
    await this.whenAllServe();
    await checkQuorum(this.cluster, [1, 2, 3], []);
    return `of ${kind}: topics again after ${(pauseMs / 1000).toFixed(1)} s`;
  }

  /** Replaces the disk of a follower. Its old directory id must leave the voter set, and its new one must join. */
  async replaceDisk(kind) {
    const leader = await this.cluster.leader();
    const node = this.nodes.find((it) => it !== leader && it.kind === kind);
    await node.kill();
    const before = node.directoryId();
    node.wipe();
    await node.format('--no-initial-controllers');
    node.start();
    let voters = '';
    await until('the vote of the new disk', startTimeoutMs, async () => {
      voters = (await this.cluster.status(leader)).CurrentVoters;
      return voters.includes(node.directoryId()) && !voters.includes(before);
    }).catch((error) => {
      throw new Error(`${error.message}, ${node.directoryId()} instead of ${before}: ${voters}`);
    });
    await this.whenAllServe();
    await this.whenInSync();
    await checkQuorum(this.cluster, [1, 2, 3], []);
    await this.consumeAll();
    return `node ${node.id}`;
  }

  /** Restarts the killed nodes under Odradek's controller, with each partition's records left on a different node. */
  async recoverFromLastCopies() {
    for (const [kept, node] of this.nodes.entries()) {
      for (const partition of [0, 1, 2].filter((it) => it !== kept))
        truncateSync(join(node.directory, `${TOPIC}-${partition}`, `${'0'.repeat(20)}.log`));
    }
    for (const node of this.nodes) if (node.kind === 'odradek') node.start();
    await this.cluster.leader();
    for (const node of this.nodes) if (node.kind === 'kafka') node.start();
    await this.whenAllServe();
    await this.whenInSync();
    await this.consumeAll();
  }
}

export async function runCombinedSuite(context, javaProgram) {
  const it = new CombinedNodes(context, javaProgram);
  const { cluster, load } = it;
  await withCluster(cluster, async () => {
    await runCase(context, 'join by themselves', () => it.start());
    await runCase(context, 'records replicated among all', () => it.replicate());
    await load.start(cluster, it.nodes.map((node) => node.target)[0]);
    await runCase(context, 'leader killed', () => it.killLeader());
    await runCase(context, 'disk of ours replaced', () => it.replaceDisk('odradek'));
    await runCase(context, 'nothing lost', async () => {
      await load.stop();
      return load.checkNothingLost(cluster, it.nodes);
    });
    await runCase(context, 'one history', async () => {
      await cluster.killAll();
      return checkEqualLogs(it.nodes);
    });
    await runCase(context, 'the last copy leads', () => it.recoverFromLastCopies());
  });
}
