/**
 * The view that a process offers of its broker. These types are the only link between the code that runs brokers
 * (src/platform) and the admin server (src/broker/admin).
 */
import type { DurationsView } from '../../base/durations.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { Parts } from '../parts.ts';

export type ProcessView = {
  /** The broker. Null until it has been loaded from its log directories. */
  readonly broker: Parts | null;
  /** Whether the process accepts clients. */
  readonly isServing: boolean;
  readonly isStopping: boolean;
  readonly tickTimes: DurationsView;
  /** The distribution of the CPU time that long ticks used. */
  readonly busyTickTimes: DurationsView;
  /** The event loop delay: how late a timer fired, and so how long any event had to wait. */
  readonly loopDelays: DurationsView;
  /** The size of the buffer pool for incoming requests. */
  readonly receivePoolBytes: number;
  /** Returns the time on the broker's clocks, which a test's fake timers do not affect. */
  nowMs(): number;
  wallMs(): number;
  /** Resolves after other pending work in the event loop has run. */
  nextTurn(): Promise<void>;
  /** Resolves when `broker.leaderEndOffsets` has the current end offsets of the topics, as far as leaders respond. */
  refreshEndOffsets(topics: readonly string[]): Promise<void>;
};

/** A `ProcessView` with the information that is needed to connect to the broker as a client. */
export type ReachableProcess = ProcessView & {
  /** The config at startup. */
  readonly config: KafkaConfig;
  /** The client listeners, with the ports that were actually bound. */
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
  }[];
};

export type AdminServer = {
  /** The server's base URL, such as `http://127.0.0.1:9644`. */
  readonly url: string;
  /** Stops the server from keeping the process alive. */
  unref(): void;
  close(): Promise<void>;
};

/** Starts the admin server. Rejects if it cannot listen on the address. */
export type StartAdmin = (
  view: ReachableProcess,
  host: string,
  port: number,
) => Promise<AdminServer>;
