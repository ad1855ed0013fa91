/** Explains why the records of a partition cannot be consumed or are not acknowledged. */
import type { Reason } from './explanation.ts';
import { missingTopicFinding, type RecordPlace } from './finding.ts';
import {
  durationText,
  formatAgo,
  formatBrokers,
  formatCount,
  formatName,
  formatPartition,
} from './formatting.ts';
import { noLeaderText } from './no-leader.ts';
import type { PartitionFacts, TopicPartition, WhyView } from './why-view.ts';

/** A consumer's position in a partition. */
export type Position = TopicPartition & {
  /** The next offset to read, or null if it is unknown. */
  readonly offset: number | null;
  readonly isReadCommitted: boolean;
  /**
   * The time since the consumer sent a Fetch for `offset`. Null if no Fetch was seen and `offset` is the group's
   * committed offset instead.
   */
  readonly agoMs: number | null;
};

/** Returns why a consumer cannot advance, or null if it can or is caught up. `who` is the subject of the sentence. */
export function readReason(view: WhyView, who: string, position: Position): Reason | null {
  const { topic, partition, offset, isReadCommitted } = position;
  const facts = view.findPartition(topic, partition);
  if (facts === undefined) return missingReason(view, who, topic, partition);
  const out = offlineReason(facts);
  if (out !== null || facts.led === null || offset === null) return out;
  const { startOffset, highWatermark, lastStableOffset, endOffset } = facts.led;
  if (offset < startOffset || offset > endOffset) return rangeReason(who, position, facts.led);
  if (isReadCommitted && offset >= lastStableOffset && lastStableOffset < highWatermark) {
    return transactionReason(view, facts);
  }
  return offset >= highWatermark && highWatermark < endOffset ? replicationReason(facts) : null;
}

/** Returns the fields of a reason that names a record. */
export function recordAt(
  view: WhyView,
  record: RecordPlace,
): Pick<Reason, 'record' | 'isRecordMissing'> {
  const led = view.findPartition(record.topic, record.partition)?.led ?? null;
  const isOutside =
    led !== null && (record.offset < led.startOffset || record.offset >= led.endOffset);
  return isOutside ? { record, isRecordMissing: true } : { record };
}

function rangeReason(
  who: string,
  { topic, partition, offset, agoMs }: Position,
  { startOffset, endOffset }: { readonly startOffset: number; readonly endOffset: number },
): Reason | null {
  // Report nothing if the offset is only a committed offset: the consumer's actual position may be far ahead of it.
  if (agoMs === null) return null;
  const [ends, at] = offset! < startOffset ? ['starts', startOffset] : ['ends', endOffset];
  const where = `offset ${offset} of ${formatPartition(topic, partition)}`;
  const sentence =
    `${who} fetched ${where} ${formatAgo(agoMs)}, but the log ${ends} at ${at}: ` +
    'auto.offset.reset determines where it resumes; if that is none, reset the offset manually';
  const record = { topic, partition, offset: offset! };
  return { cause: 'offsetOutOfRange', sentence, record, isRecordMissing: true };
}

export function missingReason(
  view: WhyView,
  who: string,
  topic: string,
  partition: number | null,
): Reason | null {
  const cause = 'noTopic';
  if (topic === '') {
    const sentence = `${who} requests an unknown topic id: the topic was deleted or recreated`;
    return { cause, sentence, topic };
  }
  const count = view.partitionCountOf(topic);
  if (count === null)
    return missingTopicFinding(who, topic, { likelyTopic: view.findLikelyTopic(topic) });
  if (partition === null || partition < count) return null;
  const name = formatPartition(topic, partition);
  const has = `${formatName(topic)} has ${formatCount(count, 'partition')}`;
  return { cause, sentence: `${who} requests ${name}, but ${has}`, topic };
}

