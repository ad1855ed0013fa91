/** Reads a node's config for a command, and turns config and storage errors into messages for the user. */
import { HaltError } from '../base/halt.ts';
import { UserError } from '../base/user-error.ts';
import { configWarnings, unknownConfigText } from '../broker/core/config/config-effects.ts';
import { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { isBrokenLinkError } from '../broker/log/foreign-entries.ts';
import { StorageError } from '../broker/storage/storage-format.ts';
import {
  type ConfigSources,
  configErrorMessage,
  configOriginFinder,
} from '../platform/config/config-sources.ts';
import { propertiesFromEnvironment, variableOf } from '../platform/config/environment.ts';
import { DirectoryInUseError } from '../platform/files/directory-lock.ts';
import { canonicalHostName } from '../platform/net/canonical-host-name.ts';
import { findBrokerDefinition } from '../protocol/config/config-definitions.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import { type NodeOptions, nodeProperties } from './node-properties.ts';

/** Reads and validates the config. `hostName` is the host to advertise for a listener on all interfaces. */
export function readNodeConfig(
  options: NodeOptions,
  hostName: string = canonicalHostName(),
): KafkaConfig {
  try {
    return new KafkaConfig(nodeProperties(options), hostName);
  } catch (error) {
    throw toUserError(error, options);
  }
}

/** Returns the warnings about a config that is valid, but probably not what the user meant. */
export function startupWarnings(config: KafkaConfig, options: NodeOptions): string[] {
  // The warning names the source of an unknown key, because an application may have its own `KAFKA_*` variables.
  const originOf = configOriginFinder(options);
  return [
    ...config.unknownKeys.map((key) => unknownConfigText(key, originOf(key))),
    ...configWarnings(config),
    ...suspiciousValueWarnings(config, options),
  ];
}

/** Returns the names of the environment variables that have set a config. Their values may be secrets. */
export function appliedVariables(
  config: KafkaConfig,
  { environment = {}, overrides }: ConfigSources,
): string[] {
  const applied = [...propertiesFromEnvironment(environment)].filter(([key, value]) => {
    if (config.unknownKeys.includes(key) || overrides?.has(key) === true) return false;
    // An option such as `--data-dir` may have replaced the value. The launcher extends some, and resolves references.
    return config.staticProperties.get(key)?.includes(value) === true || value.includes('${');
  });
  const usesJaasFile =
    environment['KAFKA_OPTS']?.includes('java.security.auth.login.config') === true &&
    config.listeners.some(({ name }) =>
      config.protocolByListenerName.get(name)?.startsWith('SASL_'),
    );
  return [
    ...applied.map(([key]) => variableOf(key, environment)!),
    ...(usesJaasFile ? ['KAFKA_OPTS'] : []),
  ];
}

/**
 * Describes text that Java, and therefore Odradek, treats as part of a value although the user did not intend it: the
 * comment in `num.partitions=3 # three`, or the quotes in a Compose file's `- KAFKA_LOG_DIRS="/data"`.
 */
function findSuspiciousValue(value: string): string | null {
  const comment = /\s(#.*)$/.exec(value)?.[1];
  if (comment !== undefined)
    return `"${comment}" is part of the value: a comment needs a line of its own`;
  return /^(["']).*\1$/.test(value.trim()) ? 'the quotes are part of the value' : null;
}

/** Warns about values that contain a comment or quotes but are still valid, such as a directory name. */
export function suspiciousValueWarnings(
  { staticProperties }: KafkaConfig,
  sources: ConfigSources,
): string[] {
  const warnings: string[] = [];
  for (const [key, value] of staticProperties) {
    const mistake = findSuspiciousValue(value);
    const type = findBrokerDefinition(key)?.type;
    if (mistake === null || type === undefined || type === 'PASSWORD') continue;
    warnings.push(configErrorMessage(key, `${key}: ${mistake}`, sources));
  }
  return warnings;
}

/**
 * Converts an error that the user can fix (config, storage, system call) to a `UserError`. Other errors keep their
 * stack.
 */
export function toUserError(error: unknown, sources: ConfigSources = {}): unknown {
  if (error instanceof ConfigError) return new UserError(configErrorText(error, sources));
  if (
    error instanceof DirectoryInUseError ||
    error instanceof StorageError ||
    error instanceof HaltError ||
    isBrokenLinkError(error)
  ) {
    return new UserError(error.message, { cause: error });
  }
  const { code, syscall, message } = error as NodeJS.ErrnoException;
  return code !== undefined && syscall !== undefined ? new UserError(message) : error;
}

/** Formats a config error as one sentence, followed by one line each for the key, the value and the valid values. */
export function configErrorText(error: ConfigError, sources: ConfigSources = {}): string {
  const { key, value, valid, message } = error;
  const mistake = findSuspiciousValue(value ?? '');
  const sentence = configErrorMessage(key, message, sources);
  const lines = [mistake === null ? sentence : `${sentence} (${mistake})`, `  key    ${key}`];
  if (value) lines.push(`  value  ${value}`);
  if (valid !== '') lines.push(`  valid  ${valid}`);
  return lines.join('\n');
}
