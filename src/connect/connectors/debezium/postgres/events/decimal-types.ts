/** Maps `numeric` and `money`, by `decimal.handling.mode`. */
import { Struct } from '../../../../data/data.ts';
import { Decimal } from '../../../../data/decimal.ts';
import { decimalSchema, primitiveSchema, structSchema } from '../../../../data/schemas.ts';
import { DECIMAL_AS_DOUBLE, isSameDecimal, type TypeMapping } from '../../common/type-mapping.ts';
import type { PostgresConfig } from '../postgres-config.ts';

const VARIABLE_SCALE = structSchema(
  [
    ['scale', primitiveSchema('int32')],
    ['value', primitiveSchema('bytes')],
  ],
  { name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' },
);

const SPECIAL_VALUES: ReadonlyMap<string, string> = new Map([
  ['NaN', 'NAN'],
  ['Infinity', 'POSITIVE_INFINITY'],
  ['-Infinity', 'NEGATIVE_INFINITY'],
]);

export function mapNumeric(modifier: number, config: PostgresConfig): TypeMapping {
  if (modifier < 0) return mapDecimal(null, {}, config);
  // The scale is a signed 11-bit number.
  const scale = ((modifier - 4) << 21) >> 21;
  return mapDecimal(scale, { 'connect.decimal.precision': String((modifier - 4) >> 16) }, config);
}

/** The connection's locale is C, in which money looks like `-$1,234.56`. */
export function mapMoney(config: PostgresConfig): TypeMapping {
  const decimal = mapDecimal(config['money.fraction.digits'], {}, config);
  const digitsOf = (text: string): string => text.replace(/[$,]/g, '');
  return {
    ...decimal,
    parse: (text) => decimal.parse(digitsOf(text)),
    lossOf: (text, value) =>
      value instanceof Decimal && !isSameDecimal(digitsOf(text), value)
        ? 'a value has more decimal places than money.fraction.digits, and is truncated.'
        : (decimal.lossOf?.(digitsOf(text), value) ?? null),
  };
}

function mapDecimal(
  scale: number | null,
  parameters: Record<string, string>,
  config: PostgresConfig,
): TypeMapping {
  const mode = config['decimal.handling.mode'];
  if (mode === 'double') return DECIMAL_AS_DOUBLE;
  if (mode === 'string') {
    const zero = new Decimal(0n, scale ?? 0).toPlainString();
    return {
      schema: primitiveSchema('string'),
      parse: (text) => SPECIAL_VALUES.get(text) ?? text,
      zero,
    };
  }
  if (scale === null)
    return { schema: VARIABLE_SCALE, parse: parseVariableScale, zero: parseVariableScale('0') };
  return {
    schema: decimalSchema(scale, { parameters }),
    parse: (text) => Decimal.parse(text)?.withScale(scale) ?? null,
    zero: new Decimal(0n, scale),
  };
}

/** Debezium removes the trailing zeros of the fraction. */
function parseVariableScale(text: string): Struct | null {
  let end = text.length;
  if (text.includes('.')) while (text[end - 1] === '0') end--;
  const decimal = Decimal.parse(text.slice(0, end));
  return decimal === null ? null : new Struct(VARIABLE_SCALE, [decimal.scale, decimal.toBytes()]);
}
