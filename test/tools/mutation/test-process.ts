/** Starts worker.ts in a sandbox, gives it jobs, and ends it when a job hangs. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import type { InstrumentedBuild } from './instrumented-build.ts';
import { cpuMsOf, isIdle } from './process-tree.ts';
import { sandboxOptions } from './sandbox.ts';
import type { Job, Outcome } from './worker.ts';

/**
 * A job hangs if it exceeds either limit. The sandbox is idle while none of its threads runs or waits for a CPU, so a busy
 * machine does not turn a slow test into a hang.
 */
export type Limits = { readonly cpuMs: number; readonly idleMs: number };

const WATCH_MS = 250;
const LOAD_LIMITS: Limits = { cpuMs: 60_000, idleMs: 60_000 };

export class TestProcess {
  readonly #build: InstrumentedBuild;
  #child: ChildProcess | undefined;
  /** The CPU time of all jobs so far. */
  cpuMs = 0;

  constructor(build: InstrumentedBuild) {
    this.#build = build;
  }

  /** Starts a new process, in which `mutant` is active while the modules load. */
  async restart(mutant = -1): Promise<Outcome> {
    this.stop();
    const worker = [
      process.execPath,
      '--import',
      new URL('../../support/typescript.js', import.meta.url).href,
      '--max-old-space-size=2000',
      '--no-turbo-inlining',
      '--single-threaded-gc',
      '--min-semi-space-size=16',
      join(import.meta.dirname, 'worker.ts'),
    ];
    this.#child = spawn('bwrap', [...sandboxOptions(this.#build.directory), '--', ...worker], {
      // Each child process would spend up to 60 ms on loading the machine's certificates.
      env: { ...process.env, TEST_MODULES: 'compiled', NODE_EXTRA_CA_CERTS: undefined },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const started = await this.#outcome(this.#child, LOAD_LIMITS);
    if (started.failure !== undefined)
      throw new Error(
        `worker.ts did not start in bwrap, which needs user namespaces: ${started.failure}`,
      );
    return this.run({ kind: 'load', build: this.#build, mutant }, LOAD_LIMITS);
  }

  async run(job: Job, limits: Limits): Promise<Outcome> {
    if (this.#child === undefined) await this.restart();
    if (this.#child === undefined) throw new Error('the instrumented sources do not load');
    this.#child.send(job);
    return this.#outcome(this.#child, limits);
  }

  stop(): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  #outcome(child: ChildProcess, limits: Limits): Promise<Outcome> {
    const startMs = cpuMsOf(child.pid!);
    let usedMs = 0;
    // The watchdog counts its own calls, so that a run can be suspended.
    let idleMs = 0;
    return new Promise((resolve) => {
      const finish = (outcome: Outcome): void => {
        clearInterval(watchdog);
        child.removeAllListeners('message').removeAllListeners('exit');
        this.cpuMs += usedMs;
        resolve(outcome);
      };
      const fail = (failure: string): void => {
        this.stop();
        finish({ passed: [], failure });
      };
      const watchdog = setInterval(() => {
        usedMs = cpuMsOf(child.pid!) - startMs;
        if (isIdle(child.pid!)) idleMs += WATCH_MS;
        if (usedMs > limits.cpuMs) fail('hangs in a loop');
        else if (idleMs > limits.idleMs) fail('hangs while it waits');
      }, WATCH_MS);
      child.on('exit', (code, signal) => fail(`the process exited with ${signal ?? code}`));
      child.on('message', (outcome: Outcome) => {
        if (child.exitCode === null) usedMs = cpuMsOf(child.pid!) - startMs;
        finish(outcome);
      });
    });
  }
}
