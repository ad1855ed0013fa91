/**
 * Typed access to a client's Java-style properties (`security.protocol`, `ssl.*`, `sasl.*`). Types and defaults come
 * from the broker configs with the same names.
 */
import { assert } from '../../base/assert.ts';
import { findBrokerDefinition } from './config-definitions.ts';
import {
  ConfigError,
  type ConfigValue,
  defaultConfigValue,
  parseConfigValue,
} from './config-value.ts';
import type { SslConfigs } from './tls-config.ts';
import { TypedConfigs } from './typed-configs.ts';

export class ClientProperties extends TypedConfigs implements SslConfigs {
  private readonly properties: ReadonlyMap<string, string>;

  constructor(properties: ReadonlyMap<string, string>) {
    super();
    this.properties = properties;
  }

  setKeyOf(key: string): string {
    return key;
  }

  refuse(key: string, why: string, valid: string): ConfigError {
    const isSecret = findBrokerDefinition(key)?.type === 'PASSWORD';
    const value = isSecret ? null : (this.properties.get(key) ?? null);
    return new ConfigError(key, value, `${key}: ${why}`, valid);
  }

  override find(key: string): ConfigValue {
    const definition = findBrokerDefinition(key);
    assert(definition !== undefined, `unknown config ${key}`);
    const text = this.properties.get(key);
    return (
      text === undefined ? defaultConfigValue(definition) : parseConfigValue(definition, text)
    ).value;
  }
}
