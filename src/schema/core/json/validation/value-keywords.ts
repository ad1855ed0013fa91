/** Keywords that test one value without applying a subschema: `type`, `enum`, bounds, `pattern`, `format`. */
import { isObject } from '../../../../base/json/is-object.ts';
import { type Json, printJson } from '../../../../base/json/lossless-json.ts';
import { type Check, fail, numberOf, type Source, type ValidationState } from './check.ts';
import { formatTest } from './formats.ts';

/** The tolerance for `multipleOf`, needed because the quotient of two decimal fractions is rarely exact in binary. */
const MULTIPLE_OF_TOLERANCE = 1e-8;
const SHOWN_CHARS_MAX = 500;

const COMPARISONS = {
  '<=': (value: number, limit: number) => value <= limit,
  '<': (value: number, limit: number) => value < limit,
  '>=': (value: number, limit: number) => value >= limit,
  '>': (value: number, limit: number) => value > limit,
} as const;

const BOUNDS = [
  ['maximum', 'exclusiveMaximum', '<=', '<'],
  ['minimum', 'exclusiveMinimum', '>=', '>'],
] as const;

/**
 * The size keywords, such as `minLength` and `maxItems`. Each entry has the keyword's suffix, the unit for messages,
 * and a function that measures a value.
 */
const SIZES: readonly (readonly [
  string,
  string,
  (value: unknown, run: ValidationState) => number | null,
])[] = [
  [
    'Length',
    'characters',
    (value, run) => (typeof value === 'string' ? codePointCount(value, run) : null),
  ],
  ['Items', 'items', (value) => (Array.isArray(value) ? value.length : null)],
  [
    'Properties',
    'properties',
    (value, run) => (isObject(value) ? namesOf(value, run).length : null),
  ],
];

export function valueChecks(source: Source): Check[] {
  return [
    ...typeChecks(source),
    ...enumChecks(source),
    ...numberChecks(source),
    ...sizeChecks(source),
    ...stringChecks(source),
  ];
}

function assertion(
  message: string,
  holds: (value: unknown, run: ValidationState) => boolean,
): Check {
  return (value, run) => (holds(value, run) ? null : fail(message));
}

function typeChecks({ schema }: Source): Check[] {
  const type = schema.get('type');
  if (type === undefined) return [];
  const names = new Set([type].flat());
  const isAllowed = (value: unknown): boolean => {
    return names.has(typeNameOf(value)) || (names.has('integer') && isInteger(value));
  };
  return [assertion(`must be ${[...names].join(',')}`, isAllowed)];
}

function typeNameOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/**
 * Returns true for an integer. Infinity counts as one, because an integer with more than 308 digits is parsed as
 * infinity.
 */
function isInteger(value: unknown): boolean {
  return typeof value === 'number' && Math.trunc(value) === value;
}

function enumChecks({ schema }: Source): Check[] {
  const oneOf = (message: string, shown: Json, values: readonly Json[]): Check => {
    const allowed = new Set(
      values.map((value) => canonicalText(JSON.parse(printJson(value)), null)),
    );
    const text = `${message}: ${printJson(shown).slice(0, SHOWN_CHARS_MAX)}`;
    return assertion(text, (value, run) => allowed.has(canonicalText(value, run)));
  };
  const values = schema.get('enum');
  const constant = schema.get('const');
  return [
    ...(Array.isArray(values)
      ? [oneOf('must be equal to one of the allowed values', values, values)]
      : []),
    ...(constant === undefined ? [] : [oneOf('must be equal to constant', constant, [constant])]),
  ];
}

/** Serializes a JSON value so that equal values have the same text, whatever the order of their properties. */
export function canonicalText(value: unknown, run: ValidationState | null): string {
  if (Array.isArray(value)) return `[${value.map((item) => canonicalText(item, run)).join()}]`;
  if (isObject(value)) {
    const member = (name: string): string =>
      `${canonicalText(name, run)}:${canonicalText(value[name], run)}`;
    return `{${Object.keys(value).sort().map(member).join()}}`;
  }
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  run?.budget.spend(1 + (text.length >> 4));
  return text;
}

function numberChecks(source: Source): Check[] {
  const checks: Check[] = [];
  const add = (message: string, holds: (value: number) => boolean): void => {
    checks.push(assertion(message, (value) => typeof value !== 'number' || holds(value)));
  };
  const addBound = (keyword: string, sign: keyof typeof COMPARISONS): void => {
    const limit = numberOf(source, keyword);
    if (limit !== undefined)
      add(`must be ${sign} ${limit}`, (value) => COMPARISONS[sign](value, limit));
  };
  for (const [inclusive, exclusive, inclusiveSign, exclusiveSign] of BOUNDS) {
    // In draft 4, `exclusiveMaximum` and `exclusiveMinimum` are booleans that make `maximum` and `minimum` exclusive.
    addBound(inclusive, source.schema.get(exclusive) === true ? exclusiveSign : inclusiveSign);
    addBound(exclusive, exclusiveSign);
  }
  const divisor = numberOf(source, 'multipleOf');
  if (divisor !== undefined)
    add(`must be multiple of ${divisor}`, (value) => isMultiple(value, divisor));
  return checks;
}

function isMultiple(value: number, divisor: number): boolean {
  if (Number.isInteger(divisor)) return value % divisor === 0;
  const quotient = value / divisor;
  const roundingError = 2 * Number.EPSILON * Math.abs(quotient);
  return (
    Math.abs(Math.round(quotient) - quotient) <= Math.max(MULTIPLE_OF_TOLERANCE, roundingError)
  );
}

function sizeChecks(source: Source): Check[] {
  return SIZES.flatMap(([suffix, unit, sizeOf]) => {
    const min = numberOf(source, `min${suffix}`) ?? 0;
    const max = numberOf(source, `max${suffix}`) ?? Infinity;
    if (min === 0 && max === Infinity) return [];
    const check: Check = (value, run) => {
      const size = sizeOf(value, run);
      if (size === null || (size >= min && size <= max)) return null;
      return fail(`must NOT have ${size < min ? `fewer than ${min}` : `more than ${max}`} ${unit}`);
    };
    return [check];
  });
}

function codePointCount(text: string, run: ValidationState): number {
  run.budget.spend(text.length >> 4);
  let count = 0;
  for (let at = 0; at < text.length; at += text.codePointAt(at)! > 0xffff ? 2 : 1) count++;
  return count;
}

export function namesOf(object: object, run: ValidationState): string[] {
  const names = Object.keys(object);
  run.budget.spend(names.length);
  return names;
}

function stringChecks(source: Source): Check[] {
  const checks: Check[] = [];
  const add = (message: string, holds: (text: string, run: ValidationState) => boolean): void => {
    checks.push(assertion(message, (value, run) => typeof value !== 'string' || holds(value, run)));
  };
  const pattern = source.schema.get('pattern');
  if (typeof pattern === 'string') {
    const compiled = source.pattern(pattern);
    add(`must match pattern "${pattern}"`, (text, { budget }) => compiled.find(text, budget));
  }
  const format = source.schema.get('format');
  // Since 2019-09, `format` is only an annotation.
  const test =
    typeof format === 'string' && !source.dialect.readsBesideRef ? formatTest(format) : null;
  if (test !== null) {
    add(`must match format "${format}"`, (text, { budget }) => {
      budget.spend(text.length);
      return test(text);
    });
  }
  return checks;
}
