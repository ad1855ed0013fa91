/** `rpk topic consume`, whose defaults, offsets and formats differ from those of `odradek consume`. */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { parseWholeNumber } from '../key-values.ts';
import { consume } from '../records/consume-loop.ts';
import { notingBinary, type RecordPrinter } from '../records/record-printer.ts';
import { recordFormatter, toByteText, withEscapes } from '../records/record-text.ts';
import { topicPattern } from '../topic-selection.ts';
import { useSuggestingClient } from '../use-client.ts';
import { kcatFormat, parseOffsets } from './rpk-values.ts';

export async function consumeAsRpk(topics: string[], options: OptionValues): Promise<void> {
  const { group = null, partitions, regex, offset = 'start', format = 'json' } = options;
  const num = parseWholeNumber(options['num'] ?? '0', '--num', 0);
  if (group !== null && partitions !== undefined) {
    throw new UserError(
      '--partitions cannot be combined with --group: the group assigns the partitions',
    );
  }
  const plan = {
    // rpk's expressions may match any part of a name.
    topics: regex
      ? { names: [], patterns: topics.map((it) => topicPattern(`.*(?:${it}).*`)) }
      : { names: topics, patterns: [] },
    waitsForTopics: false,
    partitions:
      (partitions as string | undefined)
        ?.split(',')
        .map((it) => parseWholeNumber(it, '--partitions', 0)) ?? null,
    ...parseOffsets(offset),
    group,
    maxRecords: num === 0 ? Infinity : num,
    idleMsMax: Infinity,
    isCommittedOnly: options['readCommitted'] === true,
    print:
      format === 'json'
        ? notingBinary(jsonPrinter(options), 'odradek consume --json keeps them')
        : recordFormatter(withEscapes(toByteText(kcatFormat(format))), 'utf8'),
  };
  await useSuggestingClient(options, async (client) => {
    await consume(client, plan);
  });
}

/** As in rpk, an empty key, value or list of headers is omitted. */
function jsonPrinter({ prettyPrint = true, metaOnly }: OptionValues): RecordPrinter {
  return ({ topic, key, value, headers, timestamp, partition, offset }) => {
    const shown = headers.map((it) => ({ key: it.key, value: it.value?.toString() ?? '' }));
    const record = {
      topic,
      key: key?.toString() || undefined,
      ...(metaOnly
        ? { value_size: value?.length ?? 0 }
        : { value: value?.toString() || undefined }),
      headers: shown.length === 0 ? undefined : shown,
      timestamp,
      partition,
      offset,
    };
    return toByteText(`${JSON.stringify(record, null, prettyPrint ? 2 : 0)}\n`);
  };
}
