/**
 * Parses and validates config values like org.apache.kafka.common.config.ConfigDef and its validators. The error
 * messages match Kafka's exactly, because clients see them in responses.
 *
 * A `LONG` above 2^53 is rounded to the nearest number, but its `text` stays exact.
 */
import { parseDurationMs } from '../../base/text/java-duration.ts';
import type { ConfigDefinition } from './config-definitions.ts';

export type ConfigValue = string | number | boolean | readonly string[] | null;

export type ParsedConfig = {
  readonly value: ConfigValue;
  /** The value as Kafka prints it (ConfigDef.convertToString); null if the value is null. */
  readonly text: string | null;
};

/**
 * Thrown when a config is invalid or cannot be applied, for example by `startBroker`. `key` is the config's name, and
 * `value` the rejected value or null. Where Apache Kafka has the same check, `message` is Kafka's text.
 */
export class ConfigError extends Error {
  readonly key: string;
  readonly value: string | null;
  /** A human-readable description of the valid values. */
  readonly valid: string;
  /** The error message for a Kafka client that tried to set the value. */
  readonly reply: string;

  constructor(
    key: string,
    value: string | null,
    message: string,
    valid: string,
    reply: string = message,
  ) {
    super(message);
    this.name = 'ConfigError';
    this.key = key;
    this.value = value;
    this.valid = valid;
    this.reply = reply;
  }
}

const INTEGER_BOUNDS = {
  SHORT: [-32768n, 32767n],
  INT: [-2147483648n, 2147483647n],
  LONG: [-9223372036854775808n, 9223372036854775807n],
} as const;

const VALID_BY_TYPE: { readonly [type: string]: string } = {
  BOOLEAN: 'true or false',
  SHORT: 'a 16-bit integer',
  INT: 'a 32-bit integer',
  LONG: 'a 64-bit integer',
  DOUBLE: 'a number',
  LIST: 'a list, separated by commas',
  CLASS: "one of Apache Kafka's own class names",
};

/** Returns a human-readable description of the config's valid values. */
function validValuesText(definition: ConfigDefinition): string {
  if (definition.validValues !== '') return definition.validValues;
  if (definition.nonEmpty) return 'a non-empty list, separated by commas';
  return VALID_BY_TYPE[definition.type] ?? 'any text';
}

function invalid(definition: ConfigDefinition, shown: string, reason: string): ConfigError {
  return new ConfigError(
    definition.name,
    shown,
    `Invalid value ${shown} for configuration ${definition.name}: ${reason}`,
    validValuesText(definition),
  );
}

/** Trims like Java's String.trim: removes characters up to U+0020, and no other Unicode whitespace. */
export function javaTrim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && text.charCodeAt(start) <= 32) start++;
  while (end > start && text.charCodeAt(end - 1) <= 32) end--;
  return text.slice(start, end);
}

/** Formats a number like Java's Double.toString, for the range of values that configs use. */
function javaDoubleText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  const magnitude = Math.abs(value);
  if (magnitude !== 0 && (magnitude < 1e-3 || magnitude >= 1e7)) {
    const [mantissa, exponent] = value.toExponential().split('e') as [string, string];
    const digits = mantissa.includes('.') ? mantissa : `${mantissa}.0`;
    return `${digits}E${exponent.replace('+', '')}`;
  }
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

/** Parses and validates a config value. Throws a `ConfigError` if it is invalid. */
export function parseConfigValue(definition: ConfigDefinition, rawText: string): ParsedConfig {
  const text = javaTrim(rawText);
  switch (definition.type) {
    case 'BOOLEAN':
      return parseBoolean(definition, text, rawText);
    case 'INT':
    case 'SHORT':
    case 'LONG':
      return parseInteger(definition, definition.type, text, rawText);
    case 'DOUBLE':
      return parseDouble(definition, text, rawText);
    case 'LIST':
      return parseList(definition, text);
    case 'CLASS':
      checkNoGuard(definition, rawText);
      // Odradek runs no Java, so only the names of Kafka's own classes are meaningful.
      if (!/^org\.apache\.kafka\.[\w.$]+$/.test(text)) {
        throw classNotFound(definition, rawText);
      }
      if (definition.name === 'replica.selector.class' && text !== RACK_AWARE_SELECTOR) {
        throw classNotFound(definition, rawText);
      }
      return { value: text, text };
    case 'PASSWORD':
      return { value: text, text };
    case 'STRING':
      checkString(definition, text);
      return { value: text, text };
  }
}

