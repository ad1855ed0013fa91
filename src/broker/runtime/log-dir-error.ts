import { directoryError } from '../../platform/start-errors.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';

/** Applies `directoryError` to a node's `log.dirs` and `metadata.log.dir`. */
export function logDirError(config: KafkaConfig, error: unknown): unknown {
  const inLogDirs = directoryError('log.dirs', config.logDirs, error);
  if (inLogDirs !== error || !config.isSet('metadata.log.dir')) return inLogDirs;
  return directoryError('metadata.log.dir', [config.metadataLogDir], error);
}
