/** `odradek run`: starts a broker, runs a command against it, stops the broker, and exits as the command did. */
import { messageOf } from '../../base/error-message.ts';
import type { ClusterFacts } from '../../broker/core/why/node-facts.ts';
import { subscribeToClientEvents } from '../../broker/runtime/client-event-channel.ts';
import {
  EXIT_CODE_NOT_FOUND,
  exitLike,
  statusText,
  TERMINATION_SIGNALS,
} from '../../platform/process/foreground-command.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { type CommandRun, runCommand } from '../../testing/run/command-run.ts';
import { beginReport, publishReport } from '../../testing/run/report/publish.ts';
import type {
  AuditSettings,
  CampaignSettings,
  ChaosSettings,
  CheckSettings,
  Printer,
} from '../../testing/run/run-settings.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { printNote } from '../output.ts';
import { repeatingCommand } from './chaos-options.ts';
import { type RunOptions, startRunBroker } from './run-broker.ts';
import { RunHints } from './run-hints.ts';

const DIAGNOSIS_TIMEOUT_MS = 15_000;

export async function runWithBroker(
  command: readonly string[],
  settings: RunOptions,
): Promise<void> {
  const { audit, source, printer } = settings;
  if (audit !== null) beginReport(audit, printer);
  const hints = new RunHints(settings);
  const started = await startRunBroker(settings, { isFirst: true, isQuiet: false });
  const broker = started.process;
  broker.onClientEvent = (event) => hints.add(event);
  // The brokers of containers run in this process.
  if (source !== undefined) subscribeToClientEvents(broker.onClientEvent);
  const plan = {
    chaos: null,
    output: audit?.isJson === true ? 'stderr' : 'inherit',
    isFirst: true,
  } as const;
  const run = await runCommand(command, settings, started, plan).catch(async (error: unknown) => {
    await broker.stop();
    throw error;
  });
  const status = run.exitStatus;
  const hasFailed = status !== 0 && !TERMINATION_SIGNALS.includes(status);
  const hasDied = !broker.isRunning;
  if (hasDied) printNote(`odradek: the broker exited before the command (${await broker.ended})`);
  const { facts, problem }: Diagnosis =
    hasFailed && !hasDied ? await diagnose(started.connection) : {};
  // The broker's last events have arrived once it has exited.
  await broker.stop();
  const causes = hasFailed ? hints.failureNote(facts ?? null) : null;
  if (causes !== null) printNote(causes);
  if (problem !== undefined)
    printNote(
      `odradek: some causes may be missing, because the broker's state is unknown: ${problem}`,
    );
  const isUsed = source === undefined || broker.hasServedClient;
  const log = broker.logWithoutStartupWarnings();
  if (((hasFailed && isUsed) || hasDied) && log !== '') {
    printNote(`odradek: the broker's log ends with:\n${log}`);
  }
  if (!source && !broker.hasServedClient && !hasDied && status !== EXIT_CODE_NOT_FOUND) {
    printNote(started.unusedNote);
  }
  exitLike(audit !== null && (await report(run, audit, printer)) && status === 0 ? 1 : status);
}

export async function runCampaign(
  command: readonly string[],
  settings: RunOptions,
  faults: ChaosSettings | CheckSettings,
): Promise<void> {
  const { runOnce } = await import('../../testing/run/search/run-once.ts');
  const campaign: CampaignSettings = {
    printer: settings.printer,
    audit: settings.audit!,
    runOnce: async (plan) => {
      const broker = await startRunBroker(settings, {
        isFirst: plan.isFirst,
        isQuiet: plan.output === 'none',
      });
      return runOnce(command, settings, broker, plan);
    },
    commandOf: (...run) => repeatingCommand(process.argv.slice(2), ...run),
  };
  if ('seed' in faults) {
    const { runWithChaos } = await import('../../testing/run/search/seed-plan.ts');
    exitLike(await runWithChaos(campaign, faults));
  }
  const { runCheck } = await import('../../testing/run/search/point-plan.ts');
  exitLike(await runCheck(campaign, faults));
}

/** Publishes the audit. Returns whether the job fails, which it also does without a report. */
async function report(
  { observed, untested, problem, exitStatus }: CommandRun,
  audit: AuditSettings,
  printer: Printer,
): Promise<boolean> {
  if (problem !== null) printNote(`odradek: ${problem}`);
  const failure = exitStatus === 0 ? problem : `the command failed (${statusText(exitStatus)})`;
  return (
    observed === null || publishReport({ ...observed.audit, untested }, failure, [], audit, printer)
  );
}

type Diagnosis = { readonly facts?: ClusterFacts; readonly problem?: string };

/** Returns the broker's state. It never rejects, so that the command's own failure stays the result. */
async function diagnose(connection: ConnectionOptions): Promise<Diagnosis> {
  try {
    const facts = import('../why/why-sources.ts').then(({ readFacts }) => readFacts(connection));
    if (!(await waitAtMost(facts, DIAGNOSIS_TIMEOUT_MS))) throw new Error('it does not respond');
    return { facts: await facts };
  } catch (error) {
    return { problem: messageOf(error) };
  }
}
