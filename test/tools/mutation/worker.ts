/**
 * The process that runs tests, on vitest's runner. It loads the sources once and stays warm, because a start of vitest
 * costs more than the tests that most mutants need.
 */
import { register } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startTests, type Task, type Test, type VitestRunner } from '@vitest/runner';
import { root } from '../../support/run.js';
import { removeTemporaryDirectories } from '../../support/temporary-directory.js';
import type { InstrumentedBuild } from './instrumented-build.ts';
import { cpuMsOf } from './process-tree.ts';
import { switches } from './switches.js';

export type Job =
  | { kind: 'load'; build: InstrumentedBuild; mutant: number }
  /** `tests` has indexes into the file's tests. Without it, all of them run. */
  | { kind: 'run'; file: string; tests?: number[]; mutant: number };

/** `affectedBy` has the mutants that would have changed a value or skipped a statement. */
export type TestRun = { index: number; cpuMs: number; wallMs: number; affectedBy: number[] };
export type Outcome = { passed: TestRun[]; failure?: string };

// The parent enforces the time limits, which do not depend on the machine's load.
const config = {
  root,
  setupFiles: [],
  sequence: { hooks: 'stack', setupFiles: 'list', seed: 0 },
  maxConcurrency: 1,
  testTimeout: 0,
  hookTimeout: 0,
  retry: 0,
  tags: [],
  expect: { poll: { timeout: 60_000 } },
  fakeTimers: {},
};
Object.assign(globalThis, {
  __vitest_worker__: { config, metaEnv: process.env, providedContext: {} },
});

const urlOf = (path: string): string => pathToFileURL(join(root, path)).href;
const withDescendants = (task: Task): Task[] =>
  task.type === 'test' ? [task] : [task, ...task.tasks.flatMap(withDescendants)];
const testsOf = (task: Task): Test[] => withDescendants(task).filter((it) => it.type === 'test');

/** Every process of the sandbox descends from its first one, also a detached broker. */
const cpuMs = (): number => cpuMsOf(1);

let judgedCount = 0;

async function load(build: InstrumentedBuild): Promise<Outcome> {
  const { sources } = build;
  judgedCount = build.judgedCount;
  register('./hooks.js', import.meta.url, { data: urlOf('dist') });
  for (const url of [...sources.map(urlOf), 'vitest']) await import(url);
  return {
    passed: [{ index: 0, cpuMs: 0, wallMs: 0, affectedBy: switches.takeAffecting(judgedCount) }],
  };
}

let runs = 0;

async function run({ file, tests: selected }: Job & { kind: 'run' }): Promise<Outcome> {
  const passed: TestRun[] = [];
  /** The mutants that affect the file's top level or a `beforeAll`, and so possibly each later test. */
  const shared: number[] = [];
  let tests: Test[] = [];
  let startMs = 0;
  let startWallMs = 0;
  const runner: VitestRunner = {
    config: config as unknown as VitestRunner['config'],
    importFile() {
      return import(`${urlOf(file)}?${runs++}`);
    },
    onCollected(files) {
      tests = files.flatMap(testsOf);
      if (selected === undefined) return;
      const wanted = new Set(selected.map((index) => tests[index]));
      for (const task of files.flatMap(withDescendants))
        if (!testsOf(task).some((test) => wanted.has(test))) task.mode = 'skip';
    },
    onBeforeRunTask() {
      // As in clean-up.ts. The exit code of an earlier test's command would fail this one, and count as a kill.
      process.exitCode = undefined;
      shared.push(...switches.takeAffecting(judgedCount));
      startMs = cpuMs();
      startWallMs = performance.now();
    },
    onAfterRunTask(test) {
      const affectedBy = [...shared, ...switches.takeAffecting(judgedCount)];
      if (test.result?.state === 'pass')
        passed.push({
          index: tests.indexOf(test),
          cpuMs: cpuMs() - startMs,
          wallMs: performance.now() - startWallMs,
          affectedBy,
        });
      else if (selected !== undefined && test.result?.state === 'fail')
        for (const later of tests) later.mode = 'skip';
    },
  };
  const tasks = (await startTests([join(root, file)], runner)).flatMap(withDescendants);
  removeTemporaryDirectories();
  const failed = tasks.find((task) => task.result?.errors?.length);
  if (failed === undefined) return { passed };
  return { passed, failure: `${failed.name}: ${failed.result?.errors?.[0]?.message}` };
}

process.on('disconnect', () => process.exit());
process.on('message', async (job: Job) => {
  switches.active = job.mutant;
  process.send?.(await (job.kind === 'load' ? load(job.build) : run(job)));
});
process.send?.({ passed: [] });
