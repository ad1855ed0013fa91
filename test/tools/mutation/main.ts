/**
 * Mutation testing: changes the code in one place at a time, and reports the changes that no test notices.
 *
 *   --seed TEXT      selects the sample (default: 1)
 *   --count N        the size of the sample, divided equally among the areas (default: 70)
 *   --area PATTERN   only the areas of areas.ts whose names match
 *   --files PATTERN  only the source files whose paths match
 *   --since COMMIT   only the lines that were added or changed after that commit
 *   --tests PATTERN  only the test files whose paths match
 *   --seconds N      the CPU time after which a mutant has survived (default: 60)
 *   --report FILE    where the verdicts go, one JSON object a line
 *   --again FILE     runs the survivors of that report instead of a sample
 *   --gaps FILE      also reports there every mutant of the areas that affects no test
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { installDebianPackages, root } from '../../support/run.js';
import { AREAS, testFiles } from './areas.ts';
import { buildInstrumented } from './instrumented-build.ts';
import { drawMutants, type Mutant, mutantsOf, relocate } from './mutants.ts';
import { scopesOf } from './scope.ts';
import { installTools } from './stryker.js';
import { TestProcess } from './test-process.ts';
import type { TestRun } from './worker.ts';

type Verdict = { isKilled: boolean; reason: string };
/** Tests of one file that run together. */
type Batch = { file: string; tests: number[]; cpuMs: number; wallMs: number; rank: number };

const UNREACHED: Verdict = { isKilled: false, reason: 'it affects no test' };
/** Matches a failure that a busy machine can cause. */
const TIMEOUT = /while it waits|time(d )?out|in time|within \d/i;

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '70' },
    area: { type: 'string', default: '' },
    tests: { type: 'string', default: '' },
    seconds: { type: 'string', default: '60' },
    report: { type: 'string', default: join(root, 'node_modules/.cache/mutants.jsonl') },
    files: { type: 'string', default: '' },
    since: { type: 'string' },
    gaps: { type: 'string' },
    again: { type: 'string' },
  },
});

function positive(name: 'count' | 'seconds'): number {
  if (!/^[1-9]\d*$/.test(options[name]))
    throw new Error(`--${name} must be a positive integer, but is "${options[name]}"`);
  return Number(options[name]);
}

function survivorsIn(report: string): Mutant[] {
  return readFileSync(report, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Verdict & { mutant: Mutant })
    .filter(({ isKilled, mutant }) => !isKilled && scopes.some(({ area }) => area === mutant.area))
    .flatMap(({ mutant }) => {
      const found = relocate(mutant);
      if (found === null)
        console.log(`${mutant.path}:${mutant.line} no longer has the mutated code`);
      return found ?? [];
    });
}

async function drawSample(): Promise<Mutant[]> {
  const sample: Mutant[] = [];
  for (const [index, scope] of scopes.entries()) {
    const count = Math.ceil((positive('count') - sample.length) / (scopes.length - index));
    sample.push(...(await drawMutants(scope, count, options.seed)));
  }
  return sample;
}

async function everyMutant(): Promise<Mutant[]> {
  const all: Mutant[] = [];
  for (const scope of scopes)
    for (const path of scope.paths) all.push(...(await mutantsOf(scope, path)));
  return all;
}

function reportGaps(report: string): void {
  const runs = [...measured.values()].flat();
  const affecting = new Set([...affectingLoad, ...runs.flatMap(({ affectedBy }) => affectedBy)]);
  const gaps = observed.filter((_, index) => !affecting.has(mutants.length + index));
  writeFileSync(
    report,
    gaps.map((mutant) => `${JSON.stringify({ ...UNREACHED, mutant })}\n`).join(''),
  );
  console.log(`${gaps.length} of ${observed.length} mutants affect no test. ${report} lists them`);
}

/** Runs every test without a mutant, to learn its cost and which mutants can affect it. */
async function measureTests(): Promise<Map<string, TestRun[]>> {
  const files = testFiles(sampledAreas).filter((path) => new RegExp(options.tests).test(path));
  if (files.length === 0) throw new Error(`no test file matches --tests ${options.tests}`);
  const byFile = new Map<string, TestRun[]>();
  for (const file of files) {
    const { passed, failure } = await worker.run(
      { kind: 'run', file, mutant: -1 },
      { cpuMs: 300_000, idleMs: 120_000 },
    );
    if (failure !== undefined) {
      console.log(`${file} fails without a mutant: ${oneLine(failure)}`);
      process.exitCode = 1;
    }
    byFile.set(file, passed);
  }
  console.log(`${files.length} test files ran in ${Math.round(worker.cpuMs / 1000)} s of CPU time`);
  return byFile;
}

