/**
 * The boundary between the herder, which decides what runs on this worker, and the code that runs one task. Every
 * config that crosses it has its `${provider:…}` variables resolved.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { Position } from '../../data/record.ts';
import type { PluginCatalog } from '../plugins/catalog.ts';
import type { FileAccess } from '../settings/file-access.ts';
import type { Properties } from '../settings/worker-settings.ts';

export type ConnectorSpec = { readonly name: string; readonly config: Properties };

export type TaskSpec = {
  /** The connector's config selects the converters, transforms, error handling and client overrides. */
  readonly connector: ConnectorSpec;
  readonly task: number;
  /** The task's config as it is stored. */
  readonly taskConfig: Properties;
  readonly isPaused: boolean;
  /** The logger of the task and its plug-in. Default: the runtime's. */
  readonly logger?: BrokerLogger;
  /**
   * Called for an exactly-once source after its producer has fenced its predecessor and before it reads its offsets.
   * It must reject if newer task configs exist (KIP-618).
   */
  readonly checkIsCurrent?: () => Promise<void>;
};

export type TaskState =
  | { readonly state: 'RUNNING' | 'PAUSED' }
  /** `isFenced`: the task's transactional producer was fenced. */
  | { readonly state: 'FAILED'; readonly trace: string; readonly isFenced?: boolean };

/** Receives the events of a task. No method is called synchronously from `startTask`, or after `stop` has been called. */
export type TaskListener = {
  /**
   * RUNNING is first reported when the plug-in's task has been created and, for a sink, has joined its group. FAILED
   * is final, and is reported after the task has released its resources.
   */
  onState(state: TaskState): void;
  /** Called when the task first writes to or reads from a topic, and again after `forgetTopics`. */
  onTopic(topic: string): void;
  /** The plug-in asks for its task configs to be computed again. */
  onReconfigure(): void;
};

/** The counters of a task since it started. */
export type TaskMetrics = {
  /** The records that a source has polled, or that a sink has accepted. */
  readonly records: number;
  /** The records that were skipped, including those in the dead letter queue. */
  readonly skippedRecords: number;
};

export type TaskHandle = {
  readonly metrics: TaskMetrics;
  pause(): void;
  resume(): void;
  /** Makes the task report each of its topics again, after the set of active topics was reset. */
  forgetTopics(): void;
  /**
   * Commits the offsets and closes the task. It never rejects. A task that has not stopped within
   * `task.shutdown.graceful.timeout.ms` is abandoned: it can no longer write records or offsets.
   */
  stop(): Promise<void>;
};

/** `isCheckedByConnector` is true if the plug-in has an `alterOffsets` hook, which changes the REST API's message. */
export type OffsetChange = { readonly isCheckedByConnector: boolean };

/**
 * Runs tasks and manages their offsets. A sink's position has the form of the REST API: the partition is
 * `{kafka_topic, kafka_partition}` and the offset `{kafka_offset}`.
 */
export type TaskRuntime = {
  readonly plugins: PluginCatalog;
  /** Every method below checks the files of the configs that it receives. */
  readonly files: FileAccess;
  /** Starts a task in the background. It never throws: a failure to start is reported as FAILED. */
  startTask(spec: TaskSpec, listener: TaskListener): TaskHandle;
  /** Opens the worker's store of source offsets, which otherwise happens when the first source needs it. */
  openSourceOffsets(): Promise<void>;
  readOffsets(connector: ConnectorSpec): Promise<Position[]>;
  /**
   * Stores the positions of a stopped connector. A null offset removes one.
   *
   * @throws {InvalidOffsetsError} If a position is malformed or the plug-in rejects it.
   */
  alterOffsets(connector: ConnectorSpec, positions: readonly Position[]): Promise<OffsetChange>;
  resetOffsets(connector: ConnectorSpec): Promise<OffsetChange>;
  /** Fences the transactional producers of the tasks 0 to `taskCount - 1` of an exactly-once source. */
  fenceProducers(connector: ConnectorSpec, taskCount: number): Promise<void>;
  /** Releases the offset stores and the JVM. The caller stops all tasks first. */
  close(): Promise<void>;
};
