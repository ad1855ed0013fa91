/** An HTTP client for any schema registry that has Confluent's API. */
import { UserError } from '../base/user-error.ts';
import { ServiceClient, type ServiceClientOptions } from '../http/service-client.ts';

export type RegistryClientOptions = ServiceClientOptions;

/** A schema as the registry's API returns it. */
export type StoredSchema = {
  readonly schema: string;
  /** The schema type. Default: `AVRO`. */
  readonly schemaType?: 'AVRO' | 'JSON' | 'PROTOBUF';
  readonly references?: readonly {
    readonly name: string;
    readonly subject: string;
    readonly version: number;
  }[];
  /** The schema id. It is absent from the response to a lookup by id. */
  readonly id?: number;
};

export type LoadedSchema = {
  readonly stored: StoredSchema;
  /** All transitively referenced schemas, each listed after its own dependencies. */
  readonly references: readonly NamedText[];
};

type NamedText = { readonly name: string; readonly text: string };

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json';

/** An error response of the registry, with the registry's own message. */
export class RegistryResponseError extends UserError {
  readonly status: number;
  /** The `error_code` of the response, such as 40401. */
  readonly code: number | undefined;

  constructor(message: string, status: number, code: number | undefined) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

export class RegistryClient {
  private readonly service: ServiceClient;

  /**
   * Creates a client without connecting to the registry.
   * @throws UserError If the URL is invalid.
   */
  constructor(options: RegistryClientOptions) {
    this.service = new ServiceClient({ name: 'schema registry', mediaType: MEDIA_TYPE }, options);
  }

  /**
   * Sends a request to an API path and returns the parsed response.
   * @throws UserError On any failure. It is a `RegistryResponseError` if the registry sent an error response.
   */
  async request(method: string, path: string, body: object | null = null): Promise<unknown> {
    const { origin } = this.service;
    const { status, json } = await this.service.send(method, path, body && JSON.stringify(body));
    if (status < 300) return json;
    const { message = `${origin} returned HTTP ${status}`, error_code: code } = (json ?? {}) as {
      readonly message?: string;
      readonly error_code?: number;
    };
    throw new RegistryResponseError(message, status, code);
  }

  /** Fetches a schema and its references, including soft-deleted ones. Throws like `request`. */
  async load(path: string): Promise<LoadedSchema> {
    const stored = (await this.request('GET', path)) as StoredSchema;
    const references: NamedText[] = [];
    await this.collect(stored, references, new Set());
    return { stored, references };
  }

  private async collect(
    { references = [] }: StoredSchema,
    into: NamedText[],
    visited: Set<string>,
  ): Promise<void> {
    for (const { name, subject, version } of references) {
      if (visited.has(name)) continue;
      visited.add(name);
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`;
      const found = (await this.request('GET', path)) as StoredSchema;
      await this.collect(found, into, visited);
      into.push({ name, text: found.schema });
    }
  }
}
