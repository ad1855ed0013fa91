/**
 * The faults of a seed, in rounds. Any nodes may crash or lose power at any time. The only restriction is that of the
 * durability promise: a majority of the voters keeps its metadata.
 */
import type { Agent } from './clients/agent.ts';
import { changeVoter } from './clients/movers.ts';
import { damageFiles, removeOldestSegments, untilRepaired } from './damage.ts';
import { readTree, removeTree, settledTree, type Tree, writeTree } from './files.ts';
import { loseMarker } from './lost-marker.ts';
import type { Operator } from './operator.ts';
import type { Stage } from './stage.ts';
import { RECOVERY_MS, type Workload } from './workload.ts';
import { DELETE_RETENTION_MS, type Fault, LONG_RETENTION_MS } from './world.ts';

const BURST_MS = 120;
const SKEWS_MS = [-600_000, -3000, 3000, 2 * LONG_RETENTION_MS, 2 * LONG_RETENTION_MS];

/** The faults that remove nothing from a disk. */
const HARMLESS: readonly Fault[] = ['kill', 'shutdown', 'pause', 'partition', 'oneWayPartition'];
const TOPIC_IDS = /(?<!__cluster_metadata-0)\/(partition\.metadata|topic-id-checkpoint)$/;

type Backup = {
  readonly atMs: number;
  readonly trees: ReadonlyMap<number, Tree>;
  readonly objects: ReadonlyMap<string, Buffer>;
  readonly claims: ReadonlyMap<string, Buffer>;
  /** The nodes that have had a directory replaced since. Their archives have other directory ids. */
  readonly outdated: Set<number>;
};

export class Faults {
  private readonly stage: Stage;
  private readonly workload: Workload;
  private readonly operator: Operator;
  private backup: Backup | null = null;
  /** Whether a voter may lose its metadata in this round. The cluster is then whole before and after the round. */
  private mayLoseMetadata = false;
  private voterCount = 0;
  private voterChanger: Agent | null = null;

  constructor(stage: Stage, workload: Workload, operator: Operator) {
    this.stage = stage;
    this.workload = workload;
    this.operator = operator;
  }

  runRound(): void {
    const { stage, operator } = this;
    const { prng, world } = stage;
    if (world.work.has('lulls')) this.workload.lull();
    // Damage cannot join the round of another fault, so it begins more rounds than they do.
    const first =
      world.faults.includes('damage') && prng.chance(0.35) ? 'damage' : stage.pick(world.faults);
    if (first === 'backup') {
      this.useBackup();
      // Few seeds would otherwise draw this fault twice, and restore what they have backed up.
      if (this.backup !== null && prng.chance(0.5)) this.useBackup();
      return;
    }
    if (first === 'damage' || first === 'removedSegments') {
      this.damage(first);
      return;
    }
    const isCareful = world.faults.includes('wipe') && prng.chance(0.4);
    if (isCareful) this.settle();
    else if (world.work.has('voterChanges')) this.changeVoters();
    this.mayLoseMetadata = isCareful;
    this.upsetStore();
    this.strike(first);
    while (prng.chance(0.4)) {
      stage.runFor(prng.below(stage.pick([100, 3000])));
      this.strike(stage.pick(world.faults));
    }
    stage.runFor(prng.below(stage.pick([300, 3000, 7000])));
    this.end();
    if (isCareful || prng.chance(0.4)) operator.recover();
    else stage.runFor(prng.below(2500));
  }

  /** Ends every fault, and starts the nodes in any order. Some return after their sessions have expired. */
  end(): void {
    const { stage, operator } = this;
    const { machines, prng } = stage;
    stage.note('healing the network, the clocks and the disks');
    machines.heal();
    machines.paused.clear();
    for (const { sim } of machines.nodes) sim.skewMs = 0;
    if (machines.store) Object.assign(machines.store, { delayMsMax: 5, failureProbability: 0 });
    for (const nodeId of stage.shuffled(stage.world.nodeIds)) {
      machines.disk(nodeId).repair();
      if (stage.failing.has(nodeId) && machines.node(nodeId).isUp) this.stop(nodeId);
      if (machines.node(nodeId).isUp) continue;
      operator.start(nodeId);
      if (prng.chance(0.3)) stage.runFor(prng.below(4000));
    }
  }

