/** The diagnosis of a client, group, transaction or topic: a summary sentence and the reasons why it is blocked. */

import type { Finding } from './finding.ts';
import { escapeControlCharacters } from './formatting.ts';
import type { ClientEvent } from './why-view.ts';

/** The stable identifier of a reason. Programs should match on it, because sentences may change between releases. */
export type Cause =
  /** Causes that concern a group's membership. */
  | 'noMembers'
  | 'rebalance'
  | 'memberSilent'
  | 'noPartitionLeft'
  /** Causes that concern consuming. */
  | 'noTopic'
  | 'offsetOutOfRange'
  | 'openTransaction'
  | 'notAskedFor'
  | 'stuckRecord'
  | 'recordsHeld'
  | 'deadLettersBlocked'
  /** Causes that concern a partition. */
  | 'noLeader'
  | 'logDirectoryFailed'
  | 'replicasBehind'
  /** Causes that concern a client. */
  | 'denied'
  | 'turnedAway'
  | 'quota'
  | 'recordTooLarge'
  | 'refused'
  | 'fenced'
  /** Causes that concern a transaction. */
  | 'markersUnderWay'
  /** Causes that concern a broker. */
  | 'noController'
  | 'brokerDown'
  | 'brokerUnreachable'
  /** Causes that concern durability. */
  | 'recordsSetAside'
  | 'recordsMissing'
  | 'recordsDamaged'
  | 'transactionInDoubt'
  | 'notVoter'
  | 'voterMissing'
  | 'tierNotOwned'
  /** Advice, which leaves the cluster healthy. */
  | 'volumeUnused'
  /** The findings of a test broker's audit. */
  | 'auditLoss'
  | 'auditRisk';

export type Reason = Finding<Cause> & {
  /** The time since the last occurrence, if the reason is an event such as a rejected request. */
  readonly agoMs?: number;
  /** How long the condition has lasted, if it is normal for a short time, such as an open transaction. */
  readonly lastedMs?: number;
  /** Set if the client has finished or disconnected since. Nothing is stuck then, but the reason may explain its failure. */
  readonly hasLeft?: true;
  /** What happened to a client which has left: `sentence` without its departure. */
  readonly event?: string;
  /** The topic or other resource that a client which has left asked for. */
  readonly resource?: string;
};

/** Returns the reason for an event, marked as past if its client has left. */
export function reasonOfEvent(
  reason: Reason,
  { hasLeft }: ClientEvent,
  resource: string | null = null,
): Reason {
  if (!hasLeft) return reason;
  const sentence = `${reason.sentence}; the client has disconnected since`;
  const event = escapeControlCharacters(reason.sentence);
  return { ...reason, sentence, event, hasLeft, ...(resource ? { resource } : {}) };
}

export type ExplanationKind = 'group' | 'client' | 'transaction' | 'topic' | 'broker';

export type Explanation = {
  readonly kind: ExplanationKind;
  readonly name: string;
  /** The sentence of the first reason or, if there is no reason, a description of the current status. */
  readonly sentence: string;
  /** The reasons why the subject is blocked, most important first. */
  readonly reasons: readonly Reason[];
  /** The names of related topics, groups and clients. */
  readonly about: readonly string[];
};

/**
 * The maximum number of reasons in an explanation. A problem that affects many partitions would otherwise flood the
 * output.
 */
const REASONS_MAX = 10;

export function explanation(
  kind: ExplanationKind,
  name: string,
  reasons: readonly (Reason | null)[],
  standing: string,
  about: Iterable<string>,
): Explanation {
  const found = new Map<string, Reason>();
  const given = reasons.filter((it) => it !== null);
  const pastLast = [...given.filter((it) => !it.hasLeft), ...given.filter((it) => it.hasLeft)];
  for (const reason of pastLast) {
    if (found.size === REASONS_MAX) break;
    // Escape control characters, because a sentence can contain text that a client sent.
    const sentence = escapeControlCharacters(reason.sentence);
    found.set(sentence, { ...reason, sentence });
  }
  const [first] = found.values();
  const others = new Set(about);
  others.delete(name);
  return {
    kind,
    name,
    sentence: first?.sentence ?? escapeControlCharacters(standing),
    reasons: [...found.values()],
    about: [...others],
  };
}
