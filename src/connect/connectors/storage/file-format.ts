/** The interface of the file formats, and the two formats that have a line for each record. */
import { gzip } from '../../../base/zlib.ts';
import { JsonWriter } from '../../data/converters/json-writer.ts';
import { type Data, type Schema, typeNameOf } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';

/**
 * Encodes one file as a sequence of blocks. The encoder keeps no records: its caller collects the bytes of `record`, and
 * passes them to `block`.
 */
export type FileEncoder = {
  /** A block ends when its records have this size. */
  readonly blockBytes: number;
  /** Throws `DataError` for a record that the format cannot hold. */
  record(data: Data): Uint8Array;
  /** Returns the next bytes of the file. The first block includes the file's header. */
  block(records: Buffer, count: number): Uint8Array;
  footer?(): Uint8Array;
};

export type FileFormat = {
  /** The end of the file name, with its dot. */
  readonly extension: string;
  /** Starts a file for records of one schema. Throws `DataError` if the format cannot represent the schema. */
  open(schema: Schema | null): FileEncoder;
};

/** The level of gzip, or null for no compression. */
type GzipLevel = number | null;

const BLOCK_BYTES = 1 << 20;

export function jsonLinesFormat(decimalFormat: 'BASE64' | 'NUMERIC', level: GzipLevel): FileFormat {
  const writer = new JsonWriter({ decimalFormat, replaceNullWithDefault: true });
  return linesFormat('.json', level, ({ schema, value }) =>
    Buffer.from(`${writer.value(schema, value)}\n`),
  );
}

export function bytesFormat(extension: string, separator: string, level: GzipLevel): FileFormat {
  const end = Buffer.from(separator);
  return linesFormat(extension, level, ({ value }) => {
    if (value instanceof Uint8Array) return Buffer.concat([value, end]);
    throw new DataError(
      `ByteArrayFormat needs bytes, but found a ${typeNameOf(value)}: use ByteArrayConverter`,
    );
  });
}

/** Each block is a gzip member of its own. Readers decompress consecutive members as one stream. */
function linesFormat(
  extension: string,
  level: GzipLevel,
  record: FileEncoder['record'],
): FileFormat {
  const encoder: FileEncoder = {
    blockBytes: BLOCK_BYTES,
    record,
    block: (records) => (level === null ? records : gzip(records, level)),
  };
  return { extension: level === null ? extension : `${extension}.gz`, open: () => encoder };
}