/** Returns the tests that `isAffected` selects, with the quick ones and those of the mutant's area first. */
function batchesFor(mutant: Mutant, isAffected: (test: TestRun) => boolean): Batch[] {
  const ownTests = AREAS.find(({ name }) => name === mutant.area)?.tests;
  const batches: Batch[] = [];
  for (const [file, runs] of measured) {
    let batch: Batch | undefined;
    let spentMs = 0;
    for (const { index, cpuMs, wallMs } of runs
      .filter(isAffected)
      .sort((a, b) => a.cpuMs - b.cpuMs)) {
      if (batch === undefined || batch.cpuMs + cpuMs > 300) {
        batch = { file, tests: [], cpuMs: 0, wallMs: 0, rank: 0 };
        batches.push(batch);
      }
      spentMs += cpuMs;
      batch.tests.push(index);
      batch.cpuMs += cpuMs;
      batch.wallMs += wallMs;
      batch.rank = spentMs * (ownTests?.test(file) ? 1 : 10);
    }
  }
  return batches.sort((a, b) => a.rank - b.rank);
}

async function runBatch(
  { file, tests, cpuMs, wallMs }: Batch,
  mutant: number,
): Promise<string | undefined> {
  const limits = { cpuMs: 6000 + 3 * cpuMs, idleMs: 3000 + 1.5 * wallMs };
  return (await worker.run({ kind: 'run', file, tests, mutant }, limits)).failure;
}

async function judge(mutant: Mutant, id: number): Promise<Verdict> {
  const isStatic = affectingLoad.includes(id);
  const batches = batchesFor(mutant, (test) => isStatic || test.affectedBy.includes(id));
  if (batches.length === 0) return UNREACHED;
  const loadFailure = isStatic ? (await worker.restart(id)).failure : undefined;
  if (loadFailure !== undefined) return { isKilled: true, reason: loadFailure };
  const endMs = worker.cpuMs + limitMs;
  for (const [done, batch] of batches.entries()) {
    if (worker.cpuMs > endMs)
      return { isKilled: false, reason: `out of time after ${done} of ${batches.length} batches` };
    const failure = await runBatch(batch, id);
    if (failure === undefined) continue;
    // The failure counts only if the mutant is its cause, and not the machine's load or what earlier runs left in the process.
    if (isStatic || (await runBatch(batch, -1)) !== undefined) {
      await worker.restart();
      const isSound = (await runBatch(batch, -1)) === undefined;
      if (isStatic) await worker.restart(id);
      if (!isSound || (await runBatch(batch, id)) === undefined) continue;
    } else if (TIMEOUT.test(failure) && (await runBatch(batch, id)) === undefined) continue;
    return { isKilled: true, reason: `${batch.file}: ${oneLine(failure)}` };
  }
  return { isKilled: false, reason: `${batches.flatMap(({ tests }) => tests).length} tests pass` };
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').slice(0, 160);
}

const limitMs = positive('seconds') * 1000;
const areas = AREAS.filter(({ name }) => new RegExp(options.area).test(name));
if (areas.length === 0) throw new Error(`no area matches --area ${options.area}`);
const scopes = scopesOf(areas, new RegExp(options.files), options.since);
await installTools();
await installDebianPackages('bubblewrap');
const mutants = options.again === undefined ? await drawSample() : survivorsIn(options.again);
const observed = options.gaps === undefined ? [] : await everyMutant();
const sampledAreas = AREAS.filter(({ name }) => mutants.some(({ area }) => area === name));
let worker = new TestProcess(buildInstrumented(mutants, observed));
const affectingLoad = (await worker.restart()).passed.flatMap(({ affectedBy }) => affectedBy);
const measured = await measureTests();
if (options.gaps !== undefined) {
  reportGaps(options.gaps);
  // The tests run faster without the observed mutants.
  worker.stop();
  worker = new TestProcess(buildInstrumented(mutants));
}
writeFileSync(options.report, '');
const killed: Mutant[] = [];
for (const [id, mutant] of mutants.entries()) {
  const startMs = worker.cpuMs;
  const verdict = await judge(mutant, id);
  if (affectingLoad.includes(id)) worker.stop();
  const cpuMs = worker.cpuMs - startMs;
  appendFileSync(options.report, `${JSON.stringify({ ...verdict, cpuMs, mutant })}\n`);
  if (verdict.isKilled) {
    killed.push(mutant);
  } else {
    console.log(`${mutant.path}:${mutant.line} survived: ${verdict.reason}`);
    console.log(`  - ${oneLine(mutant.original)}\n  + ${oneLine(mutant.replacement)}`);
  }
}
worker.stop();
for (const { name } of sampledAreas) {
  const countIn = (some: Mutant[]): number => some.filter(({ area }) => area === name).length;
  console.log(`${name}: ${countIn(killed)} of ${countIn(mutants)}`);
}
console.log(
  `${killed.length} of ${mutants.length} mutants were killed. The report is ${options.report}`,
);
