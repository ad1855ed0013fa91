/** Reads the file of `--command-config`: Java client properties, of which only the connection settings are used. */
import { nearestWord } from '../base/text/nearest-word.ts';
import { unknownConfigText } from '../broker/core/config/config-effects.ts';
import { readPropertiesFile } from '../platform/config/config-providers.ts';
import { findConfigOrigin } from '../platform/config/config-sources.ts';
import { configDefinitions } from '../protocol/config/config-definitions.ts';
import { printNote } from './output.ts';

const CONNECTION = /^(security|sasl|ssl)\./;
/** Connection properties of clients that have no broker config of the same name. */
const CLIENT_ONLY_KEYS: readonly string[] = [
  'bootstrap.servers',
  'security.protocol',
  'sasl.mechanism',
  'sasl.oauthbearer.header.urlencode',
];
/**
 * The largest edit distance from a known connection property at which a key is reported as a typo. A key that differs
 * more is probably one of the many other client configs.
 */
const TYPO_DISTANCE_MAX = 2;

/**
 * Reads the properties, and warns on standard error about misspelled connection keys: `security.protocl=SSL` must not
 * silently result in a plaintext connection.
 */
export function readClientFile(path: string | undefined): Map<string, string> {
  if (path === undefined) return new Map();
  const properties = readPropertiesFile(path);
  const ofBrokers = [...configDefinitions('broker').keys()].filter((key) => CONNECTION.test(key));
  const known = [...CLIENT_ONLY_KEYS, ...ofBrokers];
  for (const key of properties.keys()) {
    if (known.includes(key)) continue;
    if (!CONNECTION.test(key) && nearestWord(key, known, TYPO_DISTANCE_MAX) === null) continue;
    printNote(unknownConfigText(key, findConfigOrigin(key, { configFile: path }), known));
  }
  return properties;
}
