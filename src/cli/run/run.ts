/** `odradek run`: starts a broker, runs a command against it, stops the broker, and exits as the command did. */
import { messageOf } from '../../base/error-message.ts';
import { waitAtMost } from '../../platform/timers.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { printNote } from '../output.ts';
import type { AuditSettings } from './audit-options.ts';
import { type CommandRun, connectionOf, runCommand } from './command-run.ts';
import {
  EXIT_CODE_NOT_FOUND,
  exitLike,
  statusText,
  TERMINATION_SIGNALS,
} from './foreground-command.ts';
import { beginReport, publishReport } from './report/publish.ts';
import { unusedBrokerNote } from './run-environment.ts';
import type { RunSettings } from './run-settings.ts';
import { TemporaryBroker } from './temporary-broker.ts';

const DIAGNOSIS_TIMEOUT_MS = 15_000;

export async function runWithBroker(
  command: readonly string[],
  settings: RunSettings,
): Promise<void> {
  const { options, showsLog, audit, source } = settings;
  if (audit !== null) beginReport(audit);
  const broker = new TemporaryBroker(
    audit === null ? options : { ...options, testing: true },
    showsLog,
  );
  const announcement = await broker.ready();
  if (!showsLog) for (const warning of announcement.warnings) printNote(`odradek: ${warning}`);
  if (announcement.consoleUrl !== null) printNote(`odradek: console on ${announcement.consoleUrl}`);
  const plan = {
    chaos: null,
    output: audit?.isJson === true ? 'stderr' : 'inherit',
    isFirst: true,
  } as const;
  const run = await runCommand(command, settings, [broker, announcement], plan).catch(
    async (error: unknown) => {
      await broker.stop();
      throw error;
    },
  );
  const status = run.exitStatus;
  const hasFailed = status !== 0 && !TERMINATION_SIGNALS.includes(status);
  const hasDied = !broker.isRunning;
  if (hasDied) printNote(`odradek: the broker exited before the command (${await broker.ended})`);
  else if (hasFailed) await printDiagnosis(connectionOf(announcement, settings), audit !== null);
  await broker.stop();
  const isUsed = source === undefined || broker.hasServedClient;
  if (((hasFailed && isUsed) || hasDied) && broker.log !== '') {
    printNote(`odradek: the broker's log ends with:\n${broker.log.trimEnd()}`);
  }
  if (!source && !broker.hasServedClient && !hasDied && status !== EXIT_CODE_NOT_FOUND) {
    printNote(unusedBrokerNote(announcement));
  }
  exitLike(audit !== null && (await report(run, audit)) && status === 0 ? 1 : status);
}

/** Publishes the audit. Returns whether the job fails, which it also does without a report. */
async function report(
  { observed, untested, problem, exitStatus }: CommandRun,
  audit: AuditSettings,
): Promise<boolean> {
  if (problem !== null) printNote(`odradek: ${problem}`);
  const failure = exitStatus === 0 ? problem : `the command failed (${statusText(exitStatus)})`;
  return observed === null || publishReport({ ...observed.audit, untested }, failure, [], audit);
}

/** Prints what `odradek why` finds. It never rejects, so that the command's own failure stays the result. */
async function printDiagnosis(connection: ConnectionOptions, omitsAudit: boolean): Promise<void> {
  const print = async (): Promise<void> => {
    const { findStuck } = await import('../why/why.ts');
    const lines = await findStuck(connection, omitsAudit);
    if (lines.length > 0)
      printNote(['odradek: the command failed, and the broker reports:', ...lines].join('\n  '));
  };
  try {
    if (!(await waitAtMost(print(), DIAGNOSIS_TIMEOUT_MS))) throw new Error('it does not respond');
  } catch (error) {
    printNote(`odradek: cannot ask the broker why the command failed: ${messageOf(error)}`);
  }
}
