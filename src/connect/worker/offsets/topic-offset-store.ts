/** Source offsets in a compacted topic, in Java's format. */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { ClientOptions } from '../../../client/client.ts';
import { TopicLog, type TopicLogOptions } from '../../../client/topic-log.ts';
import { STORAGE_LOG_OPTIONS, type StorageTopic } from '../settings/worker-settings.ts';
import { type OffsetEntry, type OffsetStore, OffsetTable } from './offset-store.ts';

/** The topic is created and read on first use, so a worker that runs only sinks never waits for it. */
export class TopicOffsetStore implements OffsetStore {
  readonly table: OffsetTable = new OffsetTable();
  private readonly options: TopicLogOptions;
  private log: TopicLog | null = null;
  private opening: Promise<TopicLog> | null = null;
  private isClosed = false;

  constructor(client: ClientOptions, topic: StorageTopic, logger: BrokerLogger) {
    this.options = {
      ...STORAGE_LOG_OPTIONS,
      client,
      topic,
      logger,
      onRecord: ({ key, value }) =>
        this.table.apply({ key: String(key), value: value?.toString() ?? null }),
      onReset: () => this.table.clear(),
    };
  }

  async refresh(): Promise<void> {
    await (await this.open()).readToEnd();
  }

  async write(entries: readonly OffsetEntry[]): Promise<void> {
    await (await this.open()).write(entries);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.log?.close();
  }

  private open(): Promise<TopicLog> {
    if (this.isClosed) return Promise.reject(new Error('the offset store is closed'));
    this.opening ??= this.openLog();
    return this.opening;
  }

  private async openLog(): Promise<TopicLog> {
    const log = new TopicLog(this.options);
    this.log = log;
    try {
      await log.open();
      return log;
    } catch (error) {
      await log.close();
      this.table.clear();
      this.opening = null;
      throw error;
    }
  }
}
