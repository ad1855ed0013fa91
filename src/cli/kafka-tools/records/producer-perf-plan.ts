/** Validates the options of kafka-producer-perf-test, and converts them to a plan. */

import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { Prng } from '../../../base/prng.ts';
import { UserError } from '../../../base/user-error.ts';
import type { ProducerOptions } from '../../../client/producer/producer-types.ts';
import { DATA_FILE_BYTES_MAX, readUserText } from '../../../platform/files/user-file.ts';
import type { ConnectionOptions } from '../../client-options.ts';
import { parseWholeNumber } from '../../key-values.ts';
import { printLine } from '../../output.ts';
import { readClientProperties } from '../client-properties.ts';
import { connectionOf, hasBootstrapServer } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { DELIVERY_CHECKS, deliveryOptions } from './producer-properties.ts';

export type ProducerPerfPlan = {
  readonly connection: ConnectionOptions;
  readonly producer: ProducerOptions;
  readonly topic: string;
  readonly recordCount: number;
  readonly warmupCount: number;
  /** The rate limit, or `Infinity`. */
  readonly recordsPerSecond: number;
  /** How long each transaction stays open. Null sends without transactions. */
  readonly transactionMs: number | null;
  readonly reportIntervalMs: number;
  keyOf(index: number): Buffer | null;
  payloadOf(index: number): Buffer;
};

/** The numeric properties, with the defaults of Kafka's producer, so that the figures of the two tools can be compared. */
const NUMBER_DEFAULTS = {
  'linger.ms': 5,
  'batch.size': 16_384,
  'buffer.memory': 33_554_432,
  'request.timeout.ms': 30_000,
  'transaction.timeout.ms': 60_000,
};

export const PERF_PROPERTIES: readonly string[] = [
  ...['bootstrap.servers', 'transactional.id'],
  ...Object.keys(DELIVERY_CHECKS),
  ...Object.keys(NUMBER_DEFAULTS),
];

const PAYLOAD_OPTIONS = ['record-size', 'payload-file', 'payload-monotonic'];
/** Random payloads are consecutive slices of this many random letters, so that a batch holds none twice. */
const LETTERS_BYTES = 4 * 1024 * 1024;
const RECORD_BYTES_MAX = 1024 * 1024 * 1024;

export function readProducerPerfPlan(options: ToolOptions): ProducerPerfPlan {
  const missing = ['topic', 'num-records', 'throughput'].find((name) => !options.has(name));
  if (missing !== undefined) throw new UsageError(`argument --${missing} is required`);
  const recordCount = positive(options, 'num-records')!;
  const warmupCount = Math.max(options.findNumber('warmup-records') ?? 0, 0);
  if (warmupCount >= recordCount) {
    throw new UsageError(
      'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
    );
  }
  const throughput = Number(options.find('throughput'));
  if (Number.isNaN(throughput) || throughput === 0) {
    throw new UsageError(
      `--throughput must be a number of records per second, or -1, got ${options.find('throughput')}`,
    );
  }
  const properties = readProperties(options);
  const transactionMs = positive(options, 'transaction-duration-ms');
  const transactionalId =
    options.find('transactional-id') ??
    properties.get('transactional.id') ??
    (transactionMs === undefined ? undefined : `performance-producer-${randomUUID()}`);
  const connection = connectionOf(options, options.find('user') ?? null);
  const prng = new Prng(options.findNumber('random-seed') ?? 0);
  return {
    connection: {
      ...connection,
      bootstrapServer: connection.bootstrapServer ?? properties.get('bootstrap.servers'),
    },
    producer: {
      ...producerOptions(properties),
      ...(transactionalId === undefined ? {} : { transactionalId }),
    },
    topic: options.find('topic')!,
    recordCount,
    warmupCount,
    recordsPerSecond: throughput < 0 ? Infinity : throughput,
    transactionMs: transactionalId === undefined ? null : (transactionMs ?? 3000),
    reportIntervalMs: positive(options, 'reporting-interval') ?? 5000,
    keyOf: keySource(options, prng),
    payloadOf: payloadSource(options, prng),
  };
}

function positive(options: ToolOptions, name: string): number | undefined {
  const value = options.findNumber(name);
  if (value !== undefined && value <= 0)
    throw new UsageError(`--${name} should be greater than zero.`);
  return value;
}

