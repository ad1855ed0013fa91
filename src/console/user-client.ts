/**
 * The console's Kafka client for one user, opened at the first request. It authenticates as any other client does, so the
 * page can do what that user may do, and no more.
 */
import {
  asCaller,
  type CallerAccess,
  callerClient,
  type Login,
} from '../client/caller-authorization.ts';
import type { Client } from '../client/client.ts';
import { UnauthorizedError } from '../http/query.ts';
import type { Serde } from '../schema/serde.ts';
import type { RegistryView } from '../schema-registry/core/registry-state.ts';
import type { ClusterSchemas } from './schemas/cluster-schemas.ts';
import { RecordSchemas } from './schemas/record-schemas.ts';

export class UserClient {
  private readonly access: CallerAccess;
  /** The user's credentials. Null for an anonymous caller. */
  readonly login: Login | null;
  /** The cache of the schemas stored in this cluster, which all console users share. */
  private readonly schemas: ClusterSchemas;
  /** The client for an external schema registry. Null if all schemas are stored in this cluster. */
  private readonly other: Serde | null;
  private opened: Client | null;

  /** Creates the client for the user with the credentials `login`, which is null for an anonymous caller. */
  constructor(
    access: CallerAccess,
    login: Login | null,
    schemas: ClusterSchemas,
    other: Serde | null,
  ) {
    this.access = access;
    this.login = login;
    this.schemas = schemas;
    this.other = other;
    this.opened = null;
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
      throw new UnauthorizedError('this broker requires authentication: log in');
    }
  }

  async close(): Promise<void> {
    await this.opened?.close();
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

  /** Returns the current schemas of the cluster. Rejects if this user may not read `_schemas`. */
  readSchemas(): Promise<RegistryView> {
    return this.read((reader) => this.schemas.read(reader));
  }

  /** Returns the decoder for the records that `reader` fetches. */
  schemasFor(reader: Client): RecordSchemas {
    return new RecordSchemas(this.schemas, this.other, reader);
  }
}
