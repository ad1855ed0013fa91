/**
 * Elects a leader for a partition whose ISR and ELR are empty, so that no replica is known to be complete (unclean
 * recovery, KIP-966). Any replica may then hold the last copy of an acknowledged record, even one that left the ISR long
 * ago. The controller therefore waits for a report on every replica, and elects the most complete log. It does not wait
 * for absent replicas if one that is online is intact (`intact-replicas.ts`).
 *
 * Departure from Apache Kafka 4.3.1, which elects the last known leader, whatever its disk still holds.
 */
import { assert } from '../../../../base/assert.ts';
import type { LogEndReport } from '../../../../protocol/log-end-reports.ts';
import {
  DIRECTORY_MIGRATING,
  NO_LEADER,
  type PartitionImage,
  type TopicView,
} from '../../metadata/image.ts';
import { sessionTimeoutMs } from '../brokers/broker-heartbeat.ts';
import { canLead, isActive } from '../brokers/broker-state.ts';
import { areAllDirectoriesReplaced } from '../brokers/directories.ts';
import type { ControllerContext, ControllerOutbox } from '../controller-context.ts';
import { effectiveMinIsr } from '../topics/topic-rules.ts';
import { mostComplete } from './log-ends.ts';
import { decidePartitionChange } from './partition-change.ts';

/** Stores the reports of a broker's heartbeat, and elects a leader for each partition whose reports are complete. */
export function decideLogEnds(
  context: ControllerContext,
  senderId: number,
  reports: readonly LogEndReport[],
  out: ControllerOutbox,
): void {
  const { image, soft } = context;
  if (!image.brokers.has(senderId)) return;
  soft.logEnds.replace(senderId, reports);
  const passedOver = new Map<number, number>();
  const seen = new Set<object>();
  for (const { topicId, partitionIndex } of reports) {
    const topic = image.topicsById.get(topicId);
    const partition = topic?.partitions[partitionIndex];
    if (topic === undefined || partition === undefined || seen.has(partition)) continue;
    seen.add(partition);
    const { leader, isr, elr } = partition;
    if (leader === NO_LEADER && isr.length + elr.length === 0)
      recover(context, topic, partitionIndex, passedOver, out);
  }
  for (const [brokerId, count] of passedOver) {
    out.warnings.push(
      `elected the leaders of ${count} partition(s) without waiting for broker ${brokerId}, ` +
        'because each has a member of its last ISR whose process died without losing a write',
    );
  }
}

/** `passedOver` counts the elections that have not waited for each absent broker. */
function recover(
  context: ControllerContext,
  topic: TopicView,
  index: number,
  passedOver: Map<number, number>,
  out: ControllerOutbox,
): void {
  const { image, config, soft } = context;
  const partition = topic.partitions[index]!;
  const reports = soft.logEnds.current(image, topic, index);
  const absent = partition.replicas.filter((id) => !reports.some((it) => it.brokerId === id));
  if (absent.some((brokerId) => isAboutToReport(context, partition, brokerId))) return;
  const intactId = absent.length > 0 ? findIntact(reports) : undefined;
  if (absent.length > 0 && intactId === undefined) return;
  const [lastLeaderId] = partition.lastKnownElr;
  const complete = mostComplete(reports, intactId ?? lastLeaderId);
  const online = complete.filter(({ brokerId }) => canLead(image, partition, brokerId));
  const equals = bestWitnesses(partition, online);
  // Among equal logs, the last leader is also Apache Kafka's choice.
  const best = equals.find(({ brokerId }) => brokerId === lastLeaderId) ?? equals[0];
  if (best === undefined) return;
  // Only the operator knows whether a former disk will return, such as a volume that was not mounted.
  if (best.logEndOffset === 0 && areAllDirectoriesReplaced(image, partition)) return;
  const record = decidePartitionChange(image, config, topic, index, {
    election: 'unclean',
    isAcceptableLeader: (brokerId) => brokerId === best.brokerId,
  });
  assert(record?.leader === best.brokerId, 'unclean recovery must elect the most complete replica');
  out.records.push(record);
  for (const brokerId of absent) passedOver.set(brokerId, (passedOver.get(brokerId) ?? 0) + 1);
  if (complete.length < reports.length) {
    out.warnings.push(
      `elected broker ${best.brokerId} as the leader of ${topic.name}-${index}, ` +
        `because its log is the most complete (${describe(reports)})`,
    );
  }
  // The winner may have left the ISR long before the other disk was lost. A recreated winner reports the loss itself.
  const lost = reports.find(({ condition }) => condition === 'recreated');
  const mayBeBehind = best.condition === undefined && best.brokerId !== lastLeaderId;
  if (lost !== undefined && mayBeBehind && effectiveMinIsr(image, config, topic) === 1) {
    out.warnings.push(
      `${topic.name}-${index} may have lost acknowledged records from offset ${best.logEndOffset} on: broker ${lost.brokerId} ` +
        'has lost its log, and min.insync.replicas=1 allowed it to acknowledge records alone',
    );
  }
}

