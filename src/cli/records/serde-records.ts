/** `odradek consume --key-serde` and `--value-serde`, and the hint for binary values that no option decodes. */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { KAFKA_SERDES, type SerdeName } from '../../schema/core/kafka-serdes.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import { framedPart, type RecordPart } from '../../schema/core/schema-id.ts';
import { printNote } from '../output.ts';

/** How many records are examined for a hint. A topic rarely changes its format, and later records cost nothing. */
const HINT_RECORDS_MAX = 100;

/** Returns a function that replaces a part of a record with its text. Data that does not fit is left unchanged. */
export function serdeDecoder(
  part: RecordPart,
  name: SerdeName,
): (record: FetchedRecord) => FetchedRecord {
  let hasWarned = false;
  return (record) => {
    const bytes = record[part];
    if (bytes === null) return record;
    try {
      return { ...record, [part]: Buffer.from(KAFKA_SERDES[name](bytes)) };
    } catch (error) {
      if (!(error instanceof InvalidRecordError)) throw error;
      const place = `offset ${record.offset} of ${topicPartitionKey(record)}`;
      if (!hasWarned)
        printNote(
          `the ${part} at ${place} and similar ones are not ${name}, and are printed undecoded: ${error.message}`,
        );
      hasWarned = true;
      return record;
    }
  };
}

/** Returns a function that prints one note if a value looks like a format that an option would decode. */
export function decodingHinter(
  hintFor: (record: FetchedRecord) => string | null = undecodedHint,
): (record: FetchedRecord) => FetchedRecord {
  let leftCount = HINT_RECORDS_MAX;
  return (record) => {
    const hint = leftCount-- > 0 ? hintFor(record) : null;
    if (hint === null) return record;
    printNote(`odradek: hint: ${hint}`);
    leftCount = 0;
    return record;
  };
}

function undecodedHint(record: FetchedRecord): string | null {
  const { value } = record;
  const framed = framedPart(record, 'value');
  // A small long begins with five zero bytes, and no schema has the id 0.
  if (framed !== null && framed.schemaId !== 0) {
    const other = value!.length === 8 ? ', or --value-serde int64 if they are numbers' : '';
    return `the values have a schema id: add --schema to decode them${other}`;
  }
  if (value?.[0] !== 0 || (value.length !== 4 && value.length !== 8)) return null;
  return `the values look like binary numbers: add --value-serde int${8 * value.length} to decode them`;
}
