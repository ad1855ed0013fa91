/**
 * The registry's interface to all schema types: parsing into comparable texts, and compatibility checks. The rules and
 * messages are those of Confluent Schema Registry.
 */
import { avroIncompatibilities } from './avro/avro-incompatibilities.ts';
import { type AvroSchema, parseAvroSchema, resolveAvroSchema } from './avro/avro-schema.ts';
import { definitionOf } from './avro/avro-type.ts';
import { IncomparableError, TOO_MANY_TYPES } from './comparison-cache.ts';
import type { Incompatibility } from './incompatibility.ts';
import { type CompatibilityPolicy, jsonIncompatibilities } from './json/json-incompatibilities.ts';
import { propertyNamesOf } from './json/json-node.ts';
import { type JsonSchema, parseJsonSchema } from './json/json-schema.ts';
import { InvalidSchemaError, type NamedSchema, type SchemaType } from './parsed-schema.ts';
import { protobufIncompatibilities } from './protobuf/protobuf-incompatibilities.ts';
import {
  type ProtobufSchema,
  parseProtobufSchema,
  serializeProtobufSchema,
} from './protobuf/protobuf-schema.ts';
import type { ReaderWriterLabels } from './roles.ts';

export {
  type CompatibilityPolicy,
  InvalidSchemaError,
  type NamedSchema,
  resolveAvroSchema,
  type SchemaType,
  serializeProtobufSchema,
};

/** A parsed schema. The registry stores `canonicalText`; `normalizedText` ignores differences in order and spelling. */
export type ParsedSchema = AvroSchema | JsonSchema | ProtobufSchema;

export type CompatibilityLevel =
  | 'NONE'
  | 'BACKWARD'
  | 'BACKWARD_TRANSITIVE'
  | 'FORWARD'
  | 'FORWARD_TRANSITIVE'
  | 'FULL'
  | 'FULL_TRANSITIVE';

const OTHER_TYPE = 'Incompatible because of different schema type';
const NEW_READS_OLD: ReaderWriterLabels = { reader: 'new', writer: 'old' };
const OLD_READS_NEW: ReaderWriterLabels = { reader: 'old', writer: 'new' };

/**
 * Parses a schema.
 * @param references All schemas that it references, directly or indirectly, each after those that it references.
 * @param isStored True for a schema that is already registered. Skips the checks that apply only to new schemas.
 * @throws InvalidSchemaError with the parser's reason.
 */
export function parseSchema(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[],
  isStored = false,
): ParsedSchema {
  return catchStackOverflow(() => {
    switch (type) {
      case 'AVRO':
        return parseAvroSchema(text, references, isStored);
      case 'JSON':
        return parseJsonSchema(text, references);
      case 'PROTOBUF':
        return parseProtobufSchema(text, references, isStored);
    }
  });
}

/**
 * Calls `run` and returns its result. A stack overflow, which a long chain of nested types causes, is rethrown as an
 * `InvalidSchemaError`.
 */
export function catchStackOverflow<Result>(run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw isStackOverflow(error) ? new InvalidSchemaError(TOO_MANY_TYPES) : error;
  }
}

/** Returns the field names of the root record or object, or of a file's top-level messages. */
export function topLevelFields(schema: ParsedSchema): string[] {
  switch (schema.type) {
    case 'AVRO': {
      const root = definitionOf(schema.avro);
      return root.kind === 'record' ? root.fields.map(({ name }) => name) : [];
    }
    case 'JSON':
      return propertyNamesOf(schema.json);
    case 'PROTOBUF':
      return schema.proto.file.messageType.flatMap(({ field }) => field.map(({ name }) => name));
  }
}

/** Returns Confluent's messages for why `reader` cannot read all data of `writer`; empty if it can. */
export function incompatibilities(reader: ParsedSchema, writer: ParsedSchema): string[] {
  return compare(reader, writer, NEW_READS_OLD, 'STRICT').map((it) => it.message);
}

/** Compares two versions of a subject in both directions. */
export function compareBothWays(
  next: ParsedSchema,
  old: ParsedSchema,
): { readonly newReadsOld: Incompatibility[]; readonly oldReadsNew: Incompatibility[] } {
  return {
    newReadsOld: compare(next, old, NEW_READS_OLD, 'STRICT'),
    oldReadsNew: compare(old, next, OLD_READS_NEW, 'STRICT'),
  };
}

/**
 * Checks a subject's next schema against the `earlier` ones (oldest first) at a compatibility level. Returns the
 * messages for the newest incompatible schema, or an empty list.
 */
export function checkCompatibility(
  level: CompatibilityLevel,
  next: ParsedSchema,
  earlier: readonly ParsedSchema[],
  policy: CompatibilityPolicy = 'STRICT',
): string[] {
  if (level === 'NONE') return [];
  const checked = level.endsWith('_TRANSITIVE') ? earlier.toReversed() : earlier.slice(-1);
  for (const each of checked) {
    if (each.type !== next.type) return [OTHER_TYPE];
    const found = [
      ...(level.startsWith('BACKWARD') ? [] : compare(each, next, OLD_READS_NEW, policy)),
      ...(level.startsWith('FORWARD') ? [] : compare(next, each, NEW_READS_OLD, policy)),
    ];
    if (found.length > 0) return found.map((it) => it.message);
  }
  return [];
}

function compare(
  reader: ParsedSchema,
  writer: ParsedSchema,
  roles: ReaderWriterLabels,
  policy: CompatibilityPolicy,
): Incompatibility[] {
  try {
    return compareParsed(reader, writer, roles, policy);
  } catch (error) {
    if (!isStackOverflow(error) && !(error instanceof IncomparableError)) throw error;
    const reason = error instanceof IncomparableError ? error.message : TOO_MANY_TYPES;
    return [plainly(`Unexpected exception during compatibility check: ${reason}`)];
  }
}

function plainly(message: string): Incompatibility {
  return { message, reasons: () => [message] };
}

/** Detects a stack overflow, which a chain of thousands of nested types causes. */
function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError;
}

function compareParsed(
  reader: ParsedSchema,
  writer: ParsedSchema,
  roles: ReaderWriterLabels,
  policy: CompatibilityPolicy,
): Incompatibility[] {
  if (reader.type === 'AVRO' && writer.type === 'AVRO') {
    return avroIncompatibilities(reader.avro, writer.avro, roles);
  }
  if (reader.type === 'JSON' && writer.type === 'JSON') {
    return jsonIncompatibilities(reader.json, writer.json, roles, policy);
  }
  if (reader.type === 'PROTOBUF' && writer.type === 'PROTOBUF') {
    return protobufIncompatibilities(reader.proto, writer.proto, roles);
  }
  return [plainly(OTHER_TYPE)];
}
