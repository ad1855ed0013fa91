/**
 * Encodes record keys for window, session and versioned stores, whose local keys are a record key followed by a time. A
 * record key can be a prefix of another, so it is terminated by `00 00`, and a zero byte inside it becomes `00 01`. The
 * encoding preserves the order of keys.
 */
import type { ByteString } from '../byte-string.ts';
import { keyBounds, type StoreQuery } from './store.ts';

export function terminatedKey(key: ByteString): ByteString {
  return `${key.includes('\0') ? key.replaceAll('\0', '\0\x01') : key}\0\0`;
}

/** Extracts the record key from a local key, which consists of the terminated key and `suffixBytes` more bytes. */
export function recordKeyOf(localKey: ByteString, suffixBytes: number): ByteString {
  return localKey.slice(0, -suffixBytes - 2).replaceAll('\0\x01', '\0');
}

/** Returns the bounds of the local keys that belong to the key range of a query. */
export function localBounds(query: StoreQuery): [ByteString, ByteString | null] {
  const [from, to] = keyBounds(query);
  return [terminatedKey(from), to === null ? null : terminatedKey(to)];
}
