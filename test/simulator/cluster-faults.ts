/**
 * The faults of the cluster simulation. Any nodes may crash or lose power at any time. The only restriction is that of
 * the durability promise: a majority of the voters keeps its metadata.
 */
import type { Prng } from '../../src/base/prng.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import { withPendingChanges } from '../../src/broker/runtime/disk/deferring-disk.ts';
import { LOG_DIR } from './checkers/stored-batches.ts';
import { Choices } from './choices.ts';
import type { SimCluster } from './sim-cluster.ts';

export type Workload = {
  /** Lets every client take one step. */
  act(): void;
  workFor(ms: number): void;
  /** Runs a fault that may remove records from disks. */
  destroy(fault: () => void): void;
};

export class ClusterFaults extends Choices {
  /** Whether a node has lost its metadata in this round. It must recover before the next round. */
  hasWiped = false;
  private readonly cluster: SimCluster;
  private readonly workload: Workload;

  constructor(cluster: SimCluster, prng: Prng, workload: Workload) {
    super(prng);
    this.cluster = cluster;
    this.workload = workload;
  }

  /** Begins a round with one or two faults. */
  inject(): void {
    const { prng } = this;
    const [victim, other, third] = this.shuffledIds() as [number, number, number];
    this.hasWiped = false;
    if (prng.chance(0.3)) {
      this.crashTogether(prng.chance(0.7) ? [victim, other, third] : [victim, other]);
      return;
    }
    this.hurt(victim);
    if (!prng.chance(0.4)) return;
    this.workload.workFor(prng.below(4000));
    if (prng.chance(0.4)) this.cluster.partitionOneWay(other, prng.chance(0.5));
    else this.restartSoon(other);
  }

  /** Heals the network, and restarts the nodes in any order. Some return after their sessions have expired. */
  end(): void {
    const { cluster, prng } = this;
    cluster.heal();
    const down = this.shuffledIds().filter((it) => !cluster.node(it).isUp);
    for (const [i, nodeId] of down.entries()) {
      if (i > 0 && prng.chance(0.5)) this.workload.workFor(prng.below(15_000));
      cluster.restart(nodeId);
    }
  }

  private crashTogether(nodeIds: readonly number[]): void {
    const powerProbability = this.pick([0, 0.6, 1]);
    this.workload.destroy(() => {
      for (const nodeId of nodeIds) {
        this.cluster.kill(nodeId, this.prng.chance(powerProbability) ? 'power' : 'process');
      }
      if (this.prng.chance(0.4)) this.wipe(nodeIds[0]!);
    });
  }

  private hurt(nodeId: number): void {
    const { prng, cluster } = this;
    const drawn = prng.below(6);
    if (drawn < 3) this.stop(nodeId);
    else if (drawn === 3) cluster.partition([nodeId]);
    else if (drawn === 4) cluster.partitionOneWay(nodeId, prng.chance(0.5));
    else {
      this.workload.destroy(() => {
        cluster.kill(nodeId);
        this.wipe(nodeId);
      });
    }
  }

  private stop(nodeId: number): void {
    const { cluster, workload } = this;
    const kind = this.pick(['clean', 'process', 'power'] as const);
    if (kind === 'clean') cluster.stopCleanly(nodeId, () => workload.act());
    else if (kind === 'process') cluster.kill(nodeId);
    else workload.destroy(() => cluster.kill(nodeId, 'power'));
  }

  private restartSoon(nodeId: number): void {
    this.stop(nodeId);
    this.workload.workFor(this.prng.below(500));
    this.cluster.restart(nodeId);
  }

  /** Empties the disk of a node that is down, or removes only the directories of its partitions. */
  private wipe(nodeId: number): void {
    const { sim } = this.cluster.node(nodeId);
    this.hasWiped = this.prng.chance(0.5);
    if (this.hasWiped) removeTree(sim.disk, LOG_DIR);
    else {
      const disk = withPendingChanges(sim.disk, [LOG_DIR]);
      for (const { name, isDirectory } of disk.list(LOG_DIR)) {
        if (isDirectory && !name.startsWith('__cluster_metadata'))
          removeTree(disk, `${LOG_DIR}/${name}`);
      }
    }
    // Keeps a later power loss from reverting the removals.
    sim.crash('process');
  }

  private shuffledIds(): number[] {
    const left = this.cluster.nodes.map(({ nodeId }) => nodeId);
    const drawn: number[] = [];
    while (left.length > 0) drawn.push(...left.splice(this.prng.below(left.length), 1));
    return drawn;
  }
}

function removeTree(disk: Disk, directory: string): void {
  for (const { name, isDirectory } of disk.list(directory)) {
    if (isDirectory) removeTree(disk, `${directory}/${name}`);
    else disk.remove(`${directory}/${name}`);
  }
  disk.removeDirectory(directory);
}
