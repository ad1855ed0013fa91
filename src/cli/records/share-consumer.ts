/** Runs a share consume command: fetches records from a share group, prints them, and acknowledges them. */
import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ShareConsumer, type SharedRecord } from '../../client/share/share-consumer.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { AcknowledgeType } from '../../protocol/acknowledge-type.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { printNote, writeOut } from '../output.ts';
import { Progress } from '../progress.ts';
import { selectTopics, type TopicSelection } from '../topic-selection.ts';
import { AssignmentWatch } from './assignment-watch.ts';
import type { RecordPrinter } from './record-printer.ts';

export type SharePlan = {
  readonly topics: TopicSelection;
  /** Waits for missing topics, and asks the broker to create them. */
  readonly waitsForTopics: boolean;
  readonly group: string;
  /** The `AcknowledgeType` for each printed record. */
  readonly acknowledgeType: number;
  readonly maxRecords: number;
  /** Stops when no record has arrived for this long. */
  readonly idleMsMax: number;
  /** Loads what `print` needs for these records, such as their schemas. */
  readonly prepare?: (records: readonly SharedRecord[]) => Promise<void>;
  /**
   * Formats a record, and throws if it cannot. With `rejectsOnError`, such a record is acknowledged as rejected;
   * otherwise the command fails.
   */
  readonly print: RecordPrinter;
  readonly rejectsOnError: boolean;
};

/** How often the command looks for new matching topics. */
const REFRESH_INTERVAL_MS = 10_000;
const RETRY_BACKOFF_MS = 200;
/** How long a command with an idle timeout waits for unavailable brokers. */
const OUTAGE_MS_MAX = 60_000;

/**
 * Consumes from the share group until a stop condition of `plan` is met or a signal arrives. Returns the number of
 * printed records.
 */
export async function runShareConsumer(client: Client, plan: SharePlan): Promise<number> {
  const reader = new ShareConsumeLoop(client, plan);
  const stop = (): void => reader.stop();
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    await reader.run();
    return reader.recordCount;
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

class ShareConsumeLoop {
  recordCount: number;
  private readonly client: Client;
  private readonly plan: SharePlan;
  private readonly progress: Progress;
  private readonly assignmentWatch: AssignmentWatch;
  private topics: readonly string[];
  private nextRefreshAtMs: number;
  private lastRecordAtMs: number;
  /** When the brokers became unavailable, or null while they respond. */
  private outageSinceMs: number | null;
  private isStopped: boolean;

  constructor(client: Client, plan: SharePlan) {
    this.recordCount = 0;
    this.client = client;
    this.plan = plan;
    this.progress = new Progress(process.stdout.isTTY === true);
    this.assignmentWatch = new AssignmentWatch(plan.group, plan.idleMsMax !== Infinity);
    this.topics = [];
    this.nextRefreshAtMs = 0;
    this.lastRecordAtMs = nowMs();
    this.outageSinceMs = null;
    this.isStopped = plan.maxRecords === 0;
  }

  stop(): void {
    this.isStopped = true;
  }

  async run(): Promise<void> {
    await this.findTopics();
    if (this.isStopped) return;
    const consumer = new ShareConsumer(this.client, this.plan.group, this.topics);
    try {
      await consumer.join();
      this.lastRecordAtMs = nowMs();
      while (!this.isStopped) {
        try {
          await this.pollOnce(consumer);
        } catch (error) {
          if (!(error instanceof UnavailableError)) throw error;
          await this.awaitBrokers(error);
        }
      }
    } finally {
      await consumer.close();
      this.progress.clear();
      this.reportUnacknowledged(consumer);
    }
  }

  private async findTopics(): Promise<void> {
    const { topics: selection, waitsForTopics, idleMsMax } = this.plan;
    while (!this.isStopped) {
      this.topics = await selectTopics(this.client, selection);
      this.nextRefreshAtMs = nowMs() + REFRESH_INTERVAL_MS;
      const { topics } = await (waitsForTopics
        ? this.client.fetchCreatedMetadata(this.topics)
        : this.client.fetchMetadata(this.topics));
      const missing = topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
      if (this.topics.length > 0 && missing === undefined) return;
      if (!waitsForTopics) {
        if (missing !== undefined) await this.client.getTopic(missing.name!, false);
        else {
          const patterns = 'a pattern is a regular expression for the whole name, such as orders.*';
          throw new UserError(`no topic matches: ${patterns}`);
        }
      }
      if (nowMs() - this.lastRecordAtMs >= idleMsMax) this.isStopped = true;
      else await sleep(RETRY_BACKOFF_MS);
    }
  }

  private async pollOnce(consumer: ShareConsumer): Promise<void> {
    const { maxRecords, idleMsMax, topics: selection } = this.plan;
    if (selection.patterns.length > 0 && nowMs() >= this.nextRefreshAtMs) {
      const topics = await selectTopics(this.client, selection);
      this.nextRefreshAtMs = nowMs() + REFRESH_INTERVAL_MS;
      if (topics.join() !== this.topics.join()) consumer.subscribe(topics);
      this.topics = topics;
    }
    const records = await consumer.poll(maxRecords - this.recordCount);
    this.outageSinceMs = null;
    await this.print(consumer, records);
    this.reportUnacknowledged(consumer);
    // The time until the coordinator assigns partitions does not count as idle time.
    if (records.length > 0 || !consumer.isAssigned) this.lastRecordAtMs = nowMs();
    const note = this.assignmentWatch.update(consumer.isAssigned, nowMs());
    if (note !== null) printNote(note);
    const isIdle = nowMs() - this.lastRecordAtMs >= idleMsMax;
    if (isIdle || this.recordCount >= maxRecords) this.isStopped = true;
  }

  private async print(consumer: ShareConsumer, records: readonly SharedRecord[]): Promise<void> {
    const { acknowledgeType, maxRecords, print, rejectsOnError } = this.plan;
    await this.plan.prepare?.(records);
    const printed: SharedRecord[] = [];
    let text = '';
    try {
      for (const record of records) {
        // The records left unprinted here are released to the group when the consumer closes. The broker has already
        // released a record whose acquisition lock has expired.
        if (this.recordCount === maxRecords || record.lockedUntilMs <= nowMs()) break;
        this.recordCount++;
        try {
          text += print(record);
          printed.push(record);
        } catch (error) {
          if (!rejectsOnError || !(error instanceof UserError)) throw error;
          printNote(
            `rejected offset ${record.offset} of ${topicPartitionKey(record)}: ${error.message}`,
          );
          consumer.acknowledge(record, AcknowledgeType.REJECT);
        }
      }
    } finally {
      if (text !== '') await writeOut(Buffer.from(text, 'latin1'));
      for (const record of printed) consumer.acknowledge(record, acknowledgeType);
      this.progress.update(() => `${this.recordCount} records`);
    }
  }

  private async awaitBrokers(error: UnavailableError): Promise<void> {
    if (this.outageSinceMs === null) {
      this.outageSinceMs = nowMs();
      printNote(`${error.message}: waiting`);
    }
    const endsByItself = this.plan.idleMsMax !== Infinity;
    if (endsByItself && nowMs() - this.outageSinceMs >= OUTAGE_MS_MAX) throw error;
    await sleep(RETRY_BACKOFF_MS);
  }

  private reportUnacknowledged(consumer: ShareConsumer): void {
    for (const { place, recordCount, reason } of consumer.takeUnacknowledged()) {
      const records = countText(recordCount, 'record');
      printNote(
        `${topicPartitionKey(place)}: ${records} will be redelivered to this group: ${reason}`,
      );
    }
  }
}
