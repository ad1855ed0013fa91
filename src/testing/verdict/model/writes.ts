/**
 * Compares what a producer was told with what the log has stored. It finds reused sequence numbers, refused batches
 * with acks=0, failed batches that were not sent again, and retries that were stored twice.
 *
 * Records are compared by key, value and headers, because kafkajs gives a retry new timestamps. A batch is decoded only
 * after a failure, so that a healthy producer costs no more than a copy of its batches.
 */
import { assert } from '../../../base/assert.ts';
import { sum } from '../../../base/collections/sums.ts';
import { formatPartition } from '../../../broker/core/why/formatting.ts';
import { ErrorCode, errorName, isRetriable } from '../../../protocol/error-codes.ts';
import { hasProducerId } from '../../../protocol/records/record-batch.ts';
import { recordDigests } from '../../../protocol/records/record-digests.ts';
import { type Evidence, offsetsText } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import { boundedSubset, type Ranges, rangeOf, union } from '../offset-ranges.ts';
import { type PartitionName, partitionKey } from './partition-history.ts';
import { type Append, countByDigest, type ProduceResult, type SentBatch } from './sent-batch.ts';
import { StoredBatches } from './stored-batches.ts';
import { type Unconfirmed, UnconfirmedBatches } from './unconfirmed-batches.ts';

/** A client that stops after this many retries has used them up, and tells the application. */
const RETRIES_OF_A_CAREFUL_CLIENT = 3;

export class Writes {
  private readonly log: FindingLog;
  private readonly unconfirmed: UnconfirmedBatches;
  private readonly stored: StoredBatches = new StoredBatches();

  constructor(log: FindingLog) {
    this.log = log;
    this.unconfirmed = new UnconfirmedBatches(log, evidenceOf);
  }

  /** Handles an append that may have replaced the records from `offset` on. */
  onOverwritten(name: PartitionName, offset: number): void {
    for (const it of this.storedIn(name)) {
      if (it.append!.lastOffset >= offset) it.isStored = false;
    }
  }

  onStored(batch: SentBatch): void {
    const { append, bytes } = batch;
    assert(append !== null && !append.isDuplicate, 'the batch is new to the log');
    if (hasProducerId(bytes, 0)) this.stored.add(batch, append);
    if (!this.unconfirmed.hasWaitingRecords) return;
    for (const [index, digest] of recordDigests(bytes).entries()) {
      if (this.takeRefused(batch, digest) !== undefined) continue;
      const first = this.findStored(batch, digest);
      if (first === undefined) continue;
      addCopy(first, batch, append.firstOffset + index);
      this.unconfirmed.take(first, digest);
    }
  }

  /** `endOffset` is the end of the partition's log, or -1 if it is unknown. */
  onResult(batch: SentBatch, result: ProduceResult, endOffset: number): void {
    const { append, acks } = batch;
    const isToldSuccess = acks === 0 ? append !== null : result.errorCode === ErrorCode.NONE;
    const isNew = append?.isDuplicate === false;
    const unstored = isNew ? null : this.findUnstored(batch, isToldSuccess);
    if (unstored === null) {
      if (isToldSuccess) return;
      this.add(batch, result, {
        waiting: countByDigest(batch.bytes),
        isStored: true,
        detail: causeOf(result),
      });
      return;
    }
    let retryCount = 0;
    const waiting = new Map<number, number>();
    for (const digest of unstored) {
      retryCount = Math.max(retryCount, (this.takeRefused(batch, digest)?.retryCount ?? -1) + 1);
      const first = this.findStored(batch, digest);
      if (first === undefined) waiting.set(digest, (waiting.get(digest) ?? 0) + 1);
      else if (isToldSuccess) this.unconfirmed.take(first, digest);
    }
    if (isToldSuccess) {
      if (append === null || waiting.size === 0) return;
      const lost = evidence(batch, 'sequenceReused', sum(waiting.values()), offsetsOf(append), '');
      this.add(batch, result, { found: [lost] });
    } else if (acks === 0 || result.errorCode === null || isRetriable(result.errorCode)) {
      const cause = causeOf(result);
      const detail = endOffset < 0 ? cause : `${cause}, after offset ${endOffset - 1}`;
      this.add(batch, result, { waiting, retryCount, detail });
    }
  }

  /** Returns what the batches without a confirmation show so far. A retry can still withdraw it. */
  unconfirmedEvidence(): Evidence[] {
    return this.unconfirmed.values().flatMap(evidenceOf);
  }

