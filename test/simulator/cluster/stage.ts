/** What the clients, the faults and the operator of one seed share. */
import { Prng } from '../../../src/base/prng.ts';
import type { MetadataImageView } from '../../../src/broker/core/metadata/image.ts';
import { checkStateInvariants } from '../checkers/state-invariants.ts';
import { Choices } from '../choices.ts';
import type { ApiName } from '../messages.ts';
import type { SimNode } from '../sim-cluster.ts';
import { filesOf, hasPendingChanges, readTree, settledTree } from './files.ts';
import { EVERYTHING, History, LOGGED } from './history.ts';
import { readBatches } from './judge/batches.ts';
import { Disks, type Files } from './judge/disks.ts';
import type { Finding } from './judge/findings.ts';
import { Judge } from './judge/judge.ts';
import { Leaderships } from './leaderships.ts';
import { Machines } from './machines.ts';
import { type ReportedSituation, situationsIn } from './situations.ts';
import { drawWorld, type World } from './world.ts';

const CONDITION_INTERVAL_MS = 50;
const AUDIT_INTERVAL_MS = 400;
const KIND_CHARS = 25;
const RECENT_MS = 1500;
/** A check after every tick takes a tenth of a seed's time. */
const TICKS_BETWEEN_CHECKS = 7;
/** A node that is not cut off learns of its successor within this time. */
const HANDOVER_MS = 1000;

export type Exchange = {
  readonly nodeId: number;
  readonly apiName: ApiName;
  readonly request: unknown;
  readonly response: unknown;
};

export class Stage extends Choices {
  declare readonly prng: Prng;
  readonly world: World;
  readonly machines: Machines;
  readonly judge: Judge;
  readonly history: History = new History();
  readonly reached: Set<ReportedSituation> = new Set();
  /** The situations that the brokers' logs have revealed. */
  readonly logged: Set<string> = new Set();
  /** The nodes that a fault may have cut off or paused since the cluster was last whole. */
  readonly isolated: Set<number> = new Set();
  /** The ids of the records that were sent with `acks=1`. */
  readonly acksOneIds: Set<string> = new Set();
  /** The nodes whose disks have returned an error since they started. Only these may halt. */
  readonly failing: Set<number> = new Set();
  /** Whether a node has damaged files that it may not have repaired yet. */
  isDamaged = false;
  readonly damagedSizes: Map<string, number> = new Map();
  /** When the last burst of requests began. */
  burstAtMs = 0;
  /** Until this time, a client that pauses does not continue. */
  quietUntilMs = 0;
  /** Until this time, an admin client that rests does not continue. */
  restUntilMs = 0;
  private readonly leaderships: Leaderships = new Leaderships();
  /** The last log line of each kind. The kind of a line is its beginning, without digits. */
  private readonly lastLogged: Map<string, { nodeId: number; atMs: number }> = new Map();
  private readonly judged: WeakSet<Finding> = new WeakSet();
  /** The compacted topic at the last audit, unless a fault has changed a disk since. */
  private audited: Disks | null = null;
  /** The nodes that have truncated the compacted topic since the last audit. */
  private truncatedIds: Set<number> = new Set();
  /** The offset of the latest metadata that the judge has the assignments of. */
  private metadataOffset = -1;
  private lastId = 0;

  constructor(seed: number, draw: (prng: Prng) => World = drawWorld) {
    super(new Prng(seed).split());
    const world = draw(this.prng);
    this.world = world;
    this.machines = new Machines(seed, world, {
      onTicked: (node) => this.onTicked(node),
      onHalted: (nodeId, reason) => this.onHalted(nodeId, reason),
    });
    const { clock } = this.machines;
    const context = {
      nowMs: () => clock.wallMs,
      note: (subject: string, text: string) => this.history.add(clock.nowMs, subject, text),
    };
    this.judge = new Judge(context, world.topics, world.minIsr);
  }

  get nowMs(): number {
    return this.machines.clock.nowMs;
  }

  get wallMs(): number {
    return this.machines.clock.wallMs;
  }

  get directories(): string[] {
    return [...new Set([...this.world.logDirs, this.world.metadataLogDir])];
  }

