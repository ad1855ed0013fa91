/** Decides whether a node uses tiered storage (KIP-405). */
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from './kafka-config.ts';

/** Throws a `ConfigError` if a broker is configured with a plug-in for tiered storage. */
export function checkTieredStorage(config: KafkaConfig): void {
  const key = 'remote.log.storage.manager.class.name';
  const className = config.nullableString(key);
  if (!config.isBroker || className === null) return;
  if (!config.boolean('remote.log.storage.system.enable')) return;
  throw new ConfigError(key, className, `${key}: tiered storage is not supported`, 'unset');
}
