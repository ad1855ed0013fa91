/**
 * In the calm mode, a node may set data aside in only two cases. It keeps the uncommitted end of a log after a change of
 * leader if a client may have been told of it, as far as the node can know. And like Apache Kafka, it keeps a replica that
 * was removed while it was away. In the methods, `key` is a topic id, a space and a partition's index.
 */
import { readBatches } from './batches.ts';
import { Violation } from './violation.ts';

export type Placement = {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
};

/** The last leader epoch of a running node, and the base offset of the last batch that it has appended with `acks=1`. */
type Term = { readonly leaderEpoch: number; earlyOffset: number };

export const TRUNCATED: RegExp = /^\d+\.((.+?-(\d+))\.([\w-]+)\.\d+\.(\w+))\.log$/;
const STRAY = /^(.+-(\d+))\.\w+-stray$/;

export class SetAside {
  private placements: ReadonlyMap<string, Placement> = new Map();
  /** By node id and key. */
  private readonly terms: Map<string, Term> = new Map();
  /** The metadata offset at which each replica was last removed, by node id and key. */
  private readonly removedAt: Map<string, number> = new Map();
  /** The metadata offset that each node had applied at its last shutdown. */
  private readonly stoppedAt: Map<number, number> = new Map();
  private readonly judged: Set<string> = new Set();

  onCommitted(placements: ReadonlyMap<string, Placement>, metadataOffset: number): void {
    for (const [key, { replicas }] of this.placements) {
      for (const id of replicas)
        if (!placements.get(key)?.replicas.includes(id))
          this.removedAt.set(`${id} ${key}`, metadataOffset);
    }
    for (const [key, { leaderId, leaderEpoch }] of placements) {
      if (leaderEpoch !== this.placements.get(key)?.leaderEpoch)
        this.terms.set(`${leaderId} ${key}`, { leaderEpoch, earlyOffset: -1 });
    }
    this.placements = placements;
  }

  onStopped(nodeId: number, metadataOffset: number): void {
    this.stoppedAt.set(nodeId, metadataOffset);
    for (const it of this.terms.keys()) if (it.startsWith(`${nodeId} `)) this.terms.delete(it);
  }

  onAppendedWithAcksOne(nodeId: number, key: string, baseOffset: number): void {
    const term = this.terms.get(`${nodeId} ${key}`);
    if (term !== undefined) term.earlyOffset = Math.max(term.earlyOffset, baseOffset);
  }

  /** Judges an entry of a log directory. The entries must come in order. `read` takes a path within that directory. */
  check(nodeId: number, entry: string, read: (path: string) => Buffer | null): void {
    const [truncated, stray] = [TRUNCATED.exec(entry), STRAY.exec(entry)];
    // The first file of a truncation stands for all of them.
    const identity = `${nodeId} ${truncated?.[1] ?? entry}`;
    if (this.judged.has(identity)) return;
    this.judged.add(identity);
    if (truncated !== null) {
      const [, , name, index, topicId, kind] = truncated;
      if (
        kind === 'unconfirmed' &&
        this.mayBeAcknowledged(nodeId, `${topicId} ${index}`, read(entry)!)
      )
        return;
      throw new Violation(name!, `node ${nodeId} has needlessly set records aside in ${entry}`);
    }
    if (stray === null) return;
    const [, topicId] = /topic_id: (.*)/.exec(String(read(`${entry}/partition.metadata`))) ?? [];
    const removedAt = this.removedAt.get(`${nodeId} ${topicId} ${stray[2]}`) ?? -1;
    if (removedAt > (this.stoppedAt.get(nodeId) ?? Infinity)) return;
    throw new Violation(stray[1]!, `node ${nodeId} has needlessly set a replica aside in ${entry}`);
  }

  private mayBeAcknowledged(nodeId: number, key: string, bytes: Buffer): boolean {
    const [first] = readBatches(bytes).batches;
    const currentEpoch = this.placements.get(key)?.leaderEpoch ?? Infinity;
    if (first === undefined || first.leaderEpoch >= currentEpoch) return false;
    const term = this.terms.get(`${nodeId} ${key}`);
    // Only the process that has led knows what it has committed, and any leader but the current one may have lost records.
    if (term?.leaderEpoch !== first.leaderEpoch || currentEpoch > first.leaderEpoch + 1)
      return true;
    return term.earlyOffset >= first.baseOffset;
  }
}
