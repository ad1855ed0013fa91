/** One run of the command against a broker that is ready, with what the options put around it. */
import { isAccepted } from '../../testing/audit/core/acceptance.ts';
import type { AuditReport } from '../../testing/audit/core/report-types.ts';
import { parseUser } from '../access/user-argument.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { type Announcement, bootstrapServersOf } from '../start/announce.ts';
import { BrokerWatch, type ChaosPlan, type Observed } from './broker-watch.ts';
import {
  type CommandOutput,
  type ExitStatus,
  INTERRUPTS,
  runInForeground,
} from './foreground-command.ts';
import { brokerVariables } from './run-environment.ts';
import type { RunSettings } from './run-settings.ts';
import type { TemporaryBroker } from './temporary-broker.ts';
import type { WorkerResult } from './worker/with-worker.ts';

export type RunPlan = {
  /** Null for a run without faults. */
  readonly chaos: ChaosPlan | null;
  readonly output: CommandOutput;
  readonly limitMs?: number | undefined;
  /** Whether to print the notes that are the same in every run. */
  readonly isFirst: boolean;
};

export type CommandRun = {
  readonly exitStatus: ExitStatus;
  readonly durationMs: number;
  readonly interrupt: NodeJS.Signals | undefined;
  /** Null without an audit, or if it could not be read. */
  readonly observed: Observed | null;
  /** Why the worker has not done its work, or null. */
  readonly problem: string | null;
  /** Why the run has tested nothing, or null. */
  readonly untested: string | null;
};

export async function runCommand(
  command: readonly string[],
  settings: RunSettings,
  [broker, announcement]: readonly [TemporaryBroker, Announcement],
  { chaos, output, limitMs, isFirst }: RunPlan,
): Promise<CommandRun> {
  const { audit, source } = settings;
  const adminUrl = announcement.adminUrl!;
  const connection = connectionOf(announcement, settings);
  const watch = new BrokerWatch(audit && { accept: audit.accept, chaos });
  const login = connection.user === undefined ? undefined : parseUser(connection.user, process.env);
  await watch.add({ name: null, adminUrl, login });
  const others = await source?.(watch, { isFirst, isQuiet: output === 'none' });
  const env = { ...process.env, ...others?.env, ...variablesOf(announcement, settings) };
  const signals: NodeJS.Signals[] = [];
  const onSignal = (signal: NodeJS.Signals): number => signals.push(signal);
  const ended = { exitStatus: 0 as ExitStatus, durationMs: 0 };
  const run = async (): Promise<void> => {
    const startMs = performance.now();
    ended.exitStatus = await runInForeground(command, env, { output, limitMs, onSignal });
    ended.durationMs = Math.ceil(performance.now() - startMs);
  };
  let work: WorkerResult | null = null;
  if (audit === null || (audit.worker === null && audit.relations.length === 0)) await run();
  else {
    const { withWorker } = await import('./worker/with-worker.ts');
    const mayKill = chaos?.kind === 'killWorker';
    work = await withWorker(
      { ...audit, adminUrl, connection, env, output, mayKill, onSignal },
      run,
    );
  }
  await others?.stop();
  const seen = broker.isRunning ? await watch.finish() : null;
  const observed =
    seen && work ? { ...seen, audit: withRelations(seen.audit, work, audit!.accept) } : seen;
  const interrupt = signals.find((it) => INTERRUPTS.includes(it));
  // A signal may arrive while only the worker runs.
  if (work !== null && interrupt !== undefined && ended.exitStatus === 0)
    ended.exitStatus = interrupt;
  return {
    ...ended,
    interrupt,
    observed,
    problem: work?.problem ?? null,
    untested: findUntested(broker, seen, work),
  };
}

export function connectionOf(
  { brokers, caFile }: Announcement,
  { options }: RunSettings,
): ConnectionOptions {
  return { bootstrapServer: bootstrapServersOf(brokers), user: options['user'][0], tlsCa: caFile };
}

/** A suite that starts its own brokers gets only the variables of `--env`. The usual ones would divert a part of it. */
function variablesOf(
  announcement: Announcement,
  { variables, source }: RunSettings,
): Record<string, string> {
  const all = brokerVariables(announcement, variables, process.env);
  return source === undefined
    ? all
    : Object.fromEntries(variables.map(([name]) => [name, all[name]!]));
}

function findUntested(
  broker: TemporaryBroker,
  seen: Observed | null,
  work: WorkerResult | null,
): string | null {
  if (!broker.hasServedClient && seen?.hasClient !== true) return 'no Kafka client connected';
  return work?.isVacuous === true ? 'an input topic had no record to compare' : null;
}

function withRelations(
  report: AuditReport,
  { losses, gaps }: WorkerResult,
  accept: readonly string[],
): AuditReport {
  return {
    ...report,
    losses: [...report.losses, ...losses.filter((it) => !isAccepted(it, accept))],
    accepted: [...report.accepted, ...losses.filter((it) => isAccepted(it, accept))],
    gaps: [...report.gaps, ...gaps],
  };
}
