/** The console's Kafka clients: one for each user who has logged in, and one for anonymous callers. */
import type { CallerAccess, Login } from '../client/caller-authorization.ts';
import type { ConsoleHost } from './console-host.ts';
import { HttpServices, type ServiceUrls } from './http-services.ts';
import { ClusterSchemas } from './schemas/cluster-schemas.ts';
import { externalRegistry } from './schemas/external-registry.ts';
import { SESSIONS_MAX } from './sessions.ts';
import { type SharedByUsers, UserClient } from './user-client.ts';

export type ConsoleSettings = {
  readonly access: CallerAccess;
  readonly services: ServiceUrls;
  /** Whether the console has a process of its own, and not a thread beside a broker. */
  readonly isStandalone: boolean;
};

export class UserClients {
  private readonly shared: SharedByUsers;
  /** The client of each user, keyed by the serialized credentials, from least to most recently used. */
  private readonly clientByLogin: Map<string, UserClient>;

  /** Creates an empty set of clients. `onFailure` receives the errors of background work that indicate a bug. */
  constructor(
    { access, services, isStandalone }: ConsoleSettings,
    host: ConsoleHost,
    onFailure: (error: Error) => void,
  ) {
    const registryUrl = services['schema-registry'];
    this.shared = {
      access,
      isStandalone,
      onFailure,
      services: new HttpServices(host, services),
      schemas: new ClusterSchemas(),
      other: registryUrl === '' ? null : externalRegistry(registryUrl),
    };
    this.clientByLogin = new Map();
  }

  of(login: Login | null): UserClient {
    const key = JSON.stringify(login);
    const client = this.clientByLogin.get(key) ?? new UserClient(this.shared, login);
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
