/**
 * Chooses which private keys of a key store to use, because OpenSSL holds only one key of each type. Kafka's default
 * key manager, SunX509, takes the first suitable key in the iteration order of a `HashMap` of aliases. This module
 * reproduces that order, so that clients get the same certificate as from Apache Kafka.
 */
import { inHashOrderBy, javaHashCode } from '../../base/text/java-hash.ts';
import type { KeyEntry } from './key-entries.ts';

/** Returns at most one key of each type. Keys without a certificate are skipped. */
export function chooseKeys(keys: readonly KeyEntry[]): KeyEntry[] {
  const ordered = inHashOrderBy(keys, ({ alias }) => javaHashCode(alias.toLowerCase())).filter(
    ({ chain }) => chain.length > 0,
  );
  const types = ordered.map(({ key }) => key.asymmetricKeyType);
  return ordered.filter((_, at) => types.indexOf(types[at]) === at);
}
