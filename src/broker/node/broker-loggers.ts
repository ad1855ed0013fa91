/**
 * The loggers that BROKER_LOGGER resources can name (KIP-412). There is only the root logger, which carries all of the
 * broker's output. Log levels are not stored in the metadata, so they last until the process exits.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { ROOT_LOGGER } from '../core/controller/configs/config-admin.ts';

export const LOGGER_NAMES: ReadonlySet<string> = new Set([ROOT_LOGGER]);

/** Maps Kafka's log levels to ours, which range only from `error` to `debug`. */
const LEVEL_BY_KAFKA_LEVEL: ReadonlyMap<string, string> = new Map([
  ['FATAL', 'silent'],
  ['ERROR', 'error'],
  ['WARN', 'warn'],
  ['INFO', 'info'],
  ['DEBUG', 'debug'],
  ['TRACE', 'debug'],
]);

const DEFAULT_LEVEL = 'INFO';

export function rootLogLevel(logger: BrokerLogger): string {
  for (const [kafkas, own] of LEVEL_BY_KAFKA_LEVEL) if (own === logger.level) return kafkas;
  return DEFAULT_LEVEL;
}

/** Sets the level of the root logger. `level` is one of `LOG_LEVELS`. */
export function setRootLogLevel(logger: BrokerLogger, level: string): void {
  const own = LEVEL_BY_KAFKA_LEVEL.get(level);
  if (own !== undefined) logger.level = own;
}