/** Apache Kafka's only built-in `replica.selector.class`. It lets consumers fetch from their own rack (KIP-392). */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/**
 * Throws a `ConfigError` if the config names a custom Java class that enforces security or a policy. Odradek cannot run
 * such a class, and ignoring it would be unsafe.
 */
function checkNoGuard(definition: ConfigDefinition, rawText: string): void {
  const { name, effect, defaultValue } = definition;
  if (effect !== 'refused' || rawText.trim() === defaultValue) return;
  // A class config with a default can be changed dynamically, so clients must get Kafka's error message.
  if (defaultValue !== null) throw classNotFound(definition, rawText);
  const why =
    'Odradek does not run Java classes, and ignoring this one would allow requests that it rejects';
  throw new ConfigError(name, rawText, `${name}: ${rawText} cannot be loaded: ${why}`, 'not set');
}

function classNotFound(definition: ConfigDefinition, rawText: string): ConfigError {
  return invalid(definition, rawText, `Class ${rawText} could not be found.`);
}

function parseBoolean(definition: ConfigDefinition, text: string, rawText: string): ParsedConfig {
  const lower = text.toLowerCase();
  if (lower !== 'true' && lower !== 'false') {
    throw invalid(definition, rawText, 'Expected value to be either true or false');
  }
  return { value: lower === 'true', text: lower };
}

function parseInteger(
  definition: ConfigDefinition,
  type: 'INT' | 'SHORT' | 'LONG',
  text: string,
  rawText: string,
): ParsedConfig {
  const [min, max] = INTEGER_BOUNDS[type];
  const whole = /^[+-]?[0-9]{1,64}$/.test(text) ? BigInt(text.replace(/^\+/, '')) : null;
  if (whole === null || whole < min || whole > max) {
    throw invalid(definition, rawText, `Not a number of type ${type}`);
  }
  checkRange(definition, Number(whole), whole.toString());
  return { value: Number(whole), text: whole.toString() };
}

function parseDouble(definition: ConfigDefinition, text: string, rawText: string): ParsedConfig {
  const isNumber = /^[+-]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?[dDfF]?$/.test(text);
  if (!isNumber && !/^[+-]?(NaN|Infinity)$/.test(text)) {
    throw invalid(definition, rawText, 'Not a number of type DOUBLE');
  }
  const value = Number(isNumber ? text.replace(/[dDfF]$/, '') : text.replace('+', ''));
  checkRange(definition, value, javaDoubleText(value));
  return { value, text: javaDoubleText(value) };
}

/** Matches the ranges `[min,...]` and `[min,...,max]`. */
const RANGE = /^\[(-?[0-9.]+),\.\.\.(?:,(-?[0-9.]+))?\]$/;

function checkRange(definition: ConfigDefinition, value: number, shown: string): void {
  // The gzip level has its own validator in Kafka (CompressionType.GZIP.levelValidator).
  if (definition.validValues === '[1,...,9] or -1') {
    if (value !== -1 && (value < 1 || value > 9)) {
      throw invalid(definition, shown, 'Value must be between 1 and 9 or equal to -1');
    }
    return;
  }
  const range = RANGE.exec(definition.validValues);
  if (range === null) return;
  const [, min, max] = range;
  if (value < Number(min)) throw invalid(definition, shown, `Value must be at least ${min}`);
  if (max !== undefined && value > Number(max)) {
    throw invalid(definition, shown, `Value must be no more than ${max}`);
  }
}

const CHOICE = /^(\(case insensitive\) )?\[(.+)\]$/;
const DURATION_RESET = '[latest, earliest, by_duration:PnDTnHnMn.nS]';
/** Captures the duration after `by_duration:`. Kafka rejects a fraction that is finer than nanoseconds. */
const BY_DURATION = /^by_duration:(?!.*[.,]\d{10})(.*)$/i;

