/** One life of the worker: a shell command and its descendants. */
import {
  AS_TREE,
  type ChildProcess,
  signalTree,
  startProcess,
} from '../../../platform/process/child-process.ts';
import { exitText } from '../../../platform/process/exit-text.ts';
import type { CommandOutput } from '../../../platform/process/foreground-command.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';

const SHUTDOWN_MS_MAX = 10_000;
const POLL_INTERVAL_MS = 20;

export class WorkerProcess {
  /** How the shell has ended, or null while it runs. */
  exit: { readonly isFailure: boolean; readonly text: string } | null = null;
  private readonly child: ChildProcess;
  private readonly exited: Promise<void>;
  /** Whether the process group is gone, so that its id may belong to another one. */
  private isGone: boolean = false;
  /** Whether every descendant has exited, which closes the pipes that they share. */
  private isClosed: boolean = false;

  constructor(
    command: string,
    env: NodeJS.ProcessEnv,
    output: CommandOutput,
    onOutput?: (chunk: Buffer) => void,
  ) {
    this.child = startProcess(command, [], {
      ...AS_TREE,
      env,
      shell: true,
      isUsersCommand: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const forward = (to: NodeJS.WriteStream) => (bytes: Buffer) =>
      output === 'none' ? onOutput?.(bytes) : to.write(bytes);
    this.child.stdout?.on('data', forward(output === 'inherit' ? process.stdout : process.stderr));
    this.child.stderr?.on('data', forward(process.stderr));
    this.child.once('close', () => {
      this.isClosed = true;
    });
    this.exited = new Promise((resolve) => {
      const end = (isFailure: boolean, text: string): void => {
        this.exit = { isFailure, text };
        resolve();
      };
      this.child.on('error', ({ message }) => end(true, message));
      this.child.once('exit', (code, signal) => end(code !== 0, exitText(code, signal)));
    });
  }

  /** Sends SIGKILL before it returns, and resolves when the shell has exited. */
  kill(): Promise<void> {
    this.signal('SIGKILL');
    this.isGone = true;
    return this.exited;
  }

  async stop(): Promise<void> {
    this.signal('SIGTERM');
    // The shell exits at once, while the program behind it is still shutting down.
    const endMs = nowMs() + SHUTDOWN_MS_MAX;
    while (!this.isClosed && nowMs() < endMs) await sleep(POLL_INTERVAL_MS);
    await this.kill();
  }

  private signal(signal: NodeJS.Signals): void {
    if (!this.isGone) signalTree(this.child, signal);
  }
}
