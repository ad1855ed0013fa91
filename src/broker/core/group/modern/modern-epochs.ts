/**
 * The common steps of advancing a modern group's epochs: detecting changed topic metadata, waiting for the assignment
 * interval (KIP-1263), and recording a new target assignment.
 */

import { assert } from '../../../../base/assert.ts';
import type { Decision } from '../group-state.ts';
import { groupHash } from '../metadata-hash.ts';
import { modernSoftOf } from './member-timers.ts';
import type {
  ModernGroupType,
  ModernGroupView,
  RecordOfGroup,
  RecordOfMember,
  TargetEpoch,
} from './modern-hard.ts';

/** Returns true if topics have changed since the group's metadata hash was last computed. */
export function hasMetadataExpired({ soft }: Decision, groupId: string): boolean {
  return modernSoftOf(soft, groupId).metadataVersion < soft.metadataVersion;
}

/** Notes that the group's metadata hash reflects the current topics. */
export function markMetadataCurrent({ soft }: Decision, groupId: string): void {
  modernSoftOf(soft, groupId).metadataVersion = soft.metadataVersion;
}

export function hashOfTopics(d: Decision, names: ReadonlySet<string>): bigint {
  const hashByTopic: Map<string, bigint> = new Map();
  for (const name of names) {
    const hash = d.soft.cluster.findTopicHash(name);
    if (hash !== undefined) hashByTopic.set(name, hash);
  }
  return groupHash(hashByTopic);
}

/**
 * Returns true if it is too early for a new target assignment, because the last one was computed less than
 * `assignmentIntervalMs` ago. Returns false if none has been computed yet.
 */
export function isWithinAssignmentInterval(
  { wallMs }: Decision,
  { assignmentTimestampMs }: TargetEpoch,
  assignmentIntervalMs: number,
): boolean {
  const elapsedMs = wallMs - assignmentTimestampMs;
  return assignmentTimestampMs !== 0 && elapsedMs >= 0 && elapsedMs < assignmentIntervalMs;
}

type TargetRecord<Type extends ModernGroupType, Target> =
  | RecordOfMember<`${Type}TargetMember`, Target>
  | RecordOfGroup<`${Type}Target`, TargetEpoch>;

/** Returns the records of a new target assignment: one for each member whose target changed, then the epoch. */
export function targetRecords<Type extends ModernGroupType, Target>(
  type: Type,
  { groupId, assignmentEpoch, memberById, targetByMember }: ModernGroupView<unknown, Target>,
  targets: ReadonlyMap<string, Target>,
  isSame: (before: Target, after: Target) => boolean,
  epoch: TargetEpoch,
): TargetRecord<Type, Target>[] {
  assert(epoch.assignmentEpoch > assignmentEpoch, 'a new target assignment has a higher epoch');
  for (const memberId of memberById.keys())
    assert(targets.has(memberId), 'a target assignment covers every member');
  const records: TargetRecord<Type, Target>[] = [];
  const kind = `${type}TargetMember` as const;
  for (const [memberId, value] of targets) {
    const before = targetByMember.get(memberId);
    if (before !== undefined && isSame(before, value)) continue;
    records.push({ kind, groupId, memberId, value });
  }
  records.push({ kind: `${type}Target`, groupId, value: epoch });
  return records;
}

/**
 * Returns the record of the trivial target assignment of a group whose last member has left. It has no timestamp, so the
 * assignment interval does not delay the next member.
 */
export function emptyTargetRecord<Type extends ModernGroupType>(
  type: Type,
  groupId: string,
  assignmentEpoch: number,
): RecordOfGroup<`${Type}Target`, TargetEpoch> {
  return { kind: `${type}Target`, groupId, value: { assignmentEpoch, assignmentTimestampMs: 0 } };
}
