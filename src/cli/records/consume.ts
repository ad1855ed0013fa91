/** `odradek consume`: validates the options and converts them to a `ConsumePlan`. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { withDecodedParts } from '../../client/copy/record-line.ts';
import { NATURAL, type View } from '../../schema/core/data/view.ts';
import type { SerdeName } from '../../schema/core/kafka-serdes.ts';
import { parseWholeNumber } from '../key-values.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { parseTopics } from '../topic-selection.ts';
import { withTransactionLabels } from './aborted-records.ts';
import { consume } from './consume-loop.ts';
import { parseStart, type StartOptions } from './consume-start.ts';
import { type KeyDecoder, keyFilter } from './key-filter.ts';
import { type PrintOptions, type RecordPrinter, recordPrinter } from './record-printer.ts';
import { decodingHinter, serdeDecoder } from './serde-records.ts';

export type ConsumeOptions = PrintOptions &
  RegistryOptions &
  StartOptions & {
    /** A string prints only the records with that key. `true` prints the key of every record. */
    readonly key?: string | true | undefined;
    readonly where?: string | undefined;
    readonly partition: readonly string[];
    readonly group?: string | undefined;
    readonly maxRecords?: number | undefined;
    readonly readCommitted?: boolean | undefined;
    readonly share?: string | undefined;
    readonly release?: boolean | undefined;
    readonly reject?: boolean | undefined;
    readonly schema?: boolean | undefined;
    readonly logicalTypes?: boolean | undefined;
    readonly view?: 'natural' | 'encoded' | undefined;
    readonly keySerde?: SerdeName | undefined;
    readonly valueSerde?: SerdeName | undefined;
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
  const { decodeKey, ...decoding } = await consumedPrinter(options);
  const hasKey = typeof key === 'string' ? keyFilter(key, encoding, decodeKey) : null;
  const where =
    options.where === undefined
      ? null
      : await (await import('./where-filter.ts')).whereFilter(options.where, options);
  const printer: ConsumedPrinter =
    where === null
      ? decoding
      : {
          print: decoding.print,
          async prepare(records) {
            await where.prepare(records);
            await decoding.prepare?.(records);
          },
        };
  const observer = client.newObserver();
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
    isWanted: (record) => hasKey?.(record) !== false && where?.matches(record) !== false,
    ...(options.readCommitted ? printer : withTransactionLabels(observer, printer)),
  }).finally(() => observer.close());
}

/** Formats consumed records. `prepare` loads what `print` needs for them, such as their schemas. */
export type ConsumedPrinter = {
  readonly prepare?: (records: readonly FetchedRecord[]) => Promise<void>;
  readonly print: RecordPrinter;
  /** Returns a key as `print` shows it, if an option decodes keys. */
  readonly decodeKey?: KeyDecoder | undefined;
};

export async function consumedPrinter(options: ConsumeOptions): Promise<ConsumedPrinter> {
  const showsKeys = options.key === true && options.json !== true;
  const show = showsKeys ? [...options.show, 'key'] : options.show;
  checkDecodingOptions(options);
  const { schema, keySerde, valueSerde, encoding } = options;
  let print = recordPrinter({ ...options, show });
  const decodeFirst = (decode: (record: FetchedRecord) => FetchedRecord): void => {
    const printDecoded = print;
    print = options.json
      ? (record) => printDecoded(withDecodedParts(record, decode(record)))
      : (record) => printDecoded(decode(record));
  };
  let decodeKey: KeyDecoder | undefined;
  if (keySerde !== undefined) {
    const decode = serdeDecoder('key', keySerde);
    decodeFirst(decode);
    decodeKey = (record) => decode(record).key;
  }
  if (valueSerde !== undefined) decodeFirst(serdeDecoder('value', valueSerde));
  else if (schema !== true && encoding === 'utf8') decodeFirst(decodingHinter());
  if (schema !== true) return { print, decodeKey };
  const { SchemaRecords } = await import('./schema-records.ts');
  const parts = (['key', 'value'] as const).filter((part) => options[`${part}Serde`] === undefined);
  const schemas = await SchemaRecords.open(options, viewOf(options), parts);
  decodeFirst((record) => schemas.decode(record));
  decodeKey ??= (record) => schemas.decodePart(record, 'key');
  if ((options.view ?? options.logicalTypes) === undefined) {
    const hint = 'add --view natural to print decimals, dates and times as people write them';
    decodeFirst(decodingHinter((record) => (schemas.hasLogicalValue(record) ? hint : null)));
  }
  return { prepare: (records) => schemas.load(records), print, decodeKey };
}

function checkDecodingOptions(options: ConsumeOptions): void {
  const { schema, registry, logicalTypes, view, keySerde, valueSerde, encoding } = options;
  const ofSchema = Object.entries({ registry, 'logical-types': logicalTypes, view });
  const [idle] = ofSchema.find(([, value]) => value !== undefined) ?? [];
  if (schema !== true && idle !== undefined) throw new UserError(`--${idle} requires --schema`);
  if (logicalTypes === true && view !== undefined)
    throw new UserError('specify either --logical-types or --view, not both');
  if (encoding === 'utf8') return;
  if (schema === true)
    throw new UserError('--encoding cannot be combined with --schema, which prints JSON');
  if ((keySerde ?? valueSerde) !== undefined) {
    throw new UserError(
      '--encoding cannot be combined with --key-serde or --value-serde, which print text',
    );
  }
}

function viewOf({ view, logicalTypes }: ConsumeOptions): View {
  if (view === 'natural') return NATURAL;
  return logicalTypes === true ? { namesBranches: true } : 'encoded';
}

function parsePartitions(texts: readonly string[]): number[] {
  return texts
    .flatMap((text) => text.split(','))
    .map((text) => parseWholeNumber(text, '--partition', 0));
}
