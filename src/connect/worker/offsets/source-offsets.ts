/**
 * The offsets of one source connector. They are in the worker's store, unless the connector has an offsets topic of its
 * own (KIP-618). That topic then takes precedence, and the worker's store receives a copy, so that the connector can
 * return to it.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { ClientOptions } from '../../../client/client.ts';
import { partitionId } from '../../data/positions.ts';
import type { Flat, Position } from '../../data/record.ts';
import { ClientSettings } from '../settings/client-settings.ts';
import { DEFAULT_MODE, type WorkerSettings } from '../settings/worker-settings.ts';
import type { ConnectorSpec } from '../tasks/task-runtime.ts';
import type { OffsetEntry, OffsetStore } from './offset-store.ts';
import { TopicOffsetStore } from './topic-offset-store.ts';

export class SourceOffsets {
  /** The topic that holds the authoritative offsets, or null if a file holds them. */
  readonly topic: string | null;
  private readonly connector: string;
  private readonly logger: BrokerLogger;
  private readonly shared: OffsetStore;
  private readonly own: OffsetStore | null;

  constructor(
    { name, config }: ConnectorSpec,
    worker: WorkerSettings,
    shared: OffsetStore,
    logger: BrokerLogger,
  ) {
    const { mode } = worker;
    const sharedTopic = mode.kind === 'distributed' ? mode.offsetTopic : null;
    const client = new ClientSettings(worker, config).client(
      'producer',
      `connector-offsets-${name}`,
    );
    const ownTopic = config.get('offsets.storage.topic')?.trim() || null;
    this.topic = ownTopic ?? sharedTopic?.name ?? null;
    // A transaction cannot span clusters, so an exactly-once source keeps its offsets where it writes its records.
    const needsOwn = isOtherCluster(client, worker) && (ownTopic !== null || isExactlyOnce(worker));
    const hasOwn = this.topic !== null && (needsOwn || this.topic !== sharedTopic?.name);
    const topic = { ...(sharedTopic ?? DEFAULT_MODE.offsetTopic), name: this.topic! };
    this.own = hasOwn ? new TopicOffsetStore(client, topic, logger) : null;
    this.connector = name;
    this.logger = logger;
    this.shared = shared;
  }

  async refresh(): Promise<void> {
    await Promise.all([this.shared.refresh(), this.own?.refresh()]);
  }

  offset(partition: Flat): Flat | null {
    const { connector } = this;
    return (
      this.own?.table.offset(connector, partition) ?? this.shared.table.offset(connector, partition)
    );
  }

  positions(): Position[] {
    const all = [this.shared, this.own].flatMap(
      (store) => store?.table.positions(this.connector) ?? [],
    );
    return [
      ...new Map(all.map((position) => [partitionId(position.partition), position])).values(),
    ];
  }

  /**
   * Stores the positions. `writePrimary` replaces the write to `topic`, for a caller that includes it in a transaction.
   */
  async write(
    positions: readonly Position[],
    writePrimary?: (entries: readonly OffsetEntry[]) => Promise<void>,
  ): Promise<void> {
    const { connector, own, shared } = this;
    // Remove the copies first. A copy that outlived its original would be read in its place.
    const removed = positions.filter(({ offset }) => offset === null);
    if (own !== null && removed.length > 0)
      await shared.write(shared.table.entriesFor(connector, removed));
    const primary = own ?? shared;
    const entries = primary.table.entriesFor(connector, positions);
    await (writePrimary?.(entries) ?? primary.write(entries));
    if (own === null) return;
    const stored = positions.filter(({ offset }) => offset !== null);
    await shared.write(shared.table.entriesFor(connector, stored)).catch((error: Error) => {
      this.logger.warn(
        `cannot copy the offsets of ${connector} to the worker's store: ${error.message}`,
      );
    });
  }

  async close(): Promise<void> {
    await this.own?.close();
  }
}

export function isExactlyOnce({ mode }: WorkerSettings): boolean {
  return mode.kind === 'distributed' && mode.exactlyOnce === 'enabled';
}

function isOtherCluster(client: ClientOptions, worker: WorkerSettings): boolean {
  return client.bootstrapServers !== worker.client.bootstrapServers;
}
