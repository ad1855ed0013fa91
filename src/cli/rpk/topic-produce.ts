/** `rpk topic produce`, whose defaults, formats and output differ from those of `odradek produce`. */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { AcknowledgedBatch, ProducerRecord } from '../../client/producer/producer-types.ts';
import { findCompressionType } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { RecordCursor } from '../../protocol/records/record-cursor.ts';
import { printNote } from '../output.ts';
import { openProducer, parseAcks } from '../records/produce.ts';
import { produceInput } from '../records/produce-input.ts';
import { type ByteText, recordFormatter } from '../records/record-text.ts';
import { useSuggestingClient } from '../use-client.ts';
import { kcatFormat, keySeparatorOf, parseInteger, parsePairs, unescaped } from './rpk-values.ts';

const OUTPUT_FORMAT = 'Produced to partition %p at offset %o with timestamp %d.\n';

export async function produceAsRpk([topic = '']: string[], options: OptionValues): Promise<void> {
  const { compression = 'snappy', outputFormat = OUTPUT_FORMAT } = options;
  const compressionType = findCompressionType(compression);
  if (compressionType === undefined)
    throw new UserError(`invalid compression codec "${compression}"`);
  const acks = parseAcks(options['acks'] ?? '-1');
  const partition = parseInteger(options['partition'] ?? '-1', '--partition');
  const parse = lineParser(options, partition < 0 ? null : partition);
  const format = recordFormatter(unescaped(kcatFormat(outputFormat, '--output-format')), 'utf8');
  await useSuggestingClient(options, async (client) => {
    if (!options['allowAutoTopicCreation']) await requireTopic(client, topic);
    const producer = await openProducer(client, topic, {
      acks,
      compressionType,
      onAcknowledged: (batch) => printBatch(topic, batch, format),
    });
    const { length } = (await producer.loadTopic(topic)).partitions;
    if (partition >= length)
      throw new UserError(`partition ${partition} does not exist: the last is ${length - 1}`);
    if (process.stdin.isTTY) printNote('enter one record per line; end with Ctrl-D');
    await produceInput(producer, topic, parse, false, () => {});
    await producer.flush();
  });
}

async function requireTopic(client: Client, topic: string): Promise<void> {
  const { topics } = await client.fetchMetadata([topic]);
  if (topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return;
  throw new UserError(
    `topic ${topic} does not exist (UNKNOWN_TOPIC_OR_PARTITION): create it, or add --allow-auto-topic-creation`,
  );
}

function lineParser(
  options: OptionValues,
  partition: number | null,
): (line: Buffer) => ProducerRecord {
  const text = keySeparatorOf(options['format'] ?? '%v\n');
  const separator = text === undefined ? null : Buffer.from(unescaped(text), 'latin1');
  const fixedKey = options['key'] ? Buffer.from(options['key']) : null;
  const headers = [...parsePairs(options['header'])].map(([key, value]) => {
    return { key, value: Buffer.from(value) };
  });
  return (line) => {
    const end = separator === null ? 0 : line.indexOf(separator);
    if (end < 0) throw new UserError('the key separator of --format is missing');
    const value = separator === null ? line : line.subarray(end + separator.length);
    return {
      key: separator === null ? fixedKey : line.subarray(0, end),
      value: value.length === 0 && options['tombstone'] ? null : value,
      headers,
      partition,
      timestampMs: Date.now(),
    };
  };
}

/** The record at a cursor. Most formats print neither its key nor its value, so these are read on demand. */
class CursorRecord {
  readonly topic: string;
  readonly partition: number;
  offset = 0;
  timestamp = 0;
  private readonly cursor: RecordCursor;

  constructor(cursor: RecordCursor, topic: string, partition: number) {
    this.cursor = cursor;
    this.topic = topic;
    this.partition = partition;
  }

  get key(): Buffer | null {
    return this.cursor.key();
  }

  get value(): Buffer | null {
    return this.cursor.value();
  }
}

/** Decodes the batch again, which costs less than to keep each record until its acknowledgement. */
function printBatch(
  topic: string,
  { partition, baseOffset, logAppendTimeMs, bytes }: AcknowledgedBatch,
  format: (record: FetchedRecord) => ByteText,
): void {
  const cursor = new RecordCursor();
  cursor.reset(bytes, 0);
  const record = new CursorRecord(cursor, topic, partition);
  let text = '';
  while (cursor.next()) {
    record.offset = baseOffset < 0 ? -1 : baseOffset + cursor.offset;
    record.timestamp = logAppendTimeMs < 0 ? cursor.timestamp : logAppendTimeMs;
    text += format(record as unknown as FetchedRecord);
  }
  if (text !== '') process.stdout.write(Buffer.from(text, 'latin1'));
}
