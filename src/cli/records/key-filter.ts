/** `odradek consume --key KEY`: selects the records whose key is stored or printed as the given text. */
import { compactJson } from '../../base/json/json-members.ts';
import { findJsonError } from '../../base/json/lossless-json.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { decodeText, type Encoding } from './record-text.ts';

export type KeyDecoder = (record: FetchedRecord) => Buffer | null;

/** With a decoder, the text may also omit the quotes of a JSON string, or have spaces between JSON tokens. */
export function keyFilter(
  text: string,
  encoding: Encoding,
  decode: KeyDecoder | undefined,
): (record: FetchedRecord) => boolean {
  const stored = decodeText(text, encoding);
  const json = findJsonError(text) === null ? compactJson(text) : text;
  const printed = [json, JSON.stringify(text)].map((it) => Buffer.from(it));
  return (record) => {
    const { key } = record;
    if (key === null) return false;
    if (key.equals(stored)) return true;
    const decoded = decode?.(record) ?? key;
    return !decoded.equals(key) && printed.some((it) => it.equals(decoded));
  };
}
