/** Explains what a partition without a leader is waiting for. */
import { formatBrokers } from './formatting.ts';

/** Each list has broker ids. */
export type ElectionFacts = {
  readonly replicas: readonly number[];
  /** The replicas that are known to have all committed records: the ISR and the ELR. */
  readonly complete: readonly number[];
  readonly down: readonly number[];
  /** The replicas whose broker is up, but whose log directory is offline. */
  readonly withoutDirectory: readonly number[];
  readonly areAllDirectoriesReplaced: boolean;
  /** The replicas that a reassignment is adding, if there are any. */
  readonly adding?: readonly number[];
};

const ELECT = '"odradek partitions elect --unclean --execute"';

/** Returns the rest of a sentence that begins with the partition's name. */
export function noLeaderText(facts: ElectionFacts): string {
  const { replicas, complete, down, withoutDirectory } = facts;
  const absentCount = down.length + withoutDirectory.length;
  const remedy =
    absentCount < replicas.length
      ? `; ${ELECT} elects a replica that is online, which may lose acknowledged records`
      : '';
  if (complete.length > 0) {
    return `has no leader until a replica with all committed records is online, on ${formatBrokers(complete)}${remedy}`;
  }
  if (absentCount > 0) {
    const awaited = [
      ...(down.length > 0 ? [formatBrokers(down)] : []),
      ...(withoutDirectory.length > 0
        ? [`the offline log directory of ${formatBrokers(withoutDirectory)}`]
        : []),
    ];
    return `has no leader: no replica is known to be complete, so the controller waits for ${awaited.join(' and ')}${remedy}`;
  }
  if (facts.areAllDirectoriesReplaced) {
    const former = replicas.filter((id) => !facts.adding?.includes(id));
    const state =
      former.length === 1
        ? `its only replica, on ${formatBrokers(former)}, is empty and its log directory was replaced; restore that directory`
        : `its replicas, on ${formatBrokers(former)}, are empty and their log directories were replaced; restore one of them`;
    return `has no leader: ${state}, or run ${ELECT} to continue without its records`;
  }
  return (
    `has no leader: no replica is known to be complete, and the controller has not learned where the log ends on each of ` +
    `${formatBrokers(replicas)}; a broker logs why it cannot read a replica${remedy}`
  );
}
