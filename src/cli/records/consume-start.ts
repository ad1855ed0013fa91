/** Determines the offset at which `odradek consume` starts in each partition. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { findLastRecords } from '../../client/consumer/last-records.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import {
  listOffsetsAt,
  type PartitionWithLeader,
  type Range,
  topicPartitionKey,
} from '../../client/partition-offsets.ts';
import { isRetriable } from '../../protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { parseWholeNumber } from '../key-values.ts';
import { printNote } from '../output.ts';
import { parseSince } from '../times.ts';

export type Start =
  | { readonly kind: 'earliest' | 'latest' }
  | { readonly kind: 'offset'; readonly offset: number }
  /** Starts `count` records before the end of the log, or at its beginning if the log is shorter. */
  | { readonly kind: 'last'; readonly count: number }
  | { readonly kind: 'time'; readonly timestampMs: number };

export type StartOptions = {
  readonly fromBeginning?: boolean | undefined;
  /** Where to start: `earliest`, `latest`, an offset, or `-N` for the last N records. */
  readonly offset?: string | undefined;
  /** An instant or a duration before now. Reading starts with the first record at or after it. */
  readonly since?: string | undefined;
  /** Stops at the end offsets that the partitions had when reading began. */
  readonly exit?: boolean | undefined;
};

/** The names for the ends of a log, including those of kcat and of Kafka's console consumer. */
const LOG_ENDS: ReadonlyMap<string, 'earliest' | 'latest'> = new Map([
  ['earliest', 'earliest'],
  ['beginning', 'earliest'],
  ['latest', 'latest'],
  ['end', 'latest'],
]);

export function parseStart(options: StartOptions, nowMs: number): Start {
  const { fromBeginning, offset, since, exit } = options;
  const starts: Start[] = [];
  if (fromBeginning === true) starts.push({ kind: 'earliest' });
  if (offset !== undefined) starts.push(parseOffset(offset));
  if (since !== undefined) starts.push({ kind: 'time', timestampMs: parseSince(since, nowMs) });
  const [start, other] = starts;
  if (other !== undefined && (other.kind !== start!.kind || starts.length > 2)) {
    throw new UserError('specify only one of --from-beginning, --offset, --since');
  }
  // With `--exit`, the default start is the earliest offset, because starting at the end would print nothing.
  return start ?? { kind: exit === true ? 'earliest' : 'latest' };
}

function parseOffset(text: string): Start {
  const place = LOG_ENDS.get(text.toLowerCase());
  if (place !== undefined) return { kind: place };
  if (!/^-?[0-9]+$/.test(text)) {
    throw new UserError(
      `--offset must be beginning, end, an offset, or -N for the last N, got ${text}`,
    );
  }
  const offset = parseWholeNumber(text, '--offset', Number.MIN_SAFE_INTEGER);
  return offset < 0 ? { kind: 'last', count: -offset } : { kind: 'offset', offset };
}

export type Bounds = { readonly start: number; readonly end: number };

/** Returns the start and end offsets by `topicPartitionKey`. A partition whose leader is unavailable is omitted. */
export async function findBounds(
  client: Client,
  partitions: readonly PartitionWithLeader[],
  start: Start,
  isCommittedOnly: boolean,
): Promise<Map<string, Bounds>> {
  const unanswered = new Set<string>();
  const offsetsAt = async (timestamp: number): Promise<(place: string) => number> => {
    const listed = await listOffsetsAt(client, partitions, timestamp, isCommittedOnly);
    for (const [place, { errorCode }] of listed) {
      if (isRetriable(errorCode)) unanswered.add(place);
      else checkResponse(`offsets of ${place}`, errorCode, null);
    }
    return (place) => listed.get(place)!.offset;
  };
  const endOf = await offsetsAt(LATEST_TIMESTAMP);
  const firstOf = start.kind === 'latest' ? endOf : await offsetsAt(EARLIEST_TIMESTAMP);
  const atTime = start.kind === 'time' ? await offsetsAt(start.timestampMs) : null;
  const answered = partitions.filter((partition) => !unanswered.has(topicPartitionKey(partition)));
  const findLast = (count: number): Promise<Map<string, number>> => {
    const logs = answered.map((it) => ({
      ...it,
      start: firstOf(topicPartitionKey(it)),
      end: endOf(topicPartitionKey(it)),
    }));
    const observer = client.newObserver();
    return findLastRecords(observer, logs, count, isCommittedOnly).finally(() => observer.close());
  };
  const lastStarts = start.kind === 'last' && start.count > 0 ? await findLast(start.count) : null;
  const startOf = ({ topic, partition }: PartitionWithLeader): number => {
    const place = topicPartitionKey({ topic, partition });
    const first = firstOf(place);
    const end = endOf(place);
    switch (start.kind) {
      case 'offset':
        if (start.offset >= first && start.offset <= end) return start.offset;
        throw new UserError(
          `${topic}: offset ${start.offset} is out of range for partition ${partition}: expected ${first} to ${end}`,
        );
      case 'last':
        return lastStarts?.get(place) ?? end;
      case 'time': {
        const offset = atTime!(place);
        return offset < 0 ? end : offset;
      }
      default:
        return first;
    }
  };
  return new Map(
    answered.map((partition) => {
      const place = topicPartitionKey(partition);
      return [place, { start: startOf(partition), end: endOf(place) }];
    }),
  );
}

/**
 * Like `findBounds` for a read_committed reader that stops at the end. `onUnstable` receives the offsets from the first
 * open transaction of each partition on, which that leaves unread.
 */
export async function findStableBounds(
  client: Client,
  partitions: readonly PartitionWithLeader[],
  start: Start,
  onUnstable: (ranges: readonly Range[]) => void = noteUnstable,
): Promise<Map<string, Bounds>> {
  // The high watermarks come first, so that a new record does not look like a hidden one.
  const all = await findBounds(client, partitions, { kind: 'latest' }, false);
  const answered = partitions.filter((it) => all.has(topicPartitionKey(it)));
  const stable = await findBounds(client, answered, start, true);
  const unstable = answered.flatMap(({ topic, partition }) => {
    const name = topicPartitionKey({ topic, partition });
    const [first, end] = [stable.get(name)?.end ?? Infinity, all.get(name)!.end];
    return first < end ? [{ topic, partition, start: first, end }] : [];
  });
  if (unstable.length > 0) onUnstable(unstable);
  return stable;
}

function noteUnstable([first, ...others]: readonly Range[]): void {
  const more = others.length === 0 ? '' : `; ${others.length} more partition(s) have one too`;
  printNote(
    `${topicPartitionKey(first!)} is read only up to offset ${first!.start} of ${first!.end}, ` +
      `where an open transaction begins${more}`,
  );
}
