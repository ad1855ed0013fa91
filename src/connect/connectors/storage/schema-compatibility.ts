/** `schema.compatibility`: when a new schema starts a new file, and how a record is fitted to the schema of an open one. */
import {
  type Data,
  fieldIndex,
  isList,
  isMap,
  type Schema,
  Struct,
  schemasEqual,
  type Value,
} from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';
import { castNumber, isNumericType } from '../../data/numbers.ts';

export type Compatibility = 'NONE' | 'BACKWARD' | 'FORWARD' | 'FULL';

/** Each of these types can be promoted to those after it. */
const PROMOTIONS: readonly string[] = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64'];

/** Returns whether a record with the schema `next` cannot go into a file with the schema `current`. */
export function needsNewFile(
  compatibility: Compatibility,
  current: Schema | null,
  next: Schema | null,
): boolean {
  if (schemasEqual(current, next)) return false;
  if (compatibility === 'NONE' || current === null || next === null) return true;
  if (current.type !== next.type || current.name !== next.name) return true;
  if (current.version === undefined || next.version === undefined) {
    throw new DataError(`Schema version required for ${compatibility} compatibility`);
  }
  return compatibility === 'FORWARD'
    ? next.version < current.version
    : next.version > current.version;
}

/** Converts data to another version of its schema. Throws `DataError` if the versions are incompatible. */
export function project(data: Data, target: Schema | null): Data {
  if (data.schema === null || target === null || schemasEqual(data.schema, target)) return data;
  return { schema: target, value: projectValue(data.schema, data.value, target) };
}

function projectValue(source: Schema, value: Value, target: Schema): Value {
  const isPromoted =
    PROMOTIONS.includes(source.type) &&
    PROMOTIONS.indexOf(source.type) < PROMOTIONS.indexOf(target.type);
  if ((source.type !== target.type && !isPromoted) || source.name !== target.name) {
    throw new DataError(
      `Cannot project ${source.name ?? source.type} to ${target.name ?? target.type}`,
    );
  }
  if (value === null) return absentValue(target, 'a null');
  if (value instanceof Struct && target.type === 'struct') {
    const values = target.fields.map(({ name, schema }) => {
      const index = fieldIndex(value.schema, name);
      if (index < 0) return absentValue(schema, `the missing field ${name}`);
      return projectValue(value.schema.fields[index]!.schema, value.at(index), schema);
    });
    return new Struct(target, values);
  }
  if (isList(value) && source.type === 'array' && target.type === 'array') {
    return value.map((item) => projectValue(source.values, item, target.values));
  }
  if (isMap(value) && source.type === 'map' && target.type === 'map') {
    return new Map(
      [...value].map(([key, item]) => [
        projectValue(source.keys, key, target.keys),
        projectValue(source.values, item, target.values),
      ]),
    );
  }
  return isPromoted && isNumericType(target.type)
    ? castNumber(value as number | bigint, target.type)
    : value;
}

function absentValue(target: Schema, subject: string): Value {
  if (target.optional) return null;
  if (target.default !== undefined) return target.default;
  throw new DataError(`Cannot project ${subject} to a required schema without a default`);
}
