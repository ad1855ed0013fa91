/**
 * Sends a console user's requests to the schema registry and to Kafka Connect, and never with more rights than that
 * user has:
 *
 * - A service that authenticates its callers gets the user's own credentials, and authorizes the request itself.
 * - Any other service cannot tell users apart, so the console checks the user's ACLs on the cluster first.
 */

import { tryParseObject } from '../base/json/try-parse.ts';
import { isAuthorizedOnCluster, type Login } from '../client/caller-authorization.ts';
import type { Client } from '../client/client.ts';
import { BadRequestError, ForbiddenError, NotFoundError } from '../http/query.ts';
import { parseServiceUrl, sendJsonRequest } from '../http/service-client.ts';
import { AclOperation, operationName } from '../protocol/acl.ts';
import { CONSOLE_CLIENT_ID } from '../protocol/client-kind.ts';
import type { ConsoleHost, ServiceName } from './console-host.ts';

/** The URLs of services in other processes, each empty if there is none. A URL may include credentials. */
export type ServiceUrls = { readonly [name in ServiceName]: string } & {
  /** The CA to trust, in PEM format. Default: Node's root certificates. */
  readonly ca?: string | undefined;
};

/** Sends a request and returns the text of the response. Rejects with the service's own message if it is refused. */
export type ServiceCall = (method: string, path: string, body?: object) => Promise<string>;

/** `read` shows what has no secrets. `change` also covers reading a connector's config. */
export type ServiceUse = 'read' | 'change';

/** Opens services for one user. */
export type ServiceUser = { service(name: ServiceName, use: ServiceUse): Promise<ServiceCall> };

type Caller = { readonly login: Login | null; readonly client: Client };
type Target = {
  readonly url: string;
  readonly ca: string | undefined;
  readonly login: Login | null;
};

const TIMEOUT_MS = 30_000;
const SERVICES = {
  'schema-registry': {
    title: 'the schema registry',
    advice: 'start the broker with --schema-registry, or give the console the URL of a registry',
    probePath: '/config',
    required: { read: null, change: AclOperation.ALTER },
  },
  connect: {
    title: 'Kafka Connect',
    advice: 'start the broker with --connect, or run odradek console --connect-url',
    probePath: '/connectors',
    required: { read: AclOperation.DESCRIBE, change: AclOperation.ALTER },
  },
} as const;

export class HttpServices {
  private readonly host: ConsoleHost;
  private readonly urls: ServiceUrls;

  constructor(host: ConsoleHost, urls: ServiceUrls) {
    this.host = host;
    this.urls = urls;
  }

  /** Returns where a service runs. One in the broker's process takes precedence. */
  async locate(name: ServiceName): Promise<'local' | 'remote' | null> {
    if ((await this.host.findService(name)) !== null) return 'local';
    return this.urls[name] === '' ? null : 'remote';
  }

  /**
   * @throws NotFoundError If there is no such service.
   * @throws ForbiddenError If the caller lacks the ACL for `use`.
   */
  async open(name: ServiceName, use: ServiceUse, caller: Caller): Promise<ServiceCall> {
    const { title } = SERVICES[name];
    const local = await this.host.findService(name);
    const target =
      local === null
        ? await this.remoteTarget(name, use, caller)
        : { ...local, login: caller.login };
    return async (method, path, json) => {
      const { status, text } = await send(title, target, method, path, json);
      if (status < 300) return text;
      const message = messageIn(text) ?? `${title} returned HTTP ${status}`;
      if (status === 404) throw new NotFoundError(message);
      if (status === 401 && target.login === null) {
        throw new ForbiddenError(
          `${title} requires authentication: put user:password@ before the host in its URL`,
        );
      }
      throw status === 401 || status === 403
        ? new ForbiddenError(message)
        : new BadRequestError(message);
    };
  }

  private async remoteTarget(name: ServiceName, use: ServiceUse, caller: Caller): Promise<Target> {
    const { title, advice, probePath, required } = SERVICES[name];
    if (this.urls[name] === '') throw new NotFoundError(`${title} is not available: ${advice}`);
    const { base, login } = parseServiceUrl(name, this.urls[name]);
    const shared = {
      url: base,
      ca: this.urls.ca,
      login: login.name === '' && login.password === '' ? null : login,
    };
    // The user's Kafka password is sent only to a service that asks for one.
    if (shared.login === null && caller.login !== null) {
      const { status } = await send(title, shared, 'GET', probePath);
      if (status === 401) return { ...shared, login: caller.login };
    }
    const operation = required[use];
    if (operation === null || (await isAuthorizedOnCluster(caller.client, operation)))
      return shared;
    throw new ForbiddenError(
      `this use of ${title} requires the ${operationName(operation)} permission on the cluster`,
    );
  }
}

async function send(
  title: string,
  target: Target,
  method: string,
  path: string,
  json?: object,
): Promise<{ readonly status: number; readonly text: string }> {
  const options = { ...target, timeoutMs: TIMEOUT_MS, userAgent: CONSOLE_CLIENT_ID };
  const response = await sendJsonRequest(options, method, path, json).catch(
    (error: NodeJS.ErrnoException) => {
      throw new BadRequestError(`no response from ${title}: ${error.message || error.code}`);
    },
  );
  return { status: response.status, text: response.body.toString() };
}

/** @throws BadRequestError If the response is not JSON, as when the URL names another kind of server. */
export async function callForJson<Result>(
  call: ServiceCall,
  method: string,
  path: string,
  body?: object,
): Promise<Result> {
  const text = await call(method, path, body);
  try {
    return JSON.parse(text) as Result;
  } catch {
    throw new BadRequestError(
      `the response to ${method} ${path} is not JSON: check the service's URL`,
    );
  }
}

/**
 * Escapes a subject or connector name for a URL path.
 * @throws BadRequestError If URL normalization would remove the name, and so change the request's target.
 */
export function pathSegment(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw new BadRequestError(`"${name}" is not a valid name`);
  return encodeURIComponent(name);
}

function messageIn(text: string): string | null {
  const message = tryParseObject(text)?.['message'];
  return typeof message === 'string' ? message : null;
}
