/**
 * The invariant of tiered storage, checked on the store's objects alone: every record that a replica has deleted locally
 * is in a complete object. It also reads those records, without the broker's code for remote reads.
 */
import type { Log } from '../../../src/broker/log/log.ts';
import { type DecodedBatch, decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import type { SimCluster } from '../sim-cluster.ts';
import type { SimObjectStore } from '../sim-object-store.ts';

export class TierInvariants {
  /** The offsets that a leader has reported as lost in a power loss, by partition name. No object can have them. */
  readonly gaps: Map<string, number[]> = new Map();
  private readonly cluster: SimCluster;
  private readonly store: SimObjectStore;
  private readonly checkedOffsets: WeakMap<Log, number> = new WeakMap();

  constructor(cluster: SimCluster, store: SimObjectStore) {
    this.cluster = cluster;
    this.store = store;
  }

  check(): void {
    for (const { isUp, sim } of this.cluster.nodes) {
      for (const { cause, sentence } of isUp ? sim.broker.findings.values() : [])
        if (cause === 'tierNotOwned')
          throw new Error(`the cluster has locked itself out: ${sentence}`);
      for (const { log } of isUp ? sim.broker.partitions.values() : []) {
        if (log === null || !log.config.remoteStorageEnable) continue;
        if (log.logStartOffset > 0)
          throw new Error(`${log.directory} starts at ${log.logStartOffset}`);
        const checked = this.checkedOffsets.get(log) ?? 0;
        if (log.localLogStartOffset > checked) this.remoteBatches(log, checked);
        this.checkedOffsets.set(log, log.localLogStartOffset);
      }
    }
  }

  /** Takes the gaps from the sentence of a `recordsMissing` finding. */
  noteGaps(name: string, sentence: string): void {
    const gaps = this.gaps.get(name) ?? [];
    for (const [, first, last] of sentence.matchAll(/(\d+) to (\d+)/g)) {
      for (let offset = Number(first); offset <= Number(last); offset++) gaps.push(offset);
    }
    this.gaps.set(name, gaps);
  }

  /** Returns the batches from this offset up to the log's local start. Throws if the store lacks one. */
  remoteBatches(log: Log, fromOffset = 0): DecodedBatch[] {
    const { objects } = this.store;
    const batches: DecodedBatch[] = [];
    let offset = fromOffset;
    const gaps = this.gaps.get(`${log.topic}-${log.partition}`) ?? [];
    const skipGap = (endOffset: number): void => {
      while (offset < endOffset && gaps.includes(offset)) offset++;
    };
    for (const key of this.store.keysWith(`${log.topicId}/${log.partition}/`)) {
      const manifest = objects.get(key)!.toString();
      if (!key.endsWith('.rsm-manifest') || !manifest.startsWith('{')) continue;
      if (JSON.parse(manifest).remoteLogSegmentMetadata.endOffset < offset) continue;
      for (const batch of decodeBatches(objects.get(key.replace('.rsm-manifest', '.log'))!)) {
        skipGap(batch.baseOffset);
        if (batch.baseOffset !== offset || offset >= log.localLogStartOffset) continue;
        if (batch.partitionLeaderEpoch !== log.epochForOffset(offset)) {
          throw new Error(`${log.directory} has another leader epoch at ${offset} than ${key}`);
        }
        batches.push(batch);
        offset = batch.lastOffset + 1;
      }
    }
    skipGap(log.localLogStartOffset);
    if (offset < log.localLogStartOffset)
      throw new Error(`offset ${offset} of ${log.directory} is nowhere`);
    return batches;
  }
}