/** Returns a reason if the partition is offline, because its log directory has failed or it has no leader. */
export function offlineReason(facts: PartitionFacts): Reason | null {
  const name = formatPartition(facts.topic, facts.partition);
  if (facts.directoryError !== null) {
    const sentence = `the log of ${name} is offline until the broker is restarted: ${facts.directoryError}`;
    return { cause: 'logDirectoryFailed', sentence };
  }
  if (facts.leaderId >= 0) return null;
  if (facts.election !== undefined)
    return { cause: 'noLeader', sentence: `${name} ${noLeaderText(facts.election)}` };
  const replicas = formatBrokers(facts.replicas);
  const sentence = `${name} has no leader until a replica with all committed records is online; its replicas are on ${replicas}`;
  return { cause: 'noLeader', sentence };
}

/**
 * Returns a reason if replication blocks the high watermark: the ISR is too small, or a follower in the ISR is lagging.
 */
export function replicationReason(facts: PartitionFacts): Reason | null {
  const { topic, partition, replicas, isr, minInsyncReplicas, led } = facts;
  const name = formatPartition(topic, partition);
  if (isr.length < minInsyncReplicas) {
    const missing = replicas.filter((it) => !isr.includes(it));
    const sentence =
      `${name} rejects writes with acks=all until ${formatBrokers(missing)} ${missing.length === 1 ? 'is' : 'are'} online ` +
      `and ${missing.length === 1 ? 'has' : 'have'} caught up: the ISR has ${formatCount(isr.length, 'replica')}, ` +
      `min.insync.replicas is ${minInsyncReplicas}`;
    return { cause: 'replicasBehind', sentence };
  }
  if (led === null) return null;
  const slow = led.followers.filter((it) => it.isInSync && it.endOffset < led.endOffset);
  if (slow.length === 0 || led.highWatermark === led.endOffset) return null;
  const lastedMs = Math.max(...slow.map(({ behindMs }) => behindMs));
  const who = formatBrokers(slow.map(({ brokerId }) => brokerId));
  const records = formatCount(led.endOffset - led.highWatermark, 'record');
  const sentence =
    `${name} is waiting for ${who} to replicate ${records}, lagging for ` +
    `${durationText(lastedMs)}; a follower leaves the ISR after replica.lag.time.max.ms`;
  return { cause: 'replicasBehind', sentence, lastedMs };
}

/**
 * Returns a reason if an open transaction holds back the last stable offset, which blocks `read_committed` consumers.
 */
export function transactionReason(view: WhyView, facts: PartitionFacts): Reason | null {
  const { topic, partition, led } = facts;
  if (led === null || led.lastStableOffset >= led.highWatermark) return null;
  const open = view.findOpenTransaction(topic, partition);
  const records = formatCount(led.highWatermark - led.lastStableOffset, 'record');
  const sentence =
    `${formatPartition(topic, partition)} is readable with read_committed up to offset ${led.lastStableOffset}: ` +
    `${records} ${records.startsWith('1 ') ? 'is' : 'are'} blocked by ${transactionNamed(open)}`;
  return {
    cause: 'openTransaction',
    sentence,
    ...recordAt(view, { topic, partition, offset: led.lastStableOffset }),
    ...(open?.transactionalId && { transactionalId: open.transactionalId }),
    ...(open?.openMs != null && { lastedMs: open.openMs }),
  };
}

function transactionNamed(open: ReturnType<WhyView['findOpenTransaction']>): string {
  if (open === null) return 'a transaction';
  const { producerId, transactionalId, openMs, endsInMs } = open;
  return transactionalId === null
    ? `a transaction of producer ${producerId}, whose coordinator has not reported it`
    : `the transaction of ${formatName(transactionalId)}${transactionTimesText(openMs, endsInMs)}`;
}

export function transactionTimesText(openMs: number | null, endsInMs: number | null): string {
  if (openMs === null) return '';
  const limit = endsInMs === null ? '' : `, timing out in ${durationText(endsInMs)}`;
  return `, open for ${durationText(openMs)}${limit}`;
}
