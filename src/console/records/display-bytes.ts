/** Prepares records for display: text stays text, binary data becomes hexadecimal, and long values are truncated. */
import { isUtf8 } from 'node:buffer';
import { headerNumber, isAllowedOrigin, originOf } from '../../client/copy/dead-letter-headers.ts';
import { compressionNames } from '../../protocol/compression/compression.ts';
import type { DisplayBytes, RecordView } from '../api-types.ts';
import type { SchemaData } from '../schemas/record-schemas.ts';
import type { DecodedRecord } from './decoded-record.ts';

const TEXT_BYTES_MAX = 64 * 1024;
const HEX_BYTES_MAX = 1024;
/** Control characters that do not occur in real text. Without this check, a 4-byte integer would pass as UTF-8. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001a\u001c-\u001f]/;

/** Returns up to `bytesMax` of the bytes as text, or null if they are binary. */
export function textIn(bytes: Buffer, bytesMax: number = bytes.length): string | null {
  const text = isUtf8(bytes) ? bytes.toString('utf8', 0, bytesMax) : null;
  return text === null || CONTROL_CHARACTERS.test(text) ? null : text;
}

export function displayBytes(bytes: Buffer | null): DisplayBytes | null {
  if (bytes === null) return null;
  const sizeBytes = bytes.length;
  const text = textIn(bytes, TEXT_BYTES_MAX);
  if (text === null) {
    const shown = bytes.toString('hex', 0, HEX_BYTES_MAX);
    return { text: shown, isHex: true, sizeBytes, isCut: sizeBytes > HEX_BYTES_MAX };
  }
  const isCut = sizeBytes > TEXT_BYTES_MAX;
  // Drop a character that the truncation has split.
  return { text: isCut ? text.replace(/\ufffd$/, '') : text, isHex: false, sizeBytes, isCut };
}

export function recordView(opened: DecodedRecord): RecordView {
  const { partition, offset, timestamp, key, value, headers, batch } = opened.record;
  const producerId = batch?.producerId ?? -1;
  const origin = originOf(headers);
  return {
    partition,
    offset,
    timestampMs: timestamp,
    key: withData(displayBytes(key), opened.keyData),
    value: withData(displayBytes(value), opened.valueData),
    headers: headers.map((it) => ({
      key: it.key,
      value: displayBytes(it.value),
      number: headerNumber(it),
    })),
    origin: origin !== null && isAllowedOrigin(origin.topic) ? origin : undefined,
    producerId: producerId < 0 ? null : producerId,
    isTransactional: batch?.isTransactional ?? false,
    transaction: batch?.transaction,
    compression: compressionNames[batch?.compressionType ?? 0]!,
  };
}

function withData(bytes: DisplayBytes | null, data: SchemaData | null): DisplayBytes | null {
  if (bytes === null || data === null) return bytes;
  const { json, ...others } = data;
  const isCut = json !== null && json.length > TEXT_BYTES_MAX;
  const text = isCut ? json.slice(0, TEXT_BYTES_MAX) : json;
  return { ...bytes, decoded: { text, isCut, ...others } };
}
