/** Keeps retention from silently deleting a topic's initial records, whose fixed timestamps can be years old. */
import { Admin } from '../../client/admin/admin.ts';
import { type ConfigEntry, topicResource } from '../../client/admin/configs.ts';
import type { Client } from '../../client/client.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { withRetries } from '../../client/retries.ts';
import { ConfigSource } from '../../protocol/config/config-source.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { NewRecord } from './record-types.ts';
import { timestampOf } from './records.ts';

type Seed = {
  readonly name: string;
  readonly records: readonly NewRecord[];
  /** False for a topic that existed before, which is never altered. */
  readonly isCreated: boolean;
};

const RETENTION = 'retention.ms';
const POLICY = 'cleanup.policy';
const TIMESTAMP_TYPE = 'message.timestamp.type';
const DEFAULT_RETENTION_MS = 7 * 24 * 3_600_000;
/** A record counts as old after this share of its retention time, because it could expire during a test run. */
const OLD_SHARE = 0.99;

/**
 * Gives a new topic `retention.ms=-1` if the default would delete one of its records. Returns a warning if the records
 * will be deleted all the same, as when the user has chosen the retention time, and otherwise null.
 */
export async function retainSeed(
  client: Client,
  { name, records, isCreated }: Seed,
  wallMs: number,
): Promise<string | null> {
  const oldestMs = records
    .map((record) => timestampOf(record, wallMs))
    .reduce((oldest, timeMs) => (timeMs < 0 ? oldest : Math.min(oldest, timeMs)), wallMs);
  if (oldestMs === wallMs) return null;
  const configs = await describeRetention(client, name);
  if (configs.get(POLICY)?.value?.includes('delete') === false) return null;
  if (configs.get(TIMESTAMP_TYPE)?.value === 'LogAppendTime') return null;
  const retention = configs.get(RETENTION);
  const retentionMs = Number(retention?.value ?? DEFAULT_RETENTION_MS);
  if (retentionMs < 0 || wallMs - oldestMs < retentionMs * OLD_SHARE) return null;
  const isDefault =
    retention?.configSource === ConfigSource.DEFAULT_CONFIG && retentionMs === DEFAULT_RETENTION_MS;
  if (isCreated && isDefault) {
    const { errorCode } = await new Admin(client).configs.alterOne(topicResource(name), [
      { name: RETENTION, operation: 'set', value: '-1' },
    ]);
    if (errorCode === ErrorCode.NONE) return null;
  }
  return (
    `topic ${name} has an initial record from ${new Date(oldestMs).toISOString()}, which ${RETENTION}=${retentionMs} ` +
    `can delete at the next retention check: to keep it, set the topic's ${RETENTION} to -1`
  );
}

/** Returns no configs if the principal may not describe them. A broker may not know a new topic yet. */
function describeRetention(client: Client, name: string): Promise<Map<string, ConfigEntry>> {
  return withRetries(client, async () => {
    const { errorCode, errorMessage, configs } = await new Admin(client).configs.describeOne(
      topicResource(name),
      { keys: [RETENTION, POLICY, TIMESTAMP_TYPE] },
    );
    if (errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      checkResponse(`describing topic ${name}`, errorCode, errorMessage);
    return new Map(configs.map((it) => [it.name, it]));
  });
}
