/** Loads schemas from a registry and compiles them for encoding and decoding data. */
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import type { SchemaType } from '../../schema/core/parsed-schema.ts';
import { type RegistryOptions, registryOf } from './registry-client.ts';

export type OpenSchema = {
  /** The schema id. It is undefined if the schema was fetched by id, because that response omits it. */
  readonly id: number | undefined;
  readonly type: SchemaType;
  readonly codec: DataCodec;
};

/**
 * Fetches a schema with its references and compiles it.
 *
 * @param path The path of the schema in the registry's API.
 * @param messageName The message type to encode, for a Protobuf schema that has several.
 * @throws UserError
 * @throws InvalidSchemaError
 */
export async function openSchema(
  options: RegistryOptions,
  path: string,
  messageName: string | null = null,
): Promise<OpenSchema> {
  const { stored, references } = await registryOf(options).load(path);
  const { id, schemaType: type = 'AVRO', schema } = stored;
  return { id, type, codec: openDataCodec(type, schema, references, messageName) };
}
