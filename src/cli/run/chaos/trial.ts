/** One run of the command under chaos, with a broker of its own. */
import { UserError } from '../../../base/user-error.ts';
import type { AuditFinding, AuditReport } from '../../../testing/audit/core/report-types.ts';
import type { ChaosFault } from '../../../testing/chaos/core/fault-text.ts';
import { printNote } from '../../output.ts';
import { BrokerWatch } from '../broker-watch.ts';
import {
  type CommandOutput,
  EXIT_CODE_NOT_FOUND,
  type ExitStatus,
  runInForeground,
} from '../foreground-command.ts';
import type { RunSettings } from '../run.ts';
import { brokerVariables, unusedBrokerNote } from '../run-environment.ts';
import { TemporaryBroker } from '../temporary-broker.ts';

/** With `lost` and `doubled`, the broker has seen what happened to the records. With `failed`, only the command knows. */
export type Outcome = 'passed' | 'lost' | 'doubled' | 'failed';

export type TrialPlan = {
  /** Null for the run without faults. */
  readonly seed: number | null;
  readonly only: readonly string[] | null;
  readonly output: CommandOutput;
  readonly limitMs?: number | undefined;
  /** Whether to print the broker's startup warnings, which are the same in every run. */
  readonly isFirst: boolean;
};

export type Trial = {
  readonly seed: number | null;
  readonly outcome: Outcome;
  readonly exitStatus: ExitStatus;
  /** Whether the command was ended at its time limit. */
  readonly timedOut: boolean;
  readonly durationMs: number;
  readonly faults: readonly ChaosFault[];
  readonly audit: AuditReport;
};

const INTERRUPTS: readonly NodeJS.Signals[] = [
  'SIGINT',
  'SIGQUIT',
  'SIGBREAK',
  'SIGTERM',
  'SIGHUP',
];

/** A signal arrived while the command ran. No further run may start, even if the command has handled the signal. */
export class InterruptedError extends Error {
  readonly signal: NodeJS.Signals;
  readonly faults: readonly ChaosFault[];

  constructor(run: string, signal: NodeJS.Signals, faults: readonly ChaosFault[]) {
    super(`interrupted in ${run}`);
    this.signal = signal;
    this.faults = faults;
  }
}

export async function runTrial(
  command: readonly string[],
  { options, variables, showsLog, audit: auditSettings, source }: RunSettings,
  { seed, only, output, limitMs, isFirst }: TrialPlan,
): Promise<Trial> {
  // A repetition must not overwrite the recording of the failure.
  const unrecorded = output === 'none' && { record: undefined, recordMegabytes: undefined };
  const broker = new TemporaryBroker(
    { ...options, ...unrecorded, testing: true },
    showsLog && output !== 'none',
  );
  const announcement = await broker.ready();
  try {
    const { warnings, consoleUrl, adminUrl } = announcement;
    if (isFirst && !showsLog) for (const warning of warnings) printNote(`odradek: ${warning}`);
    if (consoleUrl !== null && output !== 'none') printNote(`odradek: console on ${consoleUrl}`);
    const chaos = seed === null ? null : { seed, only };
    const watch = new BrokerWatch({ accept: auditSettings!.accept, chaos });
    await watch.add({ name: null, adminUrl: adminUrl! });
    const others = await source?.(watch, { isFirst, isQuiet: output === 'none' });
    const env = {
      ...process.env,
      ...others?.env,
      ...brokerVariables(announcement, variables, process.env),
    };
    const startMs = performance.now();
    const signals: NodeJS.Signals[] = [];
    const onSignal = (signal: NodeJS.Signals): number => signals.push(signal);
    const exitStatus = await runInForeground(command, env, { output, limitMs, onSignal });
    const durationMs = Math.ceil(performance.now() - startMs);
    await others?.stop();
    const observed = broker.isRunning ? await watch.finish() : null;
    const run = seed === null ? 'the run without faults' : `the run of seed ${seed}`;
    if (observed === null)
      throw new UserError(`the broker failed in ${run}\n${broker.log}`.trimEnd());
    const { audit, faults } = observed;
    const interrupt = signals.find((it) => INTERRUPTS.includes(it));
    if (interrupt !== undefined) throw new InterruptedError(run, interrupt, faults);
    if (isFirst && !source && !broker.hasServedClient && exitStatus !== EXIT_CODE_NOT_FOUND)
      printNote(unusedBrokerNote(announcement));
    const timedOut = durationMs >= (limitMs ?? Infinity);
    const outcome = outcomeOf(exitStatus !== 0 || timedOut, audit, faults);
    return { seed, outcome, exitStatus, timedOut, durationMs, faults, audit };
  } finally {
    await broker.stop();
  }
}

/** A risk counts only if the command has failed: a duplicate is no fault of an at-least-once application. */
export function outcomeOf(
  hasFailed: boolean,
  { losses, risks }: Pick<AuditReport, 'losses' | 'risks'>,
  faults: readonly ChaosFault[],
): Outcome {
  if (losses.length > 0) return 'lost';
  if (!hasFailed) return 'passed';
  if (risks.some((risk) => isProbableLoss(risk, faults))) return 'lost';
  return risks.some(({ kind }) => kind === 'storedTwice') ? 'doubled' : 'failed';
}

function isProbableLoss({ kind, clientId }: AuditFinding, faults: readonly ChaosFault[]): boolean {
  if (kind !== 'notResent') return kind === 'restartSkipped';
  // Another fault may have crashed the command while the producer was about to retry.
  const mayBePending = faults.some((it) => it.isLastWrite && it.clientId === clientId);
  return !mayBePending || faults.every(({ moment }) => moment === 'write');
}
