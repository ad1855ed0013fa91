/** An HTTP client for any schema registry that has Confluent's API. */

import { UserError } from '../base/user-error.ts';
import {
  ServiceClient,
  type ServiceClientOptions,
  ServiceUnreachableError,
  UnusableResponseError,
} from '../http/service-client.ts';
import { nowMs } from '../platform/real-time.ts';
import type { StoredSchema } from './core/registered-schema.ts';
import type { SchemaId } from './core/schema-id.ts';
import {
  ALL_CONTEXTS,
  contextOf,
  contextPrefix,
  DEFAULT_CONTEXT,
  parseSubject,
} from './core/subject-name.ts';
import {
  type FoundSchema,
  isNotFound,
  RegistryResponseError,
  type SchemaSource,
  type SchemaVersion,
  type SubjectVersion,
} from './schema-source.ts';

export type RegistryClientOptions = ServiceClientOptions & {
  /** Other instances of the same registry. A request goes to the next one after a temporary failure. */
  readonly fallbackUrls?: readonly string[];
};

const SERVICE = { name: 'schema registry', mediaType: 'application/vnd.schemaregistry.v1+json' };

/** The HTTP status for an incompatible schema. */
const CONFLICT = 409;

/** The timeout of `GET /contexts`, and the time for which that route is avoided after it has failed. */
const CONTEXTS_ROUTE = { timeoutMs: 2000, pauseMs: 60_000 };

/** Returns whether a failed request may succeed if it is repeated. */
export function isTemporaryFailure(error: unknown): boolean {
  if (!(error instanceof RegistryResponseError)) return error instanceof ServiceUnreachableError;
  return isTemporaryStatus(error.status);
}

function isTemporaryStatus(status: number): boolean {
  return status >= 500 || status === 408 || status === 429;
}

export class RegistryClient implements SchemaSource {
  private readonly instances: readonly ServiceClient[];
  private readonly options: RegistryClientOptions;
  private listsContextsAtMs: number = -Infinity;

  /**
   * Creates a client without connecting to the registry.
   * @throws UserError If a URL is invalid.
   */
  constructor({ fallbackUrls = [], ...options }: RegistryClientOptions) {
    this.options = { ...options, fallbackUrls };
    const urls = [options.url, ...fallbackUrls];
    this.instances = urls.map((url) => new ServiceClient(SERVICE, { ...options, url }));
  }

  /** The first instance's URL, without credentials. */
  get url(): string {
    return this.instances[0]!.base;
  }

  /**
   * Sends a request to an API path and returns the parsed response.
   * @throws UserError On any failure. It is a `RegistryResponseError` if the registry sent an error response.
   */
  async request<Response = unknown>(
    method: string,
    path: string,
    body: object | null = null,
  ): Promise<Response> {
    for (const instance of this.instances.slice(0, -1)) {
      try {
        return (await send(instance, method, path, body)) as Response;
      } catch (error) {
        if (!isTemporaryFailure(error)) throw error;
      }
    }
    return (await send(this.instances.at(-1)!, method, path, body)) as Response;
  }

  schemaOf(id: SchemaId, subject?: string): Promise<FoundSchema> {
    if (typeof id === 'string') return this.request('GET', `/schemas/guids/${id}`);
    return this.requestById(`/schemas/ids/${id}`, {}, subject);
  }

  /** Returns the subjects and versions that have a schema. `subject` selects the context of the id. */
  usesOf(id: number, subject: string, includesDeleted = false): Promise<SubjectVersion[]> {
    const query = includesDeleted ? { deleted: 'true' } : {};
    return this.requestById(`/schemas/ids/${id}/versions`, query, subject);
  }

  /** A failed search rejects like any other request, because an unchecked id may mean another context's schema. */
  async subjectsInContexts(id: number, subject?: string): Promise<string[]> {
    if (subject === undefined || subject.startsWith(':.') || this.url.includes('/contexts/'))
      return [];
    try {
      const candidates = await this.qualifiedNamesOf(subject);
      if (candidates.length < 2) return [];
      const found: string[] = [];
      for (const qualified of candidates) {
        const uses = await this.usesOf(id, qualified, true).catch(emptyIfRefused);
        if (uses.some((it) => it.subject === qualified)) found.push(qualified);
      }
      return found;
    } catch (error) {
      // The error keeps its class, from which callers decide whether to retry.
      if (error instanceof UserError)
        error.message = `cannot check whether schema id ${id} is ambiguous between contexts: ${error.message}`;
      throw error;
    }
  }

