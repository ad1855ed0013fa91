/** Runs a server for a suite: in a temporary directory, on free ports of 127.0.0.1, and no longer than this process. */

import { spawnSync } from 'node:child_process';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../../../support/process/child.js';
import { findProgram } from '../../../support/run.js';
import { isRoot } from './install.js';

/** OpenSearch needs several minutes on an overloaded machine. */
const START_TIMEOUT_MS = 600_000;
/** The user `nobody`, for servers that refuse to run as root. */
const NOBODY = 65_534;

type Launch = {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Resolves if the server accepts requests. It is called again while it rejects. */
  readonly probe: () => Promise<unknown>;
  /** Default: SIGKILL. */
  readonly stopSignal?: NodeJS.Signals;
};

/** A server's directory and process. `stop` keeps the directory, so that `start` can simulate the end of an outage. */
export class ServerProcess {
  readonly directory: string;
  private readonly user: { uid?: number; gid?: number };
  private process: Child | null = null;

  /** With `unprivileged`, root runs the server's programs as `nobody`, who then owns the directory. */
  constructor(name: string, { unprivileged = false }: { unprivileged?: boolean } = {}) {
    this.directory = mkdtempSync(join(tmpdir(), `odradek-${name}-`));
    this.user = unprivileged && isRoot ? { uid: NOBODY, gid: NOBODY } : {};
    if (this.user.uid !== undefined) chownSync(this.directory, NOBODY, NOBODY);
  }

  /** Runs a set-up command, such as `initdb`, to its end as the server's user. */
  run(command: string, args: readonly string[], env: Launch['env'] = {}): void {
    const options = { ...this.user, cwd: this.directory, encoding: 'utf8' } as const;
    const { error, status, stderr } = spawnSync(command, args, {
      ...options,
      env: { ...process.env, ...env },
    });
    if (error !== undefined) throw error;
    if (status !== 0) throw new Error(`${command} failed: ${stderr.trim()}`);
  }

  /** Starts the server and resolves when it is ready. If it exits first, the error contains its last output. */
  async start({ command, args, env, probe, stopSignal = 'SIGKILL' }: Launch): Promise<void> {
    // setpriv makes Linux stop the server even if this process is killed.
    const guard = findProgram('setpriv') ? ['setpriv', '--pdeathsig', stopSignal] : [];
    const [program, ...words] = [...guard, command, ...args];
    this.process = new Child(program!, words, {
      ...this.user,
      cwd: this.directory,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
      killSignal: stopSignal,
      endEvent: 'exit',
    });
    let lastError: unknown;
    const isUp = async (): Promise<boolean> => {
      try {
        await probe();
        return true;
      } catch (error) {
        lastError = error;
        return false;
      }
    };
    try {
      await this.process.until(command, isUp, START_TIMEOUT_MS, 50);
    } catch (cause) {
      await this.close();
      throw new Error(`${command} did not start (${lastError}):\n${this.output}`, { cause });
    }
  }

  get pid(): number {
    return this.process!.pid;
  }

  /** The end of what the latest process has printed. */
  get output(): string {
    return this.process?.tail(100) ?? '';
  }

  async stop(): Promise<void> {
    await this.process?.stop(this.process.killSignal);
  }

  /** Stops the server and deletes its directory. */
  async close(): Promise<void> {
    await this.stop();
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