  private strike(fault: Fault): void {
    const { stage } = this;
    const { machines, prng } = stage;
    const leadMs = prng.below(BURST_MS);
    this.workload.burst(leadMs + BURST_MS / 4, stage.pick([0.2, 0.5, 1]));
    stage.runFor(leadMs);
    const activeId = prng.chance(0.5) ? stage.awaitAnyEvent(1000) : undefined;
    const nodeId = activeId ?? stage.pick(stage.world.nodeIds);
    const { isUp, sim } = machines.node(nodeId);
    switch (fault) {
      case 'kill':
      case 'shutdown':
      case 'powerLoss':
        this.bounce(nodeId, fault);
        break;
      case 'longAbsence':
        this.outliveTombstones(nodeId);
        break;
      case 'outage':
        if (prng.chance(0.4)) this.restartWithout(nodeId);
        else this.crashTogether();
        break;
      case 'wipe':
        if (this.mayLoseAllReplicas && prng.chance(0.5))
          for (const id of stage.world.brokerIds) this.wipe(id, 1);
        else this.wipe(nodeId);
        break;
      case 'lostTopicIds':
        this.loseTopicIds(stage.pick(stage.world.brokerIds));
        break;
      case 'lostMarker':
        if (!loseMarker(stage, this.workload)) this.bounce(nodeId, 'powerLoss');
        break;
      case 'diskError':
        if (isUp) this.breakDisk(nodeId);
        break;
      case 'pause':
        stage.note(`pausing node ${nodeId}`);
        stage.isolated.add(nodeId);
        machines.paused.add(nodeId);
        break;
      case 'clockJump':
        sim.skewMs = stage.pick(SKEWS_MS);
        stage.note(`the clock of node ${nodeId} jumps by ${sim.skewMs / 1000} s`);
        break;
      case 'partition':
      case 'oneWayPartition':
        this.cutOff(nodeId, fault === 'oneWayPartition');
        break;
      // These have rounds of their own.
      case 'backup':
      case 'damage':
      case 'removedSegments':
        break;
    }
  }

  /** Stops a node, which sometimes returns before the controller has noticed. */
  private bounce(nodeId: number, how: 'kill' | 'shutdown' | 'powerLoss'): void {
    const { stage } = this;
    if (how === 'powerLoss') this.losePower([nodeId]);
    else this.stop(nodeId, how);
    if (!stage.prng.chance(0.3)) return;
    stage.runFor(stage.prng.below(500));
    this.operator.start(nodeId);
  }

  private stop(nodeId: number, how = this.stage.pick(['kill', 'shutdown'])): void {
    if (how === 'shutdown') {
      this.operator.shutDown([nodeId]);
      return;
    }
    this.stage.note(`killing node ${nodeId}`);
    this.stage.machines.kill(nodeId);
    // Startup can take damage for an offset gap, and the records after it may not have been replicated.
    if (this.stage.isDamaged) this.stage.judge.findings.beforeFault(this.stage.readDisks());
  }

  private losePower(nodeIds: readonly number[]): void {
    const { stage } = this;
    stage.note(`node ${nodeIds} loses power`);
    stage.destroy('unflushed', () => {
      for (const nodeId of nodeIds) stage.machines.kill(nodeId, 'power');
    });
  }

  /** All nodes, or all but one, go down at once. One of them may also lose its disk. */
  private crashTogether(): void {
    const { stage } = this;
    const { prng, world } = stage;
    const nodeIds = stage.shuffled(world.nodeIds).slice(prng.chance(0.3) ? 1 : 0);
    const powerless = stage.some(nodeIds, stage.pick([0, 0.6, 1, 1]));
    if (powerless.length > 0) this.losePower(powerless);
    for (const nodeId of nodeIds) if (!powerless.includes(nodeId)) this.stop(nodeId, 'kill');
    if (world.faults.includes('wipe') && prng.chance(0.5)) this.wipe(stage.pick(world.nodeIds));
  }

  /** One node stays away while the others crash and return, perhaps twice, so that a kill can follow a power loss. */
  private restartWithout(absentId: number): void {
    const { stage } = this;
    const { prng, world } = stage;
    const others = world.nodeIds.filter((nodeId) => nodeId !== absentId);
    this.stop(absentId);
    // Usually the node has left the ISR. It would otherwise stay eligible, and be waited for in any case.
    stage.runFor(prng.chance(0.8) ? 3500 : prng.below(500));
    for (let count = 1 + prng.below(2); count > 0; count--) {
      const powerless = stage.some(others, stage.pick([0, 0, 0.5, 1]));
      if (powerless.length > 0) this.losePower(powerless);
      for (const nodeId of others) if (!powerless.includes(nodeId)) this.stop(nodeId, 'kill');
      for (const nodeId of others) {
        stage.machines.disk(nodeId).repair();
        this.operator.start(nodeId);
      }
      stage.runFor(count === 1 ? 6000 : prng.below(6000));
    }
  }

