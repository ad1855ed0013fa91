/** Evaluates the condition of Confluent's `Filter` on Connect's data, with the comparison rules of Jayway's JsonPath. */
import { fieldIndex, isList, isMap, Struct, typeNameOf, type Value } from '../../data/data.ts';
import { Decimal } from '../../data/decimal.ts';
import { DataError } from '../../data/errors.ts';
import { numericOf } from '../../data/numbers.ts';

/** Field names and list indexes. */
export type Path = readonly (string | number)[];
export type Literal = string | boolean | Decimal | null;
export type Comparison = '==' | '!=' | '<' | '<=' | '>' | '>=';

export type Expression =
  | { readonly kind: 'all' | 'any'; readonly operands: readonly Expression[] }
  | { readonly kind: 'not'; readonly operand: Expression }
  | { readonly kind: 'exists'; readonly path: Path }
  | { readonly kind: 'matches'; readonly path: Path; readonly pattern: RegExp }
  | { readonly kind: Comparison; readonly path: Path; readonly literal: Literal };

/** `$.path[?(expression)]`. If the path leads to a list, the condition holds if any of its items matches. */
export type Condition = { readonly path: Path; readonly expression: Expression };

export class MissingFieldError extends DataError {}

/** @throws {MissingFieldError} If the value is null, or lacks a field that the condition compares. */
export function matches({ path, expression }: Condition, value: Value): boolean {
  const target = requireAt(value, path);
  if (target === null) throw new MissingFieldError(`${['$', ...path].join('.')} is null`);
  return (isList(target) ? target : [target]).some((item) => holds(expression, item));
}

/** Returns undefined if the value has no such field. */
export function fieldOf(value: Value, name: string): Value | undefined {
  if (value instanceof Struct)
    return fieldIndex(value.schema, name) < 0 ? undefined : value.get(name);
  return isMap(value) ? value.get(name) : undefined;
}

function holds(expression: Expression, item: Value): boolean {
  switch (expression.kind) {
    case 'all':
      return expression.operands.every((operand) => holds(operand, item));
    case 'any':
      return expression.operands.some((operand) => holds(operand, item));
    case 'not':
      return !holds(expression.operand, item);
    case 'exists':
      return findAt(item, expression.path) !== undefined;
    case 'matches': {
      const found = literalOf(requireAt(item, expression.path));
      return found !== null && expression.pattern.test(String(found));
    }
    default:
      return compare(
        expression.kind,
        literalOf(requireAt(item, expression.path)),
        expression.literal,
      );
  }
}

function findAt(value: Value, path: Path): Value | undefined {
  let found: Value | undefined = value;
  for (const step of path) {
    if (found === undefined) break;
    if (typeof step === 'string') found = fieldOf(found, step);
    else found = isList(found) ? found.at(step) : undefined;
  }
  return found;
}

function requireAt(value: Value, path: Path): Value {
  const found = findAt(value, path);
  if (found === undefined) throw new MissingFieldError(`The record has no field ${path.join('.')}`);
  return found;
}

function literalOf(value: Value): Literal {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  const number = numericOf(value);
  const decimal = number === null ? null : Decimal.parse(String(number));
  if (decimal === null)
    throw new DataError(`filter.condition cannot compare a value of the type ${typeNameOf(value)}`);
  return decimal;
}

/** A number equals a string with its value, but a string equals only a number with its text, as in Jayway's library. */
function isEqual(left: Literal, right: Literal): boolean {
  if (typeof left === 'string' && right instanceof Decimal) return left === right.toString();
  if (left instanceof Decimal && typeof right === 'string')
    return order(left, Decimal.parse(right)) === 0;
  return left === right || order(left, right) === 0;
}

function compare(comparison: Comparison, left: Literal, right: Literal): boolean {
  if (comparison === '==' || comparison === '!=')
    return isEqual(left, right) === (comparison === '==');
  const sign = order(left, right);
  return sign === 0 ? comparison.endsWith('=') : sign === (comparison.startsWith('<') ? -1 : 1);
}

/** Returns -1, 0 or 1, or NaN unless the values are two numbers or two strings. */
function order(left: Literal, right: Literal): number {
  if (typeof left === 'string' && typeof right === 'string')
    return Number(left > right) - Number(left < right);
  if (!(left instanceof Decimal && right instanceof Decimal)) return Number.NaN;
  const scale = Math.max(left.scale, right.scale);
  return Math.sign(Number(left.withScale(scale).unscaled - right.withScale(scale).unscaled));
}
