/** The services that are running beside the nodes of one launch. The code of a service loads only if it is asked for. */
import type { EmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import type {
  PreparedService,
  RunningService,
  ServiceContext,
  ServiceSpec,
} from './service-spec.ts';

/** The URL of the first service of each kind. A service that is not running is absent. */
export type ServiceUrls = { readonly [Kind in ServiceSpec['kind'] as `${Kind}Url`]?: string };

export async function prepareService(spec: ServiceSpec): Promise<PreparedService> {
  switch (spec.kind) {
    case 'schemaRegistry':
      return (await import('./prepare-registry.ts')).prepareRegistry(spec);
    case 'rest':
      return (await import('./prepare-rest.ts')).prepareRest(spec);
    case 'connect':
      return (await import('./prepare-connect.ts')).prepareConnect(spec);
  }
}

export class ServiceGroup {
  private readonly services: Set<RunningService> = new Set();
  /** Nodes with test controls set this before a schema registry starts. */
  registryPorts: ServiceContext['registryPorts'] = {};

  /** In the order in which they started. */
  get running(): RunningService[] {
    return [...this.services];
  }

  get urls(): ServiceUrls {
    return Object.fromEntries(this.running.reverse().map(({ kind, url }) => [`${kind}Url`, url]));
  }

  get registry(): RunningService | undefined {
    return this.running.find(({ kind }) => kind === 'schemaRegistry');
  }

  get connect(): EmbeddedConnect | null {
    return this.running.find(({ kind }) => kind === 'connect')?.connect ?? null;
  }

  /** Returns the service with a `close` that also removes it from the group, and that may be called more than once. */
  add(started: RunningService): RunningService {
    let closing: Promise<void> | null = null;
    const close = (): Promise<void> => {
      closing ??= started.close().finally(() => this.services.delete(service));
      return closing;
    };
    const service = { ...started, close };
    this.services.add(service);
    return service;
  }

  /** Runs `change`, which takes or restores a snapshot, while Connect is stopped. */
  withoutConnect<Result>(change: () => Promise<Result>): Promise<Result> {
    return this.connect?.whileStopped(change) ?? change();
  }

  async close(): Promise<void> {
    // Connect closes first, because its converters may still need the schema registry.
    await Promise.allSettled(
      this.running.filter((it) => it.kind === 'connect').map((it) => it.close()),
    );
    await Promise.allSettled(this.running.map((it) => it.close()));
  }
}
