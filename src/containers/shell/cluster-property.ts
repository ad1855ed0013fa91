/**
 * Decides the outcome of `rpk cluster config set`, for the interpreter and the command line. It only confirms a value,
 * because Kafka cannot change the commonest of these configs while it runs.
 */
import { UserError } from '../../base/user-error.ts';
import { findBrokerDefinition } from '../../protocol/config/config-definitions.ts';
import { ConfigError, parseConfigValue } from '../../protocol/config/config-value.ts';
import {
  ALWAYS_ON,
  type ClusterProperties,
  CONFIG_BY_PROPERTY,
  configText,
} from '../../protocol/config/redpanda-properties.ts';

export type PropertyAssignment = { readonly property: string; readonly value: string };

/** Parses the operands `NAME VALUE` or `NAME=VALUE`. */
export function parseAssignment(operands: readonly string[]): PropertyAssignment {
  const [property, value] = operands.length === 1 ? operands[0]!.split(/=(.*)/s) : operands;
  if (property === undefined || value === undefined || operands.length > 2)
    throw new UserError('rpk cluster config set needs a property and a value');
  return { property, value };
}

export function isKnownProperty(property: string): boolean {
  return CONFIG_BY_PROPERTY.has(property) || ALWAYS_ON.test(property);
}

/** Returns why the command fails, to follow "it" or the command's name. Returns null if the broker has the value. */
export function findPropertyRefusal(
  { property, value }: PropertyAssignment,
  present: ClusterProperties,
): string | null {
  if (ALWAYS_ON.test(property))
    return value === 'true' ? null : `changes ${property}, which is always true in Odradek`;
  const key = CONFIG_BY_PROPERTY.get(property);
  if (key === undefined) return `sets ${property}, which Odradek does not translate to a config`;
  let text: string | null;
  try {
    ({ text } = parseConfigValue(findBrokerDefinition(key)!, configText(key, value)));
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return `gives ${property} a value that Odradek does not accept: ${error.message}`;
  }
  if (text === configText(key, String(present[property]))) return null;
  return (
    `changes ${property}, which Odradek sets only at startup: add --set redpanda.${property}=${value.replace(/\s/g, '')} ` +
    `to redpanda start, or --override ${key}=${text} to odradek start or run`
  );
}
