/** The console's Kafka clients: one for each user who has logged in, and one for anonymous callers. */
import type { CallerAccess, Login } from '../client/caller-authorization.ts';
import type { Serde } from '../schema/serde.ts';
import { ClusterSchemas } from './schemas/cluster-schemas.ts';
import { externalRegistry } from './schemas/external-registry.ts';
import { SESSIONS_MAX } from './sessions.ts';
import { UserClient } from './user-client.ts';

export class UserClients {
  private readonly access: CallerAccess;
  private readonly schemas: ClusterSchemas;
  private readonly other: Serde | null;
  /** The client of each user, keyed by the serialized credentials, from least to most recently used. */
  private readonly clientByLogin: Map<string, UserClient>;

  /**
   * Creates an empty set of clients. `registryUrl` names an external schema registry, and is empty if there is none.
   */
  constructor(access: CallerAccess, registryUrl: string) {
    this.access = access;
    this.schemas = new ClusterSchemas();
    this.other = registryUrl === '' ? null : externalRegistry(registryUrl);
    this.clientByLogin = new Map();
  }

  of(login: Login | null): UserClient {
    const key = JSON.stringify(login);
    const client =
      this.clientByLogin.get(key) ?? new UserClient(this.access, login, this.schemas, this.other);
    this.clientByLogin.delete(key);
    this.clientByLogin.set(key, client);
    if (this.clientByLogin.size > SESSIONS_MAX + 1) {
      void this.remove(this.clientByLogin.keys().next().value!);
    }
    return client;
  }

  logOut(login: Login | null): Promise<void> {
    return login === null ? Promise.resolve() : this.remove(JSON.stringify(login));
  }

  async close(): Promise<void> {
    await Promise.all([...this.clientByLogin.keys()].map((key) => this.remove(key)));
  }

  private async remove(key: string): Promise<void> {
    const client = this.clientByLogin.get(key);
    this.clientByLogin.delete(key);
    await client?.close();
  }
}
