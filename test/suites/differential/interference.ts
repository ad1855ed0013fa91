/**
 * Keeps sequences apart that would change each other's results. Whenever any topic is deleted, Apache Kafka 3.9 removes all
 * groups without members and offsets.
 */
import { OLDER_KAFKA, type Setup } from './setups.ts';
import type { Step } from './step.ts';

export function deletionRemovesGroups({ release }: Setup): boolean {
  return release === OLDER_KAFKA;
}

export function createsGroups(steps: readonly Step[]): boolean {
  return steps.some(({ api }) => /^(JoinGroup|\w*OffsetCommit)$/.test(api));
}

function deletesTopics(steps: readonly Step[]): boolean {
  return steps.some(({ api }) => api === 'DeleteTopics');
}

export function interfere(setup: Setup, one: readonly Step[], other: readonly Step[]): boolean {
  if (!deletionRemovesGroups(setup)) return false;
  return (
    (deletesTopics(one) && createsGroups(other)) || (deletesTopics(other) && createsGroups(one))
  );
}
