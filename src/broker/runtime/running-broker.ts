/** What the code that has started a broker process sees of it. */
import type { DurationsView } from '../../base/durations.ts';

export type BoundListener = { readonly name: string; readonly host: string; readonly port: number };

export type RunningBroker = {
  /** Comma-separated `host:port` of every client listener. */
  readonly bootstrapServers: string;
  readonly listeners: readonly BoundListener[];
  /** Durations of the event loop's ticks since startup. */
  readonly tickTimes: DurationsView;
  /** How many times a test broker has replaced its data, by restoring a snapshot or simulating a power cut. */
  readonly restoreCount?: number;
  /** URL of the admin server, or null if `odradek.admin.listener` is not set. */
  readonly adminUrl: string | null;
  /**
   * Shuts down cleanly: hands over leadership, completes in-flight requests, flushes and closes the logs. With
   * `stopsWholeCluster`, the node does not wait for other nodes.
   */
  stop(stopsWholeCluster?: boolean): Promise<void>;
  /** Stops immediately, like SIGKILL. The next startup finds only what has already been written. */
  kill(): Promise<void>;
  /** Resolves when the broker has stopped. Rejects if it stopped because of a fatal error. */
  readonly closed: Promise<void>;
};
