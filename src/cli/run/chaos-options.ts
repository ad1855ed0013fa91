/** The options of `odradek run --chaos`, and the command line that repeats a run. */
import { type Command, Option, type OptionValues } from 'commander';
import { isRunByNpx } from '../../platform/process/parent-exit.ts';
import { localWord } from '../../platform/process/shell-word.ts';
import type { ChaosSettings } from '../../testing/run/run-settings.ts';
import {
  CHAOS_KINDS,
  type ChaosKind,
  FAULT_KINDS,
  hasFault,
  splitFaultId,
} from '../../testing/verdict/faults/chaos-kinds.ts';
import { SEED_MAX } from '../../testing/verdict/faults/schedule.ts';
import { wholeNumber } from '../client-command.ts';
import { wordsAmong } from './audit-options.ts';

const RUNS_MAX = 10_000;
/** A random seed is below this, so that it is easy to type. */
const RANDOM_SEED_LIMIT = 100_000;
const OWN_OPTION = /^--(?:seed|runs|faults|inject)(=|$)/;

export function addChaosOptions(run: Command): Command {
  return run
    .option(
      '--chaos',
      'inject faults that a seed selects, by default those of a rolling restart; includes --audit',
    )
    .option(
      '--inject <kinds>',
      `only these kinds of faults, each in its own runs: ${CHAOS_KINDS.join(', ')}, or all; ` +
        '--check also has badRecord, which all leaves out',
      wordsAmong([...FAULT_KINDS, 'all']),
    )
    .option(
      '--seed <number>',
      'with --chaos: the seed that selects the faults (default: random)',
      wholeNumber(0, SEED_MAX - RUNS_MAX),
    )
    .option(
      '--runs <count>',
      'with --chaos: run without faults, then with this many seeds, and reduce a failure',
      wholeNumber(1, RUNS_MAX),
    )
    .addOption(
      new Option('--faults <ids>', 'with --seed: inject only these faults, as a report lists them')
        .argParser((text) => text.split(',').map((id) => id.trim()))
        .conflicts('runs'),
    );
}

/** Separates the options of chaos from the others. Exits with a usage error if they do not fit together. */
export function takeChaosOptions(
  run: Command,
  all: OptionValues,
): [ChaosSettings | null, OptionValues] {
  const { chaos, seed, runs, faults, inject, ...others } = all;
  if (chaos !== true) {
    const name = ['seed', 'runs', 'faults', 'inject'].find((it) => all[it] !== undefined);
    if (name === 'inject') run.error('error: --inject requires --chaos or --check');
    if (name !== undefined) run.error(`error: --${name} requires --chaos`);
    return [null, others];
  }
  if (faults !== undefined && seed === undefined) run.error('error: --faults requires --seed');
  if (inject?.includes('badRecord')) run.error('error: --inject badRecord requires --check');
  const { kinds, namedKinds } = selectKinds(run, inject, others);
  const single = ['faults', 'record'].find((it) => all[it] !== undefined);
  if (single !== undefined && kinds.length > 1)
    run.error(`error: --${single} requires a single kind in --inject`);
  const unknown = (faults as string[] | undefined)?.find(
    (id) => !hasFault(seed, kinds[0]!, splitFaultId(id)[1]),
  );
  if (unknown !== undefined)
    run.error(`error: seed ${seed} has no fault ${JSON.stringify(unknown)}`);
  if (others['dataDir'] !== undefined) {
    run.error(
      'error: --chaos cannot be combined with --data-dir, because each run needs a new broker: use --from',
    );
  }
  if (others['record'] !== undefined && runs !== undefined) {
    run.error(
      'error: --record cannot be combined with --runs: record the command that repeats a failure',
    );
  }
  const first = seed ?? Math.floor(Math.random() * RANDOM_SEED_LIMIT);
  return [{ seed: first, kinds, namedKinds, runCount: runs ?? null, only: faults ?? null }, others];
}

/** Returns the command line of `words`, which begin with `run`, for one seed and optionally only some of its faults. */
export function repeatingCommand(
  words: readonly string[],
  seed: number,
  only: readonly string[] | null,
  kind: ChaosKind | null = null,
): string {
  const own = [
    ...(kind === null ? [] : ['--inject', kind]),
    '--seed',
    String(seed),
    ...(only === null ? [] : ['--faults', only.join(',')]),
  ];
  return replaceChaosOptions(words, '--chaos', own);
}

/** Returns the command line of `words`, with `own` after `flag` in place of the options that select faults. */
export function replaceChaosOptions(
  words: readonly string[],
  flag: string,
  own: readonly string[],
): string {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const isOwn = (at: number): boolean =>
    OWN_OPTION.test(words[at]!) || OWN_OPTION.exec(words[at - 1] ?? '')?.[1] === '';
  const kept = words.filter((_, at) => at >= end || !isOwn(at));
  kept.splice(kept.indexOf(flag) + 1, 0, ...own);
  const launcher = isRunByNpx(process.env) ? ['npx'] : [];
  return [...launcher, 'odradek', ...kept].map(localWord).join(' ');
}

export function selectKinds(
  run: Command,
  inject: readonly string[] | undefined,
  others: OptionValues,
): Pick<ChaosSettings, 'kinds' | 'namedKinds'> {
  const hasWorker = others['worker'] !== undefined;
  if (inject?.includes('killWorker') && !hasWorker)
    run.error('error: --inject killWorker requires --worker');
  const wanted: readonly string[] = inject ?? ['rollingRestart', 'killWorker'];
  const all: readonly ChaosKind[] = wanted.includes('all') ? CHAOS_KINDS : [];
  const kinds = FAULT_KINDS.filter(
    (it) => (wanted.includes(it) || all.includes(it)) && (hasWorker || it !== 'killWorker'),
  );
  return { kinds, namedKinds: kinds.filter((it) => inject?.includes(it)) };
}
