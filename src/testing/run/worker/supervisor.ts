/** Runs the command of `--worker`, kills it when chaos says so, and restarts it after a fault, as an orchestrator would. */
import { messageOf } from '../../../base/error-message.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import { TestingClient } from '../../api/testing-client.ts';
import type { KillState } from '../../chaos/application/kill-worker.ts';
import type { WorkerProcess } from './worker-process.ts';

const POLL_INTERVAL_MS = 100;
const SETTLING_MS_MAX = 20_000;
/** Longer than the default `auto.commit.interval.ms`. */
const COMMIT_MS_MAX = 6000;
const RESTARTS_MAX = 10;
/** How long the command waits for the worker's first request, and then for its first fetch. Its topic may not exist yet. */
const CONNECT_MS_MAX = 30_000;
const FIRST_FETCH_MS_MAX = 5000;

export class Supervisor {
  /** Why the worker has ended permanently, unless it has succeeded. */
  problem: string | null = null;
  /** When the worker was last started, or kept from working. */
  disturbedAtMs: number = nowMs();
  private readonly api: TestingClient;
  private readonly admin: Admin;
  private readonly start: () => WorkerProcess;
  private readonly stopping: AbortController = new AbortController();
  private readonly supervised: Promise<void>;
  private worker: WorkerProcess;
  private readonly killAtExit = (): void => void this.worker.kill();

  constructor(adminUrl: string, admin: Admin, start: () => WorkerProcess, mayKill: boolean) {
    this.api = new TestingClient(adminUrl);
    this.admin = admin;
    this.start = start;
    this.worker = start();
    process.on('exit', this.killAtExit);
    this.supervised = this.supervise(mayKill).catch((error: unknown) => {
      this.problem = `cannot supervise the worker: ${messageOf(error)}`;
    });
  }

  /** Whether the worker runs, or is about to be restarted. */
  get isRunning(): boolean {
    return this.problem === null && this.worker.exit?.isFailure !== false;
  }

  /** Waits until the worker fetches, so that one which starts at the end of the log misses none of the command's records. */
  async ready(signal: AbortSignal): Promise<void> {
    for (const [query, limitMs] of [
      [{}, CONNECT_MS_MAX],
      [{ api: 'Fetch' }, FIRST_FETCH_MS_MAX],
    ] as const) {
      const endMs = nowMs() + limitMs;
      while (
        this.isRunning &&
        !signal.aborted &&
        nowMs() < endMs &&
        !(await this.api.call('GET /testing/requests', { query })).items.some(isApplication)
      )
        await sleep(POLL_INTERVAL_MS, signal);
    }
  }

  /** Waits until no fault has steps left and, with `awaitsCommits`, until the input is committed. Both waits are bounded. */
  async settle(awaitsCommits: boolean, signal: AbortSignal): Promise<void> {
    const startMs = nowMs();
    let busyAtMs = startMs;
    while (this.isRunning && !signal.aborted && nowMs() - startMs < SETTLING_MS_MAX) {
      // A fault begins before its commit is stored, so this order misses none.
      const { readers } = await this.api.call('GET /testing/chaos/traffic');
      const { items } = await this.api.call('GET /testing/chaos');
      const isCommitted = readers.length > 0 && readers.every((it) => it.isCaughtUp || it.hasLeft);
      if (items.some((it) => it.isPending)) busyAtMs = nowMs();
      else if (!awaitsCommits || isCommitted || nowMs() - busyAtMs > COMMIT_MS_MAX) return;
      await sleep(2 * POLL_INTERVAL_MS, signal);
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.supervised;
    await this.worker.stop();
    process.off('exit', this.killAtExit);
  }

  private async supervise(mayKill: boolean): Promise<void> {
    const { signal } = this.stopping;
    let restartCount = 0;
    while (!signal.aborted) {
      await sleep(POLL_INTERVAL_MS, signal);
      const kill = mayKill ? await this.killState() : 'none';
      if (kill !== 'none') this.disturbedAtMs = nowMs();
      const { exit } = this.worker;
      if (exit?.isFailure === true) {
        if (
          ++restartCount > RESTARTS_MAX ||
          !(await this.api.call('GET /testing/chaos')).items.some(isApplication)
        ) {
          this.problem = `the worker failed (${exit.text})`;
          return;
        }
      } else if (kill !== 'due') continue;
      await this.restart();
    }
  }

  private async restart(): Promise<void> {
    await this.worker.kill();
    // The broker must see the worker's connections close. Otherwise its members stay until their sessions expire.
    await sleep(POLL_INTERVAL_MS);
    const left = await this.api.call('POST /testing/chaos/worker');
    // A successor with another transactional id would stay invisible to `read_committed` until `transaction.timeout.ms`.
    for (const id of left.transactionalIds) await this.admin.transactions.fence(id);
    this.worker = this.start();
    this.disturbedAtMs = nowMs();
  }

  private async killState(): Promise<KillState> {
    return (await this.api.call('GET /testing/chaos/worker')).kill;
  }
}
