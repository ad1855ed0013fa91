/**
 * Keeps the target from deleting copied records that the source keeps. A topic inherits its limits from its brokers
 * unless it sets them, so copying the topic's own configs is not enough.
 */

import { UserError } from '../base/user-error.ts';
import { Admin } from '../client/admin/admin.ts';
import { topicResource } from '../client/admin/configs.ts';
import type { Client } from '../client/client.ts';
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { RetentionGuard } from '../client/copy/retention-guard.ts';
import { errorText } from '../client/error-text.ts';
import { checkResponse } from '../client/kafka-error.ts';
import { topicPartitionKey } from '../client/partition-offsets.ts';
import { withRetries } from '../client/retries.ts';
import type { Feedback } from '../platform/feedback.ts';
import { wallMs } from '../platform/real-time.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import type { MirrorJob } from './mirror-job.ts';

type Limits = ReadonlyMap<string, string>;

const POLICY = 'cleanup.policy';
const RETENTION_MS = 'retention.ms';
const RETENTION_BYTES = 'retention.bytes';
const BATCH_SIZE = 'max.message.bytes';

export async function readLimits(
  client: Client,
  topic: string,
  feedback: Feedback,
): Promise<Limits> {
  const keys = [POLICY, RETENTION_MS, RETENTION_BYTES, BATCH_SIZE];
  // A broker may not know a new topic yet.
  return withRetries(client, async () => {
    const { errorCode, errorMessage, configs } = await new Admin(client).configs.describeOne(
      topicResource(topic),
      { keys },
    );
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      feedback.note(
        `warning: the retention and compaction of ${topic} are unknown without the permission DescribeConfigs`,
      );
      return new Map();
    }
    checkResponse(`describing the configs of ${topic}`, errorCode, errorMessage);
    return new Map(configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
  });
}

export function hasPolicy(limits: Limits, policy: 'compact' | 'delete'): boolean {
  return limits.get(POLICY)?.includes(policy) ?? false;
}

/**
 * Gives a new topic the source's limits where its own are tighter. Throws if the topic keeps a size limit or a compaction
 * that the source lacks. `newAgeCheck` covers `retention.ms`, and the broker itself refuses a batch that is too large.
 */
export async function keepLimits(job: MirrorJob, topic: string, isNew: boolean): Promise<void> {
  const { source, target, feedback } = job;
  const [original, own] = await Promise.all([
    readLimits(source, topic, feedback),
    readLimits(target, topic, feedback),
  ]);
  if (original.size === 0) return;
  const sizeOf = (limits: Limits, name: string): number => {
    const value = Number(limits.get(name));
    return value < 0 || (name !== BATCH_SIZE && !hasPolicy(limits, 'delete')) ? Infinity : value;
  };
  const adds = (policy: 'compact' | 'delete'): boolean =>
    hasPolicy(own, policy) && !hasPolicy(original, policy);
  const tighter = [BATCH_SIZE, RETENTION_MS, RETENTION_BYTES].filter(
    (name) => sizeOf(own, name) < sizeOf(original, name),
  );
  if (adds('compact') || adds('delete')) tighter.push(POLICY);
  if (tighter.length === 0) return;
  let refusal = '';
  if (isNew) {
    const changes = tighter.map(
      (name) => ({ name, operation: 'set', value: original.get(name)! }) as const,
    );
    const { errorCode, errorMessage } = await new Admin(target).configs.alterOne(
      topicResource(topic),
      changes,
    );
    if (errorCode === ErrorCode.NONE) return;
    refusal = `, and your cluster refuses a change (${errorMessage ?? errorText(errorCode)})`;
  }
  const name = adds('compact') ? POLICY : tighter.find((it) => it === RETENTION_BYTES);
  if (name === undefined || job.allowsExpiry) return;
  const wanted = `${name}=${name === POLICY || hasPolicy(original, 'delete') ? original.get(name) : -1}`;
  throw new UserError(
    `your topic ${topic} has ${name}=${own.get(name)}, which can delete records that the source keeps${refusal}: ` +
      `run "odradek topics alter ${topic} --config ${wanted}${job.targetOptions}", or add --allow-expiry`,
  );
}

/** Returns `RetentionGuard.admit` for the source's records, or null if the user allows their expiry. */
export function newAgeCheck(
  { target, allowsExpiry, targetOptions, feedback }: MirrorJob,
  name: string,
  isNew: boolean,
): ((record: FetchedRecord) => Promise<void> | undefined) | null {
  if (allowsExpiry) return null;
  const topic = { name, isNew, clusterOptions: targetOptions, note: feedback.note };
  const guard = new RetentionGuard(target, topic, wallMs());
  return (record) =>
    guard.admit(record.timestamp)?.catch((error: unknown) => {
      if (error instanceof UserError)
        error.message = `offset ${record.offset} of ${topicPartitionKey(record)}: ${error.message}`;
      throw error;
    });
}
