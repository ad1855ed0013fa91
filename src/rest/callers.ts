/**
 * The REST proxy's callers and their Kafka clients. A caller is an HTTP user, identified by its credentials. With Basic
 * authentication, each caller gets a separate Kafka client, so the brokers authorize every operation under that user's
 * principal.
 */
import { type CallerAccess, callerClient } from '../client/caller-authorization.ts';
import type { Client } from '../client/client.ts';
import { Producer } from '../client/producer/producer.ts';
import { type Credentials, parseCredentials } from '../http/basic-authentication.ts';
import { clearInterval, nowMs, setInterval } from '../platform/real-time.ts';
import { RestError } from './rest-error.ts';
import { lazySchemas, type OpenSchemas, type SchemaPort } from './schema-port.ts';

export type Caller = {
  /** The user name. Empty if callers do not authenticate. */
  readonly user: string;
  readonly client: Client;
  readonly producer: Producer;
  /** The caller's access to the schema registry. Null if no schema registry is configured. */
  readonly schemas: SchemaPort | null;
  /** Creates a client with the caller's credentials and its own connections. */
  readonly newClient: () => Client;
};

type KnownCaller = {
  readonly caller: Caller;
  openRequests: number;
  lastUsedMs: number;
};

/**
 * The maximum number of callers, each with distinct credentials, that the proxy keeps. A caller is dropped after
 * `IDLE_MS_MAX` without a request.
 */
const CALLERS_MAX = 1000;
const IDLE_MS_MAX = 600_000;
const PRODUCER_OPTIONS = {
  allowAutoTopicCreation: true,
  keylessPartitioning: 'round-robin',
  metadataMaxAgeMs: 60_000,
} as const;
const SWEEP_INTERVAL_MS = 60_000;

export class Callers {
  private readonly access: CallerAccess;
  private readonly openSchemas: OpenSchemas | null;
  private readonly callerByLogin: Map<string, KnownCaller>;
  private readonly sweep: NodeJS.Timeout;

  /** Creates an empty pool. If callers authenticate, the credentials of each request must already have been verified. */
  constructor(access: CallerAccess, openSchemas: OpenSchemas | null) {
    this.access = access;
    this.openSchemas = openSchemas;
    this.callerByLogin = new Map();
    this.sweep = setInterval(() => this.closeIdle(), SWEEP_INTERVAL_MS).unref();
  }

  /** Runs `work` for the caller that the Authorization header identifies. */
  async use<Result>(
    authorization: string | undefined,
    work: (caller: Caller) => Result,
  ): Promise<Awaited<Result>> {
    const known = this.find(this.access.authenticates ? parseCredentials(authorization) : null);
    known.openRequests++;
    try {
      return await work(known.caller);
    } finally {
      known.openRequests--;
      known.lastUsedMs = nowMs();
    }
  }

  async close(): Promise<void> {
    clearInterval(this.sweep);
    const all = [...this.callerByLogin.values()];
    this.callerByLogin.clear();
    await Promise.all(all.map(({ caller }) => caller.client.close()));
  }

  /**
   * Returns the caller for these credentials, creating it if needed. `login` is null if callers do not authenticate.
   */
  private find(login: Credentials | null): KnownCaller {
    // Key by the parsed credentials, because different Authorization headers can encode the same credentials.
    const key = JSON.stringify(login);
    let known = this.callerByLogin.get(key);
    if (known === undefined) {
      if (this.callerByLogin.size >= CALLERS_MAX) {
        throw new RestError(503, `Too many active users: the limit is ${CALLERS_MAX}`);
      }
      known = { caller: this.newCaller(login), openRequests: 0, lastUsedMs: nowMs() };
      this.callerByLogin.set(key, known);
    }
    return known;
  }

  private newCaller(login: Credentials | null): Caller {
    const newClient = (): Client => callerClient(this.access, login);
    const client = newClient();
    const { openSchemas } = this;
    const schemas = openSchemas && lazySchemas(() => openSchemas(login));
    return {
      user: login?.name ?? '',
      client,
      producer: new Producer(client, PRODUCER_OPTIONS),
      schemas,
      newClient,
    };
  }

  private closeIdle(): void {
    const idleSinceMs = nowMs() - IDLE_MS_MAX;
    for (const [login, { caller, openRequests, lastUsedMs }] of this.callerByLogin) {
      if (openRequests > 0 || lastUsedMs > idleSinceMs) continue;
      this.callerByLogin.delete(login);
      void caller.client.close();
    }
  }
}
