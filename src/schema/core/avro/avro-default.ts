import { getOrMake } from '../../../base/collections/maps.ts';
import { isJsonObject, type Json, JsonNumber } from '../../../base/json/lossless-json.ts';
import { type AvroDefinition, type AvroType, definitionOf } from './avro-type.ts';

const INT_MAX = 2n ** 31n - 1n;
const LONG_MAX = 2n ** 63n - 1n;

/**
 * Returns whether `value` is a valid default for the type. For a union, the specification requires the first branch,
 * but any branch is accepted, as in Avro's libraries.
 */
export function isValidDefault(type: AvroType, value: Json | undefined): boolean {
  return value !== undefined && new DefaultCheck().fits(definitionOf(type), value);
}

class DefaultCheck {
  /** Memoized results. Without them, nested objects would be rechecked for every branch of each enclosing union. */
  private readonly known: Map<Json, Map<AvroDefinition, boolean>> = new Map();

  fits(type: AvroDefinition, value: Json): boolean {
    if (!isJsonObject(value) && !Array.isArray(value)) return this.fitsType(type, value);
    const byType = getOrMake(this.known, value, () => new Map());
    const found = byType.get(type) ?? this.fitsType(type, value);
    byType.set(type, found);
    return found;
  }

  private fitsType(type: AvroDefinition, value: Json): boolean {
    const fits = (use: AvroType, part: Json): boolean => this.fits(definitionOf(use), part);
    switch (type.kind) {
      case 'null':
        return value === null;
      case 'boolean':
        return typeof value === 'boolean';
      case 'int':
        return isInteger(value, INT_MAX);
      case 'long':
        return isInteger(value, LONG_MAX);
      case 'float':
      case 'double':
        return value instanceof JsonNumber || (typeof value === 'string' && isDouble(value));
      case 'bytes':
      case 'string':
      case 'enum':
      case 'fixed':
        return typeof value === 'string';
      case 'array':
        return Array.isArray(value) && value.every((item) => fits(type.items, item));
      case 'map':
        return isJsonObject(value) && [...value.values()].every((each) => fits(type.values, each));
      case 'union':
        return type.branches.some((branch) => fits(branch, value));
      case 'record':
        // An omitted field takes its own default, which is validated where it is declared.
        return (
          isJsonObject(value) &&
          type.fields.every(({ name, type: own, default: otherwise }) => {
            const given = value.get(name);
            return given === undefined ? otherwise !== undefined : fits(own, given);
          })
        );
    }
  }
}

/**
 * Returns whether a string holds a double. JSON has no numbers for NaN and infinity, so they are written as strings.
 */
function isDouble(text: string): boolean {
  return text === 'NaN' || (text.trim() !== '' && !Number.isNaN(Number(text)));
}

function isInteger(value: Json, max: bigint): boolean {
  if (!(value instanceof JsonNumber) || !/^-?\d{1,19}$/.test(value.text)) return false;
  const integer = BigInt(value.text);
  return integer <= max && integer >= -max - 1n;
}
