/** The options of `odradek run --check`. */
import { type Command, Option, type OptionValues } from 'commander';
import type { CheckSettings } from '../../testing/run/run-settings.ts';
import { duration } from '../option-values.ts';
import { replaceChaosOptions, selectKinds } from './chaos-options.ts';

const BUDGET_MINUTES = 10;

export function addCheckOptions(run: Command): Command {
  return run
    .addOption(
      new Option(
        '--check',
        'run the command again with a fault wherever it writes, reads and commits, and exit with 1 for a bug',
      ).conflicts(['chaos', 'seed', 'runs', 'faults', 'dataDir', 'record']),
    )
    .option('--exactly-once', 'with --check: also exit with 1 for duplicates in a topic')
    .option(
      '--budget <duration>',
      `with --check: start a fault only if a run like the first would end within this time (default: ${BUDGET_MINUTES}m)`,
      duration('minutes', 0),
    );
}

/** Separates the options of the check from the others. Exits with a usage error if they do not fit together. */
export function takeCheckOptions(
  run: Command,
  all: OptionValues,
): [CheckSettings | null, OptionValues] {
  const { check, exactlyOnce, budget = BUDGET_MINUTES, inject = ['all'], ...others } = all;
  if (check !== true) {
    if (exactlyOnce === true) run.error('error: --exactly-once requires --check');
    if ('budget' in all) run.error('error: --budget requires --check');
    return [null, all];
  }
  const settings: CheckSettings = {
    ...selectKinds(run, inject, others),
    isExactlyOnce: exactlyOnce === true,
    budgetMs: Math.round(budget * 60_000),
    commandOf: (kinds) =>
      replaceChaosOptions(
        process.argv.slice(2),
        '--check',
        kinds.length === 0 ? [] : ['--inject', kinds.join(',')],
      ),
  };
  return [settings, others];
}
