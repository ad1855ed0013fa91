/** Runs generated sequences on one set-up, and reports each new kind of difference with a shrunk sequence. */
import type { Totals } from '../../support/suite.js';
import type { Arena } from './arena.ts';
import { generate, profileOf } from './generator/profiles.ts';
import type { Outcome } from './lockstep.ts';
import { NO_RESPONSE } from './peers/peer.ts';
import { runInTime, withoutRaces } from './races.ts';
import { describeExchange, describeFailure, signatureOf } from './report.ts';
import type { Setup } from './setups.ts';
import { shrink } from './shrink.ts';
import { formatSequence } from './stored.ts';

export type SearchOptions = {
  readonly firstSeed: number;
  readonly seedCount: number;
  /** The search starts no seed after this many milliseconds. */
  readonly durationMs: number;
  /** Only the seeds whose profiles match run and count. */
  readonly profiles: RegExp;
  readonly printsHistory: boolean;
  readonly shrinks: boolean;
};

/** Groups, transactional ids and ACLs outlive their sequences, and make listings slow. So the brokers are replaced. */
const SEQUENCES_PER_ARENA = 1500;

export class Search {
  private readonly setup: Setup;
  private readonly options: SearchOptions;
  private readonly totals: Totals;
  /** The time that the first brokers need to start does not count. */
  private startMs = Number.POSITIVE_INFINITY;
  private nextSeed: number;
  private seedCount = 0;
  private requestCount = 0;
  private restartCount = 0;
  /** The numbers of sequences, by the signature of a difference, of a race, or by the entry that ended them. */
  private readonly failures = new Map<string, number>();
  private readonly races = new Map<string, number>();
  private readonly endings = new Map<string, number>();

  constructor(setup: Setup, options: SearchOptions, totals: Totals) {
    this.setup = setup;
    this.options = options;
    this.totals = totals;
    this.nextSeed = options.firstSeed;
  }

  /** `arenaOf` returns the running brokers, or with `isFresh` new ones. */
  async run(arenaOf: (setup: Setup, isFresh: boolean) => Promise<Arena>): Promise<void> {
    for (let isFresh = false; !this.hasEnded; isFresh = true) {
      const arena = await arenaOf(this.setup, isFresh);
      if (!isFresh) this.startMs = performance.now();
      const restartsBefore = arena.restartCount;
      const work = async (): Promise<void> => {
        while (!this.hasEnded && arena.sequenceCount < SEQUENCES_PER_ARENA)
          await this.runNextSeed(arena);
      };
      await Promise.all(Array.from({ length: arena.capacity }, work));
      this.restartCount += arena.restartCount - restartsBefore;
    }
    this.printSummary();
  }

  private get hasEnded(): boolean {
    return (
      this.seedCount >= this.options.seedCount ||
      performance.now() - this.startMs > this.options.durationMs
    );
  }

  private async runNextSeed(arena: Arena): Promise<void> {
    const seed = this.nextSeed++;
    const profile = profileOf(seed, this.setup);
    if (!this.options.profiles.test(profile)) return;
    this.seedCount++;
    const steps = generate(seed, this.setup);
    const command = `npm run suite -- differential --setup ${this.setup.name} --seed ${seed}`;
    const outcome = await runInTime(arena, steps).catch((cause: Error) => {
      throw new Error(`${command} repeats it: ${cause.message}`, { cause });
    });
    this.tally(outcome, steps.length);
    const isKnown = outcome.failures
      .map(signatureOf)
      .some((it) => this.failures.has(it) && !this.races.has(it));
    const failures = isKnown ? outcome.failures : await withoutRaces(arena, steps, outcome);
    if (failures.length === 0) {
      if (outcome.failures.length > 0) increment(this.races, signatureOf(outcome.failures[0]!));
      this.totals.passed++;
      return;
    }
    this.totals.failed++;
    const signature = signatureOf(
      failures.find((it) => this.failures.has(signatureOf(it))) ?? failures[0]!,
    );
    const seconds = Math.round((performance.now() - this.startMs) / 1000);
    const pace = outcome.isOverdue ? ', too slow to rule out a refresh of its patterns' : '';
    const title = `FAILED seed ${seed} (${profile}${pace}) after ${seconds} s: ${signature}`;
    if (increment(this.failures, signature) > 1) return console.log(title);
    const found = { steps: steps.slice(0, outcome.stepCount), outcome };
    // Each attempt at a sequence without a response would wait for its timeout.
    const shrinks = this.options.shrinks && !signature.includes(NO_RESPONSE);
    const small = shrinks ? await shrink(arena, found, signature) : found;
    const sequence = formatSequence({ setup: this.setup, shows: signature, steps: small.steps });
    console.log(
      `${title}\n${command} repeats it. In this sequence, ${describeFailure(small.outcome.failures)}\n${sequence}`,
    );
  }

  private tally({ exchanges, accepted, failures, stepCount }: Outcome, length: number): void {
    this.requestCount += exchanges.length;
    if (this.options.printsHistory)
      for (const exchange of exchanges) console.log(describeExchange(exchange));
    if (stepCount < length && failures.length === 0)
      increment(this.endings, accepted.findLast(({ entry }) => entry.endsSequence)!.entry.name);
  }

  private printSummary(): void {
    const tables = [
      ['ENDED BY AN ACCEPTED DIFFERENCE', this.endings],
      ['ENDED BY A RACE OF KAFKA', this.races],
      ['FAILED', this.failures],
    ] as const;
    for (const [title, counts] of tables.filter(([, { size }]) => size > 0)) {
      console.log(` SEEDS  ${title}`);
      for (const [name, count] of [...counts].sort(([, a], [, b]) => b - a))
        console.log(`${String(count).padStart(6)}  ${name}`);
    }
    const restarts = this.setup.hasRestarts ? `, ${this.restartCount} restarts` : '';
    const seeds = `seeds ${this.options.firstSeed} to ${this.nextSeed - 1}`;
    console.log(`${this.setup.name}: ${seeds}, ${this.requestCount} requests compared${restarts}`);
  }
}

function increment(counts: Map<string, number>, key: string): number {
  counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts.get(key)!;
}
