/**
 * Periodic tasks of the active controller: it fences brokers whose sessions expired, runs preferred leader elections,
 * runs unclean elections where topics allow them, removes expired delegation tokens, and appends NoOpRecords to an idle
 * log so that followers can measure their lag.
 */
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { pushBrokerFenced } from './brokers/broker-events.ts';
import { takeDeadBroker } from './brokers/early-fencing.ts';
import type { ControllerContext, ControllerSoft } from './controller-context.ts';
import { pushPreferredElections, pushUncleanElections } from './partitions/elect-leaders.ts';
import { pushExpiredTokens } from './security/delegation-tokens.ts';

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Returns the earliest time at which a broker session expires or a periodic task is due, or Infinity if nothing is
 * scheduled. The caller sends the controller a `deadline` command at that time.
 */
export function nextDeadlineMs(soft: ControllerSoft): number {
  return Math.min(
    soft.heartbeats.nextExpiryAtMs(),
    soft.disconnects.nextExpiryAtMs(),
    soft.nextBalanceAtMs,
    soft.nextUncleanElectionAtMs,
    soft.nextTokenExpiryAtMs,
    soft.nextNoOpAtMs,
  );
}

export function restartPeriodicTasks(context: ControllerContext): void {
  const { soft, nowMs } = context;
  soft.disconnects.byBroker.clear();
  soft.nextBalanceAtMs = nowMs + balanceIntervalMs(context);
  soft.nextUncleanElectionAtMs = nowMs + uncleanElectionIntervalMs(context);
  soft.nextTokenExpiryAtMs = nowMs + tokenExpiryIntervalMs(context);
  soft.nextNoOpAtMs = nowMs + noOpIntervalMs(context);
}

/**
 * Fences one broker whose session has expired or whose process has died. If there is none, it runs one periodic task that is
 * due. Each call performs a single action, so that the next call sees the resulting metadata changes.
 */
export function decideDeadline(context: ControllerContext, records: MetadataRecord[]): void {
  const { soft, nowMs } = context;
  const expired = soft.heartbeats.takeExpired(nowMs) ?? takeDeadBroker(context);
  if (expired !== null) {
    const broker = context.image.brokers.get(expired.brokerId);
    const isCurrent = broker !== undefined && broker.brokerEpoch === expired.brokerEpoch;
    if (isCurrent && !broker.fenced) {
      pushBrokerFenced(context, expired.brokerId, records);
      soft.heartbeats.progressOf(expired.brokerId).shutdownOffset = -1;
    }
  } else if (soft.nextBalanceAtMs <= nowMs) {
    const hasMore = pushPreferredElections(context, records);
    soft.nextBalanceAtMs = hasMore ? nowMs : nowMs + balanceIntervalMs(context);
  } else if (soft.nextUncleanElectionAtMs <= nowMs) {
    const hasMore = pushUncleanElections(context, records);
    soft.nextUncleanElectionAtMs = hasMore ? nowMs : nowMs + uncleanElectionIntervalMs(context);
  } else if (soft.nextTokenExpiryAtMs <= nowMs) {
    const hasMore = pushExpiredTokens(context, records);
    soft.nextTokenExpiryAtMs = hasMore ? nowMs : nowMs + tokenExpiryIntervalMs(context);
  } else if (soft.nextNoOpAtMs <= nowMs) {
    records.push({ kind: 'NoOpRecord' });
    soft.nextNoOpAtMs = nowMs + noOpIntervalMs(context);
  }
}

function balanceIntervalMs({ config }: ControllerContext): number {
  if (!config.boolean('auto.leader.rebalance.enable')) return NEVER;
  return config.long('leader.imbalance.check.interval.seconds') * 1000;
}

function uncleanElectionIntervalMs({ config }: ControllerContext): number {
  return config.long('unclean.leader.election.interval.ms');
}

function tokenExpiryIntervalMs({ config }: ControllerContext): number {
  return config.long('delegation.token.expiry.check.interval.ms');
}

/**
 * Returns the interval between NoOpRecords. Unlike in Apache Kafka, a standalone node writes none: it has no followers,
 * and its disk can stay idle.
 */
function noOpIntervalMs({ config }: ControllerContext): number {
  const intervalMs = config.int('metadata.max.idle.interval.ms');
  return intervalMs > 0 && !config.isStandalone ? intervalMs : NEVER;
}
