/** The types that the compiled keywords of a JSON Schema share. */

import { type Json, JsonNumber, type JsonObject } from '../../../../base/json/lossless-json.ts';
import type { StepBudget } from '../../../../base/text/java-regex/bounded-matcher.ts';
import type { Dialect } from '../dialect.ts';
import type { JsonPattern } from '../json-pattern.ts';

export type Failure = {
  /** The property names and array indexes that lead from the root to the invalid value, innermost first. */
  readonly path: (string | number)[];
  readonly message: string;
};

/** The state of one validation. */
export type ValidationState = {
  readonly budget: StepBudget;
  /** The URIs of the schema resources that are being evaluated, outermost first, each once. */
  readonly dynamicScope: Set<string>;
};

/**
 * The property names or item indexes of the current value that other keywords have validated, which
 * `unevaluatedProperties` and `unevaluatedItems` skip. Null if neither keyword needs them.
 */
export type Evaluated = Set<string | number> | null;

/** A compiled schema or keyword. It validates a value, and returns the failure, or null if the value is valid. */
export type Check = (value: unknown, run: ValidationState, evaluated: Evaluated) => Failure | null;

/** A schema object that is being compiled. */
export type Source = {
  readonly schema: JsonObject;
  readonly dialect: Dialect;
  subschema(schema: Json): Check;
  /**
   * Compiles a regular expression of the schema.
   * @throws InvalidSchemaError
   */
  pattern(pattern: string): JsonPattern;
};

export type Members = { readonly [name: string]: unknown };

export function fail(message: string): Failure {
  return { path: [], message };
}

export function numberOf({ schema }: Source, keyword: string): number | undefined {
  const value = schema.get(keyword);
  return value instanceof JsonNumber ? value.value : undefined;
}

export function subschemaOf(source: Source, keyword: string): Check | null {
  const schema = source.schema.get(keyword);
  return schema === undefined ? null : source.subschema(schema);
}

/** Validates a property or an item of the current value. */
export function checkChild(
  check: Check,
  key: string | number,
  child: unknown,
  run: ValidationState,
): Failure | null {
  const failure = check(child, run, null);
  failure?.path.push(key);
  return failure;
}

/** Combines checks of the same value. The first failure ends the evaluation. */
export function every(checks: readonly Check[]): Check {
  return (value, run, evaluated) => {
    for (const check of checks) {
      const failure = check(value, run, evaluated);
      if (failure !== null) return failure;
    }
    return null;
  };
}