  /** Returns a name that nothing else in this seed has. */
  unique(prefix: string): string {
    return `${prefix}${++this.lastId}`;
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    const left = [...items];
    return items.flatMap(() => left.splice(this.prng.below(left.length), 1));
  }

  /** Notes a fault or an operator's command. */
  note(text: string): void {
    this.history.add(this.nowMs, EVERYTHING, text);
  }

  /** Returns the time up to which this node must know what other nodes have acknowledged. */
  freshUpToMs(nodeId: number): number {
    return this.isolated.has(nodeId) ? -Infinity : this.wallMs - HANDOVER_MS;
  }

  /** Receives each response to a client, even one that the client then loses. */
  onResponse(_exchange: Exchange): void {}

  runFor(ms: number): void {
    const { machines } = this;
    const endMs = this.nowMs + ms;
    machines.events.add(endMs, () => {});
    while (this.nowMs < endMs) machines.step();
  }

  /** Runs until nothing is missing. `findMissing` describes what the cluster has not done yet. */
  waitFor(findMissing: () => string | undefined, limitMs: number): void {
    const endMs = this.nowMs + limitMs;
    for (let missing = findMissing(); missing !== undefined; missing = findMissing()) {
      if (this.nowMs > endMs) throw new Error(`after ${limitMs / 1000} s, ${missing}`);
      this.runFor(CONDITION_INTERVAL_MS);
    }
  }

  /**
   * Picks a kind of message that the nodes have logged lately, such as that of a compaction, and runs until one logs it
   * again. Returns that node, so that a fault can follow the event at once. Returns undefined after `limitMs`.
   */
  awaitAnyEvent(limitMs: number): number | undefined {
    const recent = [...this.lastLogged].filter(([, { atMs }]) => this.nowMs - atMs < RECENT_MS);
    if (recent.length === 0) return undefined;
    const [kind, earlier] = this.pick(recent);
    const endMs = this.nowMs + limitMs;
    while (this.lastLogged.get(kind) === earlier) {
      if (this.nowMs >= endMs) return undefined;
      this.machines.step();
    }
    return this.lastLogged.get(kind)!.nodeId;
  }

  readDisks(): Disks {
    const { machines, directories } = this;
    const files = (nodeId: number) => filesOf(settledTree(machines.disk(nodeId), directories));
    const byNode = new Map(this.world.brokerIds.map((nodeId) => [nodeId, files(nodeId)]));
    return new Disks(byNode, machines.store?.objects ?? new Map(), this.damagedSizes);
  }

  /** Every so often, shows the judge the topics whose faults would not last until the end of the seed. */
  auditRegularly(): void {
    const { machines, world, judge, audited: earlier, truncatedIds } = this;
    machines.events.add(this.nowMs + AUDIT_INTERVAL_MS, () => this.auditRegularly());
    this.audited = null;
    this.truncatedIds = new Set();
    const isPending = (nodeId: number): boolean =>
      hasPendingChanges(machines.disk(nodeId), world.logDirs);
    if (this.isDamaged || world.brokerIds.some(isPending)) return;
    if (world.work.has('recreation'))
      judge.auditOwnership('recreated-0', this.readPartition('recreated-0'));
    if (!world.work.has('compaction')) return;
    const name = 'compacted-0';
    this.audited = this.readPartition(name);
    if (earlier === null) return;
    const flushed = this.readPartition(name, true);
    judge.auditCompaction(name, { earlier, written: this.audited, flushed }, truncatedIds);
  }

  /** With `isFlushed`, returns only what a power loss is certain to leave. */
  protected readPartition(name: string, isFlushed = false): Disks {
    const roots = this.world.logDirs.map((logDir) => `${logDir}/${name}`);
    const byNode = this.world.brokerIds.map((nodeId): [number, Files] => {
      const disk = this.machines.disk(nodeId);
      const files = filesOf(readTree(disk, roots));
      if (!isFlushed) return [nodeId, files];
      return [nodeId, new Map([...files.keys()].map((path) => [path, disk.readFlushed(path)]))];
    });
    return new Disks(new Map(byNode), new Map());
  }

