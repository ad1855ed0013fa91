/** Reduces explanations to findings: what is wrong now, with each problem stated once. */

import { isBookkeeping } from '../../../protocol/client-kind.ts';
import type { GroupStatus } from '../group/group-status.ts';
import type { Cause, Explanation, Reason } from './explanation.ts';
import { STALL_THRESHOLD_MS } from './stalled-consumer-reasons.ts';

/** An error that has not recurred for this long is no longer a finding. A query by name still reports it. */
const CURRENT_MS = 60_000;
/** The causes that describe the same consumer, once as a group's member and once as a client. */
const CONSUMER_CAUSES: readonly Cause[] = ['notAskedFor', 'memberSilent', 'stuckRecord'];

const MEMBERSHIP_CAUSES: readonly Cause[] = ['noMembers', 'rebalance', 'memberSilent'];
/** Members that disconnect within this time of each other have ended together. */
const TEARDOWN_MS = 2000;

/** Returns the explanations that have a current reason, without repetitions. */
export function currentFindings(all: readonly Explanation[]): Explanation[] {
  return recentFindings(all.flatMap((it) => filterReasons(it, ({ hasLeft }) => !hasLeft)));
}

/**
 * Returns the findings that may explain a failed test. They include the errors of clients that have left, because the
 * test's own clients have. They omit the clients and groups of the schema registry and of Connect workers.
 */
export function failureFindings(all: readonly Explanation[]): Explanation[] {
  const isService = ({ kind, name, about }: Explanation): boolean => {
    if (kind === 'client') return isBookkeeping(name);
    // The group of a service has no topics, so `about` has only the client ids of its members.
    return kind === 'group' && about.length > 0 && about.every(isBookkeeping);
  };
  return recentFindings(all.filter((it) => !isService(it)));
}

/**
 * Removes what a suite's teardown leaves behind: a group without members, and members that have disconnected without leaving
 * when no other member was waiting for them.
 */
export function withoutTeardown(
  all: readonly Explanation[],
  groups: readonly GroupStatus[],
): Explanation[] {
  const finished = new Set(groups.filter(hasFinished).map(({ groupId }) => groupId));
  return all.flatMap((it) =>
    it.kind === 'group' && finished.has(it.name)
      ? filterReasons(it, ({ cause }) => !MEMBERSHIP_CAUSES.includes(cause))
      : [it],
  );
}

function hasFinished({ members, state, stateMs, gatheringEndsInMs }: GroupStatus): boolean {
  if (members.length === 0) return true;
  const times = members.flatMap(({ disconnectedMs }) => disconnectedMs ?? []);
  if (times.length < members.length || gatheringEndsInMs !== null) return false;
  const firstMs = times.reduce((a, b) => Math.max(a, b));
  // A member that has waited for the rebalance may have left the group since.
  const hasBlocked = state === 'PreparingRebalance' && stateMs !== null && stateMs < firstMs;
  if (hasBlocked && stateMs >= TEARDOWN_MS) return false;
  return times.every((it) => firstMs - it < TEARDOWN_MS);
}

function recentFindings(all: readonly Explanation[]): Explanation[] {
  // A transaction blocks consumers from its first record, but only a long one is a problem.
  const isCurrent = ({ agoMs = 0, lastedMs = Infinity }: Reason): boolean =>
    agoMs <= CURRENT_MS && lastedMs >= STALL_THRESHOLD_MS;
  return withoutRepeats(all.flatMap((it) => filterReasons(it, isCurrent)));
}

/**
 * Removes each reason that an earlier explanation has already given: in the same words, or about a client as the
 * member of its group. An explanation that loses all its reasons is omitted.
 */
export function withoutRepeats(all: readonly Explanation[]): Explanation[] {
  const sentences = new Set<string>();
  const causesByMember = new Set<string>();
  const keyOf = (name: string, { cause }: Reason): string =>
    `${CONSUMER_CAUSES.includes(cause) ? 'consumer' : cause} ${name}`;
  return all.flatMap((it) => {
    if (it.reasons.length === 0) return [it];
    const isNew = (reason: Reason): boolean =>
      !sentences.has(reason.sentence) &&
      !(it.kind === 'client' && causesByMember.has(keyOf(it.name, reason)));
    // Every blocked group stays listed, even if several are blocked for the same reason.
    const reasons = it.kind === 'group' ? it.reasons : it.reasons.filter(isNew);
    for (const reason of reasons) {
      sentences.add(reason.sentence);
      if (it.kind === 'group') for (const name of it.about) causesByMember.add(keyOf(name, reason));
    }
    return withReasons(it, reasons);
  });
}

/** Returns the explanation with only the wanted reasons, or nothing if it has none. */
export function filterReasons(
  explanation: Explanation,
  isWanted: (reason: Reason) => boolean,
): Explanation[] {
  return withReasons(explanation, explanation.reasons.filter(isWanted));
}

function withReasons(explanation: Explanation, reasons: readonly Reason[]): Explanation[] {
  const [first] = reasons;
  return first === undefined ? [] : [{ ...explanation, sentence: first.sentence, reasons }];
}