  /** Keeps a node away while the others write tombstones and markers, and their cleaners remove them again. */
  private outliveTombstones(nodeId: number): void {
    const { stage } = this;
    if (stage.prng.chance(0.3)) this.cutOff(nodeId, false);
    else this.stop(nodeId);
    for (let i = 0; i < 4; i++) {
      this.workload.burst(BURST_MS / 3, 0.7);
      stage.runFor(DELETE_RETENTION_MS);
    }
  }

  private cutOff(nodeId: number, isOneWay: boolean): void {
    const { stage } = this;
    const { machines, prng, world } = stage;
    const isDeaf = prng.chance(0.5);
    const side = [nodeId, ...stage.some(world.nodeIds, isOneWay ? 0 : 0.15)];
    if (isOneWay) machines.partitionOneWay(nodeId, isDeaf);
    else machines.partition(side);
    stage.note(
      `node ${side} cannot ${isOneWay ? (isDeaf ? 'receive' : 'send') : 'send or receive'}`,
    );
    // The others are on the losing side if this one has the controller.
    for (const id of world.nodeIds) stage.isolated.add(id);
  }

  private breakDisk(nodeId: number): void {
    const { stage } = this;
    const disk = stage.machines.disk(nodeId);
    const operation = stage.pick(['full', 'write', 'read', 'flush', 'remove'] as const);
    stage.note(`the disk of node ${nodeId} fails: ${operation}`);
    stage.failing.add(nodeId);
    stage.isolated.add(nodeId);
    if (operation === 'full') disk.fill();
    else disk.failNext(operation, 'EIO');
  }

  /** Empties a node's disk or one of its log directories, or removes the directories of its partitions. */
  private wipe(nodeId: number, part = this.stage.pick([0, 0.5, 1, 1])): void {
    const { stage } = this;
    const { machines, world, directories } = stage;
    const disk = machines.disk(nodeId);
    const mayLoseMetadata = this.mayLoseMetadataOf(nodeId);
    const isAllowed = (it: string): boolean => mayLoseMetadata || it !== world.metadataLogDir;
    const roots = stage.some(directories, part).filter(isAllowed);
    const isPartition = (path: string): boolean =>
      /^\/[^/]+\/[^/]+-\d+(\/|$)/.test(path) && !path.includes('/__cluster_metadata');
    const isLost = (path: string): boolean =>
      roots.length === 0 ? isPartition(path) : roots.some((it) => `${path}/`.startsWith(`${it}/`));
    stage.note(`node ${nodeId} loses ${roots.length === 0 ? 'its partitions' : roots}`);
    stage.destroy({ wipedId: nodeId }, () => {
      machines.kill(nodeId);
      const tree = settledTree(disk, directories);
      this.replaceFiles(nodeId, new Map([...tree].filter(([path]) => !isLost(path))));
    });
    machines.formatReplaced(nodeId);
    this.backup?.outdated.add(nodeId);
    if (!roots.includes(world.metadataLogDir) || !world.controllerIds.includes(nodeId)) return;
    this.mayLoseMetadata = false;
    stage.reached.add('a voter loses its metadata');
  }

  /** Removes the topic ids of a node's partitions, which turns their directories into stray ones. */
  private loseTopicIds(nodeId: number): void {
    const { stage } = this;
    const { machines, directories } = stage;
    stage.note(`node ${nodeId} loses its topic ids`);
    stage.destroy({ wipedId: nodeId }, () => {
      machines.kill(nodeId);
      const tree = settledTree(machines.disk(nodeId), directories);
      this.replaceFiles(nodeId, new Map([...tree].filter(([path]) => !TOPIC_IDS.test(path))));
    });
    // The ids matter if the topics change before the node returns.
    stage.runFor(stage.prng.below(5000));
  }

  /** Damages files of one node of a whole cluster. The judge excuses nothing, because the other replicas are sound. */
  private damage(fault: 'damage' | 'removedSegments'): void {
    const { stage, operator } = this;
    const { prng, world } = stage;
    this.settle();
    this.mayLoseMetadata = true;
    const nodeId = stage.pick(prng.chance(0.5) ? world.brokerIds : world.nodeIds);
    const moment = stage.pick(
      (['running', 'kill', 'shutdown'] as const).slice(fault === 'damage' ? 0 : 1),
    );
    if (moment !== 'running') this.stop(nodeId, moment);
    operator.beforeDamage = stage.readDisks();
    if (moment === 'kill') stage.judge.findings.beforeFault(operator.beforeDamage);
    stage.isDamaged = true;
    if (fault === 'removedSegments') removeOldestSegments(stage, nodeId);
    else damageFiles(stage, nodeId, { moment, mayLoseMetadata: this.mayLoseMetadataOf(nodeId) });
    this.mayLoseMetadata = false;
    const harmless = world.faults.filter((it) => HARMLESS.includes(it));
    if (harmless.length > 0 && prng.chance(0.5)) this.strike(stage.pick(harmless));
    stage.runFor(prng.below(stage.pick([300, 4000])));
    this.end();
    operator.recover();
    stage.waitFor(untilRepaired(stage, nodeId), RECOVERY_MS);
    stage.isDamaged = false;
    operator.recover();
  }

