/** Follows the traffic of clients, and injects the faults that the schedule has for it. */
import { messageOf } from '../../base/error-message.ts';
import { isInternalTopic } from '../../base/internal-topics.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { isApplication } from '../../protocol/client-kind.ts';
import { endOfTick, type Move } from '../faults/events/cluster-events.ts';
import {
  findCoordinated,
  findMemberships,
  type Membership,
} from '../faults/events/event-targets.ts';
import type { Trigger } from '../faults/events/trigger.ts';
import { FaultRule } from '../faults/fault-rule.ts';
import type { TestFaults } from '../faults/faults.ts';
import { type FetchedPartition, partitionsOf, type SeenRequest } from '../faults/seen-request.ts';
import type { FaultOptions } from '../faults/types.ts';
import { type ChaosFault, type Strike, strikeText } from '../verdict/faults/fault-text.ts';
import type { ChaosSchedule, Moment } from '../verdict/faults/schedule.ts';
import { AbortRaces } from './abort-races.ts';
import { LatestStarts } from './latest-starts.ts';
import { LeakedConnections } from './leaked-connections.ts';
import { Outages } from './outages.ts';

const MOMENT_BY_API: ReadonlyMap<number, Moment> = new Map([
  [ApiKey.Produce, 'write'],
  [ApiKey.OffsetCommit, 'commit'],
  [ApiKey.TxnOffsetCommit, 'commit'],
  [ApiKey.ShareAcknowledge, 'commit'],
  [ApiKey.EndTxn, 'transaction'],
]);

/** A fault that is due, with the request that it hits. `partition` is that of a write or read. */
type Due = {
  readonly strike: Strike;
  readonly seen: SeenRequest;
  readonly partition: FetchedPartition | undefined;
};

export class Chaos implements Trigger {
  private readonly faults: TestFaults;
  private readonly schedule: Pick<ChaosSchedule, 'next'>;
  private readonly outages: Outages;
  private readonly leaks: LeakedConnections;
  private readonly starts: LatestStarts = new LatestStarts();
  private readonly races: AbortRaces = new AbortRaces();
  private readonly injected: Map<string, Omit<ChaosFault, 'isLastWrite'>> = new Map();
  /** The ids of the faults that no unharmed write has followed, by the key of their stream. */
  private readonly lastWrites: Map<string, string> = new Map();
  /** The faults that follow the response to a commit, by connection. A connection has one commit in flight. */
  private readonly afterCommit: WeakMap<object, Due> = new WeakMap();

  constructor(faults: TestFaults, schedule: Pick<ChaosSchedule, 'next'>) {
    this.faults = faults;
    this.schedule = schedule;
    this.outages = new Outages(faults);
    this.leaks = new LeakedConnections(faults.events);
  }

  start(): void {
    this.faults.triggers.add(this);
  }

  stop(): void {
    this.faults.triggers.remove(this);
    this.outages.endAll();
    this.leaks.stop();
  }

  /** Returns the faults that have been injected, in order. */
  list(): ChaosFault[] {
    const last = new Set(this.lastWrites.values());
    return [...this.injected.values()].map((it) => ({ ...it, isLastWrite: last.has(it.id) }));
  }

  watches(apiKey: number): boolean {
    const awaitsClient = this.outages.isActive || this.races.awaitsRejoin;
    return MOMENT_BY_API.has(apiKey) || apiKey === ApiKey.ListOffsets || awaitsClient;
  }

  beforeRequest(seen: SeenRequest): Promise<void>[] {
    if (!isApplication(seen)) return [];
    this.outages.endBefore(seen);
    this.starts.observe(seen);
    this.races.observe(seen);
    const moment = MOMENT_BY_API.get(seen.api.key);
    if (moment === undefined) return [];
    const due = this.findDue(moment, seen, moment === 'write' ? partitionsOf(seen)[0] : undefined);
    if (due === null) return [];
    if (due.strike.action === 'evictAfter' || due.strike.action === 'rebalance') {
      this.afterCommit.set(seen.requester, due);
      return [];
    }
    return this.inject(due);
  }

  beforeResponse(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    const waiting = this.afterCommit.get(seen.requester);
    if (waiting?.seen.api === seen.api) {
      this.afterCommit.delete(seen.requester);
      this.inject(waiting);
    }
    const partition = fetched.find(({ topic }) => !isInternalTopic(topic));
    if (partition === undefined || !isApplication(seen)) return;
    if (this.outages.affects(seen, partition.topic) || this.pauseAtStart(seen, partition)) return;
    const due = this.findDue('read', seen, partition);
    if (due !== null) this.inject(due);
  }

  private findDue(moment: Moment, seen: SeenRequest, partition?: FetchedPartition): Due | null {
    const { groupId, transactionalId } = seen.request;
    const clientId = seen.clientId ?? '';
    const resource = partition?.topic ?? (moment === 'commit' ? groupId : transactionalId);
    if (typeof resource !== 'string') return null;
    // A test that fills a topic must not use up the faults of the application that writes to it too.
    const key = moment === 'write' ? `${resource} ${clientId}` : resource;
    const planned = this.schedule.next(moment, key);
    const fault = planned === null || this.races.forbids(planned, seen) ? null : planned;
    if (moment === 'write') {
      const fails = fault !== null || this.outages.affects(seen, resource);
      this.races.noteWrite(seen, fails);
      if (fault !== null) this.lastWrites.set(key, fault.id);
      else if (!fails) this.lastWrites.delete(key);
    }
    return fault && { strike: { ...fault, clientId, resource }, seen, partition };
  }

