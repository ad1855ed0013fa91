/** `odradek consume`: validates the options and converts them to a `ConsumePlan`. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { parseWholeNumber } from '../key-values.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { parseTopics } from '../topics/topic-selection.ts';
import { consume } from './consume-loop.ts';
import { parseStart, type StartOptions } from './consume-start.ts';
import { type PrintOptions, type RecordPrinter, recordPrinter } from './record-printer.ts';
import { decodeText } from './record-text.ts';

export type ConsumeOptions = PrintOptions &
  RegistryOptions &
  StartOptions & {
    /** A string prints only the records with that key. `true` prints the key of every record. */
    readonly key?: string | true | undefined;
    readonly partition: readonly string[];
    readonly group?: string | undefined;
    readonly maxRecords?: number | undefined;
    readonly readCommitted?: boolean | undefined;
    readonly share?: string | undefined;
    readonly release?: boolean | undefined;
    readonly reject?: boolean | undefined;
    readonly schema?: boolean | undefined;
    readonly logicalTypes?: boolean | undefined;
  };

export async function consumeRecords(
  client: Client,
  topics: readonly string[],
  options: ConsumeOptions,
): Promise<void> {
  const { key, encoding, partition } = options;
  if (options.release || options.reject) {
    throw new UserError('--release and --reject require --share GROUP');
  }
  if (options.group !== undefined && partition.length > 0) {
    throw new UserError(
      '--partition cannot be combined with --group: the group assigns the partitions',
    );
  }
  await consume(client, {
    topics: parseTopics(topics),
    waitsForTopics: false,
    partitions: partition.length === 0 ? null : parsePartitions(partition),
    start: parseStart(options, Date.now()),
    endsAtEnd: options.exit === true,
    group: options.group ?? null,
    maxRecords: options.maxRecords ?? Infinity,
    idleMsMax: Infinity,
    isCommittedOnly: options.readCommitted === true,
    key: typeof key === 'string' ? decodeText(key, encoding) : null,
    ...(await consumedPrinter(options)),
  });
}

/** Formats consumed records. `prepare` loads what `print` needs for them, such as their schemas. */
export type ConsumedPrinter = {
  readonly prepare?: (records: readonly FetchedRecord[]) => Promise<void>;
  readonly print: RecordPrinter;
};

export async function consumedPrinter(options: ConsumeOptions): Promise<ConsumedPrinter> {
  const showsKeys = options.key === true && options.json !== true;
  const show = showsKeys ? [...options.show, 'key'] : options.show;
  const print = recordPrinter({ ...options, show });
  if (options.schema !== true) {
    if (options.registry !== undefined) throw new UserError('--registry requires --schema');
    if (options.logicalTypes === true) throw new UserError('--logical-types requires --schema');
    return { print };
  }
  if (options.encoding !== 'utf8')
    throw new UserError('--encoding cannot be combined with --schema, which prints JSON');
  const { SchemaRecords } = await import('./schema-records.ts');
  const schemas = new SchemaRecords(options, options.logicalTypes ? 'readable' : 'encoded');
  return {
    prepare: (records) => schemas.load(records),
    print: (record) => print(schemas.decode(record)),
  };
}

function parsePartitions(texts: readonly string[]): number[] {
  return texts
    .flatMap((text) => text.split(','))
    .map((text) => parseWholeNumber(text, '--partition', 0));
}
