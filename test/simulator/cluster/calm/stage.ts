/** Shows the calm mode's judges what the nodes log, respond and store, and notes the situations that this reveals. */
import type { MetadataImageView } from '../../../../src/broker/core/metadata/image.ts';
import type { SimNode } from '../../sim-cluster.ts';
import { SESSION_TIMEOUT_MS } from '../clients/group-members.ts';
import { hasPendingChanges, settledDisk } from '../files.ts';
import { checkFinding, checkLogLine } from '../judge/alarms.ts';
import { readBatches } from '../judge/batches.ts';
import type { Stored } from '../judge/disks.ts';
import { Deletions } from '../judge/needless-copies.ts';
import { Refusals } from '../judge/refusals.ts';
import { type Placement, SetAside, TRUNCATED } from '../judge/set-aside.ts';
import { type Exchange, Stage } from '../stage.ts';
import { DELETE_RETENTION_MS } from '../world.ts';
import { outcomeOf } from './outcomes.ts';
import type { CalmSituation } from './situations.ts';
import { drawCalmWorld, ID_EXPIRATION_MS, OFFSETS_RETENTION_MS } from './world.ts';

const INSPECTION_INTERVAL_MS = DELETE_RETENTION_MS / 2;
const COPYING = /^Copying (\S+) again from broker (\d+)/;
const EXPIRED: Readonly<Record<string, CalmSituation>> = {
  __consumer_offsets: 'a committed offset expires',
  __transaction_state: 'a transactional id expires',
};

export class CalmStage extends Stage {
  readonly situations: Set<CalmSituation> = new Set();
  private readonly setAside: SetAside = new SetAside();
  /** By topic id and partition. */
  private readonly refusals: Map<string, Refusals> = new Map();
  /** By the name of each compacted partition. */
  private readonly deletions: Map<string, Deletions> = new Map();
  private readonly topicIds: Map<string, string> = new Map();
  private readonly acceptedAtMs: Map<string, number> = new Map();
  /** The incarnation of each node at its last tick. */
  private readonly lives: number[] = [];

  constructor(seed: number) {
    super(seed, drawCalmWorld);
    this.judge.groups.expiry = {
      retentionMs: OFFSETS_RETENTION_MS,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
    };
  }

  inspectRegularly(): void {
    this.machines.events.add(this.nowMs + INSPECTION_INTERVAL_MS, () => this.inspectRegularly());
    this.inspect();
  }

  inspect(): void {
    for (const nodeId of this.world.brokerIds) this.inspectLogDirectories(nodeId);
    for (const [name, deletions] of this.deletions) {
      const stored = this.readSettled(name);
      deletions.onInspected(stored);
      for (const { kind } of stored.copies.flatMap((it) => deletions.removedFrom(it, 0)))
        this.situations.add(`compaction removes a ${kind}`);
      // Only the key of an offset names the topic.
      const expired = EXPIRED[name.replace(/-\d+$/, '')];
      const records = expired ? stored.copies.flatMap((it) => [...it.records.values()]) : [];
      if (records.some(({ key, value }) => value === null && /plain|^.{4}tx/s.test(key)))
        this.situations.add(expired!);
    }
  }

  /** Must run after each shutdown, before the node starts again. */
  onStopped(nodeId: number): void {
    const { sim } = this.machines.node(nodeId);
    this.inspectLogDirectories(nodeId);
    this.setAside.onStopped(nodeId, sim.broker.image.metadataOffset);
  }

  override onResponse(exchange: Exchange): void {
    const outcome = outcomeOf(exchange);
    if (outcome === null) return;
    const { nodeId, topic, index, error, batch } = outcome;
    const topicId = this.topicIds.get(topic) ?? topic;
    const epochOn = ({ sim }: SimNode): number =>
      sim.broker.image.topicsById.get(topicId)?.partitions[index]?.partitionEpoch ?? -1;
    const hasOldMetadata =
      epochOn(this.machines.node(nodeId)) < Math.max(...this.machines.nodes.map(epochOn));
    const refusals = this.refusals.get(`${topicId} ${index}`);
    const reason = refusals?.onResponse({ ...outcome, hasOldMetadata });
    if (reason) this.situations.add(`a batch is held back after ${reason}`);
    if (error !== 'NONE' || batch === undefined) return;
    const idleMs = this.nowMs - (this.acceptedAtMs.get(batch.producer) ?? Infinity);
    this.acceptedAtMs.set(batch.producer, this.nowMs);
    if (batch.sequence > 0 && idleMs > ID_EXPIRATION_MS + 1000)
      this.situations.add('a producer continues after its id has expired');
  }

