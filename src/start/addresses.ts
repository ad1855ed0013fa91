/** Where the servers of a launch listen. */
import type { ServiceUrls } from './services/service-group.ts';

export type NodeAddresses = {
  readonly brokers: readonly {
    readonly nodeId: number;
    readonly bootstrapServers: string;
    /** The id with which the broker's process started, if the broker has a process of its own. */
    readonly pid?: number;
  }[];
  /** The data directories, or null if the data is in memory. */
  readonly dataDirs: readonly string[] | null;
  readonly adminUrl: string | null;
  /** The admin servers of a cluster that has one for each broker. */
  readonly memberAdminUrls?: readonly string[];
  readonly consoleUrl: string | null;
};

export type LaunchAddresses = NodeAddresses &
  ServiceUrls & {
    readonly pid: number;
    /** The bootstrap servers for clients in containers, with `--docker`. */
    readonly dockerBootstrapServers?: string | undefined;
    /** The CA that clients must trust, with `tls`. */
    readonly caFile?: string | undefined;
    /** The warnings about the description. They have also been reported. */
    readonly warnings: readonly string[];
  };

/** Returns the object that `odradek start --json` prints, and that a host responds with. */
export function addressesOf(addresses: LaunchAddresses): object {
  const { brokers, adminUrl, memberAdminUrls, consoleUrl, pid, warnings } = addresses;
  const { schemaRegistryUrl = null, restUrl = null, connectUrl = null, caFile = null } = addresses;
  return {
    bootstrapServers: bootstrapServersOf(brokers),
    dockerBootstrapServers: addresses.dockerBootstrapServers,
    adminUrl: adminUrl ?? memberAdminUrls?.[0] ?? null,
    schemaRegistryUrl,
    restUrl,
    connectUrl,
    consoleUrl,
    caFile,
    pid,
    brokers: brokers.map(({ nodeId, bootstrapServers, pid }) => ({
      nodeId,
      bootstrapServers,
      pid,
    })),
    warnings,
  };
}

export function bootstrapServersOf(brokers: NodeAddresses['brokers']): string {
  return brokers.map(({ bootstrapServers }) => bootstrapServers).join(',');
}

/** What `odradek start` tells its user or its parent process. */
export type Announcement = LaunchAddresses & {
  /** Further lines for people, which the JSON form omits. */
  readonly lines: readonly string[];
  /** The entries of `lines` that `odradek status` omits, because they hold only at startup. */
  readonly startupLines?: readonly string[];
  /** The environment variables that have set something. They may have been meant for an application. */
  readonly variables?: readonly string[];
  /** The environment variables without which the same options would start another broker. */
  readonly neededVariables?: readonly string[];
  /** The ports that the configs or the Compose file name. A restart frees them. */
  readonly configuredPorts?: readonly number[];
  /** The configured ports on which a broker accepts clients at 127.0.0.1, whatever it advertises, without that of `--docker`. */
  readonly loopbackPorts?: readonly number[];
  /** The directory of a single node's metadata log, which need not be one of `dataDirs`. */
  readonly metadataDir?: string | undefined;
};
