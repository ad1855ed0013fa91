/**
 * Parses and validates the configs of brokers, topics and groups by their definitions. The types and validators that
 * Connect also has are in `base/text/config-def.ts`. The error messages match Kafka's exactly.
 */

import {
  choiceReason,
  EMPTY_STRING_REASON,
  invalidValue,
  parseList,
  parseScalar,
  rangeReason,
  typeReason,
} from '../../base/text/config-def.ts';
import { parseDurationMs } from '../../base/text/java-duration.ts';
import { javaTrim } from '../../base/text/java-trim.ts';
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
    invalidValue(definition.name, shown, reason),
    validValuesText(definition),
  );
}

/** Parses and validates a config value. Throws a `ConfigError` if it is invalid. */
export function parseConfigValue(definition: ConfigDefinition, rawText: string): ParsedConfig {
  const text = javaTrim(rawText);
  switch (definition.type) {
    case 'BOOLEAN':
    case 'INT':
    case 'SHORT':
    case 'LONG':
    case 'DOUBLE': {
      const parsed = parseScalar(definition.type, text);
      if (parsed === undefined) throw invalid(definition, rawText, typeReason(definition.type));
      if (typeof parsed.value === 'number') checkRange(definition, parsed.value, parsed.text);
      return parsed;
    }
    case 'LIST':
      return parseListConfig(definition, text);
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
  const reason = rangeReason(value, range[1]!, range[2]);
  if (reason !== undefined) throw invalid(definition, shown, reason);
}

const CHOICE = /^(\(case insensitive\) )?\[(.+)\]$/;
const DURATION_RESET = '[latest, earliest, by_duration:PnDTnHnMn.nS]';
/** Captures the duration after `by_duration:`. Kafka rejects a fraction that is finer than nanoseconds. */
const BY_DURATION = /^by_duration:(?!.*[.,]\d{10})(.*)$/i;

function checkString(definition: ConfigDefinition, text: string): void {
  const { validValues, name } = definition;
  if (validValues === 'non-empty string') {
    if (text === '') throw invalid(definition, text, EMPTY_STRING_REASON);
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
  if (!found) throw invalid(definition, text, choiceReason(names, choice[1] !== undefined));
}

const THROTTLED_REPLICAS = '[partitionId]:[brokerId],[partitionId]:[brokerId],...';
/** The `validValues` of `controller.quorum.voters` and `controller.quorum.bootstrap.servers`. */
const NON_EMPTY = 'non-empty list';

function parseListConfig(definition: ConfigDefinition, text: string): ParsedConfig {
  const { name, validValues } = definition;
  const given = parseList(text);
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
      throw invalid(definition, entry, choiceReason(allowed, false));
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
