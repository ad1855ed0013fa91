/** The proxy's requests to a schema registry. Failures become errors for the proxy's client. */
import { UserError } from '../../base/user-error.ts';
import type { Credentials } from '../../http/basic-authentication.ts';
import {
  type LoadedSchema,
  RegistryClient,
  RegistryResponseError,
  type StoredSchema,
} from '../../schema/registry-client.ts';
import { RestError, UNAUTHORIZED } from '../rest-error.ts';

export type SchemaVersion = StoredSchema & {
  readonly subject: string;
  readonly id: number;
  readonly version: number;
};

export type RegistryOptions = {
  /** The registry's URL. It may include credentials. */
  readonly url: string;
  /** The credentials for Basic authentication at the registry. Default: the credentials in `url`. */
  readonly login?: Credentials | undefined;
  /** The CA to trust, in PEM format. Default: Node's root certificates. */
  readonly ca?: string | undefined;
};

/** The `error_code` for a registry that is unreachable or has failed. A retry may succeed. */
const LOOK_UP_FAILED = 40801;
/**
 * The `error_code` for a request that the registry has rejected with a status in `REJECTIONS`. A retry will fail too.
 */
export const SERIALIZATION_FAILED = 42207;
const REJECTIONS: readonly number[] = [400, 404, 409, 413, 422];

export class RegistryRequests {
  private readonly client: RegistryClient;

  constructor(options: RegistryOptions) {
    const loginHint =
      'set schema.registry.basic.auth.user.info, or put user:password@ into its URL';
    this.client = new RegistryClient({ ...options, loginHint });
  }

  load(id: number): Promise<LoadedSchema> {
    return withRestErrors(`schema ${id}`, this.client.load(`/schemas/ids/${id}`));
  }

  findVersion(subject: string, version: number | 'latest'): Promise<SchemaVersion> {
    const found = this.client.request('GET', `${pathOf(subject)}/versions/${version}`);
    return withRestErrors(`version ${version} of ${subject}`, found as Promise<SchemaVersion>);
  }

  /** Returns the id and version of a schema that is registered under the subject. */
  lookUp(subject: string, schema: StoredSchema): Promise<SchemaVersion> {
    const found = this.client.request('POST', pathOf(subject), schema);
    return withRestErrors(`looking up a schema in ${subject}`, found as Promise<SchemaVersion>);
  }

  async register(subject: string, schema: StoredSchema): Promise<void> {
    const registered = this.client.request('POST', `${pathOf(subject)}/versions`, schema);
    await withRestErrors(`registering a schema in ${subject}`, registered);
  }
}

function pathOf(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}

async function withRestErrors<Response>(
  what: string,
  request: Promise<Response>,
): Promise<Response> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const status = error instanceof RegistryResponseError ? error.status : null;
    const message = `${what}: ${error.message}`;
    if (status === 403) throw new RestError(UNAUTHORIZED, message);
    if (status === null || !REJECTIONS.includes(status))
      throw new RestError(LOOK_UP_FAILED, message);
    throw new RestError(SERIALIZATION_FAILED, `Error serializing message. ${message}`);
  }
}
