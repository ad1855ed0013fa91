/**
 * Operations that a test applies to a broker between two ticks. Their arguments are plain data, so that a recording can
 * store and replay them.
 */
import { unreachable } from '../base/assert.ts';
import type { SnapshotPeriod } from '../base/data-age.ts';
import { isInternalTopic } from '../base/internal-topics.ts';
import type { AnnouncedServices } from '../protocol/describe-diagnostics.ts';
import { type CreateTopicsRequest, createTopics } from '../protocol/generated/create-topics.ts';
import type { KnownConsumers } from './coordinators/groups/early-fetches.ts';
import type { StateSeenByClients } from './core/controller/bump-after-restore.ts';
import type { GroupEvent } from './core/group/group-command.ts';
import type { LateWritesByLog } from './log/state/skipped-time.ts';
import { NO_TICKET } from './node/response-queue.ts';
import type { Parts } from './parts.ts';

export type Intervention =
  /** Puts the disk into the state of a clean shutdown, so that it can be copied. */
  | { readonly kind: 'saveCleanly' }
  /** Removes the clean shutdown markers, so that the broker can continue after `saveCleanly`. */
  | { readonly kind: 'removeCleanMarkers' }
  /** Removes the files of deleted topics immediately, without the usual delay after startup. */
  | { readonly kind: 'removeDeleted' }
  | { readonly kind: 'closeConnections' }
  /** Closes the connections on which fault injection has stopped all requests and responses. */
  | { readonly kind: 'closeSilent' }
  | { readonly kind: 'closeConnection'; readonly connectionId: number }
  /** Lets the broker handle the requests of a connection that fault injection holds. */
  | { readonly kind: 'releaseRequests'; readonly connectionId: number }
  /** Evicts a member of a group that this broker coordinates, or makes the group rebalance. */
  | {
      readonly kind: 'groupEvent';
      readonly event: GroupEvent;
      readonly nowMs: number;
      readonly wallMs: number;
    }
  /** Makes the coordinator of a group or transactional id load its state from the log, as a new coordinator does. */
  | {
      readonly kind: 'reloadCoordinator';
      readonly coordinator: 'groups' | 'transactions';
      readonly key: string;
    }
  | { readonly kind: 'takeRequests'; readonly takesRequests: boolean }
  /** Passes on what the replaced broker instance knew about its consumers, so that they keep their early Fetch responses. */
  | { readonly kind: 'inheritConsumers'; readonly consumers: KnownConsumers }
  /** Raises leader epochs and the next producer id above the values that clients saw before a snapshot was restored. */
  | { readonly kind: 'goAbove'; readonly remembered: StateSeenByClients }
  | { readonly kind: 'forgetProducers' }
  /** Creates `__consumer_offsets` if it is missing. */
  | { readonly kind: 'createOffsetsTopic' }
  /**
   * Sets the time intervals that the data spent in a test snapshot. They are subtracted from the age of records and
   * committed offsets, so that retention does not expire data while it is in a snapshot.
   */
  | { readonly kind: 'standStill'; readonly standstills: readonly SnapshotPeriod[] }
  /** Sets how far a test has moved the clock ahead, and with `lateWrites` what an earlier broker instance knew. */
  | { readonly kind: 'skipTime'; readonly skippedMs: number; readonly lateWrites?: LateWritesByLog }
  /** Repeats retention and compaction until the records that the logs have now need neither. */
  | { readonly kind: 'catchUpLogs' }
  /** Fires all group timers, such as session timeouts, that are due by `atMs`. */
  | { readonly kind: 'expireSessions'; readonly atMs: number; readonly wallMs: number }
  /** Creates topics as this node itself, whatever its listeners require. The response goes to `ownTopicCreations`. */
  | { readonly kind: 'createTopics'; readonly request: CreateTopicsRequest }
  /** Asks other brokers for the end offsets of topics, for the consumer lag metrics. */
  | {
      readonly kind: 'refreshEndOffsets';
      readonly topics: readonly string[];
      readonly nowMs: number;
    }
  /** Sets the services that DescribeDiagnostics names. */
  | { readonly kind: 'announceServices'; readonly services: AnnouncedServices }
  /** Reports a jump of the wall clock. */
  | { readonly kind: 'followClock'; readonly wallMs: number; readonly sparesLogs?: boolean };

