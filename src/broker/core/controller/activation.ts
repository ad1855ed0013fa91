/**
 * Activation of a controller (ActivationRecordsGenerator): it aborts a metadata transaction that the previous
 * controller left open, and writes the bootstrap records to an empty log.
 */

import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { aclKey } from '../metadata/acl.ts';
import {
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  METADATA_VERSION_FEATURE,
  MetadataVersion,
} from '../metadata/features.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { sessionTimeoutMs } from './brokers/broker-heartbeat.ts';
import { MIN_INSYNC_REPLICAS } from './configs/config-rules.ts';
import type { ControllerContext } from './controller-context.ts';
import { restartPeriodicTasks } from './periodic-tasks.ts';
import { indexTopicName } from './topics/create-topics.ts';

export function decideActivated(
  context: ControllerContext,
  bootstrap: readonly MetadataRecord[],
  records: MetadataRecord[],
): void {
  const { image, soft, config, nowMs } = context;
  soft.namesByCollisionKey.clear();
  soft.namesByCase.clear();
  for (const name of image.topicsByName.keys()) indexTopicName(soft, name);
  soft.aclKeys.clear();
  for (const acl of image.acls.values()) soft.aclKeys.add(aclKey(acl));
  soft.tokenIdBySecret = null;
  soft.heartbeats.restart(image, nowMs, sessionTimeoutMs(context));
  soft.logEnds.clear();
  restartPeriodicTasks(context);
  if (image.transaction !== null) {
    records.push({ kind: 'AbortTransactionRecord', reason: 'failover' });
  }
  if (image.features.size > 0) return;
  // Older metadata versions have no transaction records. The bootstrap records form a single batch in either case.
  const isTransaction =
    levelIn(bootstrap, METADATA_VERSION_FEATURE) >= MetadataVersion.METADATA_TRANSACTION;
  if (isTransaction) records.push({ kind: 'BeginTransactionRecord', name: 'Bootstrap records' });
  for (const record of bootstrap) records.push(record);
  // With ELR, all brokers must use the same min.insync.replicas, so it becomes a cluster-wide dynamic config.
  if (levelIn(bootstrap, ELIGIBLE_LEADER_REPLICAS_FEATURE) > 0) {
    const value = config.text(MIN_INSYNC_REPLICAS);
    const resourceType = ConfigResourceType.BROKER;
    const name = MIN_INSYNC_REPLICAS;
    records.push({ kind: 'ConfigRecord', resourceType, resourceName: '', name, value });
  }
  if (isTransaction) records.push({ kind: 'EndTransactionRecord' });
}

function levelIn(bootstrap: readonly MetadataRecord[], feature: string): number {
  const found = bootstrap.find((it) => it.kind === 'FeatureLevelRecord' && it.name === feature);
  return found?.kind === 'FeatureLevelRecord' ? found.featureLevel : 0;
}