  /**
   * Evicts a member that has started at the end of the log, if the schedule says so. A member whose session expires has
   * not been reading, so it gets no records until it rejoins. Otherwise a short test would end before the next heartbeat.
   */
  private pauseAtStart(seen: SeenRequest, partition: FetchedPartition): boolean {
    if (!this.starts.take(seen, partition.topic)) return false;
    const membership = this.membershipsOf(seen, partition).find(({ group }) =>
      group.offsets.every(({ topic }) => topic !== partition.topic),
    );
    if (membership === undefined) return false;
    const due = this.findDue('start', seen, partition);
    if (due === null) return false;
    this.outages.pauseReads(seen, partition.topic, membership);
    this.changeGroups(due, [membership]);
    return true;
  }

  /** Injects a fault. Returns the events that its request waits for, unless it has been handled already. */
  private inject(due: Due): Promise<void>[] {
    const { strike, seen, partition } = due;
    const { events } = this.faults;
    switch (strike.action) {
      case 'loseAck':
      case 'dropConnection':
        return this.keepsConnection(seen) ? this.failOnConnection(due) : this.closeConnection(due);
      case 'moveLeader':
        return this.moveLeader(due, partition!);
      case 'moveCoordinator':
        return findCoordinated(events.brokers, {}, { seen })
          .filter((it) => events.hasCoordinator(it))
          .map((it) => this.track(strike, events.moveCoordinator(it)));
      default:
        return this.changeGroups(due, this.membershipsOf(seen, partition));
    }
  }

  /**
   * A client that loses its connection to a single broker has lost the whole cluster, which a rolling restart never causes.
   * librdkafka then bootstraps again, and its transactional producer never sends another TxnOffsetCommit.
   */
  private keepsConnection({ api, request }: SeenRequest): boolean {
    const isTransactional = typeof request['transactionalId'] === 'string';
    return !this.faults.events.canMove && isTransactional && api.key !== ApiKey.EndTxn;
  }

  /** Leaves the client as uncertain as a closed connection would, with the error of a broker that is shutting down. */
  private failOnConnection(due: Due): Promise<void>[] {
    const { strike, partition } = due;
    if (strike.action === 'dropConnection')
      return this.inject({ ...due, strike: { ...strike, action: 'moveLeader' } });
    const error = partition === undefined ? 'NOT_COORDINATOR' : 'REQUEST_TIMED_OUT';
    this.hitNow(due, { error, when: 'after' });
    this.note(strike);
    return [];
  }

  private closeConnection({ strike, seen }: Due): [] {
    // A write with acks=0 has no acknowledgement to lose.
    const losesAck = strike.action === 'loseAck' && seen.request['acks'] !== 0;
    const when = losesAck || strike.moment === 'read' ? 'after' : 'before';
    this.hitNow({ strike, seen }, { connection: 'close', when });
    this.leaks.watch(strike.clientId);
    this.note({ ...strike, action: losesAck ? 'loseAck' : 'dropConnection' });
    return [];
  }

  private moveLeader(due: Due, partition: FetchedPartition): Promise<void>[] {
    const { events } = this.faults;
    const strike = { ...due.strike, target: topicPartitionKey(partition) };
    if (events.canMove) return [this.track(strike, events.moveLeader(partition))];
    // An error in a ShareFetch response would leave the records locked, which a real move does not.
    if (due.seen.api.key === ApiKey.ShareFetch) return this.closeConnection(due);
    if (strike.moment === 'write') this.outages.refuseWrites(due.seen, partition);
    else this.hitNow(due, { ...partition, error: 'NOT_LEADER_OR_FOLLOWER' });
    this.note({ ...strike, move: null });
    return [];
  }

  private changeGroups(
    { strike: planned, seen }: Due,
    memberships: readonly Membership[],
  ): Promise<void>[] {
    if (memberships.length === 0) return [];
    // In the newer protocols, a rebalance revokes nothing unless the members change.
    const isClassic = memberships.every(({ group }) => group.protocol === 'classic');
    const action = planned.action === 'rebalance' && !isClassic ? 'evictAfter' : planned.action;
    const kind = action === 'rebalance' ? 'rebalance' : 'evict';
    if (kind === 'evict')
      for (const { group } of memberships) this.races.noteEviction(group.groupId, seen);
    const changes = memberships.map(({ group: { groupId }, member: { memberId } }) =>
      this.faults.events.applyToGroup({ kind, groupId, memberId }),
    );
    const target = memberships.map(({ group }) => group.groupId).join(' and ');
    return [
      this.track(
        { ...planned, action, target },
        Promise.all(changes).then(() => null),
      ),
    ];
  }

  private membershipsOf(seen: SeenRequest, partition: FetchedPartition | undefined): Membership[] {
    const fetched = partition === undefined ? [] : [partition];
    return findMemberships(this.faults.events.brokers, {}, { seen, fetched });
  }

  /** Applies a fault to the request or response that the broker is about to process. */
  private hitNow({ strike, seen }: Omit<Due, 'partition'>, effect: FaultOptions): void {
    const selector = { api: seen.api.name, hasRecords: strike.moment === 'read', times: 1 };
    const remove = this.faults.insert(new FaultRule({ ...selector, ...effect }));
    void endOfTick().then(remove);
  }

  /** Lists a fault at once, and completes its text when the event has happened. */
  private async track(strike: Strike, event: Promise<Move | null>): Promise<void> {
    this.note(strike);
    try {
      this.note({ ...strike, move: await event });
    } catch (error) {
      this.note(strike, ` This event did not complete: ${messageOf(error)}.`);
    }
  }

  private note(strike: Strike, remark: string = ''): void {
    const { id, moment, action, clientId } = strike;
    this.injected.set(id, { id, moment, action, clientId, text: strikeText(strike) + remark });
  }
}
