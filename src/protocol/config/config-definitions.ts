/**
 * Config definitions: type, default, valid values and update mode. The data comes from
 * `src/protocol/schema/configs.table`; this file adds types and lookups.
 */
import { getOrMake } from '../../base/collections/maps.ts';
import { configReasons, configRows } from '../../protocol/generated/config-rows.ts';

export type ConfigSet = 'broker' | 'topic' | 'group' | 'client-metrics' | 'odradek';

export type ConfigType =
  | 'BOOLEAN'
  | 'STRING'
  | 'INT'
  | 'SHORT'
  | 'LONG'
  | 'DOUBLE'
  | 'LIST'
  | 'CLASS'
  | 'PASSWORD';

/** The scope at which a broker config can be updated dynamically. */
export type ConfigUpdateMode = 'readOnly' | 'perBroker' | 'clusterWide';

/**
 * What Odradek does when a config is set to a non-default value. `acts`: the value takes effect. `nothing`: the value
 * is ignored with a warning at startup. `refused`: startup fails, because ignoring the value would weaken security.
 */
export type ConfigEffect = 'acts' | 'nothing' | 'refused';

export type ConfigDefinition = {
  readonly name: string;
  readonly type: ConfigType;
  readonly required: boolean;
  readonly defaultValue: string | null;
  /** The valid values as Kafka's documentation shows them; empty if any value of the type is valid. */
  readonly validValues: string;
  readonly importance: string;
  readonly internal: boolean;
  /** True for a LIST config that must not be empty. */
  readonly nonEmpty: boolean;
  readonly updateMode: ConfigUpdateMode;
  /** True if the config exists only as a dynamic broker config, which Kafka never reads from a properties file. */
  readonly dynamicOnly: boolean;
  readonly effect: ConfigEffect;
  /** A human-readable explanation of why Odradek ignores the config; empty if the config takes effect. */
  readonly reason: string;
};

type Definitions = ReadonlyMap<string, ConfigDefinition>;

function newDefinitionsBySet(): ReadonlyMap<string, Definitions> {
  const bySet = new Map<string, Map<string, ConfigDefinition>>();
  for (const row of configRows) {
    const [set, name, type, defaultValue, validValues, importance, flags, effectCell] = row;
    const [effect, reason = ''] = effectCell.split(' ') as [ConfigEffect, string?];
    const definitions = getOrMake(bySet, set, () => new Map());
    const required = defaultValue === 'required';
    definitions.set(name, {
      name,
      type: type as ConfigType,
      required,
      defaultValue: required || defaultValue === 'null' ? null : defaultValue,
      validValues,
      importance,
      internal: flags.includes('internal'),
      nonEmpty: flags.includes('nonEmpty'),
      updateMode: flags.includes('clusterWide')
        ? 'clusterWide'
        : flags.includes('perBroker')
          ? 'perBroker'
          : 'readOnly',
      dynamicOnly: flags.includes('dynamicOnly'),
      effect,
      reason: configReasons.get(reason) ?? '',
    });
  }
  return bySet;
}

const definitionsBySet = newDefinitionsBySet();

/** Returns the definitions of a config set by name, in name order. */
export function configDefinitions(set: ConfigSet): ReadonlyMap<string, ConfigDefinition> {
  return definitionsBySet.get(set)!;
}

/** Matches `listener.name.<listener>.<config>`, the form of a per-listener config. */
const LISTENER_PREFIX = /^listener\.name\.[^.]*\.(.*)$/;

/** DynamicBrokerConfig.LISTENER_MECHANISM_CONFIGS: configs that have a SASL mechanism after the listener prefix. */
const LISTENER_MECHANISM_CONFIGS = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
];

/** Returns the config name without its listener prefix, or null if it has no such prefix. */
export function listenerConfigBaseName(name: string): string | null {
  const baseName = LISTENER_PREFIX.exec(name)?.[1];
  if (baseName === undefined) return null;
  return LISTENER_MECHANISM_CONFIGS.find((config) => baseName.endsWith(config)) ?? baseName;
}

/** Returns the definition of a Kafka broker config, an `odradek.*` config, or a config with a listener prefix. */
export function findBrokerDefinition(name: string): ConfigDefinition | undefined {
  const own = configDefinitions('broker').get(name) ?? configDefinitions('odradek').get(name);
  if (own !== undefined) return own;
  const baseName = listenerConfigBaseName(name);
  return baseName === null ? undefined : configDefinitions('broker').get(baseName);
}
