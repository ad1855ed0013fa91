import type { Java } from '../kafka/java.js';

export type Ports = { readonly broker: number; readonly controller: number };

/** The configs that give each internal topic one replica. */
export const ONE_REPLICA: object;

/** Returns the same ports for the same directory, because a voter's record contains its controller port. */
export function portsOf(directory: string): Promise<Ports>;

/** A node that may be running or stopped. It keeps its data directory, ports and identity across restarts. */
export class Node {
  constructor(
    kind: 'odradek' | 'kafka',
    directory: string,
    ports: Ports,
    settings?: { readonly configs?: object; readonly java?: Java },
  );
  readonly id: number;
  readonly directory: string;
  /** The node's own properties. They apply from the next `format`. */
  configs: object;
  readonly isRunning: boolean;
  readonly port: number;
  readonly bootstrap: string;
  /** The address of the controller listener, if the node has one. */
  readonly address: string;
  /** Writes the properties file, and passes `args` to the storage tool. */
  format(...args: string[]): Promise<void>;
  start(): this;
  /** Waits until the broker accepts connections, and fails at once if it exits. */
  serving(): Promise<void>;
  /** Shuts the node down, and resolves to the milliseconds that took. Rejects unless it ran and exits cleanly. */
  stop(): Promise<number>;
  kill(): Promise<void>;
  logTail(): string;
}
