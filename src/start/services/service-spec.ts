/** The services that can run beside the brokers, as their clients. */
import type { Login } from '../../client/caller-authorization.ts';
import type { EmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import type { RegistryPorts } from '../../schema-registry/start/embedded-registry.ts';
import type { EmbeddedOptions } from '../../services/embedded-service.ts';

export type ServiceSpec = RegistrySpec | RestSpec | ConnectSpec;

type CommonSpec = {
  /** The address to listen on. Default: the host of the client listener, but 127.0.0.1 for Connect. */
  readonly host?: string | undefined;
  /** Further IP addresses on which a registry or a REST proxy listens. */
  readonly otherHosts?: readonly string[] | undefined;
  /** The variables that hold Confluent's settings. Default: none. */
  readonly environment?: Environment | undefined;
  /** The listener of a registry or a REST proxy, and the registry's own user there. Default: those of the launch. */
  readonly access?: { readonly listener: string; readonly login: Login | null } | undefined;
};

export type RegistrySpec = CommonSpec & { readonly kind: 'schemaRegistry'; readonly port: number };

export type RestSpec = CommonSpec & { readonly kind: 'rest'; readonly port: number };

export type ConnectSpec = CommonSpec & {
  readonly kind: 'connect';
  /** Overrides the port of the `listeners` setting. */
  readonly port?: number | undefined;
  /** The port if neither `port` nor `listeners` is set. Default: any free port. */
  readonly defaultPort?: number | undefined;
  /** Connector configs, or the paths of connector files. */
  readonly connectors?: readonly (object | string)[] | undefined;
  readonly workerFile?: string | undefined;
  /** Worker properties from a program. If they are set, no property configures the HTTP server. */
  readonly worker?: ReadonlyMap<string, string> | undefined;
  readonly pluginFiles?: readonly string[] | undefined;
  /** The variables of the worker's process. Default: those of this process. */
  readonly workerEnvironment?: Environment | undefined;
  /** The default of `offset.flush.interval.ms`. Default: 1000. */
  readonly offsetFlushIntervalMs?: number | undefined;
};

/** What a service gets from the brokers beside which it starts. */
export type ServiceContext = {
  readonly embedding: Pick<EmbeddedOptions, 'broker' | 'logger' | 'certificate'>;
  /** The user as which the service connects under its own identity. */
  readonly login: Login | null;
  readonly registryUrl: string | undefined;
  readonly registryPorts: RegistryPorts;
  /** Returns how many snapshots the brokers have restored. */
  restoreCount(): number;
  warn(text: string): void;
};

export type RunningService = {
  readonly kind: ServiceSpec['kind'];
  readonly url: string;
  /** Set if the service is a Connect worker. */
  readonly connect?: EmbeddedConnect;
  /** The topic that stores a registry's schemas, unless it is the default one. */
  readonly topic?: string | undefined;
  unref(): void;
  close(): Promise<void>;
};

/** Where a service is going to listen. */
export type ServiceAddress = Pick<ServiceSpec, 'kind' | 'host'> & { readonly port: number };

/** A service whose settings and files have been read. */
export type PreparedService = ServiceAddress & {
  /** The names of the environment variables that have set something. */
  readonly variables: readonly string[];
  /** Validates what is too slow to validate twice in an ordinary startup. Only `checkLaunch` calls it. */
  check?(): Promise<void>;
  start(context: ServiceContext): Promise<RunningService>;
};
