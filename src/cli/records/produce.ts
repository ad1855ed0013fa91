/** `odradek produce`: produces records from the arguments, from a file, or from the lines of standard input. */

import { statSync } from 'node:fs';
import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { RetentionGuard } from '../../client/copy/retention-guard.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { ProducerOptions, ProducerRecord } from '../../client/producer/producer-types.ts';
import type { CsvOptions } from '../../csv/csv-table.ts';
import { DATA_FILE_BYTES_MAX, readUserFile, readUserText } from '../../platform/files/user-file.ts';
import { nowMs } from '../../platform/real-time.ts';
import { CompressionType, findCompressionType } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { RecordHeader } from '../../protocol/records/record-cursor.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import { clusterOptionsOf } from '../client-options.ts';
import { splitKeyValue } from '../key-values.ts';
import { suggestName } from '../name-suggestions.ts';
import { type OutputOptions, printJson, printNote } from '../output.ts';
import { type LineParser, produceInput, type WaitingLineParser } from './produce-input.ts';
import { type ParsedRecord, parseRecordJson } from './record-json.ts';
import { decodeBytes, decodeText, type Encoding, toByteText, withEscapes } from './record-text.ts';
import type { RecordEncoder, SchemaOptions } from './schema-encoder.ts';

export type ProduceOptions = OutputOptions &
  SchemaOptions &
  CsvOptions & {
    readonly key?: string | undefined;
    readonly keySeparator?: string | undefined;
    readonly header: readonly string[];
    readonly partition?: number | undefined;
    readonly timestamp?: number | undefined;
    readonly compression: string;
    readonly acks: string;
    readonly encoding: Encoding;
    readonly isEncodingGiven?: boolean | undefined;
    /** The text that is produced as a null value. */
    readonly nullValue?: string | undefined;
    /** A file whose whole content is produced as one value. */
    readonly file?: string | undefined;
    readonly jsonInput?: boolean | undefined;
    readonly repartition?: boolean | undefined;
    readonly csv?: boolean | undefined;
    /** Whether keys and values are JSON that is encoded with the topic's registered schemas. */
    readonly schema?: boolean | undefined;
    readonly allowExpiry?: boolean | undefined;
    readonly quiet?: boolean | undefined;
  };

type Target = Pick<RetentionGuard, 'admit'> & {
  /** Creates the topic if it is missing. It must precede `admit`. */
  open(): Promise<Producer>;
};

const TIMEOUT_MS = 30_000;
/** How many bytes of an invalid line its error message shows. */
const SHOWN_BYTES = 100;
const OPEN_BRACE = 0x7b;

export async function produceRecords(
  client: Client,
  topicName: string,
  values: readonly string[],
  options: ProduceOptions,
): Promise<void> {
  checkOptions(topicName, values, options);
  checkCsvOptions(options);
  const producerOptions = {
    acks: parseAcks(options.acks),
    compressionType: parseCompression(options.compression),
    timeoutMs: TIMEOUT_MS,
  };
  const target = newTarget(client, topicName, producerOptions, options);
  const producer = await (options.csv === true
    ? appendRows(client, topicName, values, options, target)
    : appendValues(topicName, values, options, target));
  await producer.flush();
  report(producer, topicName, options);
}

function newTarget(
  client: Client,
  name: string,
  producerOptions: ProducerOptions,
  options: ProduceOptions,
): Target {
  const startMs = Date.now();
  const note = options.quiet === true ? () => {} : printNote;
  let guard: RetentionGuard | null = null;
  return {
    async open() {
      const { topics } = await client.fetchMetadata([name]);
      const isNew = topics[0]?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      // The name of a new topic may be misspelled.
      const suggestion = isNew && !options.quiet ? await suggestName(client, 'topic', name) : '';
      const producer = await openProducer(client, name, producerOptions);
      if (isNew) note(`created topic ${name}${suggestion}`);
      const topic = { name, isNew, note, clusterOptions: clusterOptionsOf(options) };
      if (options.allowExpiry !== true) guard = new RetentionGuard(client, topic, startMs);
      return producer;
    },
    admit: (timestampMs) => guard?.admit(timestampMs),
  };
}

