/**
 * The writes, deliveries and commits of one run in their order, from which a report tells what happened to a record. No rule
 * reads it. Only a broker whose traffic `odradek run` watches has one, and it keeps the first and the latest steps.
 */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { mapRecords } from '../../../protocol/records/record-digests.ts';
import type { AuditEvent } from './events.ts';
import type { PartitionName } from './partition-history.ts';

export const STEPS_PER_END_MAX = 1000;
const KEYS_PER_BATCH_MAX = 20;
const KEY_BYTES_MAX = 60;

export const STEP_TYPES = [
  'stored',
  /** A write has got an error, or no response. */
  'failed',
  'assigned',
  'delivered',
  'committed',
  'commitRefused',
  /** Steps have been dropped here. */
  'omitted',
] as const;

export type TimelineStep = {
  readonly type: (typeof STEP_TYPES)[number];
  readonly topic: string;
  readonly partition: number;
  /** The client id of a write, and the group of any other step. */
  readonly actor: string;
  /** The first offset, or the committed one. -1 if the step has none. */
  readonly offset: number;
  readonly recordCount: number;
  /** The keys of the first records of a write, as UTF-8. A long key is truncated. */
  readonly keys: readonly (string | null)[];
  /** The name of a failed write's error. Null if the client got no response. */
  readonly error: string | null;
};

type Details = Partial<Pick<TimelineStep, 'offset' | 'recordCount' | 'keys' | 'error'>>;

export class Timeline {
  private readonly first: TimelineStep[] = [];
  private latest: TimelineStep[] = [];
  private hasOmitted: boolean = false;

  list(): TimelineStep[] {
    const isCut = this.hasOmitted || this.latest.length > STEPS_PER_END_MAX;
    const omission = isCut ? [stepOf('omitted', { topic: '', partition: -1 }, '')] : [];
    return [...this.first, ...omission, ...this.latest.slice(-STEPS_PER_END_MAX)];
  }

  apply(event: AuditEvent): void {
    if (event.type === 'appended' && !event.append.isDuplicate) {
      const { name, client, bytes } = event.batch;
      const details = { offset: event.append.firstOffset, ...contentOf(bytes) };
      this.add(stepOf('stored', name, client.clientId, details));
    } else if (event.type === 'seeded' && !event.append.isDuplicate) {
      const details = { offset: event.append.firstOffset, ...contentOf(event.bytes) };
      this.add(stepOf('stored', event.name, '', details));
    } else if (event.type === 'answered' && event.result.errorCode !== ErrorCode.NONE) {
      const { name, client, bytes } = event.batch;
      const { errorCode } = event.result;
      const error = errorCode === null ? null : errorName(errorCode);
      this.add(stepOf('failed', name, client.clientId, { error, ...contentOf(bytes) }));
    } else if (event.type === 'committed') {
      const { isStored, name, groupId, offset } = event;
      this.add(stepOf(isStored ? 'committed' : 'commitRefused', name, groupId, { offset }));
    } else if (event.type === 'assigned') {
      for (const name of event.names) this.add(stepOf('assigned', name, event.groupId));
    }
  }

  /** A Fetch names neither its group nor how many records it returns, so the model reports each delivery. */
  onDelivered(name: PartitionName, groupId: string, offset: number, recordCount: number): void {
    this.add(stepOf('delivered', name, groupId, { offset, recordCount }));
  }

  private add(step: TimelineStep): void {
    (this.first.length < STEPS_PER_END_MAX ? this.first : this.latest).push(step);
    if (this.latest.length < 2 * STEPS_PER_END_MAX) return;
    this.latest = this.latest.slice(-STEPS_PER_END_MAX);
    this.hasOmitted = true;
  }
}

function stepOf(
  type: TimelineStep['type'],
  { topic, partition }: Pick<PartitionName, 'topic' | 'partition'>,
  actor: string,
  details: Details = {},
): TimelineStep {
  const none = { offset: -1, recordCount: 0, keys: [], error: null };
  return { type, topic, partition, actor, ...none, ...details };
}

function contentOf(batch: Buffer): Details {
  const keys: (string | null)[] = [];
  const records = mapRecords(batch, (it) => {
    if (keys.length < KEYS_PER_BATCH_MAX) keys.push(keyText(it.key()));
  });
  return records === null ? { recordCount: 1 } : { recordCount: records.length, keys };
}

function keyText(key: Buffer | null): string | null {
  if (key === null) return null;
  return key.toString('utf8', 0, KEY_BYTES_MAX) + (key.length > KEY_BYTES_MAX ? '…' : '');
}
