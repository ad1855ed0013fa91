/** `odradek run`: starts a broker, runs a command against it, stops the broker, and exits as the command did. */
import type { OptionValues } from 'commander';
import { messageOf } from '../../base/error-message.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { printNote } from '../output.ts';
import { type Announcement, bootstrapServersOf } from '../start/announce.ts';
import { type BrokerSource, BrokerWatch } from './broker-watch.ts';
import {
  EXIT_CODE_NOT_FOUND,
  exitLike,
  runInForeground,
  TERMINATION_SIGNALS,
} from './foreground-command.ts';
import { auditLines, printAuditJson, statusWithAudit } from './run-audit.ts';
import { brokerVariables, unusedBrokerNote, type Variable } from './run-environment.ts';
import { TemporaryBroker } from './temporary-broker.ts';

export type RunSettings = {
  /** The parsed options that describe the broker. */
  readonly options: OptionValues;
  readonly variables: readonly Variable[];
  /** Whether the broker logs to standard error. Otherwise its log appears only after a failure. */
  readonly showsLog: boolean;
  /** Null without `--audit`. With `isJson`, standard output carries only the report. */
  readonly audit: { readonly accept: readonly string[]; readonly isJson: boolean } | null;
  readonly source?: BrokerSource | undefined;
};

const DIAGNOSIS_TIMEOUT_MS = 15_000;

export async function runWithBroker(
  command: readonly string[],
  { options, variables, showsLog, audit, source }: RunSettings,
): Promise<void> {
  const broker = new TemporaryBroker(
    audit === null ? options : { ...options, testing: true },
    showsLog,
  );
  const announcement = await broker.ready();
  if (!showsLog) for (const warning of announcement.warnings) printNote(`odradek: ${warning}`);
  if (announcement.consoleUrl !== null) printNote(`odradek: console on ${announcement.consoleUrl}`);
  const watch = new BrokerWatch(audit && { accept: audit.accept, chaos: null });
  await watch.add({ name: null, adminUrl: announcement.adminUrl! });
  const others = await source?.(watch, { isFirst: true, isQuiet: false });
  const env = {
    ...process.env,
    ...others?.env,
    ...brokerVariables(announcement, variables, process.env),
  };
  const status = await runInForeground(command, env, {
    output: audit?.isJson === true ? 'stderr' : 'inherit',
  });
  await others?.stop();
  const hasFailed = status !== 0 && !TERMINATION_SIGNALS.includes(status);
  const hasDied = !broker.isRunning;
  if (hasDied) printNote(`odradek: the broker exited before the command (${await broker.ended})`);
  else if (hasFailed) await printDiagnosis(announcement, options['user'][0], audit !== null);
  const report = hasDied ? null : ((await watch.finish())?.audit ?? null);
  await broker.stop();
  if ((hasFailed || hasDied) && broker.log !== '') {
    printNote(`odradek: the broker's log ends with:\n${broker.log.trimEnd()}`);
  }
  if (!source && !broker.hasServedClient && !hasDied && status !== EXIT_CODE_NOT_FOUND) {
    printNote(unusedBrokerNote(announcement));
  }
  if (report !== null && audit?.isJson === true) await printAuditJson(report);
  else if (report !== null) printNote(auditLines(report).join('\n'));
  exitLike(audit === null ? status : statusWithAudit(status, report));
}

/** Prints what `odradek why` finds. It never rejects, so that the command's own failure stays the result. */
async function printDiagnosis(
  { brokers, caFile }: Announcement,
  user: string | undefined,
  omitsAudit: boolean,
): Promise<void> {
  const print = async (): Promise<void> => {
    const { findStuck } = await import('../why/why.ts');
    const bootstrapServer = bootstrapServersOf(brokers);
    const lines = await findStuck({ bootstrapServer, user, tlsCa: caFile }, omitsAudit);
    if (lines.length > 0)
      printNote(['odradek: the command failed, and the broker reports:', ...lines].join('\n  '));
  };
  try {
    if (!(await waitAtMost(print(), DIAGNOSIS_TIMEOUT_MS))) throw new Error('it does not respond');
  } catch (error) {
    printNote(`odradek: cannot ask the broker why the command failed: ${messageOf(error)}`);
  }
}
