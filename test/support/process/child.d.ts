import type { ChildProcess, SpawnOptions } from 'node:child_process';

/** With `detached`, signals go to the process group. `killSignal` (default: SIGKILL) is sent when this process exits. */
export type ChildOptions = SpawnOptions & {
  /** The subject of error messages. Default: the command. */
  readonly name?: string;
  /** Takes each line of the output. If it returns true, the line is not kept. */
  readonly onLine?: (line: string) => boolean;
  /** The process appends its output to this file instead of a pipe. */
  readonly logFile?: string;
  /** By default, a child has ended when its output is complete. With `exit`, its own children may still write. */
  readonly endEvent?: 'close' | 'exit';
};

export const running: ReadonlySet<Child>;

/** Returns the broker addresses that `odradek start` has announced in this output, if any. */
export function addressesIn(output: string): string[];

/** A process that does not outlive this one. */
export class Child {
  constructor(command: string, args: readonly string[], options?: ChildOptions);
  readonly child: ChildProcess;
  readonly pid: number;
  readonly killSignal: NodeJS.Signals;
  /** Resolves to the exit code, the terminating signal, or the reason why the command could not start. */
  readonly ended: Promise<number | string>;
  readonly isRunning: boolean;
  /** Standard output and standard error, in the order of their arrival. */
  readonly output: string;
  tail(lineCount?: number): string;
  /** Resolves to the condition's first truthy value. Rejects with the output's tail if the process ends before. */
  until<T>(
    what: string,
    condition: () => T,
    timeoutMs?: number,
    intervalMs?: number,
  ): Promise<NonNullable<Awaited<T>>>;
  /** Waits for output that matches. */
  printed(pattern: RegExp, timeoutMs?: number): Promise<RegExpExecArray>;
  /** Resolves to the broker addresses once `odradek start` has announced them. */
  serving(timeoutMs?: number): Promise<string[]>;
  signal(signal: NodeJS.Signals): void;
  /** Sends SIGTERM or the given signal, and SIGKILL after the timeout. Resolves as `ended` does. */
  stop(signal?: NodeJS.Signals, timeoutMs?: number): Promise<number | string>;
  kill(): Promise<number | string>;
}
