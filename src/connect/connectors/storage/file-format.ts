/** The interface of the file formats, and the two formats that have a line for each record. */
import { gzip } from '../../../base/zlib.ts';
import { JsonWriter } from '../../data/converters/json-writer.ts';
import { type Data, type Schema, typeNameOf } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';

/** Encodes one file. The same records always give the same bytes. */
export type FileEncoder = {
  /** Throws `DataError` for a record that the format cannot hold, and then leaves the file unchanged. */
  write(data: Data): void;
  end(): void;
};

export type FileFormat = {
  /** The end of the file name, with its dot. */
  readonly extension: string;
  /** Starts a file for records of one schema. The encoder passes the file to `emit`, piece by piece. */
  open(schema: Schema | null, emit: (bytes: Uint8Array) => void): FileEncoder;
};

/** The level of gzip, or null for no compression. */
type GzipLevel = number | null;

const CHUNK_BYTES = 1 << 20;

export function jsonLinesFormat(decimalFormat: 'BASE64' | 'NUMERIC', level: GzipLevel): FileFormat {
  const writer = new JsonWriter({ decimalFormat, replaceNullWithDefault: true });
  return linesFormat('.json', level, ({ schema, value }) => [
    Buffer.from(`${writer.value(schema, value)}\n`),
  ]);
}

export function bytesFormat(extension: string, separator: string, level: GzipLevel): FileFormat {
  const end = Buffer.from(separator);
  return linesFormat(extension, level, ({ value }) => {
    // The bytes are copied, because they are a view that would keep a whole fetch response in memory.
    if (value instanceof Uint8Array) return [Buffer.from(value), end];
    throw new DataError(
      `ByteArrayFormat needs bytes, but found a ${typeNameOf(value)}: use ByteArrayConverter`,
    );
  });
}

/** Each chunk is a gzip member of its own. Readers decompress consecutive members as one stream. */
function linesFormat(
  extension: string,
  level: GzipLevel,
  encode: (data: Data) => readonly Uint8Array[],
): FileFormat {
  return {
    extension: level === null ? extension : `${extension}.gz`,
    open(_schema, emit) {
      let pieces: Uint8Array[] = [];
      let sizeBytes = 0;
      const end = (): void => {
        if (pieces.length > 0)
          emit(level === null ? Buffer.concat(pieces) : gzip(Buffer.concat(pieces), level));
        [pieces, sizeBytes] = [[], 0];
      };
      const write = (data: Data): void => {
        for (const piece of encode(data)) {
          pieces.push(piece);
          sizeBytes += piece.length;
        }
        if (sizeBytes >= CHUNK_BYTES) end();
      };
      return { write, end };
    },
  };
}
