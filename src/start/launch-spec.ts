/**
 * The one description of what to run. Flags, library options, a host's request and a container's variables all translate
 * into it, and each of them supplies its own defaults.
 */
import type { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import type { RecordingOptions } from '../broker/recorder/open-recorder.ts';
import type { LimitAt } from '../broker/runtime/memory/memory-disk-limit.ts';
import type { LogLevel, LogOutput } from '../platform/process/pino-logger.ts';
import type { NodeOptions } from './node-properties.ts';
import type { SecuritySpec } from './security/security.ts';
import type { ServiceAddress, ServiceSpec } from './services/service-spec.ts';

export type LaunchSpec = Omit<NodeOptions, 'security'> &
  RecordingOptions &
  SecuritySpec &
  LogSpec & {
    /** Default: a single node, which its configs may make part of a cluster that runs elsewhere. */
    readonly cluster?: ClusterSpec | undefined;
    /** The services start in this order, except that Connect starts last. */
    readonly services?: readonly ServiceSpec[] | undefined;
    /** The host that a listener without one advertises. Default: localhost. */
    readonly hostName?: string | undefined;
    /** How the controls of a test connect to nodes that secure their own listeners. */
    readonly nodeClient?:
      | { readonly listener: string; readonly properties: ReadonlyMap<string, string> }
      | undefined;
    /** If set, a dynamic config that adds a listener or changes the files of one is refused with this reason. */
    readonly listenersFixedBecause?: string | undefined;
    /** The configs of `--override`, which the other fields already contain. The launch warns about those without effect. */
    readonly commandLineOverrides?:
      | {
          readonly configs: ReadonlyMap<string, string>;
          /** Why the entry point replaces a config that no option sets. The text completes "because …". */
          readonly replacedBecause: string;
        }
      | undefined;
    /** Lets the process exit while everything is running. */
    readonly unref?: boolean | undefined;
    /** Returns one node's share of a memory limit. Default: each node has the limit of a whole process. */
    readonly newLimit?: (() => LimitAt) | undefined;
    /** Sees the configs of all nodes before a data directory is formatted, and rejects to prevent the startup. */
    readonly checkConfigs?:
      | ((configs: readonly KafkaConfig[], services: readonly ServiceAddress[]) => Promise<void>)
      | undefined;
  };

export type ClusterSpec =
  /** The launcher lays the nodes out. Without `ports`, the client ports are consecutive from `port`. */
  | { readonly brokers: number; readonly ports?: readonly number[] | undefined }
  /**
   * Each node has its own properties: id, roles, quorum and listeners, whose ports between nodes are not 0. This process must be
   * able to reach the first advertised listener of each broker. The launcher sets `log.dirs`, and a cluster id if none is given.
   */
  | { readonly nodes: readonly ReadonlyMap<string, string>[] };

type LogSpec = {
  readonly logLevel: LogLevel;
  /** The log level of a standalone broker or a local cluster until it is ready. Default: `logLevel`. */
  readonly startupLogLevel?: LogLevel | undefined;
  readonly isLogPretty?: boolean | undefined;
  /** Default: standard error. */
  readonly logOutput?: LogOutput | undefined;
  /** Reports a warning about the description. Default: logs it. */
  readonly onWarning?: ((text: string) => void) | undefined;
};
