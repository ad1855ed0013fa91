/** Typed access to configs by key. Requesting the wrong type is a programming error and fails an assertion. */
import { assert } from '../../base/assert.ts';
import type { ConfigValue } from './config-value.ts';

export abstract class TypedConfigs {
  /** Returns the parsed value. Throws a `ConfigError` if it cannot be parsed. */
  abstract find(key: string): ConfigValue;

  text(key: string): string | null {
    const value = this.find(key);
    assert(value === null || typeof value === 'string', `${key} is not a string`);
    return value;
  }

  list(key: string): readonly string[] {
    const value = this.find(key);
    assert(Array.isArray(value), `${key} is not a list`);
    return value;
  }

  number(key: string): number {
    const value = this.find(key);
    assert(typeof value === 'number', `${key} is not a number`);
    return value;
  }
}
