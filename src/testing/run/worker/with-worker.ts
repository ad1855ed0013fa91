/** Surrounds one run of the command with the worker, and with the check of the declared relations. */

import { Admin } from '../../../client/admin/admin.ts';
import { Client, type ClientOptions } from '../../../client/client.ts';
import { type CommandOutput, INTERRUPTS } from '../../../platform/process/foreground-command.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import { TestingClient } from '../../api/testing-client.ts';
import { CLIENT_ID } from '../../client-id.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import type { AuditSettings } from '../run-settings.ts';
import { RelationCheck } from './relation-check.ts';
import { Supervisor } from './supervisor.ts';
import { WorkerProcess } from './worker-process.ts';

const POLL_INTERVAL_MS = 250;
/** How long the worker may make no progress while missing records are uncommitted, and once all of them are committed. */
const UNFINISHED_MS_MAX = 30_000;
const COMMITTED_MS_MAX = 5000;

type WorkerPlan = Pick<AuditSettings, 'worker' | 'relations'> & {
  readonly adminUrl: string;
  readonly connection: ClientOptions;
  readonly env: NodeJS.ProcessEnv;
  readonly output: CommandOutput;
  /** Receives the worker's output with `none`. */
  readonly onOutput?: ((chunk: Buffer) => void) | undefined;
  readonly mayKill: boolean;
  readonly awaitsCommits: boolean;
  readonly onSignal: (signal: NodeJS.Signals) => void;
};

export type WorkerResult = {
  readonly losses: readonly AuditFinding[];
  readonly gaps: readonly string[];
  /** Why the worker has not done its work, or null. */
  readonly problem: string | null;
  /** Whether a relation had no record to compare. */
  readonly isVacuous: boolean;
};

/** Skips the command if the worker fails, or a signal arrives, before the worker is ready. */
export async function withWorker(
  plan: WorkerPlan,
  runCommand: () => Promise<void>,
): Promise<WorkerResult> {
  const { worker, env, output } = plan;
  // The supervisor would take the requests of a set-up script for those of the worker.
  if (worker !== null) await new TestingClient(plan.adminUrl).call('DELETE /testing/requests');
  const client = new Client({
    ...plan.connection,
    clientId: CLIENT_ID,
  });
  const admin = new Admin(client);
  const workerGroups = new Set<string>();
  const checks = plan.relations.map((it) => new RelationCheck(client, it, workerGroups));
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = (name: NodeJS.Signals): void => {
    plan.onSignal(name);
    interruption.abort();
  };
  for (const name of INTERRUPTS) process.on(name, interrupt);
  const supervisor =
    worker === null
      ? null
      : new Supervisor(
          plan.adminUrl,
          admin,
          () => new WorkerProcess(worker, env, output, plan.onOutput),
          plan.mayKill,
        );
  try {
    try {
      await supervisor?.ready(signal);
      for (const { groupId } of await admin.groups.list({}))
        if (worker !== null) workerGroups.add(groupId);
      if (!signal.aborted && supervisor?.problem == null) await runCommand();
      if (supervisor !== null) {
        await drain(supervisor, checks, signal);
        await supervisor.settle(plan.awaitsCommits, signal);
      }
    } finally {
      await supervisor?.stop();
    }
    const finished = signal.aborted ? [] : checks;
    for (const check of finished) await check.update();
    return {
      losses: finished.flatMap((it) => it.losses()),
      gaps: finished.flatMap((it) => it.gaps()),
      problem: supervisor?.problem ?? finished.map((it) => it.unfinished()).find(Boolean) ?? null,
      isVacuous: finished.some(({ inputCount }) => inputCount === 0),
    };
  } finally {
    for (const name of INTERRUPTS) process.off(name, interrupt);
    await client.close();
  }
}

/** Waits until every relation holds, or the worker has stopped making progress. */
async function drain(
  supervisor: Supervisor,
  checks: readonly RelationCheck[],
  signal: AbortSignal,
): Promise<void> {
  let lastState = '';
  let progressAtMs = 0;
  while (supervisor.isRunning && !signal.aborted) {
    for (const check of checks) await check.update();
    if (checks.every(({ missingCount }) => missingCount === 0)) return;
    const unfinished = checks.map((it) => it.unfinished());
    const state = [...unfinished, ...checks.map(({ missingCount }) => missingCount)].join();
    if (state !== lastState) progressAtMs = nowMs();
    lastState = state;
    const idleMs = nowMs() - Math.max(progressAtMs, supervisor.disturbedAtMs);
    if (idleMs > (unfinished.some(Boolean) ? UNFINISHED_MS_MAX : COMMITTED_MS_MAX)) return;
    await sleep(POLL_INTERVAL_MS, signal);
  }
}
