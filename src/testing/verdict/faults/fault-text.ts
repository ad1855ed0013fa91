/** Describes the faults that chaos has injected, in plain sentences. */
import { unreachable } from '../../../base/assert.ts';
import type { ApplicationKind } from './chaos-kinds.ts';
import type { PlannedFault } from './schedule.ts';

/** A fault that has hit a request. */
export type Strike = PlannedFault & {
  readonly clientId: string;
  /** The topic of a write or read, the group of a commit, or the transactional id. */
  readonly resource: string;
  /** The groups that lost a member or rebalanced, or the partition whose leader moved. */
  readonly target?: string;
  /** The brokers between which a leader or coordinator has moved. Null for a single broker. */
  readonly move?: { readonly from: number; readonly to: number } | null;
};

/** A fault as the testing API and `odradek run` report it. */
export type ChaosFault = Pick<Strike, 'id' | 'moment' | 'clientId'> & {
  readonly action: Strike['action'] | ApplicationKind;
  readonly text: string;
  /** Whether the fault has hit a write, and the client has not written to that topic since. */
  readonly isLastWrite: boolean;
  /** True if the fault has begun, but has not reached the application. */
  readonly isIncomplete?: boolean | undefined;
  /** True while the fault has steps left, for which a worker must keep running. */
  readonly isPending?: boolean | undefined;
  /** True if a repeat of every later delivery has left out some records. */
  readonly isPartial?: boolean | undefined;
  /** The name of the `Reader` that the fault has hit. */
  readonly reader?: string;
  /** The topic of the write that `failWrite` has refused. */
  readonly topic?: string;
  /** For `failWrite`: whether the write follows no read, and whether its record has been sent again since. */
  readonly isSource?: boolean;
  readonly isResent?: boolean;
  /** For such a write: the longest time since then for which its topic was fetched, and nothing was written. */
  readonly awaitedMs?: number;
  /** For `badRecord`: where the inserted record is, and whether the group fetches it again and again. */
  readonly inserted?: { readonly partition: number; readonly offset: number };
  readonly isLooping?: boolean;
  /** For how long the fault may have kept records from the application. */
  readonly heldMs?: number;
  /** True if a commit may have failed and none has followed, so that its error may have stopped the handler. */
  readonly mayHaveStopped?: boolean;
  /** True if the member has since left records uncommitted for `STALL_MS`, and has never committed again. */
  readonly isStalled?: boolean | undefined;
  /** True if the fault has withheld a record, or the repeat may have joined the first delivery in a buffer. */
  readonly mayChangeBatches?: boolean;
  /**
   * How far a repeat, or the record behind an inserted one, has come: to the client, into a commit, or to a member that
   * then kept running.
   */
  readonly reach?: 'fetched' | 'committed' | 'settled';
};

export function strikeText(strike: Strike): string {
  const { action, moment, clientId, resource, target, move } = strike;
  const request = requestText(strike);
  const way = move ? ` from broker ${move.from} to ${move.to}` : '';
  const moved = move === null ? 'moved away and back' : `moved${way}`;
  const evicted = `${clientId ? `Client ${clientId}` : 'A client without an id'} was evicted from group ${target}`;
  if (moment === 'start') {
    return `${evicted} before its first commit, and got no records of ${resource} until it rejoined.`;
  }
  switch (action) {
    case 'loseAck':
      return `The broker handled ${request}, but the acknowledgement was lost.`;
    case 'dropConnection':
      return `The connection dropped during ${request}.`;
    case 'moveLeader':
      return `The leader of ${target} ${moved} during ${request}.`;
    case 'moveCoordinator':
      return `The coordinator ${moved} just before ${request}.`;
    case 'evictBefore':
      return `${evicted} just before ${request}.`;
    case 'evictAfter':
      return `${evicted} just after ${request}.`;
    case 'rebalance':
      return `Group ${target} rebalanced just after ${request}.`;
    default:
      return unreachable(action);
  }
}

function requestText({ moment, position, clientId, resource, target }: Strike): string {
  const nth = ordinal(position);
  if (moment === 'write') return `the ${nth} write of ${producerText(clientId)} to ${resource}`;
  if (moment === 'transaction') return `the ${nth} commit or abort of transactional id ${resource}`;
  if (moment !== 'commit') return `the ${nth} fetch that returned records of ${resource}`;
  return target === resource
    ? `the group's ${nth} commit`
    : `the ${nth} commit of group ${resource}`;
}

export function producerText(clientId: string | null): string {
  return clientId ? `client ${clientId}` : 'a client without an id';
}

export function ordinal(count: number): string {
  const isTeen = Math.floor(count / 10) % 10 === 1;
  return `${count}${(isTeen ? undefined : ['th', 'st', 'nd', 'rd'][count % 10]) ?? 'th'}`;
}