  /** Returns the records of a batch that the log has not taken, or null if it is a true retry of a stored batch. */
  private findUnstored(batch: SentBatch, isToldSuccess: boolean): number[] | null {
    const { append, name, bytes } = batch;
    const digests = recordDigests(bytes);
    if (append === null) return digests;
    const original = this.stored.find(batch, append);
    if (original === undefined && isToldSuccess)
      this.log.gaps.add('a retry could not be compared with its first attempt, which was too old');
    const counts = countByDigest(original ?? bytes);
    const others = digests.filter(
      (digest) => counts.set(digest, (counts.get(digest) ?? 0) - 1).get(digest)! < 0,
    );
    if (others.length > 0) return others;
    // What looked like a second copy of this batch was another record with the same content.
    for (const it of this.storedIn(name)) {
      if (it.append!.firstOffset === append.firstOffset) this.unconfirmed.remove(it);
    }
    for (const digest of digests) this.takeRefused(batch, digest);
    return null;
  }

  private takeRefused({ name }: SentBatch, digest: number): Unconfirmed | undefined {
    const found = this.unconfirmed.find(
      digest,
      (it) => !it.isStored && [name.topic, name.topicId].includes(it.name.topic),
    );
    if (found !== undefined) this.unconfirmed.take(found, digest);
    return found;
  }

  /** Returns the unconfirmed batch in which the same producer has already stored a record. */
  private findStored(
    { client, name, transaction }: SentBatch,
    digest: number,
  ): Unconfirmed | undefined {
    return this.unconfirmed.find(digest, (it) => {
      if (!it.isStored || it.client.clientId !== client.clientId || it.transaction !== transaction)
        return false;
      // kafkajs chooses a new partition when it retries a record without a key.
      return (
        it.name.topicId === name.topicId && (it.name.partition === name.partition || it.isDurable)
      );
    });
  }

  private storedIn(name: PartitionName): Unconfirmed[] {
    const key = partitionKey(name);
    return this.unconfirmed.values().filter((it) => it.isStored && partitionKey(it.name) === key);
  }

  private add(
    { bytes: _bytes, ...batch }: SentBatch,
    result: ProduceResult,
    fields: Partial<Unconfirmed>,
  ): void {
    const defaults = { waiting: new Map(), isStored: false, retryCount: 0, detail: '', found: [] };
    this.unconfirmed.add({ ...batch, ...defaults, isDurable: result.isAcknowledged, ...fields });
  }
}

function causeOf({ errorCode }: ProduceResult): string {
  return errorCode === null ? 'the connection failed' : errorName(errorCode);
}

function offsetsOf({ firstOffset, lastOffset }: Append): Ranges {
  return rangeOf(firstOffset, lastOffset + 1);
}

function evidence(
  { client: { clientId }, name: { topic, partition } }: Pick<SentBatch, 'client' | 'name'>,
  kind: Evidence['kind'],
  recordCount: number,
  offsets: Ranges,
  detail: string,
): Evidence {
  return { kind, clientId, group: null, topic, partition, recordCount, offsets, detail };
}

function addCopy(first: Unconfirmed, retry: SentBatch, offset: number): void {
  const { found, name, append } = first;
  const at = found.findIndex(({ partition }) => partition === retry.name.partition);
  const [known] = at < 0 ? [] : found.splice(at, 1);
  const place =
    name.partition === retry.name.partition
      ? ''
      : ` of ${formatPartition(name.topic, name.partition)}`;
  const detail = `first written at ${offsetsText(offsetsOf(append!))}${place}`;
  const offsets = boundedSubset(union(known?.offsets ?? [], rangeOf(offset, offset + 1)));
  found.push(evidence(retry, 'storedTwice', (known?.recordCount ?? 0) + 1, offsets, detail));
}

function evidenceOf(batch: Unconfirmed): Evidence[] {
  const { transaction, isStored, waiting, acks, retryCount, detail, found } = batch;
  // Nothing is lost or doubled in a transaction that does not commit.
  if (transaction?.isCommitted === false) return [];
  if (isStored || waiting.size === 0) return found;
  if (acks === 0) return [evidence(batch, 'refusedWithoutAck', sum(waiting.values()), [], detail)];
  return retryCount < RETRIES_OF_A_CAREFUL_CLIENT
    ? [evidence(batch, 'notResent', sum(waiting.values()), [], detail)]
    : [];
}
