/** A client for the REST API of any Kafka Connect worker. */
import { UserError } from '../../base/user-error.ts';
import { ServiceClient, type ServiceResponse } from '../../http/service-client.ts';
import { readUserPem } from '../../platform/files/user-file.ts';
import { sleep } from '../../platform/timers.ts';
import { brokerCaFile, findServiceUrl } from '../broker-services.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { httpUrl } from '../option-values.ts';
import { parseUser } from '../user-argument.ts';

export type WorkerOptions = ConnectionOptions & { readonly url?: string | undefined };

export class ConnectResponseError extends UserError {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

/** Longer than the 90 seconds for which a worker holds a request. */
const TIMEOUT_MS = 100_000;
const REBALANCE_RETRIES = 60;
const REBALANCE_BACKOFF_MS = 500;

export class ConnectClient {
  private readonly service: ServiceClient;

  /** Returns a client for `--url`, `$KAFKA_CONNECT_URL` or the worker of the addressed broker. */
  static async open(options: WorkerOptions): Promise<ConnectClient> {
    const named = options.url ?? (process.env['KAFKA_CONNECT_URL']?.trim() || undefined);
    if (named !== undefined) return new ConnectClient(named, options);
    const url = await findServiceUrl('connectUrl', options);
    return new ConnectClient(url, { ...options, tlsCa: brokerCaFile(options) });
  }

  private constructor(url: string, { user, tlsCa }: WorkerOptions) {
    this.service = new ServiceClient(
      { name: 'Connect worker', mediaType: 'application/json' },
      {
        url: httpUrl(url),
        login: user === undefined ? undefined : parseUser(user, process.env),
        loginHint: 'specify --user',
        ca: tlsCa === undefined ? undefined : readUserPem(tlsCa),
        timeoutMs: TIMEOUT_MS,
      },
    );
  }

  /** Sends a request, and repeats it while a Java worker reports a rebalance. Throws for an error response. */
  async send(method: string, path: string, body: string | null = null): Promise<ServiceResponse> {
    // `retryWhile` does not fit, because this loop is limited by a count and retries on a response.
    for (let retries = 0; ; retries++) {
      const response = await this.service.send(method, path, body);
      const { status, json } = response;
      if (status < 300) return response;
      const { message = `${this.service.origin} returned HTTP ${status}` } = (json ?? {}) as {
        message?: string;
      };
      const isRebalancing = status >= 409 && /rebalance|momentarily/.test(message);
      if (!isRebalancing || retries === REBALANCE_RETRIES)
        throw new ConnectResponseError(message, status);
      await sleep(REBALANCE_BACKOFF_MS);
    }
  }

  async get<Json>(path: string): Promise<Json> {
    return (await this.send('GET', path)).json as Json;
  }

  /** Like `get`, but returns null for status 404. */
  async find<Json>(path: string): Promise<Json | null> {
    try {
      return await this.get<Json>(path);
    } catch (error) {
      if (error instanceof ConnectResponseError && error.status === 404) return null;
      throw error;
    }
  }
}

export function connectorPath(name: string, rest: string = ''): string {
  // A URL treats these as path segments even if they are percent-encoded, so the request would go to another route.
  if (/^\.{0,2}$/.test(name)) throw new UserError(`invalid connector name "${name}"`);
  return `/connectors/${encodeURIComponent(name)}${rest}`;
}
