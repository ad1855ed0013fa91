/**
 * The in-flight records of share groups in the partitions that this broker leads (KIP-932): which member holds them,
 * for how long, and their delivery counts. The views are built on demand.
 */

import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import {
  countOf,
  DeliveryState,
  type InFlightRange,
  isAcquirable,
} from '../../core/share-partition/deliveries.ts';
import type { SharePartitionEntry } from './share-partition-entry.ts';
import type { SharePartitions } from './share-partitions.ts';

type Broker = { readonly sharePartitions: SharePartitions };

/** A range of consecutive records in the same delivery state. */
export type DeliveryView = {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /**
   * The delivery state. A member holds the acquisition lock of `acquired` records, and `available` records await
   * redelivery. `archiving` records await their dead letters. The other states are final.
   */
  readonly state: 'acquired' | 'available' | 'acknowledged' | 'archiving' | 'archived';
  /** Whether the member's acknowledgement is still being persisted. */
  readonly isBeingStored: boolean;
  readonly deliveryCount: number;
  readonly memberId: string | null;
  /** The time since the member acquired the records or last renewed their lock. */
  readonly heldMs: number | null;
  readonly lockEndsInMs: number | null;
};

const STATE_NAMES: ReadonlyMap<DeliveryState, DeliveryView['state']> = new Map([
  [DeliveryState.ACQUIRED, 'acquired'],
  [DeliveryState.AVAILABLE, 'available'],
  [DeliveryState.ACKNOWLEDGED, 'acknowledged'],
  [DeliveryState.ARCHIVING, 'archiving'],
  [DeliveryState.ARCHIVED, 'archived'],
]);

export function deliveryView(
  broker: Broker,
  { groupId }: SharePartitionEntry,
  run: InFlightRange,
  nowMs: number,
): DeliveryView {
  const { firstOffset, lastOffset, state, transition, deliveryCount } = run;
  const owner = transition ?? run;
  const lock = owner.memberId === '' ? null : owner;
  const lockEndsInMs = lock === null ? null : Math.round(lock.lockedUntilMs - nowMs);
  const { lockMs } = broker.sharePartitions.settingsOf(groupId);
  return {
    firstOffset,
    lastOffset,
    state: STATE_NAMES.get(state)!,
    isBeingStored: transition !== null,
    deliveryCount,
    memberId: lock?.memberId ?? null,
    heldMs: lockEndsInMs === null ? null : Math.max(0, lockMs - lockEndsInMs),
    lockEndsInMs,
  };
}

/** The state of one partition for one share group. */
export type SharePartitionView = {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  /** The error that keeps the group from reading the partition, or null. */
  readonly error: string | null;
  /**
   * The offset of the first record that the group has not completed. Null until the share coordinator has responded.
   */
  readonly startOffset: number | null;
  /** The offset of the first record that has never been delivered. */
  readonly nextOffset: number | null;
  /** The number of in-flight records that members hold. `availableRecords` counts those that await redelivery. */
  readonly acquiredRecords: number;
  readonly availableRecords: number;
  /** The number of records whose dead letters are not written yet. */
  readonly archivingRecords: number;
  readonly deliveryCountMax: number;
  readonly members: readonly MemberView[];
};

type MemberView = {
  readonly memberId: string;
  /** The member's connection id, as in `/inspect/connections`. Null if the member has no session. */
  readonly connectionId: number | null;
  readonly records: number;
  /** How long the member has held its oldest records. */
  readonly heldMs: number;
};

export function sharePartitionView(
  broker: Broker,
  entry: SharePartitionEntry,
  nowMs: number,
): SharePartitionView {
  const { groupId, partition, state, errorCode } = entry;
  const memberById: Map<string, { records: number; heldMs: number }> = new Map();
  let acquiredRecords = 0;
  let availableRecords = 0;
  let archivingRecords = 0;
  let deliveryCountMax = 0;
  for (const run of state?.runs ?? []) {
    const records = countOf(run);
    deliveryCountMax = Math.max(deliveryCountMax, run.deliveryCount);
    if (isAcquirable(run)) availableRecords += records;
    if (run.state === DeliveryState.ARCHIVING) archivingRecords += records;
    const { memberId, heldMs } = deliveryView(broker, entry, run, nowMs);
    if (memberId === null) continue;
    acquiredRecords += records;
    const member = memberById.get(memberId) ?? { records: 0, heldMs: 0 };
    memberById.set(memberId, member);
    member.records += records;
    member.heldMs = Math.max(member.heldMs, heldMs ?? 0);
  }
  const { sessions } = broker.sharePartitions;
  return {
    group: groupId,
    topic: partition.topic,
    partition: partition.partitionIndex,
    error: errorCode === ErrorCode.NONE ? null : errorName(errorCode),
    startOffset: state?.startOffset ?? null,
    nextOffset: state?.nextOffset ?? null,
    acquiredRecords,
    availableRecords,
    archivingRecords,
    deliveryCountMax,
    members: [...memberById].map(([memberId, held]) => {
      const connectionId = sessions.find(groupId, memberId)?.connectionId ?? null;
      return { memberId, connectionId, ...held };
    }),
  };
}
