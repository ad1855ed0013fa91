/** `--where` of `odradek consume` and `odradek resend`: selects records with the console's filter language. */
import { UserError } from '../../base/user-error.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { type Filter, parseFilter, readsFieldOf } from '../../console/filter/parse-filter.ts';
import { type DecodedPart, FilteredRecord } from '../../console/filter/record-data.ts';
import { BadRequestError } from '../../http/query.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import type { SerdeName } from '../../schema/core/kafka-serdes.ts';
import { framedPart, type RecordPart } from '../../schema/core/schema-id.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import type { SchemaRecords } from './schema-records.ts';
import { serdeDecoder } from './serde-records.ts';

type DecodingOptions = RegistryOptions & {
  readonly schema?: boolean | undefined;
  readonly keySerde?: SerdeName | undefined;
  readonly valueSerde?: SerdeName | undefined;
};

export type WhereFilter = {
  /** Loads the schemas of the records that `matches` gets next. */
  readonly prepare: (records: readonly FetchedRecord[]) => Promise<void>;
  readonly matches: (record: FetchedRecord) => boolean;
};

type PartDecoder = (record: FetchedRecord) => DecodedPart;

const PARTS: readonly RecordPart[] = ['key', 'value'];
const LONG_BYTES = 8;

/** As in the console, the expression sees Avro in its natural view, whichever view is printed. */
export async function whereFilter(text: string, options: DecodingOptions): Promise<WhereFilter> {
  const filter = parse(text);
  const parts = PARTS.filter((part) => options[`${part}Serde`] === undefined);
  const schemas = options.schema
    ? await (await import('./schema-records.ts')).SchemaRecords.open(options, NATURAL, parts)
    : null;
  if (schemas !== null) {
    schemas.needsEverySchema = true;
    schemas.use = 'filtered';
  }
  const [key, value] = PARTS.map((part) =>
    decoderOf(part, options[`${part}Serde`], schemas, !readsFieldOf(text, part)),
  );
  return {
    prepare: async (records) => schemas?.load(records),
    matches: (record) =>
      filter(
        new FilteredRecord({
          record,
          get keyData() {
            return key!(record);
          },
          get valueData() {
            return value!(record);
          },
        }),
      ),
  };
}

function parse(text: string): Filter {
  try {
    return parseFilter(text);
  } catch (error) {
    throw error instanceof BadRequestError ? new UserError(`--where: ${error.message}`) : error;
  }
}

function decoderOf(
  part: RecordPart,
  serde: SerdeName | undefined,
  schemas: SchemaRecords | null,
  mayBeLong: boolean,
): PartDecoder {
  const decode = serde === undefined ? null : serdeDecoder(part, serde);
  return (record) => {
    const bytes = record[part];
    if (decode === null && schemas === null) return requireNoSchemaId(record, part, mayBeLong);
    const decoded = decode === null ? schemas!.decodePart(record, part) : decode(record)[part];
    return decoded === bytes ? null : { json: String(decoded) };
  };
}

/** A comparison with undecoded bytes would select the wrong records. A long also begins with a zero byte, but has no fields. */
function requireNoSchemaId(record: FetchedRecord, part: RecordPart, mayBeLong: boolean): null {
  if (framedPart(record, part) === null || (mayBeLong && record[part]!.length === LONG_BYTES))
    return null;
  throw new UserError(
    `--where reads the ${part} at offset ${record.offset} of ${topicPartitionKey(record)}, which has a schema id: add --schema`,
  );
}