  protected override onTicked(node: SimNode): void {
    const { nodeId, life, sim } = node;
    const lines = [...sim.lines];
    super.onTicked(node);
    if (life > (this.lives[nodeId] ?? life)) this.onRestarted(nodeId);
    this.lives[nodeId] = life;
    for (const { level, message, fields } of lines) {
      const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
      const finding = [...sim.broker.findings.values()].find((it) => it.sentence === message);
      if (finding !== undefined) checkFinding(nodeId, level, finding);
      else checkLogLine(nodeId, level, message + details.join(''), this.machines.hasSlowDisks);
      // The deletion of a topic may remove the file before the next inspection.
      if (message.startsWith('Set aside')) this.inspectLogDirectories(nodeId);
      if (message.startsWith('Truncating the log'))
        this.situations.add('a follower truncates its log');
      if (message.startsWith('Set aside'))
        this.situations.add('a follower keeps what may have been acknowledged');
      if (/^Deleting .* due to retention/.test(message))
        this.situations.add('retention deletes a segment');
      const [, name, leaderId] = COPYING.exec(message) ?? [];
      if (name === undefined) continue;
      const deletions = this.deletions.get(name) ?? this.newDeletions(name);
      deletions.onCopy(this.readSettled(name), nodeId, Number(leaderId));
    }
  }

  protected override onCommitted(image: MetadataImageView): void {
    super.onCommitted(image);
    const { refusals, deletions, world } = this;
    const placements = new Map<string, Placement>();
    for (const { name: topic, topicId, partitions } of image.topicsById.values()) {
      this.topicIds.set(topic, topicId);
      const isCompacted =
        world.topics.find((it) => it.name === topic)?.isCompacted ?? topic in EXPIRED;
      for (const [
        index,
        { leader: leaderId, leaderEpoch, isr, replicas },
      ] of partitions.entries()) {
        const [name, key] = [`${topic}-${index}`, `${topicId} ${index}`];
        placements.set(key, { leaderId, leaderEpoch, replicas });
        if (isCompacted && !deletions.has(name)) deletions.set(name, this.newDeletions(name));
        if (!refusals.has(key)) refusals.set(key, new Refusals(name, () => this.nowMs));
        refusals.get(key)!.onCommitted({
          leaderId,
          leaderEpoch,
          isUnderMinIsr: isr.length < world.minIsr,
          isReplicated: replicas.length > 1,
        });
      }
    }
    for (const key of refusals.keys()) if (!placements.has(key)) refusals.delete(key);
    this.setAside.onCommitted(placements, image.metadataOffset);
  }

  protected override onHalted(nodeId: number, reason: string): void {
    throw new Error(`node ${nodeId} has halted: ${reason}`);
  }

  private newDeletions(name: string): Deletions {
    return new Deletions(name, () => this.wallMs + INSPECTION_INTERVAL_MS);
  }

  private onRestarted(nodeId: number): void {
    for (const it of this.refusals.values()) it.onRestarted(nodeId);
    const ownOf = ({ copies }: Stored) =>
      copies.find((it) => it.nodeId === nodeId && it.endOffset > 0);
    if (ownOf(this.readSettled('untimed-0')))
      this.situations.add('a node starts with records without timestamps');
    for (const [name, deletions] of this.deletions) {
      const stored = this.readSettled(name);
      const endOffset = ownOf(stored)?.endOffset ?? Infinity;
      const compacted = stored.copies.filter(
        (it) => it.endOffset > endOffset && !it.hasBatchAt(endOffset),
      );
      if (compacted.some((it) => deletions.removedFrom(it, endOffset).length === 0))
        this.situations.add('a follower returns behind a compaction that needs no copy');
    }
  }

  private inspectLogDirectories(nodeId: number): void {
    const disk = settledDisk(this.machines.disk(nodeId), this.world.logDirs);
    for (const root of this.world.logDirs) {
      const entries = disk.list(root).filter(({ name }) => !this.isBeingSetAside(nodeId, name));
      const read = (path: string): Buffer | null => disk.readFile(`${root}/${path}`);
      for (const { name } of entries) this.noteAcksOne(nodeId, name, read);
      for (const { name } of entries) this.setAside.check(nodeId, name, read);
    }
  }

  /** A truncation writes its files in several ticks, and is judged as a whole. */
  private isBeingSetAside(nodeId: number, name: string): boolean {
    const [, , , index, topicId] = TRUNCATED.exec(name) ?? [];
    const { isUp, sim } = this.machines.node(nodeId);
    if (topicId === undefined || !isUp) return false;
    const partition = sim.broker.partitions.findById(topicId, Number(index));
    return partition !== undefined && sim.broker.follower.truncations.isRunning(partition);
  }

  /** The response to `acks=1` may still be on its way when the node truncates, so the records themselves must tell. */
  private noteAcksOne(nodeId: number, name: string, read: (path: string) => Buffer | null): void {
    const [, , , index, topicId] = TRUNCATED.exec(name) ?? [];
    if (index === undefined) return;
    const { batches } = readBatches(read(name)!);
    for (const { baseOffset, records } of batches) {
      if (records.some(({ id }) => this.acksOneIds.has(id)))
        this.setAside.onAppendedWithAcksOne(nodeId, `${topicId} ${index}`, baseOffset);
    }
  }

  private readSettled(name: string): Stored {
    const { brokerIds, logDirs } = this.world;
    const isPending = brokerIds.some((id) => hasPendingChanges(this.machines.disk(id), logDirs));
    return (isPending ? this.readDisks() : this.readPartition(name)).of(name);
  }
}