/**
 * Chooses among equal logs. A replica that has kept its directory shows that an empty partition has lost nothing, and a
 * recreated one reports the loss when it leads. One that may never have had the records can do neither.
 */
function bestWitnesses(
  { replicas, addingReplicas, directories }: PartitionImage,
  reports: readonly LogEndReport[],
): readonly LogEndReport[] {
  const recreated = reports.filter(({ condition }) => condition === 'recreated');
  if (recreated.length === 0) return reports;
  const kept = reports.filter(
    ({ brokerId, condition }) =>
      condition !== 'recreated' &&
      !addingReplicas.includes(brokerId) &&
      directories[replicas.indexOf(brokerId)] !== DIRECTORY_MIGRATING,
  );
  return kept.length > 0 ? kept : recreated;
}

/** Returns whether the replica is online, or its broker is starting. */
function isAboutToReport(
  context: ControllerContext,
  partition: PartitionImage,
  brokerId: number,
): boolean {
  const { image, soft, nowMs } = context;
  const broker = image.brokers.get(brokerId);
  if (broker === undefined || broker.inControlledShutdown) return false;
  if (isActive(image, brokerId)) return canLead(image, partition, brokerId);
  const { metadataOffset, registeredAtMs = -Infinity } = soft.heartbeats.progressOf(brokerId);
  if (metadataOffset < 0) return nowMs < registeredAtMs + sessionTimeoutMs(context);
  return soft.heartbeats.hasSession(brokerId, broker.brokerEpoch, nowMs);
}

/** Returns a broker whose replica is intact, unless another replica's high watermark disproves that. */
function findIntact(reports: readonly LogEndReport[]): number | undefined {
  const committedOffset = Math.max(...reports.map(({ highWatermark }) => highWatermark));
  return reports.find((it) => it.condition === 'intact' && it.endOffset >= committedOffset)
    ?.brokerId;
}

/**
 * Returns the replicas among which an unclean election chooses: the most complete ones that are online. A replica
 * without a report is better than one that is known to be empty.
 */
export function uncleanCandidates(
  { image, soft }: ControllerContext,
  topic: TopicView,
  index: number,
): readonly number[] {
  const partition = topic.partitions[index]!;
  const online = partition.replicas.filter((brokerId) => canLead(image, partition, brokerId));
  const eligible = online.filter((id) => partition.isr.includes(id) || partition.elr.includes(id));
  if (eligible.length > 0) return eligible;
  const reports = soft.logEnds
    .current(image, topic, index)
    .filter((it) => online.includes(it.brokerId));
  const best = mostComplete(reports, partition.lastKnownElr[0]).filter(
    ({ logEndOffset }) => logEndOffset > 0,
  );
  if (best.length > 0) return best.map(({ brokerId }) => brokerId);
  const unreported = online.filter((id) => !reports.some(({ brokerId }) => brokerId === id));
  if (unreported.length > 0) return unreported;
  return bestWitnesses(partition, reports).map(({ brokerId }) => brokerId);
}

function describe(reports: readonly LogEndReport[]): string {
  const texts = reports.map(({ brokerId, endOffset, lastEpoch }) => {
    const epoch = lastEpoch < 0 ? '' : ` in leader epoch ${lastEpoch}`;
    return `broker ${brokerId} ends at offset ${endOffset}${epoch}`;
  });
  return texts.join(', ');
}
