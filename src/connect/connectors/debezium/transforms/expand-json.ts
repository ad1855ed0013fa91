/** Turns the JSON text of an outbox payload into a struct, with a schema that is inferred from the text. */

import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  JsonSyntaxError,
  parseJson,
} from '../../../../base/json/lossless-json.ts';
import { type Data, type Schema, Struct, type Value } from '../../../data/data.ts';
import { DataError } from '../../../data/errors.ts';
import { arraySchema, primitiveSchema, structSchema } from '../../../data/schemas.ts';

type Kind = 'string' | 'boolean' | 'int32' | 'int64' | 'float64' | 'array' | 'object';

const OPTIONAL = { optional: true };

/**
 * Returns null if the text is not a JSON object or no schema fits it; Debezium then leaves the text as it is.
 * With `keepsNulls`, a null member becomes optional bytes. Otherwise it is omitted.
 */
export function expandJson(text: string, name: string, keepsNulls: boolean): Data | null {
  try {
    const json = parseJson(text);
    if (!isJsonObject(json)) return null;
    const schema = inferSchema([json], name, keepsNulls)!;
    return { schema, value: convert(json, schema) };
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof DataError) return null;
    throw error;
  }
}

/** Returns the schema that fits all samples, such as the elements of an array. Returns null if they do not tell it. */
function inferSchema(samples: readonly Json[], name: string, keepsNulls: boolean): Schema | null {
  const present = samples.filter((it) => it !== null);
  const kinds = new Set(present.map(kindOf));
  if (kinds.size > 1) throw new DataError('the values have different types');
  const [kind] = kinds;
  switch (kind) {
    case 'string':
    case 'boolean':
    case 'int32':
    case 'int64':
    case 'float64':
      return primitiveSchema(kind, OPTIONAL);
    case 'array': {
      const items = (present as Json[][]).flat();
      if (items.length === 0) return null;
      const element = inferSchema(items, name, keepsNulls);
      if (element === null) throw new DataError('the elements of an array have no type');
      const isRequired = element.type === 'struct' && !items.includes(null);
      return arraySchema({ ...element, optional: !isRequired }, OPTIONAL);
    }
    case 'object':
      return inferStruct(present as JsonObject[], name, keepsNulls);
    default:
      return keepsNulls ? primitiveSchema('bytes', OPTIONAL) : null;
  }
}

function kindOf(json: Json): Kind {
  if (!(json instanceof JsonNumber)) return Array.isArray(json) ? 'array' : (typeof json as Kind);
  if (!/^-?\d{1,19}$/.test(json.text)) return 'float64';
  const value = BigInt(json.text);
  return BigInt.asIntN(32, value) === value
    ? 'int32'
    : BigInt.asIntN(64, value) === value
      ? 'int64'
      : 'float64';
}

function inferStruct(objects: readonly JsonObject[], name: string, keepsNulls: boolean): Schema {
  const samplesByMember = new Map<string, Json[]>();
  // Debezium puts the members of later elements first.
  for (const [member, value] of objects.toReversed().flatMap((object) => [...object])) {
    if (value === null && !keepsNulls) continue;
    (samplesByMember.get(member) ?? samplesByMember.set(member, []).get(member)!).push(value);
  }
  const pairs = [...samplesByMember].flatMap(([member, samples]) => {
    const schema = inferSchema(samples, `${name}.${member}`, keepsNulls);
    return schema === null ? [] : [[member, schema] as const];
  });
  return structSchema(pairs, { name, optional: true });
}

function convert(json: Json, schema: Schema): Value {
  if (json === null) return null;
  if (json instanceof JsonNumber) return schema.type === 'int64' ? BigInt(json.text) : json.value;
  if (schema.type === 'array') return (json as Json[]).map((item) => convert(item, schema.values));
  if (schema.type !== 'struct') return json as string | boolean;
  return new Struct(
    schema,
    schema.fields.map((field) =>
      convert((json as JsonObject).get(field.name) ?? null, field.schema),
    ),
  );
}
