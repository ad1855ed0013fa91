/**
 * The simulation of a whole cluster. A seed draws a world, runs its clients through several rounds of faults, and lets
 * the operator repair what the manual says. The cluster must then recover in bounded time, and the judge must agree
 * with everything that clients were told. docs/internals/simulator.md describes it.
 */
import { Faults } from './faults.ts';
import { LOGGED } from './history.ts';
import { Violation } from './judge/violation.ts';
import { Operator } from './operator.ts';
import { Stage } from './stage.ts';
import { readBack } from './verdict.ts';
import { Workload } from './workload.ts';
import { describeWorld } from './world.ts';

/** Runs a seed, and returns the rare situations that it has reached. `print` receives its whole history. */
export function simulateCluster(seed: number, print?: (text: string) => void): string[] {
  const stage = new Stage(seed);
  runSeed(stage, { seed, flags: '', print }, () => run(stage));
  return [...stage.logged, ...stage.reached];
}

type SeedOptions = {
  readonly seed: number;
  /** The options that select the mode on the command line, each after a space. */
  readonly flags: string;
  readonly print: ((text: string) => void) | undefined;
};

/** Adds the world, the relevant history and the command that repeats it to a failure of `play`. */
export function runSeed(stage: Stage, { seed, flags, print }: SeedOptions, play: () => void): void {
  try {
    play();
  } catch (cause) {
    const { message } = cause as Error;
    const subject = cause instanceof Violation ? cause.subject : /\w+-\d+/.exec(message)?.[0];
    const lines = [
      `seed ${seed}: ${message}`,
      describeWorld(stage.world),
      stage.history.format(subject ?? LOGGED),
      `Repeat it with: npm run suite -- simulate${flags} --seed ${seed} --history`,
    ];
    throw new Error(lines.join('\n'), { cause });
  } finally {
    print?.(`${describeWorld(stage.world)}\n${stage.history.format()}`);
  }
}

function run(stage: Stage): void {
  const workload = new Workload(stage);
  const operator = new Operator(stage, workload);
  const faults = new Faults(stage, workload, operator);
  operator.recover();
  workload.setUp();
  operator.recover();
  workload.start();
  stage.auditRegularly();
  workload.burst(100, 1);
  stage.runFor(200 + stage.prng.below(1500));
  for (let rounds = 1 + stage.prng.below(4); rounds > 0; rounds--) faults.runRound();
  operator.recover();
  workload.demandProgress();
  readBack(stage, workload, operator);
}
