/**
 * Keeps evictions apart from failed writes in transactions. An evicted member must abort its transaction. If librdkafka
 * aborts while a write is about to fail, it never retries that write, and blocks until `transaction.timeout.ms`.
 */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { SeenRequest } from '../faults/seen-request.ts';
import type { PlannedFault } from '../verdict/faults/schedule.ts';

/** How long chaos waits for a retry or a rejoin. Clients send a heartbeat every 3 or 5 s by default. */
const RECOVERY_MS_MAX = 10_000;
const GROUP_ACTIONS: ReadonlySet<string> = new Set(['evictBefore', 'evictAfter', 'rebalance']);

export class AbortRaces {
  /** The deadlines of the evicted members that have not rejoined, by group id. */
  private readonly rejoins: Map<string, number> = new Map();
  /** The deadlines of the failed writes that have not been retried, by transactional id. */
  private readonly retries: Map<string, number> = new Map();

  get awaitsRejoin(): boolean {
    return this.rejoins.size > 0;
  }

  noteEviction(groupId: string, seen: SeenRequest): void {
    this.rejoins.set(groupId, seen.node.nowMs + RECOVERY_MS_MAX);
  }

  /** Notes a write that a fault hits, or one that is left alone. */
  noteWrite({ request: { transactionalId }, node }: SeenRequest, fails: boolean): void {
    if (typeof transactionalId !== 'string') return;
    if (fails) this.retries.set(transactionalId, node.nowMs + RECOVERY_MS_MAX);
    else this.retries.delete(transactionalId);
  }

  observe({ api, request: { groupId, memberEpoch } }: SeenRequest): void {
    const isJoin = api.key === ApiKey.JoinGroup || memberEpoch === 0;
    if (isJoin && typeof groupId === 'string') this.rejoins.delete(groupId);
  }

  /** Returns whether the fault must be left out. */
  forbids({ moment, action }: PlannedFault, { request, node }: SeenRequest): boolean {
    if (GROUP_ACTIONS.has(action)) return hasPending(this.retries, node.nowMs);
    const isTransactional = moment === 'write' && typeof request['transactionalId'] === 'string';
    return isTransactional && hasPending(this.rejoins, node.nowMs);
  }
}

/** Drops the deadlines that have passed, and returns whether any remain. */
function hasPending(deadlines: Map<string, number>, nowMs: number): boolean {
  for (const [key, deadlineMs] of deadlines) if (deadlineMs <= nowMs) deadlines.delete(key);
  return deadlines.size > 0;
}
