/** Reads a file that the user has named. An unreadable file is a `UserError`, because the user can fix it. */
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import { decodeText, decodeUtf8OrLatin1, InvalidTextError } from '../../base/text/decode-text.ts';
import { decodeProperties, parseProperties } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';

const MIB = 1024 * 1024;
/** The size limit of a file with settings, keys or a schema. */
const FILE_BYTES_MAX = 16 * MIB;
/** The size limit of a file with records, or with a line for each partition. */
export const DATA_FILE_BYTES_MAX: number = 256 * MIB;
const PROPERTIES_MAX = 10_000;
/** The punctuation of CSV, JSON and XML, which the name of a property hardly has. */
const OTHER_FORMAT = /[,;|"{}<]/;
const CHUNK_BYTES = 64 * 1024;

/** Reads a file, a pipe or a device, but no more of it than `bytesMax`. */
export function readUserFile(path: string, bytesMax: number = FILE_BYTES_MAX): Buffer {
  let bytes: Buffer | null;
  try {
    bytes = readUpTo(path, bytesMax);
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${(error as Error).message}`, { cause: error });
  }
  if (bytes === null) throw new UserError(`${path} exceeds the limit of ${bytesMax / MIB} MiB`);
  return bytes;
}

function readUpTo(path: string, bytesMax: number): Buffer | null {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    if (size > bytesMax) return null;
    const chunks: Buffer[] = [];
    const scratch = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let total = 0; total <= bytesMax; total += chunks.at(-1)!.length) {
      const target = total < size ? Buffer.allocUnsafe(size - total) : scratch;
      const chunk = target.subarray(0, readSync(file, target));
      if (chunk.length === 0) return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
      chunks.push(target === scratch ? Buffer.from(chunk) : chunk);
    }
    return null;
  } finally {
    closeSync(file);
  }
}

/** Reads a text file. By default, it is UTF-8 unless it has a byte order mark. */
export function readUserText(
  path: string,
  {
    bytesMax,
    decode = decodeText,
  }: { readonly bytesMax?: number; readonly decode?: (bytes: Buffer) => string } = {},
): string {
  const bytes = readUserFile(path, bytesMax);
  try {
    const text = decode(bytes);
    if (!text.includes('\0')) return text;
  } catch (error) {
    if (!(error instanceof InvalidTextError)) throw error;
    if (!decodeUtf8OrLatin1(bytes).includes('\0')) throw new UserError(`${path}: ${error.message}`);
  }
  throw new UserError(
    `${path} is binary, or UTF-16 without a byte-order mark: save it as UTF-8 text`,
  );
}

/** Reads a PEM file. The text around its sections may have any encoding. */
export function readUserPem(path: string): string {
  const text = decodeUtf8OrLatin1(readUserFile(path));
  if (!text.includes('\0')) return text;
  throw new UserError(`${path} is binary, but must be a PEM file`);
}

/** Reads a file of configs. Almost any text parses as properties, so this refuses what is plainly another file. */
export function readUserProperties(path: string): Map<string, string> {
  const properties = parseProperties(readUserText(path, { decode: decodeProperties }));
  const others = [...properties.keys()].filter((key) => OTHER_FORMAT.test(key));
  if (2 * others.length > properties.size)
    throw new UserError(`${path} is not a properties file: expected lines such as name=value`);
  if (properties.size > PROPERTIES_MAX)
    throw new UserError(`${path} exceeds the limit of ${PROPERTIES_MAX} properties`);
  return properties;
}

/** Returns the file names in a directory, or none if it does not exist. */
export function listUserDirectory(path: string): string[] {
  if (!existsSync(path)) return [];
  try {
    return readdirSync(path);
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${(error as Error).message}`, { cause: error });
  }
}
