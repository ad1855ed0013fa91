/** `rpk topic consume`, whose defaults, offsets and formats differ from those of `odradek consume`. */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { PartitionWithLeader } from '../../client/partition-offsets.ts';
import { type ConsumePlan, consume } from '../records/consume-loop.ts';
import { type Bounds, findBounds } from '../records/consume-start.ts';
import { notingBinary, type RecordPrinter } from '../records/record-printer.ts';
import { recordFormatter, toByteText } from '../records/record-text.ts';
import { parseDuration } from '../times.ts';
import { topicPattern } from '../topic-selection.ts';
import { useSuggestingClient } from '../use-client.ts';
import { type OffsetRange, type Place, parseOffsets } from './rpk-offsets.ts';
import { kcatFormat, parseInteger, unescaped } from './rpk-values.ts';

/** Go's JSON encoder escapes these characters. */
const HTML_CHARACTER = /[<>&\u2028\u2029]/g;

export async function consumeAsRpk(topics: string[], options: OptionValues): Promise<void> {
  const { regex, offset = 'start', format = 'json', balancer = 'range' } = options;
  const group: string | null = options['group'] || null;
  const num = parseInteger(options['num'] ?? '0', '--num');
  const partitions = (options['partitions'] as string[])
    .flatMap((it) => it.split(','))
    .map((it) => parseInteger(it, '--partitions', 0));
  if (group !== null && partitions.length > 0) {
    throw new UserError(
      '--partitions cannot be combined with --group: the group assigns the partitions',
    );
  }
  if (balancer !== 'range') {
    throw new UserError(
      `--balancer ${balancer} is not supported: use range. For a broker's address, use --brokers`,
    );
  }
  const range = parseOffsets(offset, Date.now());
  const isCommittedOnly = options['readCommitted'] === true;
  const plan = {
    // rpk's expressions may match any part of a name.
    topics: regex
      ? { names: [], patterns: topics.map((it) => topicPattern(`.*(?:${it}).*`)) }
      : { names: topics, patterns: [] },
    waitsForTopics: false,
    partitions: partitions.length === 0 ? null : [...new Set(partitions)],
    start: { kind: 'earliest' } as const,
    endsAtEnd: range.to !== null,
    group,
    maxRecords: num > 0 ? num : Infinity,
    idleMsMax: Infinity,
    isCommittedOnly,
    fetchLimits: parseFetchLimits(options),
    print:
      format === 'json'
        ? notingBinary(jsonPrinter(options), 'odradek consume --json keeps them')
        : recordFormatter(unescaped(kcatFormat(format)), 'utf8'),
  };
  await useSuggestingClient(options, async (client) => {
    // For a range with an end, rpk lists the high watermarks even with `--read-committed`.
    const isStable = isCommittedOnly && range.to === null;
    await consume(client, { ...plan, findBounds: (it) => boundsOf(client, it, range, isStable) });
  });
}

function parseFetchLimits(options: OptionValues): NonNullable<ConsumePlan['fetchLimits']> {
  const { fetchMaxWait, fetchMaxBytes, fetchMaxPartitionBytes } = options;
  const waitMs = parseDuration(fetchMaxWait ?? '5s');
  if (waitMs < 10)
    throw new UserError(`--fetch-max-wait must be at least 10ms, got ${fetchMaxWait}`);
  return {
    maxWaitMs: waitMs,
    ...(fetchMaxBytes !== undefined && {
      maxBytes: parseInteger(fetchMaxBytes, '--fetch-max-bytes', 1),
    }),
    ...(fetchMaxPartitionBytes !== undefined && {
      partitionMaxBytes: parseInteger(fetchMaxPartitionBytes, '--fetch-max-partition-bytes', 1),
    }),
  };
}

/** As in rpk, a place outside a log stands for the nearer end of that log. */
async function boundsOf(
  client: Client,
  partitions: readonly PartitionWithLeader[],
  { from, to }: OffsetRange,
  isStable: boolean,
): Promise<Map<string, Bounds>> {
  const logs = await findBounds(client, partitions, { kind: 'earliest' }, isStable);
  const offsetsAt = async (place: Place): Promise<Map<string, number>> => {
    if (place.kind === 'time') {
      const found = await findBounds(client, partitions, place, isStable);
      return new Map([...found].map(([name, { start }]) => [name, start]));
    }
    return new Map(
      [...logs].map(([name, log]) => {
        const offset = place.kind === 'offset' ? place.offset : log[place.kind] + place.shift;
        return [name, Math.max(log.start, Math.min(offset, log.end))];
      }),
    );
  };
  const starts = await offsetsAt(from);
  const ends = await offsetsAt(to ?? { kind: 'end', shift: 0 });
  return new Map(
    [...starts].flatMap(([name, start]) =>
      ends.has(name) ? [[name, { start, end: ends.get(name)! }]] : [],
    ),
  );
}

/** As in rpk, a null value is omitted, and so is an empty key or list of headers. */
function jsonPrinter({ prettyPrint = true, metaOnly }: OptionValues): RecordPrinter {
  return ({ topic, key, value, headers, timestamp, partition, offset }) => {
    const shown = headers.map((it) => ({ key: it.key, value: it.value?.toString() ?? '' }));
    const record = {
      topic,
      key: key?.toString() || undefined,
      ...(metaOnly ? { value_size: value?.length ?? 0 } : { value: value?.toString() }),
      headers: shown.length === 0 ? undefined : shown,
      timestamp,
      partition,
      offset,
    };
    const json = JSON.stringify(record, null, prettyPrint ? 2 : 0).replace(
      HTML_CHARACTER,
      (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
    return toByteText(`${json}\n`);
  };
}
