import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { META_PROPERTIES_FILE } from '../storage/meta-properties.ts';

/** Whether starting this node would format a directory on disk. */
export function isUnformatted(config: KafkaConfig): boolean {
  return (
    !config.boolean('odradek.memory') &&
    !existsSync(join(config.metadataLogDir, META_PROPERTIES_FILE))
  );
}
