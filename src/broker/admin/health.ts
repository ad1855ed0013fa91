/**
 * The readiness check. A broker is ready when it is registered and not fenced, has applied all committed metadata that
 * it knows of, has an online log directory, and accepts connections. It stays ready if only some log directories have
 * failed.
 */

import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';

export type HealthReport = {
  readonly status: 'ready' | 'not ready';
  /** A description of each failed check. Empty if the node is ready. */
  readonly missing: readonly string[];
  readonly checks: { readonly [name: string]: boolean };
  readonly nodeId?: number;
  readonly brokerEpoch?: number;
  readonly leaderId?: number;
  readonly metadataOffset?: number;
  readonly committedEndOffset?: number;
  readonly offlineLogDirs?: readonly string[];
};

type Check = readonly [name: string, holds: boolean, missing: string];

/**
 * With `in-sync`, the broker must also be in the ISR of all its partitions, so that another broker may be restarted. Its
 * view of the ISRs is current only while the controller responds.
 */
export function health(view: ProcessView, level: 'ready' | 'in-sync' = 'ready'): HealthReport {
  const { broker } = view;
  if (broker === null) {
    const missing = ['the broker is loading its log directories'];
    return { status: 'not ready', missing, checks: { started: false } };
  }
  const checks = [...checksOf(broker), ...servingChecks(view)];
  if (level === 'in-sync') {
    checks.push(inSyncCheck(broker));
    checks.push(['quorum', broker.quorum.hasLiveLeader, 'the active controller does not respond']);
  }
  const missing = checks.filter(([, holds]) => !holds).map(([, , why]) => why);
  return {
    status: missing.length === 0 ? 'ready' : 'not ready',
    missing,
    checks: Object.fromEntries(checks.map(([name, holds]) => [name, holds])),
    nodeId: broker.nodeId,
    brokerEpoch: broker.lifecycle?.brokerEpoch ?? -1,
    leaderId: broker.quorum.leaderId,
    metadataOffset: broker.image.metadataOffset,
    committedEndOffset: broker.quorum.committedEndOffset,
    offlineLogDirs: broker.logs.directories
      .filter(({ error }) => error !== null)
      .map(({ path }) => path),
  };
}

function checksOf(broker: Parts): Check[] {
  const { lifecycle, image, quorum, logs } = broker;
  const isCaughtUp = image.metadataOffset + 1 >= quorum.committedEndOffset;
  const checks: Check[] = [
    ['controller', quorum.leaderId >= 0, 'the controller quorum has no leader'],
    ['metadata', isCaughtUp, 'the broker has not caught up with the metadata log'],
  ];
  if (lifecycle === null) return checks;
  const hasDirectory = logs.directories.some(({ error, isForTopics }) => {
    return error === null && isForTopics;
  });
  const registration = image.brokers.get(broker.nodeId);
  const isRegistered = lifecycle.brokerEpoch >= 0;
  const isOurs = isRegistered && registration?.brokerEpoch === lifecycle.brokerEpoch;
  const isUnfenced = isOurs && registration?.fenced === false;
  checks.push(
    ['logDirs', hasDirectory, 'all log directories are offline'],
    ['registered', isRegistered, 'the broker is not registered'],
    ['unfenced', isUnfenced, 'the broker is fenced'],
    ['partitions', broker.isReady, 'the partitions have not been opened'],
  );
  return checks;
}

function inSyncCheck({ image, nodeId }: Parts): Check {
  let count = 0;
  let example = '';
  for (const { name, partitions } of image.topicsById.values()) {
    for (const [index, { replicas, addingReplicas, isr }] of partitions.entries()) {
      // A replica that a reassignment is adding has never been in the ISR, so no restart depends on it.
      if (isr.includes(nodeId) || !replicas.includes(nodeId) || addingReplicas.includes(nodeId))
        continue;
      if (count++ === 0) example = `${name}-${index}`;
    }
  }
  const others = count > 1 ? ` and ${count - 1} more` : '';
  return ['inSync', count === 0, `the broker is not in the ISR of ${example}${others}`];
}

function servingChecks({ isServing, isStopping }: ProcessView): Check[] {
  return [
    ['listening', isServing, 'the listeners are not open'],
    ['running', !isStopping, 'the broker is shutting down'],
  ];
}
