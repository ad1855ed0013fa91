/**
 * Parses input lines as the console producer's LineMessageReader does: optional headers, an optional key, then the
 * value.
 */
import { UserError } from '../../../base/user-error.ts';
import type { ProducerRecord } from '../../../client/producer/producer-types.ts';
import type { RecordHeader } from '../../../protocol/records/record-cursor.ts';
import { InputError } from '../../records/input-lines.ts';
import type { LineParser } from '../../records/produce-input.ts';
import { type ByteText, toByteText } from '../../records/record-text.ts';
import { isTrue } from '../client-properties.ts';

export const READER_PROPERTIES: readonly string[] = [
  ...['parse.key', 'key.separator', 'parse.headers', 'headers.delimiter', 'headers.separator'],
  ...['headers.key.separator', 'null.marker', 'ignore.error'],
];

type Reader = {
  readonly parsesKey: boolean;
  readonly parsesHeaders: boolean;
  readonly ignoresErrors: boolean;
  readonly keySeparator: ByteText;
  readonly headersDelimiter: ByteText;
  readonly headersSeparator: ByteText;
  readonly headersKeySeparator: ByteText;
  readonly nullMarker: ByteText | undefined;
};

export function newLineReader(properties: ReadonlyMap<string, string>): LineParser {
  const reader = configure(properties);
  return (bytes, lineNumber) => {
    const line = bytes.toString('latin1');
    const cut = (start: number, separator: ByteText, what: string): ByteText | null => {
      const end = line.indexOf(separator, start);
      if (end >= 0) return line.slice(start, end);
      if (reader.ignoresErrors) return null;
      throw new InputError(`No ${what} found on line number ${lineNumber}: '${bytes}'`);
    };
    const headers = reader.parsesHeaders
      ? cut(0, reader.headersDelimiter, 'headers delimiter')
      : null;
    const keyStart = headers === null ? 0 : headers.length + reader.headersDelimiter.length;
    const key = reader.parsesKey ? cut(keyStart, reader.keySeparator, 'key separator') : null;
    const valueStart = key === null ? keyStart : keyStart + key.length + reader.keySeparator.length;
    return {
      key: key === null ? null : toBytes(key, reader),
      value: toBytes(line.slice(valueStart), reader),
      headers:
        headers === null || headers === reader.nullMarker
          ? []
          : splitHeaders(headers, reader).map((pair) => parseHeader(pair, lineNumber, reader)),
      timestampMs: Date.now(),
      partition: null,
    } satisfies ProducerRecord;
  };
}

function configure(properties: ReadonlyMap<string, string>): Reader {
  const text = (name: string, fallback: string): ByteText =>
    toByteText(properties.get(name) ?? fallback);
  const nullMarker = properties.get('null.marker');
  const separators = {
    'headers.delimiter': text('headers.delimiter', '\t'),
    'headers.separator': text('headers.separator', ','),
    'headers.key.separator': text('headers.key.separator', ':'),
  };
  const all = Object.entries(separators);
  all.push(['key.separator', text('key.separator', '\t')]);
  if (nullMarker !== undefined) all.push(['null.marker', toByteText(nullMarker)]);
  for (const [at, [name, value]] of all.entries()) {
    const same = all.slice(0, at).find(([, other]) => other === value);
    // The key separator may equal a header separator, because the headers and the key are parsed one after the other.
    if (same === undefined || name === 'key.separator') continue;
    throw new UserError(`${same[0]} and ${name} may not be equal`);
  }
  return {
    parsesKey: isTrue(properties.get('parse.key')),
    parsesHeaders: isTrue(properties.get('parse.headers')),
    ignoresErrors: isTrue(properties.get('ignore.error')),
    keySeparator: text('key.separator', '\t'),
    headersDelimiter: separators['headers.delimiter'],
    headersSeparator: separators['headers.separator'],
    headersKeySeparator: separators['headers.key.separator'],
    nullMarker: nullMarker === undefined ? undefined : toByteText(nullMarker),
  };
}

/** Java's `split` drops the empty parts at the end, unless the text has no separator. */
function splitHeaders(text: ByteText, { headersSeparator }: Reader): ByteText[] {
  const pairs = text.split(headersSeparator);
  return text === '' ? [text] : pairs.slice(0, pairs.findLastIndex((it) => it !== '') + 1);
}

function toBytes(text: ByteText, { nullMarker }: Reader): Buffer | null {
  return text === nullMarker ? null : Buffer.from(text, 'latin1');
}

function parseHeader(pair: ByteText, lineNumber: number, reader: Reader): RecordHeader {
  const end = pair.indexOf(reader.headersKeySeparator);
  const textOf = (part: ByteText): string => Buffer.from(part, 'latin1').toString('utf8');
  if (end < 0) {
    if (reader.ignoresErrors) return { key: textOf(pair), value: null };
    throw new InputError(
      `No header key separator found in pair '${textOf(pair)}' on line number ${lineNumber}`,
    );
  }
  const key = pair.slice(0, end);
  if (key === reader.nullMarker) {
    throw new InputError(
      `Header keys should not be equal to the null marker '${textOf(key)}' as they can't be null`,
    );
  }
  const value = pair.slice(end + reader.headersKeySeparator.length);
  return { key: textOf(key), value: toBytes(value, reader) };
}