/** With `--csv`, the values are the names of files. */
async function appendRows(
  client: Client,
  topic: string,
  paths: readonly string[],
  options: ProduceOptions,
  target: Target,
): Promise<Producer> {
  // Without this check, the command would wait for standard input and produce it to a topic named after the file.
  if (
    paths.length === 0 &&
    options.file === undefined &&
    /\.[ct]sv$/i.test(topic) &&
    isFile(topic)
  ) {
    throw new UserError(`the topic is missing: use odradek produce TOPIC --csv ${topic}`);
  }
  const { produceCsv } = await import('./produce-csv.ts');
  const { loadTopicRules } = await import('../../csv/topic-rules.ts');
  const encoder = await loadEncoder(topic, { ...options, view: 'natural' });
  const common = recordOf(options);
  return produceCsv(options.file === undefined ? paths : [options.file], options, {
    topic,
    recordOf(key, value) {
      const timestampMs = options.timestamp ?? Date.now();
      const record = { ...common, key: key === undefined ? common.key : key, value, timestampMs };
      return encoder?.encode(record) ?? record;
    },
    types: encoder,
    async openProducer() {
      const producer = await target.open();
      await target.admit(common.timestampMs);
      return producer;
    },
    loadRules: () => loadTopicRules(client, topic, parseCompression(options.compression)),
  });
}

async function appendValues(
  topicName: string,
  values: readonly string[],
  options: ProduceOptions,
  target: Target,
): Promise<Producer> {
  const file = options.file === undefined ? null : readValue(options.file, options);
  warnOfFileName(values);
  const encoder = await loadEncoder(topicName, options);
  const parseLine = encoder === null ? lineParser(options) : encodingParser(options, encoder);
  let lastPartition = 0;
  const parse: WaitingLineParser = (line, lineNumber) => {
    const record = parseLine(line, lineNumber);
    lastPartition = record?.partition ?? 0;
    return record && (target.admit(record.timestampMs)?.then(() => record) ?? record);
  };
  const producer = await target.open();
  if (file !== null) {
    const record = { ...recordOf(options), value: file };
    await target.admit(record.timestampMs);
    producer.append(topicName, encoder?.encode(record) ?? record);
  } else if (values.length > 0) {
    const records = values.flatMap((value) => parseLine(Buffer.from(value), 0) ?? []);
    for (const { timestampMs } of records) await target.admit(timestampMs);
    for (const record of records) producer.append(topicName, record);
  } else {
    if (process.stdin.isTTY) printNote('enter one record per line; end with Ctrl-D');
    const isJson = options.jsonInput === true || options.schema === true;
    const { partitions } = await producer.loadTopic(topicName);
    await produceInput(producer, topicName, parse, isJson, () => {
      report(producer, topicName, options);
      if (options.partition === undefined && lastPartition >= partitions.length)
        printNote(
          `odradek: ${topicName} has fewer partitions than the input: use a topic with more, or add --repartition`,
        );
    });
  }
  return producer;
}

