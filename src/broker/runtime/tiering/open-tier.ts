/** Loads the code for tiered storage, if the broker has that. */
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { usesTieredStorage } from '../../core/config/tiered-storage-config.ts';
import type { Disk } from '../../log/disk.ts';
import type { RecordingOptions } from '../../recorder/open-recorder.ts';
import type { StoreFaults } from './async-object-store.ts';
import type { Tier } from './tier.ts';

export type TierOptions = {
  readonly config: KafkaConfig;
  readonly logger: BrokerLogger;
  /** For tests: faults to inject into the object store. */
  readonly storeFaults?: StoreFaults | undefined;
};

export type { Tier };

/** Throws a `ConfigError` or a `UserError` if the settings are invalid or the store does not exist. */
export async function openTier(
  options: TierOptions & RecordingOptions,
  disk: Disk,
  wake: () => void,
): Promise<Tier | null> {
  if (!usesTieredStorage(options.config)) return null;
  if (options.record !== undefined)
    throw new UserError('a broker with tiered storage cannot be recorded');
  const { connectTier } = await import('./tier.ts');
  return connectTier(options.config, options.logger, disk, wake, options.storeFaults ?? null);
}
