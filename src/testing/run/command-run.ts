/** One run of the command against a broker that is ready, with what the options put around it. */

import {
  type ExitStatus,
  INTERRUPTS,
  runInForeground,
} from '../../platform/process/foreground-command.ts';
import { nowMs } from '../../platform/real-time.ts';
import { isAccepted } from '../verdict/findings/acceptance.ts';
import type { AuditReport } from '../verdict/findings/report-types.ts';
import type { Ending } from '../verdict/judge/trial.ts';
import { BrokerWatch, type Observed } from './broker-watch.ts';
import { OutputFile } from './output-file.ts';
import type { RunBroker, RunPlan, RunSettings } from './run-settings.ts';
import { testCacheAdvice } from './test-cache-advice.ts';
import type { WorkerResult } from './worker/with-worker.ts';

export type CommandRun = Ending & {
  readonly interrupt: NodeJS.Signals | undefined;
  /** Null without an audit, or if it could not be read. */
  readonly observed: Observed | null;
};

/** A campaign runs one command many times, and any run can be the first whose tests are cached. */
const advisedCommands: WeakSet<readonly string[]> = new WeakSet();

export async function runCommand(
  command: readonly string[],
  settings: RunSettings,
  broker: RunBroker,
  plan: RunPlan,
): Promise<CommandRun> {
  const file = plan.output === 'none' ? new OutputFile() : undefined;
  const ended = await runAndObserve(command, settings, broker, plan, file).catch((error) => {
    file?.close();
    throw error;
  });
  return { ...ended, output: file?.close() };
}

async function runAndObserve(
  command: readonly string[],
  settings: RunSettings,
  broker: RunBroker,
  { chaos, output, limitMs, isFirst, usual, awaitsCommits = false }: RunPlan,
  file: OutputFile | undefined,
): Promise<CommandRun> {
  const { audit, source } = settings;
  const { note } = settings.printer;
  const { adminUrl, login } = broker;
  const watch = new BrokerWatch(audit && { accept: audit.accept, chaos, note, usual });
  await watch.add({ name: null, adminUrl, login });
  const others = await source?.(watch, { isFirst, isQuiet: output === 'none' });
  const env = { ...process.env, ...others?.env, ...broker.env };
  const signals: NodeJS.Signals[] = [];
  const onSignal = (signal: NodeJS.Signals): number => signals.push(signal);
  const ended = { exitStatus: 0 as ExitStatus, durationMs: 0 };
  const run = async (): Promise<void> => {
    const startMs = nowMs();
    ended.exitStatus = await runInForeground(command, env, {
      output,
      limitMs,
      onSignal,
      outputFd: file?.fd,
      note,
    });
    ended.durationMs = Math.ceil(nowMs() - startMs);
  };
  let work: WorkerResult | null = null;
  if (audit === null || (audit.worker === null && audit.relations.length === 0)) await run();
  else {
    const { withWorker } = await import('./worker/with-worker.ts');
    const mayKill = chaos?.fault.type === 'kill';
    work = await withWorker(
      {
        ...audit,
        adminUrl,
        connection: broker.clientOptions(),
        env,
        output,
        onOutput: file?.write,
        mayKill,
        awaitsCommits,
        onSignal,
      },
      run,
    );
  }
  await others?.stop();
  const seen = broker.process.isRunning ? await watch.finish() : null;
  const observed =
    seen && work ? { ...seen, audit: withRelations(seen.audit, work, audit!.accept) } : seen;
  // Only an audit shows whether clients have used the brokers of containers.
  const isUnused = !hasClient(broker, seen) && (source === undefined || seen !== null);
  if (isUnused && ended.exitStatus === 0) adviseOnTestCache(command, note);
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

function adviseOnTestCache(command: readonly string[], note: (text: string) => void): void {
  const advice = testCacheAdvice(command);
  if (advice === null || advisedCommands.has(command)) return;
  advisedCommands.add(command);
  note(`odradek: ${advice}`);
}

function hasClient(broker: RunBroker, seen: Observed | null): boolean {
  return broker.process.hasServedClient || seen?.hasClient === true;
}

function findUntested(
  broker: RunBroker,
  seen: Observed | null,
  work: WorkerResult | null,
): string | null {
  if (!hasClient(broker, seen)) return 'no Kafka client connected';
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