function warnOfFileName(values: readonly string[]): void {
  const name = values.find(isFile);
  if (name === undefined) return;
  const remedy = /\.[ct]sv$/i.test(name)
    ? 'add --csv to produce its rows'
    : `use --file, or < ${name} for its lines`;
  printNote(
    `odradek: warning: the value is the text "${name}", not the content of that file: ${remedy}`,
  );
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function checkCsvOptions(options: ProduceOptions): void {
  const given = (...names: readonly (keyof ProduceOptions)[]): string | undefined =>
    names
      .find((name) => [options[name] ?? []].flat().length > 0)
      ?.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  if (options.csv !== true) {
    const idle = given(
      'keyColumn',
      'textColumn',
      'skipColumn',
      'delimiter',
      'charset',
      'headerLine',
      'decimal',
      'dateOrder',
      'timeZone',
    );
    if (idle !== undefined) throw new UserError(`--${idle} requires --csv`);
    return;
  }
  const conflict =
    options.encoding === 'utf8' ? given('jsonInput', 'keySeparator', 'view') : 'encoding';
  if (conflict !== undefined) throw new UserError(`--csv cannot be combined with --${conflict}`);
  if (options.key !== undefined && given('keyColumn') !== undefined) {
    throw new UserError('specify either --key or --key-column, not both');
  }
}

function checkOptions(topic: string, values: readonly string[], options: ProduceOptions): void {
  const { file, jsonInput, keySeparator, key, nullValue, schema, registry, encoding } = options;
  const { message, keyMessage } = options;
  const refuse = (why: string): never => {
    throw new UserError(why);
  };
  if (file !== undefined && values.length > 0) refuse('specify either values or --file, not both');
  if (file !== undefined && jsonInput === true)
    refuse('--file cannot be combined with --json-input');
  if (file !== undefined && keySeparator !== undefined)
    refuse('--file cannot be combined with --key-separator: use --key');
  if (jsonInput === true && keySeparator !== undefined)
    refuse('--json-input cannot be combined with --key-separator: use the "key" field');
  if (jsonInput === true && nullValue !== undefined)
    refuse('--json-input cannot be combined with --null-value: use "value": null');
  if (options.repartition === true && (jsonInput !== true || options.partition !== undefined))
    refuse('--repartition requires --json-input, and cannot be combined with --partition');
  if (schema !== true && registry !== undefined) refuse('--registry requires --schema');
  if (schema !== true && options.view !== undefined) refuse('--view requires --schema');
  if (schema !== true && options.timeZone !== undefined) refuse('--time-zone requires --schema');
  const schemaFile = values.find((it) => /\.(?:avsc|proto)$/.test(it));
  if (schema === true && schemaFile !== undefined && isFile(schemaFile)) {
    refuse(
      `--schema takes no file: run "odradek schemas register ${topicSubject(topic, 'value')} ${schemaFile}", ` +
        'and then this command without that file',
    );
  }
  if (schema !== true && (message ?? keyMessage) !== undefined) {
    refuse('--message and --key-message require --schema');
  }
  if (schema === true && encoding !== 'utf8')
    refuse('--encoding cannot be combined with --schema, which reads JSON');
  if (keySeparator === '') refuse('--key-separator must not be empty');
  if (keySeparator !== undefined && key !== undefined) {
    refuse('specify either --key or --key-separator, not both');
  }
}

/** Reads the value of `--file`. With `--schema` the file is JSON text and is converted to UTF-8. */
function readValue(path: string, { schema }: ProduceOptions): Buffer {
  const bytesMax = DATA_FILE_BYTES_MAX;
  return schema === true
    ? Buffer.from(readUserText(path, { bytesMax }))
    : readUserFile(path, bytesMax);
}

async function loadEncoder(
  topicName: string,
  options: ProduceOptions,
): Promise<RecordEncoder | null> {
  if (options.schema !== true) return null;
  const { openRecordEncoder } = await import('./schema-encoder.ts');
  return openRecordEncoder(topicName, options);
}

/** Returns a parser that encodes each record with its schema. It skips blank lines, unless `--null-value` is empty. */
function encodingParser(options: ProduceOptions, { encode, keyType }: RecordEncoder): LineParser {
  const parse = lineParser(options, keyType === null ? ['value'] : ['key', 'value']);
  return (line, lineNumber) => {
    const isBlank =
      lineNumber > 0 && line[0] !== OPEN_BRACE && line.toString('latin1').trim() === '';
    if (isBlank && options.nullValue !== '') return null;
    const record = parse(line, lineNumber);
    return record === null ? null : encode(record);
  };
}

/** @param encodedParts The parts of a record that a schema encodes afterwards. */
function lineParser(options: ProduceOptions, encodedParts: readonly string[] = []): LineParser {
  const common = recordOf(options);
  const now = (): number => options.timestamp ?? Date.now();
  if (options.jsonInput === true) {
    const warned = new Set<string>();
    const { encoding, isEncodingGiven } = options;
    let currentLine = 0;
    const warn = (warning: string): void => {
      if (warned.has(warning)) return;
      warned.add(warning);
      printNote(
        `odradek: warning: ${currentLine > 0 ? `from line ${currentLine} on, ` : ''}${warning}`,
      );
    };
    return (line, lineNumber) => {
      currentLine = lineNumber;
      const defaults = { key: common.key, timestampMs: now() };
      const record = parseRecordJson(line, encoding, defaults, { isEncodingGiven, warn });
      if (record === null) return null;
      if (record.transaction === 'aborted') {
        warn('aborted records are skipped: remove their field "transaction" to produce them');
        return null;
      }
      checkImport(record, encodedParts);
      return {
        key: record.key,
        value: record.value,
        headers:
          common.headers.length === 0 ? record.headers : [...record.headers, ...common.headers],
        timestampMs: record.timestampMs,
        partition: options.repartition === true ? null : (common.partition ?? record.partition),
      };
    };
  }
  const nullValue = options.nullValue === undefined ? null : Buffer.from(options.nullValue);
  const toValue = (bytes: Buffer): Buffer | null =>
    nullValue?.equals(bytes) === true ? null : decodeBytes(bytes, options.encoding);
  if (options.keySeparator === undefined) {
    return (line) => ({ ...common, value: toValue(line), timestampMs: now() });
  }
  const separator = Buffer.from(withEscapes(toByteText(options.keySeparator)), 'latin1');
  return (line) => {
    const end = line.indexOf(separator);
    if (end < 0)
      throw new UserError(
        `no key separator in ${line.toString('utf8', 0, SHOWN_BYTES) || 'an empty line'}`,
      );
    const key = decodeBytes(line.subarray(0, end), options.encoding);
    const value = toValue(line.subarray(end + separator.length));
    return { ...common, key, value, timestampMs: now() };
  };
}

/** Throws if the produced record could differ from the one that was exported. */
function checkImport(
  { transaction, decoded }: ParsedRecord,
  encodedParts: readonly string[],
): void {
  if (transaction === 'undecided')
    throw new UserError(
      "the record's transaction was open during the export, and may have aborted: " +
        'export it again, or remove the field "transaction" to produce it',
    );
  const part = decoded?.find((it) => !encodedParts.includes(it));
  if (part === undefined) return;
  const remedy = encodedParts.length === 0 ? 'add --schema' : `register a ${part} schema`;
  throw new UserError(
    `the ${part} was decoded for the export: export it without decoding, ${remedy}, ` +
      'or remove the field "decoded" to produce it as text',
  );
}

/** Returns a record with the key, headers, timestamp and partition that the options set for all records. */
function recordOf(options: ProduceOptions): ProducerRecord {
  return {
    key: options.key === undefined ? null : decodeText(options.key, options.encoding),
    value: null,
    headers: headersOf(options),
    timestampMs: options.timestamp ?? Date.now(),
    partition: options.partition ?? null,
  };
}

function headersOf(options: ProduceOptions): RecordHeader[] {
  return options.header.map((text) => {
    const [key, value] = splitKeyValue(text);
    return { key, value: decodeText(value, options.encoding) };
  });
}

export function parseAcks(text: string): -1 | 0 | 1 {
  switch (text) {
    case 'all':
    case '-1':
      return -1;
    case '0':
      return 0;
    case '1':
      return 1;
    default:
      throw new UserError(`acks must be all, 1 or 0, got ${text}`);
  }
}

function parseCompression(name: string): CompressionType {
  const type = findCompressionType(name);
  if (type === undefined) {
    const known = Object.keys(CompressionType).join(', ').toLowerCase();
    throw new UserError(`--compression must be one of ${known}, got ${name}`);
  }
  return type;
}

/** Returns a producer that has loaded the topic, and that sends a batch only when it is full or flushed. */
export async function openProducer(
  client: Client,
  topicName: string,
  options: ProducerOptions,
): Promise<Producer> {
  const producer = new Producer(client, { ...options, lingerMs: Infinity, onTrouble: noteRetry });
  producer.setTopic(await openTopic(client, topicName));
  return producer;
}

/** Creates a missing topic, and waits for it as long as the producer waits for a leader. */
async function openTopic(client: Client, name: string): Promise<MetadataResponseTopic> {
  const endMs = nowMs() + TIMEOUT_MS;
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await client.openTopic(name);
    } catch (error) {
      const isTransient = error instanceof UnavailableError && !isPermanent(error);
      if (!isTransient || nowMs() >= endMs) throw error;
      if (isFirst) noteRetry(error);
    }
  }
}

/**
 * Returns true if an error from loading the topic should not be retried. Either no broker has responded, so the address
 * may be wrong, or the topic does not exist and automatic topic creation is off.
 */
function isPermanent({ code }: UnavailableError): boolean {
  return code === null || code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Prints the error that the producer is retrying, so that the user knows the cause of the delay. */
function noteRetry({ message }: Error): void {
  printNote(`retrying: ${message}`);
}

function report(producer: Producer, topic: string, options: ProduceOptions): void {
  const delivered = [...producer.deliveries(topic)].sort(([a], [b]) => a - b);
  if (options.json) {
    printJson(
      delivered.map(([partition, { count, firstOffset, lastOffset }]) => ({
        topic,
        partition,
        count,
        firstOffset,
        lastOffset,
      })),
    );
    return;
  }
  if (options.quiet === true) return;
  for (const [partition, { count, firstOffset, lastOffset }] of delivered) {
    const offsets =
      firstOffset < 0
        ? ''
        : firstOffset === lastOffset
          ? ` at offset ${firstOffset}`
          : `, offsets ${firstOffset} to ${lastOffset}`;
    printNote(`${countText(count, 'record')} to ${topic}-${partition}${offsets}`);
  }
}
