/** Keeps retention from silently deleting a topic's initial records, whose fixed timestamps can be years old. */
import { Admin } from '../../client/admin/admin.ts';
import { topicResource } from '../../client/admin/configs.ts';
import type { Client } from '../../client/client.ts';
import { findExpiry } from '../../client/record-expiry.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { NewRecord } from './record-types.ts';
import { timestampOf } from './records.ts';

type Seed = {
  readonly name: string;
  readonly records: readonly NewRecord[];
  /** False for a topic that existed before, which is never altered. */
  readonly isCreated: boolean;
};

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
  const expiry = await findExpiry(client, name, oldestMs, wallMs);
  if (expiry === null) return null;
  if (isCreated && expiry.isDefault) {
    const { errorCode } = await new Admin(client).configs.alterOne(topicResource(name), [
      { name: 'retention.ms', operation: 'set', value: '-1' },
    ]);
    if (errorCode === ErrorCode.NONE) return null;
  }
  return `topic ${name} has an initial record ${expiry.text}`;
}
