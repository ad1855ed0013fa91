/** Folds the reasons that repeat for several partitions. The API keeps one for each partition, with its own record. */
import type { FindingReason } from '../../monitor/overview-types.ts';

export type FoldedReason = { readonly first: FindingReason; readonly others: FindingReason[] };

/** Two reasons with any other cause are separate problems, such as two missing ACLs. */
const PARTITION_CAUSES: readonly FindingReason['cause'][] = [
  'stuckRecord',
  'lagNotMoving',
  'notAskedFor',
  'offsetOutOfRange',
  'openTransaction',
  'recordsHeld',
  'deadLettersBlocked',
  'noLeader',
  'logDirectoryFailed',
  'replicasBehind',
];

export function foldReasons(reasons: readonly FindingReason[]): FoldedReason[] {
  const folded: FoldedReason[] = [];
  for (const reason of reasons) {
    const same = folded.find(({ first }) => first.cause === reason.cause);
    if (same !== undefined && PARTITION_CAUSES.includes(reason.cause)) same.others.push(reason);
    else folded.push({ first: reason, others: [] });
  }
  return folded;
}