function readProperties(options: ToolOptions): Map<string, string> {
  const sources = ['command-property', 'producer-props', 'producer.config', 'command-config'];
  if (!hasBootstrapServer(options) && !sources.some((name) => options.has(name))) {
    throw new UsageError(
      `At least one of --bootstrap-server, --${sources.slice(0, -1).join(', --')} or --${sources.at(-1)} must be specified.`,
    );
  }
  const wholeNumber = (text: string): number => parseWholeNumber(text, 'the value', 0);
  return readClientProperties(options, {
    property: 'command-property',
    oldProperty: 'producer-props',
    config: 'command-config',
    oldConfig: 'producer.config',
    known: PERF_PROPERTIES,
    checks: {
      ...DELIVERY_CHECKS,
      ...Object.fromEntries(Object.keys(NUMBER_DEFAULTS).map((key) => [key, wholeNumber])),
    },
  });
}

function producerOptions(properties: ReadonlyMap<string, string>): ProducerOptions {
  const numberOf = (key: keyof typeof NUMBER_DEFAULTS): number =>
    Number(properties.get(key) ?? NUMBER_DEFAULTS[key]);
  return {
    ...deliveryOptions(properties),
    lingerMs: numberOf('linger.ms'),
    batchBytes: numberOf('batch.size'),
    bufferBytes: numberOf('buffer.memory'),
    timeoutMs: numberOf('request.timeout.ms'),
    transactionTimeoutMs: numberOf('transaction.timeout.ms'),
    allowAutoTopicCreation: true,
  };
}

function keySource(options: ToolOptions, prng: Prng): (index: number) => Buffer | null {
  const distribution = options.find('key-distribution') ?? 'none';
  const range = positive(options, 'record-key-range');
  if (!['none', 'range', 'random'].includes(distribution)) {
    throw new UsageError(
      `argument --key-distribution: invalid choice: '${distribution}' (choose from {none,range,random})`,
    );
  }
  if (distribution === 'none') {
    if (range === undefined) return () => null;
    throw new UsageError(
      "--key-distribution must be 'range' or 'random' when --record-key-range is specified.",
    );
  }
  if (range === undefined) {
    throw new UsageError(
      "--record-key-range is required when --key-distribution is 'range' or 'random'.",
    );
  }
  return (index) =>
    Buffer.from(String(distribution === 'range' ? index % range : prng.below(range)));
}

function payloadSource(options: ToolOptions, prng: Prng): (index: number) => Buffer {
  const [chosen, other] = PAYLOAD_OPTIONS.filter((name) => options.has(name));
  if (chosen === undefined)
    throw new UsageError(`one of the arguments --${PAYLOAD_OPTIONS.join(' --')} is required`);
  if (other !== undefined)
    throw new UsageError(`argument --${other}: not allowed with argument --${chosen}`);
  if (chosen === 'payload-monotonic') return (index) => Buffer.from(String(index));
  if (chosen === 'payload-file') {
    const payloads = readPayloads(
      options.find('payload-file')!,
      options.find('payload-delimiter') ?? '\\n',
    );
    return () => payloads[prng.below(payloads.length)]!;
  }
  const size = positive(options, 'record-size')!;
  if (size > RECORD_BYTES_MAX)
    throw new UserError(`--record-size must be at most ${RECORD_BYTES_MAX}`);
  const slices = Math.ceil(LETTERS_BYTES / size);
  const letters = prng.bytes(slices * size);
  for (let at = 0; at < letters.length; at++) letters[at] = 65 + (letters[at]! % 26);
  return (index) => letters.subarray((index % slices) * size, ((index % slices) + 1) * size);
}

function readPayloads(path: string, delimiter: string): Buffer[] {
  printLine(`Reading payloads from: ${resolve(path)}`);
  const text = readUserText(path, { bytesMax: DATA_FILE_BYTES_MAX });
  const payloads = (delimiter === '\\n' ? text.split(/\r\n?|\n/) : text.split(delimiter)).filter(
    (it) => it !== '',
  );
  if (payloads.length === 0) throw new UserError('File does not exist or empty file provided.');
  printLine(`Number of records read: ${payloads.length}`);
  return payloads.map((payload) => Buffer.from(payload));
}
