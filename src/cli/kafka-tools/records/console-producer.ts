/** `odradek kafka-console-producer`: ConsoleProducer of Apache Kafka. */
import { UserError } from '../../../base/user-error.ts';
import type { ProducerOptions } from '../../../client/producer/producer-types.ts';
import { CONSOLE_READERS } from '../../../schema/core/console-readers.ts';
import { openProducer } from '../../records/produce.ts';
import { produceInput, type WaitingLineParser } from '../../records/produce-input.ts';
import { readClientProperties } from '../client-properties.ts';
import {
  CONNECTION_OPTIONS,
  hasBootstrapServer,
  type KafkaTool,
  withToolClient,
} from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { newLineReader, READER_PROPERTIES } from './line-reader.ts';
import { DELIVERY_CHECKS, deliveryOptions } from './producer-properties.ts';

const TIMEOUT_MS = 30_000;
const TUNING_OPTIONS = [
  ...['batch-size', 'message-send-max-retries', 'retry-backoff-ms', 'timeout'],
  ...['metadata-expiry-ms', 'max-block-ms', 'max-memory-bytes', 'max-partition-memory-bytes'],
  'socket-buffer-size',
];
const PRODUCER_PROPERTIES: readonly string[] = Object.keys(DELIVERY_CHECKS);
const LINE_READER = 'org.apache.kafka.tools.LineMessageReader';
const TUNING = 'Ignored. Accepted for compatibility.';

export const consoleProducerTool: KafkaTool = {
  about: 'This tool helps to read data from standard input and publish it to Kafka.',
  options: {
    ...CONNECTION_OPTIONS,
    topic: ['topic', 'The topic to produce to.'],
    sync: TUNING,
    'compression-codec': [
      '[codec]',
      'none, gzip, snappy, lz4 or zstd (gzip if the value is omitted).',
    ],
    'batch-size': ['bytes', TUNING],
    'message-send-max-retries': ['count', TUNING],
    'retry-backoff-ms': ['ms', TUNING],
    timeout: ['ms', TUNING],
    'request-required-acks': ['acks', 'Required acknowledgements: -1 (all), 1 or 0 (default: -1).'],
    'request-timeout-ms': [
      'ms',
      'How long the broker waits for replicas to acknowledge (default: 30000).',
    ],
    'metadata-expiry-ms': ['ms', TUNING],
    'max-block-ms': ['ms', TUNING],
    'max-memory-bytes': ['bytes', TUNING],
    'max-partition-memory-bytes': ['bytes', TUNING],
    'socket-buffer-size': ['bytes', TUNING],
    'line-reader': ['class', `${LINE_READER}, or one of Confluent's readers for schemas.`],
    'reader-property': ['key=value', `${READER_PROPERTIES.join(', ')}.`],
    property: ['key=value', 'Deprecated alias of --reader-property.'],
    'reader-config': ['file', 'Properties for the reader.'],
    'command-property': [
      'key=value',
      `A property of the producer: ${PRODUCER_PROPERTIES.join(', ')}.`,
    ],
    'producer-property': ['key=value', 'Deprecated alias of --command-property.'],
    'producer.config': ['file', 'Deprecated alias of --command-config.'],
  },
  actionsByOption: Object.fromEntries(['sync', ...TUNING_OPTIONS].map((name) => [name, []])),
  async run(options) {
    for (const name of TUNING_OPTIONS) options.findNumber(name);
    options.require('topic');
    if (!hasBootstrapServer(options)) {
      throw new UsageError('Error while validating the bootstrap address: no address is specified');
    }
    const producerOptions = readProducerOptions(options);
    const parse = await openLineReader(options);
    await withToolClient(options, async (client) => {
      const topic = options.find('topic')!;
      const producer = await openProducer(client, topic, producerOptions);
      const isJson = (options.find('line-reader') ?? LINE_READER) !== LINE_READER;
      await produceInput(producer, topic, parse, isJson, () => {});
      await producer.flush();
    });
    return 0;
  },
};

async function openLineReader(options: ToolOptions): Promise<WaitingLineParser> {
  const className = options.find('line-reader') ?? LINE_READER;
  const schemaType = CONSOLE_READERS.find((it) => it.className === className)?.schemaType;
  if (className !== LINE_READER && schemaType === undefined)
    throw new UserError(
      `unsupported line reader ${className}: only ${LINE_READER} and Confluent's readers for schemas are available`,
    );
  const properties = readClientProperties(options, {
    property: 'reader-property',
    oldProperty: 'property',
    config: 'reader-config',
    known: schemaType === undefined ? READER_PROPERTIES : null,
    checks: {},
  });
  if (schemaType === undefined) return newLineReader(properties);
  const { openSchemaLineReader } = await import('./schema-line-reader.ts');
  return openSchemaLineReader(schemaType, options.find('topic')!, properties);
}

function readProducerOptions(options: ToolOptions): ProducerOptions {
  const properties = readClientProperties(options, {
    property: 'command-property',
    oldProperty: 'producer-property',
    config: 'command-config',
    oldConfig: 'producer.config',
    known: PRODUCER_PROPERTIES,
    checks: DELIVERY_CHECKS,
  });
  if (options.has('compression-codec'))
    properties.set('compression.type', options.find('compression-codec') ?? 'gzip');
  if (options.has('request-required-acks'))
    properties.set('acks', options.find('request-required-acks')!);
  const delivery = deliveryOptions(properties);
  const timeoutMs = options.findNumber('request-timeout-ms') ?? TIMEOUT_MS;
  if (timeoutMs < 1)
    throw new UserError(`--request-timeout-ms must be at least 1, got ${timeoutMs}`);
  return { ...delivery, timeoutMs };
}