  /** Runs a fault that removes data from disks, and shows the judge the disks before and after it. */
  destroy(loss: 'unflushed' | { wipedId: number }, fault: () => void): void {
    // The clients first take the responses that the brokers have sent.
    this.machines.deliverDue();
    const before = this.readDisks();
    this.audited = null;
    fault();
    if (loss === 'unflushed') this.noteTornFiles();
    const wipedId = loss === 'unflushed' ? null : loss.wipedId;
    const rewound = this.judge.onFault(before, this.readDisks(), wipedId);
    for (const name of rewound)
      this.reached.add(name.startsWith('__') ? 'internal state is lost' : 'records are lost');
  }

  /** Recovery "keeps the valid batches after" a torn one, so the judge must see them, and the hole before them. */
  private noteTornFiles(): void {
    for (const nodeId of this.world.brokerIds) {
      const files = filesOf(settledTree(this.machines.disk(nodeId), this.directories));
      for (const [path, bytes] of files) {
        if (path.endsWith('.log') && readBatches(bytes).endPosition < bytes.length)
          this.damagedSizes.set(`${nodeId} ${path}`, bytes.length);
      }
    }
  }

  /** Forgets the leader epochs, which a cluster that was restored from a backup uses again. */
  onRestored(backupAtMs: number): void {
    this.leaderships.clear();
    this.metadataOffset = -1;
    this.audited = null;
    this.judge.onRestored(backupAtMs);
  }

  protected onTicked(node: SimNode): void {
    const { nodeId, sim } = node;
    for (const { level, message, fields } of sim.lines.splice(0)) {
      if (message.includes(' is denied ')) continue;
      const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
      this.history.add(
        this.nowMs,
        LOGGED,
        `node ${nodeId} ${level}: ${message}${details.join('')}`,
      );
      this.lastLogged.set(message.replace(/\d/g, '').slice(0, KIND_CHARS), {
        nodeId,
        atMs: this.nowMs,
      });
      const { ending, producerId, partition } = fields as Readonly<Record<string, unknown>>;
      if (ending === 'abortInDoubt')
        this.judge.transactions.onAborting(Number(producerId), String(partition));
      // A follower fetches the truncated offsets again from a log that may be compacted further than its own.
      if (message.startsWith('Truncating') && partition === 'compacted-0')
        this.truncatedIds.add(nodeId);
      for (const situation of situationsIn(message)) this.logged.add(situation);
    }
    for (const finding of sim.broker.findings.values()) {
      if (this.judged.has(finding)) continue;
      this.judged.add(finding);
      this.judge.transactions.onRaised(finding);
      this.judge.findings.onRaised(nodeId, finding, () => this.readDisks());
    }
    if (sim.broker.image.metadataOffset > this.metadataOffset) this.onCommitted(sim.broker.image);
    if (!node.isUp) return;
    if (this.machines.clock.ticks % TICKS_BETWEEN_CHECKS === 0)
      checkStateInvariants(sim.broker, this.judge.groups.isWhole);
    this.leaderships.check(node);
    if (sim.skewMs <= 0) return;
    for (const { topic, topicId, partitionIndex, leaderId } of sim.broker.partitions.values()) {
      if (leaderId !== nodeId || topic.startsWith('__')) continue;
      this.judge.ledger(topic, topicId, partitionIndex).onLeaderClock(this.wallMs + sim.skewMs);
    }
  }

  protected onCommitted({ metadataOffset, topicsById }: MetadataImageView): void {
    this.metadataOffset = metadataOffset;
    for (const { name, partitions } of topicsById.values()) {
      for (const [index, { replicas }] of partitions.entries()) {
        const { assignments } = this.judge.historyOf(`${name}-${index}`);
        const isMoving = replicas.length > this.world.replicationFactor;
        assignments.onCommitted(replicas, isMoving, this.wallMs);
      }
    }
  }

  protected onHalted(nodeId: number, reason: string): void {
    this.note(`node ${nodeId} halts: ${reason}`);
    // A broker gives up after a minute without a controller, and a supervisor starts it again.
    if (reason.includes('initial.broker.registration.timeout.ms')) return;
    if (!this.failing.has(nodeId)) throw new Error(`node ${nodeId} has halted: ${reason}`);
    this.reached.add('a node halts after a disk error');
  }
}
