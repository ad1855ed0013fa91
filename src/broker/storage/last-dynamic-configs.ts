/**
 * Reads a node's dynamic configs from the latest snapshot on its disk, for the settings that it needs before it has
 * caught up with the metadata log (DynamicBrokerConfig.readDynamicBrokerConfigsFromSnapshot).
 */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { Disk } from '../log/disk.ts';
import { decodeSnapshot, parseSnapshotFileName } from './snapshot-file.ts';

/** Returns `config` with the snapshot's dynamic configs applied, if there are any. */
export function withLastDynamicConfigs(config: KafkaConfig, disk: Disk): KafkaConfig {
  const directory = `${config.metadataLogDir}/${CLUSTER_METADATA_TOPIC_NAME}-0`;
  const names = disk.exists(directory) ? disk.list(directory).map(({ name }) => name) : [];
  const latest = names
    .filter((name) => parseSnapshotFileName(name) !== null)
    .sort()
    .at(-1);
  const content = latest === undefined ? null : disk.readFile(`${directory}/${latest}`);
  const [forAll, forThis] = [new Map<string, string>(), new Map<string, string>()];
  for (const record of (content === null ? null : decodeSnapshot(content))?.records ?? []) {
    if (record.kind !== 'ConfigRecord' || record.resourceType !== ConfigResourceType.BROKER)
      continue;
    const { name, value, resourceName } = record;
    if (value === null) continue;
    if (resourceName === '') forAll.set(name, value);
    if (resourceName === String(config.nodeId)) forThis.set(name, value);
  }
  return config.withUsableDynamic(forAll, forThis, () => {});
}
