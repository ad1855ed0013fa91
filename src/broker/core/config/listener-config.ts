/**
 * The effective configs of one listener: `listener.name.NAME.KEY` overrides `KEY`, and
 * `listener.name.NAME.MECHANISM.KEY` applies to one SASL mechanism (AbstractConfig.valuesWithPrefixOverride,
 * ListenerName.configPrefix).
 */
import { assert } from '../../../base/assert.ts';
import { findBrokerDefinition } from '../../../protocol/config/config-definitions.ts';
import {
  ConfigError,
  type ConfigValue,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import { TypedConfigs } from '../../../protocol/config/typed-configs.ts';
import type { KafkaConfig } from './kafka-config.ts';

/** The listener name of the static configs that hold the JAAS file's context `KafkaServer` for added listeners. */
export const ANY_LISTENER = '*';

export function jaasKeyOf(listenerName: string, mechanism: string): string {
  return `listener.name.${listenerName}.${mechanism}.sasl.jaas.config`.toLowerCase();
}

export class ListenerConfig extends TypedConfigs {
  readonly listenerName: string;
  private readonly config: KafkaConfig;

  constructor(config: KafkaConfig, listenerName: string) {
    super();
    this.config = config;
    this.listenerName = listenerName;
  }

  /** Returns the prefixed key that sets `key` for this listener only, or for one of its mechanisms. */
  keyOf(key: string, mechanism?: string): string {
    const prefix = mechanism === undefined ? '' : `${mechanism.toLowerCase()}.`;
    return `listener.name.${this.listenerName.toLowerCase()}.${prefix}${key}`;
  }

  /**
   * Returns the config key, with or without listener prefix, that set the effective value, for error messages. If
   * `mechanism` is given, the key for that SASL mechanism is checked first.
   */
  setKeyOf(key: string, mechanism?: string): string {
    const forMechanism = this.keyOf(key, mechanism);
    if (this.config.isSet(forMechanism)) return forMechanism;
    const own = this.keyOf(key);
    return this.config.isSet(own) ? own : key;
  }

  override find(key: string): ConfigValue {
    const own = this.findOwn(key);
    return own === undefined ? this.config.findValue(key) : own;
  }

  /** Returns the effective value for a SASL mechanism. */
  findFor(mechanism: string, key: string): ConfigValue {
    const own = this.findOwn(key, mechanism);
    return own === undefined ? this.find(key) : own;
  }

  /**
   * Returns the value set for this listener, or for one of its mechanisms; undefined if the prefixed key is not set.
   */
  findOwn(key: string, mechanism?: string): ConfigValue | undefined {
    const ownKey = this.keyOf(key, mechanism);
    const text = this.config.textAsSet(ownKey);
    if (text === undefined) return undefined;
    const definition = findBrokerDefinition(key);
    assert(definition !== undefined, `unknown config ${key}`);
    return parseConfigValue({ ...definition, name: ownKey }, text).value;
  }

  /** Returns the mechanism's JAAS config, or undefined if it is not set or empty. */
  findJaasConfig(mechanism: string): string | undefined {
    const text =
      this.findOwnText('sasl.jaas.config', mechanism) ??
      this.config.staticProperties.get(jaasKeyOf(ANY_LISTENER, mechanism));
    return text || undefined;
  }

  /** Returns the unparsed value set for this listener and mechanism, or undefined if there is none. */
  findOwnText(key: string, mechanism: string): string | undefined {
    return this.config.textAsSet(this.keyOf(key, mechanism))?.trim();
  }

  /**
   * Returns the `ConfigError` for an invalid value of `key`. It names the key that was set, and never holds a password.
   */
  refuse(key: string, why: string, valid: string): ConfigError {
    const setKey = this.setKeyOf(key);
    const isSecret = findBrokerDefinition(key)?.type === 'PASSWORD';
    const value = isSecret ? null : String(this.find(key));
    return new ConfigError(setKey, value, `${setKey}: ${why}`, valid);
  }
}
