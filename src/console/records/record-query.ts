/** Parses a request for records, and resolves it to the offsets, the filter and the decoders that it selects. */
import { Admin } from '../../client/admin/admin.ts';
import type { LogBounds } from '../../client/admin/offsets.ts';
import type { Client } from '../../client/client.ts';
import { fetchOffsets } from '../../client/partition-offsets.ts';
import { BadRequestError, integerParam, stringParam } from '../../http/query.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Cursor } from '../api-types.ts';
import { type MatchCriteria, type Matches, matchesOf } from '../filter/matches.ts';
import { integerOf } from '../request-fields.ts';
import type { RecordSchemas } from '../schemas/record-schemas.ts';
import { findTopic } from '../topics.ts';
import type { UserClient } from '../user-client.ts';
import { type Decoders, openDecoder } from './decoders.ts';

/** A `RecordRequest` with its defaults applied. */
export type RecordQuery = MatchCriteria & {
  readonly topic: string;
  /** The partition to read, or null for all. */
  readonly partition: number | null;
  readonly isForward: boolean;
  readonly cursor: Cursor | null;
  readonly offset: number | null;
  readonly timestampMs: number | null;
  readonly limit: number;
  readonly keyDecoder: string;
  readonly valueDecoder: string;
};

export type Selection = {
  readonly client: Client;
  readonly topic: MetadataResponseTopic;
  readonly bounds: LogBounds;
  /** The offset at which reading begins in each selected partition. */
  readonly begin: ReadonlyMap<number, number>;
  /** The selected partitions that have no leader. They are not in `begin`. */
  readonly offline: readonly number[];
  readonly matches: Matches;
  readonly schemas: RecordSchemas;
  readonly decoders: Decoders;
};

const RECORDS_MAX = 500;
const RECORDS_DEFAULT = 50;

/** Parses the fields of a `RecordRequest`, which are query parameters or the members of a JSON body. */
export function parseRecordQuery(fields: Readonly<Record<string, unknown>>): RecordQuery {
  const number = (name: string): number | null => {
    const value = fields[name];
    if (value === undefined) return null;
    return typeof value === 'number' ? integerOf(name, value) : integerParam(name, value);
  };
  const text = (name: string): string | undefined => {
    const value = fields[name];
    if (value === undefined || typeof value === 'string' || Array.isArray(value)) {
      return stringParam(name, value);
    }
    throw new BadRequestError(`${name} must be a string, not ${JSON.stringify(value)}`);
  };
  const topic = text('topic');
  if (topic === undefined) throw new BadRequestError('the parameter topic is required');
  const direction = text('direction') ?? 'older';
  if (direction !== 'older' && direction !== 'newer') {
    throw new BadRequestError(`direction must be older or newer, not ${direction}`);
  }
  return {
    topic,
    isForward: direction === 'newer',
    partition: number('partition'),
    cursor: text('cursor') ?? null,
    offset: number('offset'),
    timestampMs: number('time'),
    search: text('search') ?? '',
    filter: text('filter') ?? '',
    limit: Math.min(RECORDS_MAX, Math.max(1, number('limit') ?? RECORDS_DEFAULT)),
    keyDecoder: text('keyDecoder') ?? '',
    valueDecoder: text('valueDecoder') ?? '',
  };
}

/**
 * Resolves a query against the current log of its topic. `client` is the Kafka client that will fetch the records.
 * Unless `skipsOffline` is set, a partition without a leader is an error.
 */
export async function select(
  own: UserClient,
  client: Client,
  query: RecordQuery,
  { skipsOffline = false }: { readonly skipsOffline?: boolean } = {},
): Promise<Selection> {
  const matches = matchesOf(query);
  const admin = new Admin(client);
  const topic = await findTopic(admin, query.topic);
  const selected = topic.partitions.filter(
    (it) => it.partitionIndex === (query.partition ?? it.partitionIndex),
  );
  if (selected.length === 0) {
    throw new BadRequestError(`${query.topic} has no partition ${query.partition}`);
  }
  const offline = selected.filter((it) => it.leaderId < 0).map((it) => it.partitionIndex);
  const partitions = selected.filter((it) => it.leaderId >= 0).map((it) => it.partitionIndex);
  if (offline.length > 0 && (!skipsOffline || partitions.length === 0)) {
    throw new BadRequestError(`${query.topic}-${offline[0]} is offline: it has no leader`);
  }
  const decoders = {
    key: await openDecoder(query.keyDecoder, () => own.readSchemas()),
    value: await openDecoder(query.valueDecoder, () => own.readSchemas()),
  };
  const bounds = await admin.offsets.bounds(topic, partitions);
  const begin = await beginOf(client, topic, query, bounds);
  const schemas = own.schemasFor(client);
  return { client, topic, bounds, begin, offline, matches, schemas, decoders };
}

async function beginOf(
  client: Client,
  topic: MetadataResponseTopic,
  { isForward, cursor, offset, timestampMs }: RecordQuery,
  { start, end }: LogBounds,
): Promise<Map<number, number>> {
  const given = cursor === null ? null : parseCursor(cursor);
  const partitions = [...start.keys()].sort((a, b) => a - b);
  const times =
    timestampMs === null ? null : await fetchOffsets(client, topic, partitions, timestampMs, false);
  return new Map(
    partitions.map((partition) => {
      const [first, next] = [start.get(partition)!, end.get(partition)!];
      const time = times?.get(partition);
      // -1 means that the partition has no record at or after that time.
      const since = time === -1 ? next : time;
      const asked = given?.get(partition) ?? offset ?? since ?? (isForward ? first : next);
      return [partition, Math.min(Math.max(asked, first), next)];
    }),
  );
}

export function parseCursor(text: Cursor): Map<number, number> {
  const pairs = text.split(',').map((pair) => /^(\d{1,9}):(\d{1,15})$/.exec(pair));
  if (pairs.includes(null)) {
    throw new BadRequestError(
      `invalid cursor "${text.slice(0, 100)}": expected partition:offset pairs, such as 0:120,1:55`,
    );
  }
  return new Map(pairs.map((pair) => [Number(pair![1]), Number(pair![2])]));
}

export function cursorOf(offsets: ReadonlyMap<number, number>): Cursor {
  return [...offsets].map(([partition, offset]) => `${partition}:${offset}`).join(',');
}
