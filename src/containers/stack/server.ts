/** What the server of a container gets from the container and its stack, and what it returns. */

import { RefusalError } from '../../interpreter/errors.ts';
import type { Step } from '../../interpreter/machine.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import { sleep } from '../../platform/timers.ts';
import { type HostAndPort, hostAndPortText } from '../../protocol/config/endpoints.ts';
import type { BrokerHost } from '../../testing/host/broker-host.ts';
import type { BrokerWatch } from '../../testing/run/broker-watch.ts';
import { RejectedSettingError } from '../errors.ts';
import type { Warn } from '../image/container-files.ts';
import type { Endpoint, KafkaAccess, Machine, Properties } from '../shell/machine.ts';
import type { ToolSyntax } from '../shell/tool-syntax.ts';
import type { Confinement } from './confinement.ts';
import { DEFAULT_NETWORK, type NetworkHost, type StackNetwork } from './network.ts';

export type StackSettings = {
  readonly tools: ToolSyntax;
  readonly logLevel: LogLevel;
  /** Broker configs that take precedence over those of a container. */
  readonly overrides: Properties;
  /** Broker configs for which a container's take precedence. */
  readonly defaults?: Properties | undefined;
  /** Default: the release of each image. */
  readonly kafkaVersion?: string | undefined;
  /** Default: on for Kafka's images. It is off for Redpanda, which has none of Apache Kafka's delays. */
  readonly strict?: boolean | undefined;
  readonly shortWaits?: boolean | undefined;
  /** The directory in which each broker or cluster gets its own. Default, and with `testing`: the data is in memory. */
  readonly dataDir?: string | undefined;
  /** Runs the brokers with faults and an audit. */
  readonly testing?: { readonly host: BrokerHost; readonly watch?: BrokerWatch } | undefined;
  /** Whether all containers are added before the first one starts. */
  readonly isComplete?: boolean | undefined;
  /** Whether the stack is known to have one broker. Only then can `overrides` set its advertised listeners. */
  readonly hasOneBroker?: boolean | undefined;
  /** Sees the configs, jars and config files of a container's broker, and throws a `RefusalError` to prevent the startup. */
  readonly checkBroker?:
    | ((properties: Properties, ownFiles?: readonly string[]) => void)
    | undefined;
  /** Sees the reason why a container is not replaced by default beside a daemon, and may throw a `RefusalError`. */
  readonly checkOptional?: ((reason: string) => void) | undefined;
  /** Sees each step of a start script until its server runs, and may throw a `RefusalError`. */
  readonly checkStartStep?: ((step: Step) => void) | undefined;
  /** Returns whether a host name belongs to a container outside the stack. */
  readonly isOutside?: ((host: string, from: NetworkHost) => boolean) | undefined;
};

export type ServerContext = {
  readonly container: NetworkHost & Machine;
  /** The container's name in findings and faults. */
  readonly label: string;
  readonly settings: StackSettings;
  readonly network: StackNetwork;
  readonly confinement: Confinement;
  /** Aborted when the container stops. */
  readonly signal: AbortSignal;
  readonly warn: Warn;
  readonly onLog: (line: string) => void;
  /** Adds a line of the image's own form to the container's log. */
  readonly logAsImage: (line: string) => void;
  /** Reports that the server waits for another container, which a suite may start only when this one has started. */
  readonly onWaiting: () => void;
  /** Returns the file with which a thread reaches what the container reaches (`confineNetwork`). */
  readonly routesFile: () => string;
};

export type Server = {
  /** What stands for the image, such as `Kafka 3.5`. */
  readonly title: string;
  readonly endpoints: ReadonlyMap<number, Endpoint>;
  readonly readyLines: readonly string[];
  readonly kafka?: KafkaAccess | undefined;
  /** Resolves to the error with which the server has failed, or to null. */
  readonly ended?: Promise<Error | null> | undefined;
  setPaused?(isPaused: boolean): void;
  stop(isKilled: boolean): Promise<void>;
};

/** Confluent's images wait as long for ZooKeeper and for the brokers. */
export const PEER_TIMEOUT_MS = 40_000;
const POLL_MS = 10;

/** Polls `find` until it has a result. `reason` says what is missing, and completes "because …". */
export async function untilFound<Found>(
  { signal, onWaiting }: ServerContext,
  reason: string,
  find: () => Found | undefined,
  timeoutMs: number = PEER_TIMEOUT_MS,
): Promise<Found> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += POLL_MS) {
    signal.throwIfAborted();
    const found = find();
    if (found !== undefined) return found;
    onWaiting();
    await sleep(POLL_MS, signal);
  }
  throw new RejectedSettingError(`${reason} after ${timeoutMs / 1000} s`);
}

/** Waits until one of the servers is open. Fails at once if none of them can ever be. */
export function untilOpen(
  context: ServerContext,
  kind: 'kafka' | 'zookeeper',
  servers: readonly HostAndPort[],
  timeoutMs?: number,
): Promise<Endpoint> {
  const { container, network } = context;
  const list = servers.map(({ host, port }) => hostAndPortText(host, port)).join();
  const reason = `it finds no ${kind === 'kafka' ? 'broker' : 'ZooKeeper'} at ${list} in its network`;
  const mayOpen = ({ host, port }: HostAndPort): boolean => {
    const other = network.locate(container, host, port)?.host;
    if (other !== undefined) return other !== container && other.ports.endpoints.size === 0;
    refuseOutside(context, host);
    return mayGetNeighbors(context);
  };
  const find = (): Endpoint | undefined => {
    const found = servers
      .map(({ host, port }) => network.resolve(container, host, port))
      .find((it): it is Endpoint => typeof it !== 'string' && it.kind === kind);
    if (found === undefined && !servers.some(mayOpen)) throw new RejectedSettingError(reason);
    return found;
  };
  return untilFound(context, reason, find, timeoutMs);
}

/** Returns whether a container that does not exist yet could get a name in one of this container's networks. */
export function mayGetNeighbors({ container, settings }: ServerContext): boolean {
  return (
    !settings.isComplete && [...container.networks.keys()].some((it) => it !== DEFAULT_NETWORK)
  );
}

export function refuseOutside({ container, network, settings }: ServerContext, host: string): void {
  if (network.find(container, host) === undefined && settings.isOutside?.(host, container))
    throw new RefusalError(`it connects to ${host}, which is not replaced`);
}
