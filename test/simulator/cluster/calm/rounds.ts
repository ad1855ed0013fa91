/** The rounds of a calm seed: idle periods and graceful restarts. Each begins and ends with a whole cluster. */
import type { Operator } from '../operator.ts';
import type { Workload } from '../workload.ts';
import { DELETE_RETENTION_MS } from '../world.ts';
import type { CalmStage } from './stage.ts';
import { ID_EXPIRATION_MS, OFFSETS_RETENTION_MS } from './world.ts';

const BURST_MS = 80;
/** Covers the pause that a client has begun, and the interval of a broker's check. */
const EXPIRY_MARGIN_MS = 2500;
/** A group's offsets expire only once its members' sessions have. */
const SESSION_MARGIN_MS = 5000;

export class Rounds {
  private readonly stage: CalmStage;
  private readonly workload: Workload;
  private readonly operator: Operator;

  constructor(stage: CalmStage, workload: Workload, operator: Operator) {
    this.stage = stage;
    this.workload = workload;
    this.operator = operator;
  }

  run(): void {
    const { stage } = this;
    const { prng, world } = stage;
    const restarts = [() => this.restart(stage.pick(world.nodeIds)), () => this.restartAll()];
    if (world.nodeIds.length > 1) restarts.push(() => this.roll());
    if (world.replicationFactor > 1) restarts.push(() => this.maintain());
    const compactsWithoutOne =
      world.work.has('compaction') && world.replicationFactor > world.minIsr;
    if (compactsWithoutOne) {
      const { replicas } = this.operator.image.topicsByName.get('compacted')!.partitions[0]!;
      const { removesTombstones } = world.topics.find(({ name }) => name === 'compacted')!;
      this.maintain(replicas, removesTombstones === true ? 6 : 2);
    }
    // A large cluster gets fewer rounds, because each costs more.
    const count = 1 + prng.below(Math.ceil(4 / world.nodeIds.length));
    const idleAfter = prng.below(count);
    for (let round = 0; round < count; round++) {
      stage.pick(restarts)();
      if (round === idleAfter) this.idle();
    }
  }

  private load(): void {
    const { stage } = this;
    const leadMs = stage.prng.below(BURST_MS);
    this.workload.burst(leadMs + BURST_MS / 4, stage.pick([0.2, 0.5, 1]));
    stage.runFor(leadMs);
  }

  /** Pauses the clients until their ids have expired, and sometimes their offsets. They then continue where they were. */
  private idle(): void {
    const { stage } = this;
    const isLong = stage.prng.chance(0.4 / stage.world.nodeIds.length);
    const idleMs =
      EXPIRY_MARGIN_MS + (isLong ? OFFSETS_RETENTION_MS + SESSION_MARGIN_MS : ID_EXPIRATION_MS);
    this.load();
    stage.note(`the clients are idle for ${idleMs / 1000} s`);
    stage.quietUntilMs = stage.restUntilMs = stage.nowMs + idleMs;
    this.workload.burst(1, 1);
    stage.runFor(idleMs);
    this.workload.burst(BURST_MS / 2, 1);
    stage.runFor(500);
    this.operator.recover();
  }

  /** Half of the shutdowns follow directly on an event that a node logs, such as a compaction. */
  private shutDown(nodeIds: readonly number[], stopsWholeCluster = false): void {
    this.load();
    if (this.stage.prng.chance(0.5)) this.stage.awaitAnyEvent(1000);
    this.operator.shutDown(nodeIds, stopsWholeCluster);
    for (const nodeId of nodeIds) this.stage.onStopped(nodeId);
  }

  private restart(nodeId: number): void {
    const { stage } = this;
    this.shutDown([nodeId]);
    stage.runFor(stage.prng.below(stage.pick([100, 1500])));
    this.operator.recover();
    stage.situations.add(
      stage.world.nodeIds.length === 1 ? 'an only node restarts' : 'one of several nodes restarts',
    );
  }

  private roll(): void {
    const { stage } = this;
    for (const nodeId of stage.shuffled(stage.world.nodeIds)) this.restart(nodeId);
    stage.situations.add('a rolling restart completes');
  }

  /** Keeps a broker away while the others write and compact, sometimes for longer than they keep tombstones. */
  private maintain(
    nodeIds = this.stage.world.brokerIds,
    bursts = this.stage.pick([1, 2, 5]),
  ): void {
    const { stage } = this;
    this.shutDown([stage.pick(nodeIds)]);
    for (let count = bursts; count > 0; count--) {
      this.workload.burst(BURST_MS, 0.7);
      stage.runFor(DELETE_RETENTION_MS * 0.7);
    }
    this.operator.recover();
  }

  /** Stops all nodes as a local cluster does, or with a signal to each as Compose does. They start in any order. */
  private restartAll(): void {
    const { stage, operator } = this;
    const { prng, world } = stage;
    this.shutDown(world.nodeIds, prng.chance(0.5));
    stage.runFor(prng.below(stage.pick([100, 2 * ID_EXPIRATION_MS])));
    for (const nodeId of stage.shuffled(world.nodeIds)) {
      operator.start(nodeId);
      stage.runFor(prng.below(stage.pick([50, 1000])));
    }
    operator.recover();
    stage.situations.add(
      world.nodeIds.length === 1 ? 'an only node restarts' : 'a whole cluster restarts',
    );
  }
}
