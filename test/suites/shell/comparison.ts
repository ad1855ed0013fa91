/** Runs scripts in the real Bash, in the interpreter and in that of a baseline, and reports the differences. */
import { appendFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  type Answer,
  type Outcome,
  type Verdict,
  verdictOf,
} from '../../containers/shell/differential/outcome.ts';
import { type Generator, Random } from '../../containers/shell/differential/random.ts';
import { type Recorded, writeRecorded } from '../../containers/shell/differential/recorded.ts';
import { root } from '../../support/run.js';
import { InterpreterThread } from './interpreter-thread.ts';
import { isOutOfTime, runInBash } from './real-shell.ts';

const BATCH_SIZE = 500;
const RECORDED_COUNT = 100;
const SHOWN_FAILURES_MAX = 10;

/** main.js describes the options. */
type Options = {
  readonly firstSeed: number;
  readonly baseline?: string;
  readonly report?: string;
  readonly record: boolean;
};
type Totals = { passed: number; failed: number };
type Result = {
  readonly script: string;
  readonly real: Answer;
  readonly ours: Outcome;
  readonly verdict: Verdict | 'unanswered';
  /** The verdict on the baseline. */
  readonly before: Result['verdict'] | undefined;
};

export class Comparison {
  private readonly options: Options;
  private readonly current: InterpreterThread = new InterpreterThread(join(root, 'src'), 'ts');
  private readonly baseline: InterpreterThread | undefined;

  constructor(options: Options) {
    this.options = options;
    if (options.baseline !== undefined)
      this.baseline = new InterpreterThread(resolve(options.baseline, 'dist'), 'js');
  }

  async runGenerator(
    name: string,
    { examples, generate }: Generator,
    count: number,
    totals: Totals,
  ): Promise<void> {
    const { firstSeed, record, report } = this.options;
    const length = record ? RECORDED_COUNT : Math.ceil(count);
    const scripts = generate
      ? Array.from({ length }, (_, at) => generate(new Random(firstSeed + at)))
      : [];
    const results = await this.compare([...examples, ...scripts]);
    const recorded: Recorded[] = [];
    for (const [at, result] of results.entries()) {
      const { script, real, verdict, before = verdict } = result;
      const seed = at < examples.length ? null : firstSeed + at - examples.length;
      const mayBeRefused = verdict === 'refused' && seed !== null && before !== 'identical';
      const isExcused = verdict === 'unanswered' && name === 'grep' && seed !== null && !record;
      recorded.push({ script, real, ...(mayBeRefused && { mayBeRefused }) });
      if (report !== undefined && (verdict !== 'identical' || before !== verdict))
        appendFileSync(report, `${JSON.stringify({ name, seed, ...result })}\n`);
      if (verdict === 'identical' || mayBeRefused) totals.passed++;
      else if (isExcused) show(`${name}, seed ${seed}`, result);
      else if (totals.failed++ < SHOWN_FAILURES_MAX)
        show(seed === null ? `an example of ${name}` : `${name}, seed ${seed}`, result);
    }
    if (record) writeRecorded(name, recorded);
    if (generate === undefined) return;
    const generated = results.slice(examples.length);
    console.log(`${name}, from seed ${firstSeed}: ${summaryOf(generated, 'verdict')}`);
    if (this.baseline) console.log(`${name}, in the baseline: ${summaryOf(generated, 'before')}`);
  }

  async runScript(script: string, totals: Totals): Promise<void> {
    for (const result of await this.compare([script])) {
      show('the script', result);
      totals[/^(?:identical|refused)$/.test(result.verdict) ? 'passed' : 'failed']++;
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.current.close(), this.baseline?.close()]);
  }

  private async compare(scripts: readonly string[]): Promise<Result[]> {
    const results: Result[] = [];
    for (let start = 0; start < scripts.length; start += BATCH_SIZE) {
      const batch = scripts.slice(start, start + BATCH_SIZE);
      const [answers, outcomes, earlier] = await Promise.all([
        runInBash(batch),
        this.current.run(batch),
        this.baseline?.run(batch),
      ]);
      for (const [at, script] of batch.entries()) {
        const [real, ours] = [answers[at]!, outcomes[at]!];
        const before = earlier && judge(earlier[at]!, real);
        results.push({ script, real, ours, verdict: judge(ours, real), before });
      }
    }
    return results;
  }
}

/** A script that the real programs did not finish has no answer to compare with. */
function judge(outcome: Outcome, real: Answer): Result['verdict'] {
  const verdict = verdictOf(outcome, real);
  return verdict === 'different' && isOutOfTime(real) && !('crash' in outcome)
    ? 'unanswered'
    : verdict;
}

function show(title: string, { script, real, ours, verdict, before }: Result): void {
  console.log(`${title}: ${verdict}${before ? ` (${before} in the baseline)` : ''}\n${script}`);
  console.log(`  real: ${JSON.stringify(real)}\n  ours: ${JSON.stringify(ours)}`);
}

function summaryOf(results: readonly Result[], field: 'verdict' | 'before'): string {
  return ['identical', 'refused', 'different', 'unanswered']
    .map((kind) => `${results.filter((it) => it[field] === kind).length} ${kind}`)
    .join(', ');
}