/** Bounds the loop of `expireSessions`. Each round fires at least one timer. */
const ROUNDS_MAX = 10_000;

export function intervene(broker: Parts, intervention: Intervention): void {
  const { connections, controller, groups, logs, nowMs, transactions } = broker;
  switch (intervention.kind) {
    case 'saveCleanly':
      logs.saveCleanly(broker.brokerEpoch);
      return;
    case 'removeCleanMarkers':
      logs.removeCleanMarkers();
      return;
    case 'refreshEndOffsets':
      broker.leaderEndOffsets.refresh(intervention.topics, intervention.nowMs);
      return;
    case 'removeDeleted':
      logs.removeDeleted(nowMs);
      return;
    case 'closeConnections':
      for (const connection of [...connections.values()]) connections.closeAtOnce(connection);
      return;
    case 'closeSilent':
      for (const connection of [...connections.values()]) {
        if (connection.isSilent) connections.closeAtOnce(connection);
      }
      return;
    case 'closeConnection':
      connections.closeAtOnce(connections.find(intervention.connectionId)!);
      return;
    case 'releaseRequests':
      releaseRequests(broker, intervention.connectionId);
      return;
    case 'groupEvent':
      groups.onEvent(intervention.event, intervention.nowMs, intervention.wallMs);
      return;
    case 'reloadCoordinator':
      broker[intervention.coordinator].reload(intervention.key);
      return;
    case 'takeRequests':
      broker.takesRequests = intervention.takesRequests;
      return;
    case 'inheritConsumers':
      broker.earlyFetches?.inherit(intervention.consumers);
      return;
    case 'goAbove':
      controller.bumpAfterRestore(intervention.remembered);
      return;
    case 'forgetProducers':
      forgetProducers(broker);
      return;
    case 'createOffsetsTopic':
      groups.topic.createIfMissing();
      return;
    case 'standStill':
      logs.setSnapshotPeriods(intervention.standstills);
      groups.standStill(intervention.standstills);
      return;
    case 'skipTime':
      logs.store.skippedTime.set(intervention.skippedMs, intervention.lateWrites);
      return;
    case 'catchUpLogs':
      logs.housekeeping.beginCatchUp(nowMs);
      return;
    case 'expireSessions':
      expireSessions(broker, intervention.atMs, intervention.wallMs);
      return;
    case 'createTopics':
      createOwnTopics(broker, intervention.request);
      return;
    case 'announceServices':
      broker.announcedServices = intervention.services;
      return;
    case 'followClock':
      if (intervention.sparesLogs !== true) logs.onClockSet(nowMs);
      broker.tier?.onClockSet();
      groups.onClockSet(nowMs, intervention.wallMs);
      transactions.onClockSet(nowMs, intervention.wallMs);
      return;
    default:
      unreachable(intervention);
  }
}

/**
 * Drops the producer state of all non-internal topics after a snapshot is restored, because connected producers
 * continue with sequence numbers that the restored logs have not seen. Producers with an open transaction keep their
 * state.
 */
function forgetProducers({ logs }: Parts): void {
  for (const log of logs.logs()) {
    if (!isInternalTopic(log.topic)) log.producers.removeExpired(Infinity);
  }
}

function releaseRequests({ connections }: Parts, connectionId: number): void {
  const connection = connections.find(connectionId);
  if (connection !== undefined) connection.isHeld = false;
}

function createOwnTopics({ channel, tickets }: Parts, request: CreateTopicsRequest): void {
  const ticket = tickets.open(NO_TICKET, { kind: 'ownTopicCreation' });
  channel.send(ticket, createTopics, request, request.timeoutMs);
}

function expireSessions(
  { budget, earlyFetches, groups }: Parts,
  atMs: number,
  wallMs: number,
): void {
  earlyFetches?.retainMembers(atMs);
  // Limit the rounds: the deadline of a response that waits for a commit stays due until the next tick.
  for (let round = 0; round < ROUNDS_MAX && groups.nextDeadlineMs(atMs) <= atMs; round++) {
    budget.beginTick();
    groups.onDeadlines(atMs, wallMs);
  }
}
