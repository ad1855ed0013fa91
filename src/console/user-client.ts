/**
 * The console's Kafka client for one user, opened at the first request. It authenticates as any other client does, so the
 * page can do what that user may do, and no more.
 */
import { RecentItems } from '../base/collections/recent-items.ts';
import {
  asCaller,
  type CallerAccess,
  callerClient,
  type Login,
} from '../client/caller-authorization.ts';
import type { Client } from '../client/client.ts';
import { UnauthorizedError } from '../http/query.ts';
import { DIAGNOSTICS_CLIENT_ID } from '../protocol/describe-diagnostics.ts';
import type { RegistryView } from '../schema/core/registry/registry-state.ts';
import type { Serde } from '../schema/serde.ts';
import { listConnectors } from './connect/connectors.ts';
import type { ServiceName } from './console-host.ts';
import type { HttpServices, ServiceCall, ServiceUse } from './http-services.ts';
import { ClusterMonitor } from './monitor/cluster-monitor.ts';
import type { ClusterSchemas } from './schemas/cluster-schemas.ts';
import { RecordSchemas } from './schemas/record-schemas.ts';
import { RemoteSchemas, type SubjectsOf } from './schemas/remote-schemas.ts';

export type SharedByUsers = {
  readonly access: CallerAccess;
  readonly isStandalone: boolean;
  readonly services: HttpServices;
  /** The cache of the schemas stored in this cluster. */
  readonly schemas: ClusterSchemas;
  /** The client for an external schema registry. Null if all schemas are stored in this cluster. */
  readonly other: Serde | null;
  readonly onFailure: (error: Error) => void;
};

/** How long the cluster is watched for a user after the last request. A standalone console without logins never stops. */
const WATCH_MS = 24 * 3_600_000;
const ATTEMPTS_MAX = 100;

export class UserClient {
  /** The user's credentials. Null for an anonymous caller. */
  readonly login: Login | null;
  readonly remoteSchemas: RemoteSchemas = new RemoteSchemas();
  /** The responses to the latest requests that send records, by the digest of the request. */
  readonly attempts: RecentItems<Promise<unknown>> = new RecentItems(ATTEMPTS_MAX);
  private readonly shared: SharedByUsers;
  private readonly access: CallerAccess;
  private opened: Client | null = null;
  private watching: ClusterMonitor | null = null;

  constructor(shared: SharedByUsers, login: Login | null) {
    this.shared = shared;
    this.access = shared.access;
    this.login = login;
  }

  get monitor(): ClusterMonitor {
    const { access, login, shared } = this;
    const client = { ...access.client, clientId: DIAGNOSTICS_CLIENT_ID };
    this.watching ??= new ClusterMonitor({
      newClient: () => callerClient({ ...access, client }, login),
      listConnectors: async () =>
        (await shared.services.locate('connect')) === null
          ? []
          : (await listConnectors(this)).connectors,
      idleMsMax: shared.isStandalone && login === null ? Infinity : WATCH_MS,
      onFailure: shared.onFailure,
    });
    return this.watching;
  }

  get client(): Client {
    this.opened ??= callerClient(this.access, this.login);
    return this.opened;
  }

  /**
   * Throws an `UnauthorizedError` if the broker requires authentication and the user has not logged in. The page then
   * shows its login form.
   */
  checkLogin(): void {
    if (this.access.authenticates && this.login === null) {
      throw new UnauthorizedError('this cluster requires authentication: log in');
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.opened?.close(), this.watching?.close()]);
  }

  /** Returns a function that sends requests to the schema registry or to Connect, with this user's rights. */
  service(name: ServiceName, use: ServiceUse): Promise<ServiceCall> {
    return this.shared.services.open(name, use, this);
  }

  /**
   * Runs `work` with a temporary Kafka client. The client is closed right after, because the broker's diagnostics would
   * report an idle client that has fetched as a stuck consumer.
   */
  read<Result>(work: (reader: Client) => Promise<Result>): Promise<Result> {
    return asCaller(this.access, this.login, work);
  }

  /** Like `read`, for a generator. The client is opened when the first item is requested. */
  async *stream<Item>(work: (reader: Client) => AsyncGenerator<Item>): AsyncGenerator<Item> {
    const reader = callerClient(this.access, this.login);
    try {
      yield* work(reader);
    } finally {
      await reader.close();
    }
  }

  /**
   * Returns the schemas of the registry in another process, if there is one, and otherwise those in `_schemas`, which
   * this user must be allowed to read. The compatibility levels are valid only for the subjects that `subjectsOf` selects.
   */
  async readSchemas(subjectsOf: SubjectsOf = () => []): Promise<RegistryView> {
    if ((await this.shared.services.locate('schema-registry')) === 'remote') {
      return this.remoteSchemas.read(await this.service('schema-registry', 'read'), subjectsOf);
    }
    return this.read((reader) => this.shared.schemas.read(reader));
  }

  /** Returns the decoder for the records that `reader` fetches. */
  schemasFor(reader: Client): RecordSchemas {
    return new RecordSchemas(this.shared.schemas, this.shared.other, reader);
  }
}
