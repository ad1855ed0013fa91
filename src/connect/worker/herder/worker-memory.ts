/** What a worker's parent process keeps for it across a crash. */
import type { LogEntry } from '../../core/log-entry.ts';

export type WorkerMemory = {
  /** The connectors that have crashed earlier processes and must not run, each with the trace for its status. */
  readonly quarantined: ReadonlyMap<string, string>;
  /** The config store of a standalone worker. */
  readonly configEntries: readonly LogEntry[];
  saveConfigEntries(entries: readonly LogEntry[]): Promise<void>;
  /** Ends a connector's quarantine. */
  release(connector: string): Promise<void>;
};

/** The memory of a worker that runs in its caller's process. */
export const NO_MEMORY: WorkerMemory = {
  quarantined: new Map(),
  configEntries: [],
  saveConfigEntries: async () => {},
  release: async () => {},
};
