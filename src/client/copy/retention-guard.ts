/** Keeps a command from writing a record with an old timestamp that the topic's retention would delete at once. */
import { UserError } from '../../base/user-error.ts';
import { wallMs } from '../../platform/real-time.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { Admin } from '../admin/admin.ts';
import { topicResource } from '../admin/configs.ts';
import type { Client } from '../client.ts';
import { UnavailableError } from '../kafka-error.ts';
import { isExpiring, type Retention, readRetention } from '../record-expiry.ts';
import { withRetries } from '../retries.ts';

export type GuardedTopic = {
  readonly name: string;
  /** Whether the command has created the topic. No other topic is altered. */
  readonly isNew: boolean;
  /** The options with which another command reaches the same cluster. */
  readonly clusterOptions: string;
  note(text: string): void;
};

export class RetentionGuard {
  private readonly client: Client;
  private readonly topic: GuardedTopic;
  private readonly startMs: number;
  private retention: Retention | null = null;

  /** @param startMs A record from this time on needs no check, so that most commands send no DescribeConfigs. */
  constructor(client: Client, topic: GuardedTopic, startMs: number) {
    this.client = client;
    this.topic = topic;
    this.startMs = startMs;
  }

  /**
   * Returns undefined if the topic is known to keep a record with this timestamp. Otherwise it returns a promise, which
   * rejects with a `UserError` unless the topic keeps the record, or is new and gets `retention.ms=-1`.
   */
  admit(timestampMs: number): Promise<void> | undefined {
    // A record without a timestamp is written with the current time.
    if (timestampMs >= this.startMs || timestampMs < 0) return undefined;
    if (this.retention !== null && !isExpiring(this.retention, wallMs() - timestampMs))
      return undefined;
    return this.keep(timestampMs);
  }

  private async keep(timestampMs: number): Promise<void> {
    const { name, isNew, clusterOptions } = this.topic;
    const retention = await readRetention(this.client, name);
    this.retention = retention;
    if (!isExpiring(retention, wallMs() - timestampMs)) return;
    if (isNew && (await this.removeLimit())) return;
    const doubt = retention.isAssumed ? ' (assumed without the permission DescribeConfigs)' : '';
    throw new UserError(
      `the record is from ${new Date(timestampMs).toISOString()}, so retention.ms=${retention.ms}${doubt} ` +
        `can delete it from ${name} at once: ` +
        `run "odradek topics alter ${name} --config retention.ms=-1${clusterOptions}", or add --allow-expiry`,
    );
  }

  /** Returns false if the cluster refuses the change. */
  private async removeLimit(): Promise<boolean> {
    const { client, topic } = this;
    const { errorCode } = await new Admin(client).configs.alterOne(topicResource(topic.name), [
      { name: 'retention.ms', operation: 'set', value: '-1' },
    ]);
    if (errorCode !== ErrorCode.NONE) return false;
    // The controller confirms a change before the brokers know it.
    await withRetries(client, async () => {
      const { ms, isAssumed } = await readRetention(client, topic.name);
      if (ms < Infinity && !isAssumed)
        throw new UnavailableError(`the new retention.ms of ${topic.name} has not taken effect`);
    });
    this.retention = { ms: Infinity, isDefault: false, isAssumed: false };
    topic.note(
      `set retention.ms=-1 on the new topic ${topic.name}, so that it keeps the old records`,
    );
    return true;
  }
}
