/** Tells whether a topic's retention is about to delete a record that is written with an old timestamp. */
import { ConfigSource } from '../protocol/config/config-source.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { Admin } from './admin/admin.ts';
import { type ConfigEntry, topicResource } from './admin/configs.ts';
import type { Client } from './client.ts';
import { checkResponse } from './kafka-error.ts';
import { withRetries } from './retries.ts';

export type Retention = {
  /** `retention.ms`, or Infinity if a record's timestamp cannot make it expire. */
  readonly ms: number;
  /** Whether nobody has chosen the retention time. */
  readonly isDefault: boolean;
  /** Whether the default is only assumed, because the principal may not describe the topic's configs. */
  readonly isAssumed: boolean;
};

export type Expiry = Pick<Retention, 'isDefault'> & {
  /** Continues "topic orders has a record" with the cause and the remedy. */
  readonly text: string;
};

const RETENTION = 'retention.ms';
const POLICY = 'cleanup.policy';
const TIMESTAMP_TYPE = 'message.timestamp.type';
const DEFAULT_RETENTION_MS = 7 * 24 * 3_600_000;
/** A record counts as old after this share of its retention time, because it could expire during a test run. */
const OLD_SHARE = 0.99;

/** Returns null if a record with the timestamp `oldestMs` stays. */
export async function findExpiry(
  client: Client,
  name: string,
  oldestMs: number,
  wallMs: number,
): Promise<Expiry | null> {
  if (oldestMs >= wallMs) return null;
  const retention = await readRetention(client, name);
  if (!isExpiring(retention, wallMs - oldestMs)) return null;
  const text =
    `from ${new Date(oldestMs).toISOString()}, which ${RETENTION}=${retention.ms} ` +
    `can delete at the next retention check: to keep it, set the topic's ${RETENTION} to -1`;
  return { isDefault: retention.isDefault, text };
}

export function isExpiring(retention: Retention, ageMs: number): boolean {
  return ageMs >= retention.ms * OLD_SHARE;
}

export async function readRetention(client: Client, name: string): Promise<Retention> {
  const configs = await describeRetention(client, name);
  const entry = configs.get(RETENTION);
  const ms = Number(entry?.value ?? DEFAULT_RETENTION_MS);
  const ignoresAge =
    ms < 0 ||
    configs.get(POLICY)?.value?.includes('delete') === false ||
    configs.get(TIMESTAMP_TYPE)?.value === 'LogAppendTime';
  return {
    ms: ignoresAge ? Infinity : ms,
    isDefault: entry?.configSource === ConfigSource.DEFAULT_CONFIG && ms === DEFAULT_RETENTION_MS,
    isAssumed: entry === undefined,
  };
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
