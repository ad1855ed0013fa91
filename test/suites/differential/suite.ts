/**
 * Sends generated sequences of requests, with ordinary mistakes in them, to Apache Kafka and to Odradek in strict mode, and
 * fails on every difference outside accepted/list.ts. docs/internals/differential.md describes the method.
 *
 * Without a search option, the suite runs the stored sequences and fixed seeds: a tenth of them, or all with `--all`.
 *
 *   --seed N           search from this seed. Default: a fresh one
 *   --seeds N          search this many seeds in each set-up. Default: 1 with --seed alone
 *   --minutes N        search for this long. The set-ups share the time
 *   --setup NAME       use only this set-up of setups.ts; the option can be repeated
 *   --profile PATTERN  search only the seeds of these profiles of generator/profiles.ts
 *   --history          print every request with its responses
 *   --no-shrink        print a failing sequence as it is. Shrinking takes minutes with restarts
 *   --record           store Kafka's responses in the sequences that --case selects
 */
import { randomInt } from 'node:crypto';
import {
  type Case,
  exitWithUsageError,
  parseOptions,
  runSuite,
  selectByName,
  selectByPattern,
} from '../../support/suite.js';
import type { Scene } from './accepted/entry.ts';
import { Arena } from './arena.ts';
import { hasProfile } from './generator/profiles.ts';
import type { Outcome } from './lockstep.ts';
import { Deployment } from './peers/deployment.ts';
import { runInTime, withoutRaces } from './races.ts';
import { describeExchange, describeFailure } from './report.ts';
import { Search, type SearchOptions } from './search.ts';
import { SETUPS, type Setup } from './setups.ts';
import {
  findProblem,
  readStoredSequences,
  type StoredSequence,
  withResponses,
  writeSequence,
} from './stored.ts';

/** Kafka must repeat a new recording this often, so that no race of its own becomes an expectation. */
const RECORDING_CHECKS = 6;

const options = parseOptions({
  seed: { type: 'string' },
  seeds: { type: 'string' },
  minutes: { type: 'string' },
  setup: { type: 'string', multiple: true },
  profile: { type: 'string', default: '' },
  history: { type: 'boolean', default: false },
  'no-shrink': { type: 'boolean', default: false },
  record: { type: 'boolean', default: false },
});
const isSearch = [options.seed, options.seeds, options.minutes].some((it) => it !== undefined);
const profiles = patternOf(options.profile);
const setups = selectByName(SETUPS, options.setup, options).filter((setup) =>
  hasProfile(setup, profiles),
);
if (setups.length === 0) exitWithUsageError(`--profile: no profile matches "${options.profile}"`);
if (isSearch && (options.record || options.case !== undefined))
  exitWithUsageError(
    '--case and --record select stored sequences, so they do not go with --seed, --seeds or --minutes',
  );
const firstSeed = numberOf('seed', Number.isInteger) ?? randomInt(1_000_000, 2 ** 31);
const seedCount = numberOf('seeds', (it) => Number.isInteger(it) && it > 0);
const minutes = numberOf('minutes', (it) => it > 0);

function numberOf(
  name: 'seed' | 'seeds' | 'minutes',
  isValid: (value: number) => boolean,
): number | undefined {
  const text = options[name];
  if (text === undefined) return undefined;
  const expected = {
    seed: 'a whole number',
    seeds: 'a positive whole number',
    minutes: 'a positive number',
  }[name];
  if (!/^[\d.]+$/.test(text) || !isValid(Number(text)))
    exitWithUsageError(`--${name} takes ${expected}, not "${text}"`);
  return Number(text);
}

function patternOf(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    return exitWithUsageError(`--profile: ${(error as Error).message}`);
  }
}

let running: Arena | null = null;

/** One pair of brokers runs at a time. */
async function arenaOf(setup: Setup, isFresh = false): Promise<Arena> {
  if (running?.setup === setup && !isFresh) return running;
  await running?.stop();
  running = null;
  const arena = new Arena(setup);
  await arena.start().catch((error) => arena.stop().then(() => Promise.reject(error)));
  running = arena;
  return arena;
}

function searchOptionsOf(setup: Setup): SearchOptions {
  const shared = {
    profiles,
    printsHistory: options.history,
    shrinks: !options['no-shrink'],
    durationMs: Number.POSITIVE_INFINITY,
  };
  if (!isSearch)
    return { ...shared, firstSeed: 1, seedCount: setup.fixedSeeds / (options.all ? 1 : 10) };
  if (minutes === undefined) return { ...shared, firstSeed, seedCount: seedCount ?? 1 };
  const share = setup.timeShare / setups.reduce((sum, { timeShare }) => sum + timeShare, 0);
  return {
    ...shared,
    firstSeed,
    seedCount: seedCount ?? Number.POSITIVE_INFINITY,
    durationMs: minutes * 60_000 * share,
  };
}

function searchCase(setup: Setup): Case {
  return {
    name: `seeds/${setup.name}`,
    run: (totals) => new Search(setup, searchOptionsOf(setup), totals).run(arenaOf),
  };
}

async function check(sequence: StoredSequence): Promise<void> {
  const arena = await arenaOf(sequence.setup);
  const outcome = await runInTime(arena, sequence.steps);
  if (options.history)
    for (const exchange of outcome.exchanges) console.log(describeExchange(exchange));
  if (options.record) await record(arena, sequence, outcome);
  const problem = findProblem(sequence, outcome);
  if (problem === null) return;
  const isRace =
    outcome.failures.length > 0 &&
    (await withoutRaces(arena, sequence.steps, outcome)).length === 0;
  throw new Error(
    isRace ? `Kafka's own result varies, so the sequence proves nothing: ${problem}` : problem,
  );
}

async function record(arena: Arena, sequence: StoredSequence, outcome: Outcome): Promise<void> {
  const { steps } = sequence;
  const recorded = { ...sequence, steps: withResponses(steps, outcome) };
  // Requests that still waited when an accepted difference ended the sequence have no recorded response.
  const hasEnded = outcome.accepted.some(({ entry }) => entry.endsSequence);
  const isRecorded = ({ exchange }: Scene): boolean =>
    !hasEnded || recorded.steps[exchange.index]!.kafka !== undefined;
  const checks = Array.from({ length: RECORDING_CHECKS }, () =>
    arena.checkRecording(recorded.steps),
  );
  const varying = (await Promise.all(checks)).find(({ failures }) => failures.some(isRecorded));
  if (varying !== undefined)
    throw new Error(
      `Kafka does not repeat its own responses (the second is Kafka's too): ${describeFailure(varying.failures)}`,
    );
  writeSequence({ ...recorded, steps: [...recorded.steps, ...steps.slice(recorded.steps.length)] });
}

const stored = isSearch ? [] : readStoredSequences();
const cases = setups.flatMap((setup) => [
  ...stored
    .filter((it) => it.setup === setup)
    .map((it): Case => ({ name: it.name, run: () => check(it) })),
  ...(options.record ? [] : [searchCase(setup)]),
]);
await runSuite(
  {
    cases: selectByPattern(cases, options),
    prepare: async () => {
      for (const { release } of setups) await Deployment.prepare(release);
    },
    tearDown: () => running?.stop(),
  },
  options,
);
