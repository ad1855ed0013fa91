/**
 * The display form of a key, value or header: the data decoded with its schema if possible, otherwise the raw bytes.
 */
import type { DisplayBytes } from '../api-types.ts';

export type DisplayValue = Pick<DisplayBytes, 'text' | 'isHex' | 'isCut'>;

export function displayValue(bytes: DisplayBytes): DisplayValue {
  const { decoded } = bytes;
  if (decoded === undefined || decoded.text === null) return bytes;
  return { text: decoded.text, isHex: false, isCut: decoded.isCut };
}

/**
 * Returns whether the produce form can write this key or value again from its displayed text. Returns false for binary
 * or truncated data, and for data whose schema is stored in another cluster, because the console cannot serialize with
 * such a schema.
 */
export function isWritable(bytes: DisplayBytes | null): boolean {
  if (bytes === null) return true;
  const { isHex, isCut } = displayValue(bytes);
  const { decoded } = bytes;
  const isEncodable = decoded === undefined || decoded.text === null || decoded.subject !== null;
  return isEncodable && !isHex && !isCut;
}
