/** A container as its commands see it. Nothing here is the host's. */
import type * as Interpreter from '../../interpreter/machine.ts';
import type { HostAndPort } from '../../protocol/config/endpoints.ts';
import type { Launch } from '../../start/launch.ts';
import type { Image, ServiceKind } from '../image/images.ts';
import type { MemoryFiles } from '../image/memory-files.ts';
import type { ToolSyntax } from './tool-syntax.ts';

export type Properties = ReadonlyMap<string, string>;

/** The cluster behind a broker's container. */
export type KafkaAccess = {
  readonly launch: Launch;
  readonly nodeId: number;
  /** Whether the cluster has SASL, TLS or ACLs. */
  readonly isSecured: boolean;
  /** The properties of a client with all rights, including `bootstrap.servers`. They are valid outside the containers. */
  readonly adminClient: Properties;
  /** The broker's `zookeeper.connect`, if it is configured for ZooKeeper. */
  readonly zookeeper: string | undefined;
  /** Returns the ids of the brokers that serve. */
  brokerIds(): number[];
};

/** A server on a port of a container. */
export type Endpoint = {
  readonly kind: 'kafka' | ServiceKind | 'admin' | 'zookeeper' | 'controller' | 'forwarder';
  /** The port on the host's 127.0.0.1. */
  readonly port: number;
  readonly isHttps?: boolean;
  /** The nodes behind an admin port. */
  readonly launch?: Launch;
  /** A Kafka listener has the following fields. */
  readonly name?: string;
  readonly securityProtocol?: string;
  readonly advertised?: HostAndPort | undefined;
  /** Whether `--override` has set `advertised`. That address then leads to the listener from every container. */
  readonly isOverridden?: boolean;
  readonly kafka?: KafkaAccess;
};

/** The method of `StackNetwork` that lists the routes. */
export type RouteTable = 'routesOf' | 'toolRoutesOf';

export type Machine = Omit<Interpreter.Machine, 'files'> & {
  readonly image: Image;
  /** Docker's `USER[:GROUP]`, or empty for that of the image. */
  readonly user: string;
  readonly files: MemoryFiles;
  readonly tools: ToolSyntax;
  resolve(host: string, port: number): Endpoint | 'closed' | 'unknown';
  /** Returns whether `host` is a running container whose server is not ready yet. */
  isStarting(host: string): boolean;
  /** Returns the listeners of the running brokers that have this `zookeeper.connect`. */
  listenersBehind(zookeeper: string): Endpoint[];
  /** Returns the file with which a tool's process reaches what the container reaches (`confineNetwork`). */
  routesFile(table: RouteTable): string;
  /** Returns a client's properties with private copies of the files that they name, and the login of its JAAS file. */
  confineClient(properties: Properties, javaOptions: string | undefined): Map<string, string>;
  /** Keeps users for the next broker that starts with this ZooKeeper, or without one for the container's own. */
  addUsers(users: readonly ScramUser[], zookeeper?: string): void;
  /** Restarts the running broker from its data, with other advertised listeners. */
  advertise(listeners: string): Promise<void>;
};

export type ScramUser = {
  readonly name: string;
  readonly mechanism: string;
  readonly password: string;
  readonly iterations: number | undefined;
};

/** How a start script has called the image's server. */
export type ServerCall = {
  readonly variables: Properties;
  /** The flags of `rpk redpanda start`. */
  readonly redpandaFlags?: readonly string[];
  /** A properties file of the container, which takes the place of the variables. */
  readonly configFile?: string | undefined;
  readonly overrides?: Properties;
  /** The advertised listeners that a tool has set. They do not change which ports the broker binds. */
  readonly advertised?: string | null;
};

/** What only the container's main process can do. */
export type Startup = Interpreter.Startup & {
  /** Runs the image's server until the container stops. */
  runServer(call: ServerCall): Promise<void>;
  format(clusterId: string): void;
};
