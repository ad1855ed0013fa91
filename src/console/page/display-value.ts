/**
 * The display form of a key, value or header: the data decoded with its schema if possible, otherwise the raw bytes.
 */
import type { ShownBytes } from '../api-types.ts';

export type Readable = Pick<ShownBytes, 'text' | 'isHex' | 'isCut'>;

export function readable(bytes: ShownBytes): Readable {
  const { decoded } = bytes;
  if (decoded === undefined || decoded.text === null) return bytes;
  return { text: decoded.text, isHex: false, isCut: decoded.isCut };
}

/**
 * Returns whether the produce form can write this key or value again from its displayed text. Returns false for binary
 * or truncated data, and for data whose schema is stored in another cluster, because the console cannot serialize with
 * such a schema.
 */
export function isWritable(bytes: ShownBytes | null): boolean {
  if (bytes === null) return true;
  const { isHex, isCut } = readable(bytes);
  const { decoded } = bytes;
  const isEncodable = decoded === undefined || decoded.text === null || decoded.subject !== null;
  return isEncodable && !isHex && !isCut;
}
