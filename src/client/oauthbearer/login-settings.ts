/**
 * The properties and JAAS options of an OAUTHBEARER login. It records which of them the login reads, so that the others
 * can be reported as having no effect.
 */
import { ClientProperties } from '../../protocol/config/client-properties.ts';
import { findBrokerDefinition } from '../../protocol/config/config-definitions.ts';
import type { ConfigValue } from '../../protocol/config/config-value.ts';

type Properties = ReadonlyMap<string, string>;

/** Matches the properties that only an OAUTHBEARER login reads. */
export const LOGIN_PROPERTY: RegExp =
  /^sasl\.(?:oauthbearer\.|login\.|client\.callback\.handler\.class$)/;
const PACKAGE = 'org.apache.kafka.common.security.';
const VALIDATION =
  /^sasl\.oauthbearer\.(?:jwks\.|expected\.|clock\.|jwt\.validator\.|\w+\.claim\.name$)/;

export class LoginSettings extends ClientProperties {
  private readonly values: Properties;
  private readonly options: Properties;
  private readonly usedKeys: Set<string> = new Set();
  private readonly usedOptions: Set<string> = new Set();

  constructor(properties: Properties, options: Properties) {
    super(properties);
    this.values = properties;
    this.options = options;
  }

  override find(key: string): ConfigValue {
    this.usedKeys.add(key);
    return super.find(key);
  }

  has(key: string): boolean {
    return (this.values.get(key)?.trim() ?? '') !== '';
  }

  /** Returns null for a blank value. */
  optional(key: string): string | null {
    return this.text(key)?.trim() || null;
  }

  /** Reads a number within the range that Java's clients allow, which the broker's definitions do not have. */
  between(key: string, min: number, max: number): number {
    const value = this.number(key);
    if (value >= min && value <= max) return value;
    const valid = max === Infinity ? `at least ${min}` : `${min} to ${max}`;
    throw this.refuse(key, `invalid value ${value}: expected ${valid}`, valid);
  }

  /** Reads a switch that is off by default, and that only clients have. */
  isOn(key: string): boolean {
    this.usedKeys.add(key);
    const text = this.values.get(key)?.trim().toLowerCase() ?? 'false';
    if (text === 'true' || text === 'false') return text === 'true';
    throw this.refuse(key, `invalid value ${text}: expected true or false`, 'true or false');
  }

  /** Returns which of Kafka's own classes the property names. Any other class counts as unused. */
  className<Name extends string>(key: string, ...simpleNames: Name[]): Name | null {
    const text = this.values.get(key)?.trim() ?? '';
    const name = simpleNames.find((it) => text.startsWith(PACKAGE) && text.endsWith(`.${it}`));
    if (name !== undefined) this.usedKeys.add(key);
    return name ?? null;
  }

  option(name: string): string | null {
    this.usedOptions.add(name);
    return this.options.get(name) ?? null;
  }

  /** Returns the JAAS options that start with `prefix`, by the rest of their names. */
  optionsWithPrefix(prefix: string): [name: string, value: string][] {
    const names = [...this.options.keys()].filter((name) => name.startsWith(prefix));
    return names.map((name) => [name.slice(prefix.length), this.option(name)!]);
  }

  /** Returns a warning for each setting that has not been read. `otherReason` says why a supported one does not apply. */
  unusedWarnings(otherReason: string): string[] {
    const reasonOf = (key: string): string => {
      if (VALIDATION.test(key)) return 'only the broker validates tokens';
      if (key.endsWith('.class')) return 'Odradek does not run Java classes';
      const isKnown = findBrokerDefinition(key) !== undefined || key.endsWith('.header.urlencode');
      return isKnown ? otherReason : "Java's client has no such setting";
    };
    const keys = [...this.values.keys()].filter(
      (key) => LOGIN_PROPERTY.test(key) && this.has(key) && !this.usedKeys.has(key),
    );
    const options = [...this.options.keys()].filter((name) => !this.usedOptions.has(name));
    return [
      ...keys.map((key) => `${key} has no effect: ${reasonOf(key)}`),
      ...options.map(
        (name) => `sasl.jaas.config: the option ${name} has no effect: ${otherReason}`,
      ),
    ];
  }
}