  /** Whether every broker of a replicated cluster can start without its volumes, while the voters keep their metadata. */
  private get mayLoseAllReplicas(): boolean {
    const { replicationFactor, brokerIds, controllerIds } = this.stage.world;
    return replicationFactor > 1 && !brokerIds.some((id) => controllerIds.includes(id));
  }

  private mayLoseMetadataOf(nodeId: number): boolean {
    if (!this.stage.world.controllerIds.includes(nodeId)) return true;
    return this.mayLoseMetadata && this.voterCount >= 3;
  }

  /** Waits until the cluster is whole, and its voters stay as they are. */
  private settle(): void {
    const { stage } = this;
    stage.waitFor(
      () => (this.isChangingVoters ? 'the change of voters goes on' : undefined),
      RECOVERY_MS,
    );
    this.operator.recover();
    const { quorum } = stage.machines.findController()!.sim.broker;
    this.voterCount = quorum.describe().partition.currentVoters.length;
  }

  private get isChangingVoters(): boolean {
    return this.voterChanger?.isDone === false;
  }

  private changeVoters(): void {
    if (this.isChangingVoters) return;
    this.voterChanger = this.workload.spawn('the change of voters', function* (agent) {
      yield { sleepMs: agent.stage.prng.below(BURST_MS), isPause: false };
      yield* changeVoter(agent);
    });
  }

  private replaceFiles(nodeId: number, tree: Tree): void {
    const { machines, directories } = this.stage;
    const disk = machines.disk(nodeId);
    removeTree(disk, directories);
    writeTree(disk, tree);
    // Keeps a later power loss from reverting the removals.
    disk.crash('process');
    machines.node(nodeId).sim.intactEpochs = [];
    this.operator.replaced.add(nodeId);
  }

  private upsetStore(): void {
    const { stage } = this;
    const { store } = stage.machines;
    if (store === undefined) return;
    store.delayMsMax = stage.pick([5, 100, 2000]);
    store.failureProbability = stage.pick([0, 0.2, 1]);
  }

  /** Takes a backup as the manual says. Later calls restore it: on all nodes, or against the manual's advice on one. */
  private useBackup(): void {
    const { stage, operator, workload, backup } = this;
    const { machines, world, directories } = stage;
    const { nodeIds } = world;
    this.settle();
    this.mayLoseMetadata = true;
    const nodeId = stage.pick(nodeIds);
    if (
      backup?.outdated.has(nodeId) === false &&
      this.mayLoseMetadataOf(nodeId) &&
      stage.prng.chance(0.6)
    ) {
      this.stop(nodeId);
      stage.note(`restoring node ${nodeId} alone`);
      stage.reached.add('one node is rolled back');
      stage.destroy({ wipedId: nodeId }, () =>
        this.replaceFiles(nodeId, backup.trees.get(nodeId)!),
      );
      operator.recover();
      return;
    }
    workload.stop();
    operator.shutDown(nodeIds, true);
    const { objects = new Map(), claims = new Map() } = machines.store ?? {};
    if (backup === null) {
      stage.note('taking a backup');
      const trees = new Map(nodeIds.map((id) => [id, readTree(machines.disk(id), directories)]));
      const store = { objects: new Map(objects), claims: new Map(claims) };
      this.backup = { atMs: stage.wallMs, trees, ...store, outdated: new Set() };
    } else {
      stage.note('restoring all nodes');
      stage.reached.add('the cluster is restored from a backup');
      for (const id of nodeIds) this.replaceFiles(id, backup.trees.get(id)!);
      // These disks match the restored metadata, so no partition needs an unclean election.
      operator.replaced.clear();
      refill(objects, backup.objects);
      refill(claims, backup.claims);
      stage.onRestored(backup.atMs);
      this.backup = null;
    }
    for (const id of nodeIds) operator.start(id);
    workload.start();
    stage.runFor(1000 + stage.prng.below(3000));
  }
}

function refill(map: Map<string, Buffer>, content: ReadonlyMap<string, Buffer>): void {
  map.clear();
  for (const [key, value] of content) map.set(key, value);
}
