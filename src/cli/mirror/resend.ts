/** `odradek resend`: selects records by offsets, time, key or content, and sends them to another topic of the same cluster. */
import { UserError } from '../../base/user-error.ts';
import { formatCount } from '../../broker/core/why/formatting.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import {
  findTargets,
  type ResendSource,
  resendRecords,
  type Survey,
  surveyRecords,
} from '../../client/copy/resend.ts';
import { findRanges } from '../../client/copy/topic-ranges.ts';
import { EARLIEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { type OutputOptions, printableText, printJson, printLine, printNote } from '../output.ts';
import { Progress } from '../progress.ts';
import { keyFilter } from '../records/key-filter.ts';
import type { Encoding } from '../records/record-text.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { parseDuration, parseSince } from '../times.ts';

type ResendOptions = OutputOptions &
  RegistryOptions & {
    readonly to?: string;
    readonly toOriginal?: boolean;
    readonly originalHeader?: string;
    readonly where?: string;
    readonly schema?: boolean;
    readonly partition: readonly number[];
    readonly offset: readonly string[];
    readonly since?: string;
    readonly until?: string;
    readonly key?: string;
    readonly encoding: Encoding;
    readonly wait: string;
    readonly dryRun?: boolean;
  };

/** An item of `--offset`. `isFound` is set when a committed record lies in it. */
type Span = {
  readonly text: string;
  readonly start: number;
  readonly end: number;
  isFound: boolean;
};

const TARGET_HINT = 'name the target with --to TOPIC';
const ORIGIN_HINT = `${TARGET_HINT}, or its header with --original-header NAME`;

export async function resend(client: Client, topic: string, options: ResendOptions): Promise<void> {
  const { to = null, toOriginal = options.originalHeader !== undefined, dryRun = false } = options;
  if (options.schema && options.where === undefined)
    throw new UserError('--schema requires --where');
  if (options.registry !== undefined && !options.schema)
    throw new UserError('--registry requires --schema');
  const spans = options.offset.flatMap((it) => it.split(',')).map(parseSpan);
  const source = await sourceOf(client, topic, spans, options);
  const survey = await surveyRecords(client, source);
  const missing = spans.find((it) => !it.isFound);
  if (missing !== undefined)
    throw new UserError(`--offset ${missing.text} selects no committed record of ${topic}`);
  if (to === null && !toOriginal) throw new UserError(targetAdvice(survey));
  const targets = await findTargets(
    client,
    survey,
    to,
    survey.withoutOrigin === null ? TARGET_HINT : ORIGIN_HINT,
  );
  if (survey.abortedCount > 0)
    printNote(`skipped ${formatCount(survey.abortedCount, 'aborted record')}`);
  const progress = new Progress(false);
  const onProgress = (sent: number): void =>
    progress.update(() => `${sent} of ${survey.count} records`);
  const count = dryRun
    ? survey.count
    : await resendRecords(client, source, targets, onProgress).finally(() => progress.clear());
  const names = [...targets.partitionCounts.keys()];
  if (options.json) printJson({ topic, to: names, count, dryRun });
  else if (count === 0) printLine(`no record of ${topic} is selected`);
  else
    printLine(
      `${dryRun ? 'would send' : 'sent'} ${formatCount(count, 'record')} of ${topic} to ${names.join(', ')}`,
    );
}

function targetAdvice({ countByOrigin, withoutOrigin }: Survey): string {
  const origins = [...countByOrigin]
    .slice(0, 10)
    .map(([name, count]) => `${formatCount(count, 'record')} back to ${printableText(name)}`);
  const other =
    withoutOrigin === null && origins.length > 0
      ? `, or add --to-original to send ${origins.join(', ')}`
      : '';
  return TARGET_HINT + other;
}

function parseSpan(text: string): Span {
  const [, first, last = first] = /^(\d{1,15})(?:-(\d{0,15}))?$/.exec(text.trim()) ?? [];
  const [start, end] = [Number(first), last === '' ? Infinity : Number(last) + 1];
  if (start < end) return { text, start, end, isFound: false };
  throw new UserError(`invalid --offset "${text}": expected 7, 7-12 or 7-`);
}

async function sourceOf(
  client: Client,
  name: string,
  spans: readonly Span[],
  options: ResendOptions,
): Promise<ResendSource> {
  const { since, until, key, encoding } = options;
  const nowMs = Date.now();
  const sinceMs = since === undefined ? -Infinity : parseSince(since, nowMs);
  const untilMs = until === undefined ? Infinity : parseSince(until, nowMs);
  if (untilMs <= sinceMs) throw new UserError('--until must be later than --since');
  const hasKey = key === undefined ? () => true : keyFilter(key, encoding, undefined);
  const where =
    options.where === undefined
      ? null
      : await (await import('../records/where-filter.ts')).whereFilter(options.where, options);
  const topic = (await new Admin(client).topics.allWithLeaders([name]))[0]!;
  const partitions = partitionsOf(name, topic.partitions.length, options);
  const end = spans.length === 0 ? Infinity : Math.max(...spans.map((it) => it.end));
  const startMs = since === undefined ? EARLIEST_TIMESTAMP : sinceMs;
  const { ranges, heldBack } = await findRanges(
    client,
    topic,
    startMs,
    parseDuration(options.wait),
    printNote,
    partitions,
    end,
  );
  const start = spans.length === 0 ? 0 : Math.min(...spans.map((it) => it.start));
  if (heldBack !== null)
    throw new UserError(
      `nothing was sent, because ${heldBack}: try again later, or with a longer --wait`,
    );
  const isSelected = (record: FetchedRecord): boolean => {
    const { offset, timestamp } = record;
    const around = spans.filter((it) => offset >= it.start && offset < it.end);
    for (const span of around) span.isFound = true;
    return (
      (spans.length === 0 || around.length > 0) &&
      timestamp >= sinceMs &&
      timestamp < untilMs &&
      hasKey(record) &&
      where?.matches(record) !== false
    );
  };
  return {
    topic,
    ranges: ranges.map((it) => ({
      ...it,
      start: Math.max(it.start, start),
    })),
    originalHeader: options.originalHeader,
    async select(records) {
      await where?.prepare(records);
      return records.filter(isSelected);
    },
  };
}

function partitionsOf(
  topic: string,
  count: number,
  { partition: given, offset }: ResendOptions,
): number[] {
  const missing = given.find((it) => it >= count);
  if (missing !== undefined)
    throw new UserError(
      `${topic}: partition ${missing} does not exist: the last partition is ${count - 1}`,
    );
  const partitions = [...(given.length > 0 ? new Set(given) : Array(count).keys())];
  if (offset.length > 0 && partitions.length > 1)
    throw new UserError(
      '--offset needs one --partition, because each partition has its own offsets',
    );
  return partitions;
}
