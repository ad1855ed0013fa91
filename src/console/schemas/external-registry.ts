/**
 * A schema registry that stores its schemas in another cluster. Each schema that a record refers to is fetched once.
 */
import type { DataCodec } from '../../schema/core/data/codec.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import { InvalidSchemaError, type SchemaType } from '../../schema/core/parsed-schema.ts';
import {
  type LoadedSchema,
  RegistryClient,
  RegistryResponseError,
} from '../../schema/registry-client.ts';
import { SchemaCache } from '../../schema/schema-cache.ts';

export type ExternalSchema = { readonly type: SchemaType; readonly codec: DataCodec };

/** The timeout of a request to the registry. It is short, because a page of records waits for the response. */
const TIMEOUT_MS = 5000;

export class ExternalRegistry {
  private readonly client: RegistryClient;
  /** The fetched schemas, by their API path. */
  private readonly schemas: SchemaCache<ExternalSchema>;

  /** Creates a client for the registry at `url`. Throws a `UserError` if the URL is invalid. */
  constructor(url: string) {
    const loginHint = 'put user:password@ before the host in its URL';
    this.client = new RegistryClient({ url, loginHint, timeoutMs: TIMEOUT_MS });
    this.schemas = new SchemaCache();
  }

  /**
   * Returns the schema, or a string that explains why it is not available.
   * @throws UserError If the registry is unreachable or refuses the request.
   */
  async find(schemaPath: string): Promise<ExternalSchema | string> {
    try {
      return await this.schemas.get(schemaPath, () => this.client.load(schemaPath), open);
    } catch (error) {
      const isMissing = error instanceof RegistryResponseError && error.status === 404;
      if (isMissing || error instanceof InvalidSchemaError) return error.message;
      throw error;
    }
  }
}

function open({ stored, references }: LoadedSchema): ExternalSchema {
  const { schemaType: type = 'AVRO', schema } = stored;
  return { type, codec: openDataCodec(type, schema, references) };
}