  /** Returns the subject's name in each context that may have it. Some registries and proxies fail on `/contexts`. */
  private async qualifiedNamesOf(subject: string): Promise<string[]> {
    if (nowMs() >= this.listsContextsAtMs) {
      const { timeoutMs, pauseMs } = CONTEXTS_ROUTE;
      try {
        const contexts = await new RegistryClient({ ...this.options, timeoutMs }).list('/contexts');
        return contexts.map((it) => contextPrefix(it) + subject);
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        this.listsContextsAtMs = nowMs() + pauseMs;
      }
    }
    const query = new URLSearchParams({ subjectPrefix: ALL_CONTEXTS + subject, deleted: 'true' });
    const names = await this.list(`/subjects?${query}`);
    return names.filter((it) => parseSubject(it).subject === subject);
  }

  private async list(path: string): Promise<string[]> {
    const names = await this.request('GET', path).catch(emptyIfRefused);
    return Array.isArray(names) ? names : [];
  }

  versionOf(
    subject: string,
    version: number | 'latest',
    includesDeleted = false,
  ): Promise<SchemaVersion> {
    const query = includesDeleted ? '?deleted=true' : '';
    return this.request('GET', `${subjectPath(subject)}/versions/${version}${query}`);
  }

  lookUp(
    subject: string,
    schema: StoredSchema,
    normalizes = false,
    includesDeleted = false,
  ): Promise<SchemaVersion> {
    const deleted = includesDeleted ? `${normalizes ? '&' : '?'}deleted=true` : '';
    return this.request(
      'POST',
      subjectPath(subject) + normalizeQuery(normalizes) + deleted,
      schema,
    );
  }

  /** Returns the schema's id. The error for an incompatible schema names the fields and the reasons. */
  async register(subject: string, schema: StoredSchema, normalizes = false): Promise<number> {
    const path = `${subjectPath(subject)}/versions${normalizeQuery(normalizes)}`;
    try {
      return (await this.request<{ readonly id: number }>('POST', path, schema)).id;
    } catch (error) {
      if (!(error instanceof RegistryResponseError) || error.status !== CONFLICT) throw error;
      // Few callers need the code that compares schemas.
      const { explainRefusedSchema } = await import('./explain-incompatibility.ts');
      const message = await explainRefusedSchema(this, subject, schema, error.message);
      throw new RegistryResponseError(message, error.status, error.code);
    }
  }

  /**
   * Some registries find an id only within the given subject. The subject of a record is only a guess, because the
   * writer may have used another naming strategy, so the default context is tried too.
   */
  private async requestById<Response>(
    path: string,
    query: Record<string, string>,
    subject: string | undefined,
  ): Promise<Response> {
    const get = (parameters: Record<string, string>): Promise<Response> =>
      this.request('GET', `${path}?${new URLSearchParams(parameters)}`.replace(/\?$/, ''));
    if (subject === undefined) return get(query);
    try {
      return await get({ ...query, subject });
    } catch (error) {
      if (!isNotFound(error) || contextOf(subject) !== DEFAULT_CONTEXT) throw error;
      return get(query);
    }
  }
}

/** A registry may lack contexts, or hide them from the caller. */
function emptyIfRefused(error: unknown): never[] {
  const isRefusal = (status: number): boolean => status === 501 || !isTemporaryStatus(status);
  if (error instanceof RegistryResponseError && isRefusal(error.status)) return [];
  if (error instanceof UnusableResponseError && isRefusal(error.httpStatus)) return [];
  throw error;
}

async function send(
  instance: ServiceClient,
  method: string,
  path: string,
  body: object | null,
): Promise<unknown> {
  const { status, json } = await instance.send(method, path, body && JSON.stringify(body));
  if (status < 300) return json;
  const { message = `${instance.origin} returned HTTP ${status}`, error_code: code } = (json ??
    {}) as {
    readonly message?: string;
    readonly error_code?: number;
  };
  throw new RegistryResponseError(message, status, code);
}

export function subjectPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}

function normalizeQuery(normalizes: boolean): string {
  return normalizes ? '?normalize=true' : '';
}
