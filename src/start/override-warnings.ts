/**
 * Warns about each `--override` that has no effect, and each one that defeats an option. It compares the overrides with the
 * node's final config, so it also covers a config that an entry point starts to set later.
 */
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { STRICT_CONFIG } from '../protocol/config/strict-mode.ts';
import { KAFKA_VERSION_CONFIG } from '../protocol/kafka-release.ts';
import type { LaunchSpec } from './launch-spec.ts';
import { DIRECTORY_CONFIGS } from './node-properties.ts';

const IN_MEMORY = 'the data stays in memory';
const ADMIN_LISTENER = 'odradek.admin.listener';

const REASON_BY_CONFIG: ReadonlyMap<string, string> = new Map([
  ['log.dirs', '--data-dir decides where the data is'],
  ['log.dir', '--data-dir or log.dirs decides where the data is'],
  ['odradek.memory', IN_MEMORY],
  [STRICT_CONFIG, '--strict takes precedence'],
  [KAFKA_VERSION_CONFIG, '--kafka-version takes precedence'],
  ['odradek.tier', '--tier takes precedence'],
  [ADMIN_LISTENER, "--admin-port decides the admin server's port"],
  ['odradek.console', '--console takes precedence'],
  ['odradek.console.registry', '--registry takes precedence'],
]);

/** The options that only supply defaults, and the `key=value` pairs that take their effect away. */
const DEFEATED_OPTIONS: readonly (readonly [
  flag: string,
  field: keyof LaunchSpec,
  pair: RegExp,
])[] = [
  ['--user', 'users', /^listener\.name\.sasl_(?:plaintext|ssl)\.plain\.sasl\.jaas\.config=/],
  ['--user', 'users', /^listener\.security\.protocol\.map=.*\bSASL_\w+\s*:\s*(?:PLAINTEXT|SSL)\b/i],
  ['--tls', 'tls', /^(?:listener\.name\.(?:sasl_)?ssl\.)?ssl\.keystore\.(?:key|location)=./],
  ['--tls', 'tls', /^listener\.security\.protocol\.map=.*SSL\s*:\s*\w*PLAINTEXT/i],
  ['--short-waits', 'shortWaits', /^odradek\.short\.waits=\s*false/i],
  ['--tier', 'tier', /^remote\.log\.storage\.system\.enable=\s*false/i],
  ['--tier', 'tier', /^rsm\.config\.storage\.(?:root|s3\.bucket\.name|backend\.class)=/],
];

export function overrideWarnings(config: KafkaConfig, spec: LaunchSpec): string[] {
  const { configs = [], replacedBecause } = spec.commandLineOverrides ?? {};
  return [...configs].flatMap(([key, value]) => {
    if (DIRECTORY_CONFIGS.includes(key) && config.boolean('odradek.memory'))
      return `--override ${key} writes nothing to disk, because ${IN_MEMORY}`;
    if (isApplied(key, value, config))
      return DEFEATED_OPTIONS.filter(
        ([, field, pattern]) => spec[field] !== undefined && pattern.test(`${key}=${value}`),
      ).map(([flag]) => `--override ${key} replaces what ${flag} has set`);
    const reason = key.startsWith('zookeeper.')
      ? 'Odradek does not use ZooKeeper'
      : (REASON_BY_CONFIG.get(key) ?? replacedBecause);
    return `--override ${key} is ignored, because ${reason}`;
  });
}

/** The launcher may add entries to a list such as `listeners` or `super.users`, and resolves references to config providers. */
function isApplied(key: string, value: string, config: KafkaConfig): boolean {
  const actual = key === 'log.dir' ? config.logDirs.join() : config.staticProperties.get(key);
  if (actual === undefined) return false;
  // `odradek restart` keeps the port that the system has chosen.
  if (value.includes('${') || (key === ADMIN_LISTENER && value.endsWith(':0'))) return true;
  const [entries, wanted] = [comparableEntries(actual), comparableEntries(value)];
  // A node with an additional role is not the one that the user has asked for.
  if (key === 'process.roles' && entries.length !== wanted.length) return false;
  return wanted.every((it) => entries.includes(it));
}

function comparableEntries(list: string): string[] {
  return list.replace(/\s/g, '').toLowerCase().split(/[,;]/).filter(Boolean);
}
