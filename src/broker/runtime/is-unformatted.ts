import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { META_PROPERTIES_FILE } from '../storage/meta-properties.ts';
import { QUORUM_STATE_FILE } from '../storage/quorum-state.ts';
import { METADATA_PARTITION_DIRECTORY } from '../storage/storage-format.ts';

/** Whether starting this node would format a directory on disk. */
export function isUnformatted(config: KafkaConfig): boolean {
  return (
    !config.boolean('odradek.memory') &&
    !existsSync(join(config.metadataLogDir, META_PROPERTIES_FILE))
  );
}

/** Whether a node has already run on this directory on disk. Formatting alone writes no quorum state. */
export function hasRunBefore(config: KafkaConfig): boolean {
  return (
    !config.boolean('odradek.memory') &&
    existsSync(join(config.metadataLogDir, METADATA_PARTITION_DIRECTORY, QUORUM_STATE_FILE))
  );
}