function checkString(definition: ConfigDefinition, text: string): void {
  const { validValues, name } = definition;
  if (validValues === 'non-empty string') {
    if (text === '') throw invalid(definition, text, 'String must be non-empty');
    return;
  }
  if (validValues === DURATION_RESET) {
    if (text === 'latest' || text === 'earliest') return;
    if (parseDurationMs(BY_DURATION.exec(text)?.[1] ?? '') >= 0) return;
    const reason =
      `Invalid value \`${text}\` for configuration ${name}. The value must be either ` +
      "'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.";
    throw invalid(definition, text, reason);
  }
  const choice = CHOICE.exec(validValues);
  if (choice === null) return;
  const names = choice[2]!.split(', ');
  const found = choice[1] === undefined ? names.includes(text) : names.includes(text.toUpperCase());
  if (!found) {
    const how = choice[1] === undefined ? '' : ' (case insensitive)';
    throw invalid(definition, text, `String must be one of${how}: ${names.join(', ')}`);
  }
}

/**
 * Splits a list at commas and trims each entry. Kafka's regular expression for this takes quadratic time on a long run
 * of spaces, which a client could send.
 */
export function listEntries(text: string): string[] {
  return text.split(',').map(javaTrim);
}

const THROTTLED_REPLICAS = '[partitionId]:[brokerId],[partitionId]:[brokerId],...';
/** The `validValues` of `controller.quorum.voters` and `controller.quorum.bootstrap.servers`. */
const NON_EMPTY = 'non-empty list';

function parseList(definition: ConfigDefinition, text: string): ParsedConfig {
  const { name, validValues } = definition;
  const given = text === '' ? [] : listEntries(text);
  // Keep only the first occurrence of each entry.
  const entries = [...new Set(given)];
  // Kafka prints duplicates in throttled replica lists and quorum address lists, which its ValidList does not check.
  const shown = validValues === THROTTLED_REPLICAS || validValues === NON_EMPTY ? given : entries;
  if (validValues === THROTTLED_REPLICAS) {
    const isWildcard = given.length === 1 && given[0] === '*';
    if (!isWildcard && !entries.every((entry) => /^([0-9]+:[0-9]+)?$/.test(entry))) {
      const reason =
        `${name} must be the literal '*' or a list of replicas in the following format: ` +
        THROTTLED_REPLICAS;
      throw invalid(definition, `[${given.join(', ')}]`, reason);
    }
    return { value: entries, text: shown.join(',') };
  }
  const choice = validValues === NON_EMPTY ? null : CHOICE.exec(validValues);
  if (entries.length === 0 && definition.nonEmpty) {
    const valid = choice === null ? 'any non-empty value' : validValues;
    const message = `Configuration '${name}' must not be empty. Valid values include: ${valid}`;
    throw new ConfigError(name, text, message, validValuesText(definition));
  }
  const allowed = choice === null ? null : choice[2]!.split(', ');
  for (const entry of entries) {
    if (entry === '') {
      const message = `Configuration '${name}' values must not be empty.`;
      throw new ConfigError(name, text, message, validValuesText(definition));
    }
    if (allowed !== null && !allowed.includes(entry)) {
      throw invalid(definition, entry, `String must be one of: ${allowed.join(', ')}`);
    }
  }
  return { value: entries, text: shown.join(',') };
}

const parsedDefaults = new WeakMap<ConfigDefinition, ParsedConfig>();

/** Returns a config's parsed default value. The result is cached and shared by all brokers in the process. */
export function defaultConfigValue(definition: ConfigDefinition): ParsedConfig {
  const known = parsedDefaults.get(definition);
  if (known !== undefined) return known;
  const { defaultValue } = definition;
  const parsed =
    defaultValue === null
      ? { value: null, text: null }
      : parseConfigValue(definition, defaultValue);
  parsedDefaults.set(definition, parsed);
  return parsed;
}
