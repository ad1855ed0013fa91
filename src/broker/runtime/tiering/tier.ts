/** Connects a broker's tiered storage to S3 or to a directory. */
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { waitAtMost } from '../../../platform/timers.ts';
import { ineffectiveConfigsText } from '../../core/config/config-effects.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { readTierSettings } from '../../core/tiering/tier-settings.ts';
import type { Disk } from '../../log/disk.ts';
import { RemoteLogManager } from '../../tiering/remote-log-manager.ts';
import type { NewRemoteTier } from '../../tiering/remote-tier.ts';
import { AsyncObjectStore, type StoreFaults } from './async-object-store.ts';
import { DirectoryBackend } from './directory-backend.ts';
import { S3Backend } from './s3-backend.ts';
import { segmentFiles } from './segment-files.ts';
import { failureOf, type StoreBackend } from './store-backend.ts';

/** How long startup waits for a store that does not respond. */
const CHECK_TIMEOUT_MS = 3000;

export type Tier = {
  /** Each broker instance gets a store of its own, so that it sees no completion of an earlier instance. */
  readonly newTier: NewRemoteTier;
  /** Cancels the requests in flight. */
  close(): void;
};

export async function connectTier(
  config: KafkaConfig,
  logger: BrokerLogger,
  disk: Disk,
  wake: () => void,
  faults: StoreFaults | null,
): Promise<Tier> {
  const settings = readTierSettings(config);
  const { store, ignoredKeys } = settings;
  if (ignoredKeys.length > 0) {
    const reason =
      "they tune Aiven's plug-in; Odradek writes uncompressed objects and caches in memory";
    logger.warn(ineffectiveConfigsText(new Map(ignoredKeys.map((key) => [key, reason]))));
  }
  const closing = new AbortController();
  const { signal } = closing;
  const backend =
    store.kind === 's3'
      ? new S3Backend(store, signal)
      : new DirectoryBackend(store.root, config.isSet('odradek.tier'), signal);
  await checkStore(backend, logger);
  const files = segmentFiles(disk);
  const claimTokens = new Set<string>();
  return {
    newTier: (host) =>
      new RemoteLogManager(
        host,
        settings,
        new AsyncObjectStore(backend, files, wake, faults),
        claimTokens,
      ),
    close: () => closing.abort(),
  };
}

/** An outage only causes a warning, because the broker can serve its local segments meanwhile. */
async function checkStore(backend: StoreBackend, logger: BrokerLogger): Promise<void> {
  const silence = { message: `no response within ${CHECK_TIMEOUT_MS} ms`, isTemporary: true };
  const failure = await waitAtMost(backend.check(), CHECK_TIMEOUT_MS).then(
    (isDone) => (isDone ? null : silence),
    failureOf,
  );
  if (failure === null) return;
  if (!failure.isTemporary) throw new UserError(`cannot use the remote tier: ${failure.message}`);
  logger.warn(`the remote tier may be unavailable: ${failure.message}`);
}
