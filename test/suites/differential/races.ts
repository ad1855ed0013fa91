/**
 * Tells a difference from a race of Apache Kafka. Kafka's random ids decide, for example, the next leader of a classic group,
 * and which member gets which partition. No application can rely on such a result.
 */
import type { Scene } from './accepted/entry.ts';
import type { Runner } from './arena.ts';
import { compareResponses } from './compare.ts';
import type { Outcome } from './lockstep.ts';
import type { Step } from './step.ts';

/** After this many repetitions of a step, two equally likely results have both occurred, except once in 65,000 searches. */
const REPETITIONS = 16;
/** The sizes of the groups of runs. The later ones replace runs in which another race has kept the field from occurring. */
const WAVES = [1, 3, 12, 12, 12, 12, 12];
/** A busy Kafka can need longer than a ShareFetch waits to load or write the state of its partition. */
const PATIENT_WAIT_MS = 5000;

/** The limit on the runs that replace an overdue one. */
const RUNS_ALONE_MAX = 3;

/**
 * Runs a sequence. A doubtful outcome of an overdue run may come from a broker's timer, so the sequence then runs again,
 * alone. If it is never fast enough, the last outcome stands.
 */
export async function runInTime(
  arena: Runner,
  steps: readonly Step[],
  isDoubtful = ({ failures }: Outcome): boolean => failures.length > 0,
): Promise<Outcome> {
  let outcome = await arena.run(steps);
  for (let i = 0; i < RUNS_ALONE_MAX && outcome.isOverdue && isDoubtful(outcome); i++)
    outcome = await arena.run(steps, true);
  return outcome;
}

/**
 * Repeats a sequence, and returns the differences in whose field Kafka has given one result every time. That Odradek agrees
 * in a repetition excuses nothing, because its own result must not vary where Kafka's does not.
 */
export async function withoutRaces(
  arena: Runner,
  steps: readonly Step[],
  first: Outcome,
): Promise<readonly Scene[]> {
  let remaining = first.failures;
  const repeated = steps
    .slice(0, first.stepCount)
    .map((step, index) => (index === first.stepCount - 1 ? withPatience(step) : step));
  let reachedCount = 0;
  for (const length of WAVES) {
    if (remaining.length === 0 || reachedCount >= REPETITIONS) break;
    const varies = (outcome: Outcome) => remaining.some((scene) => kafkaVaries(scene, outcome));
    const outcomes = await Promise.all(
      Array.from({ length }, () => runInTime(arena, repeated, varies)),
    );
    reachedCount += outcomes.filter(
      (outcome) =>
        outcome.stepCount === repeated.length &&
        !remaining.some((scene) => kafkaHidesField(scene, outcome)),
    ).length;
    remaining = remaining.filter(
      (scene) => !outcomes.some((outcome) => !outcome.isOverdue && kafkaVaries(scene, outcome)),
    );
  }
  return remaining;
}

function withPatience(step: Step): Step {
  if (step.api !== 'ShareFetch' || !step.request['maxWaitMs']) return step;
  return { ...step, request: { ...step.request, maxWaitMs: PATIENT_WAIT_MS } };
}

function kafkaVaries(scene: Scene, outcome: Outcome): boolean {
  return pathsChangedByKafka(scene, outcome).includes(scene.difference.path);
}

/** Returns whether Kafka has changed what contains the field, for example by assigning another topic, or has failed it. */
function kafkaHidesField(scene: Scene, outcome: Outcome): boolean {
  return pathsChangedByKafka(scene, outcome).some((path) =>
    scene.difference.path.startsWith(`${path}.`.replace(/\b(errorCode|outcome)\.$/, '')),
  );
}

function pathsChangedByKafka({ exchange }: Scene, { exchanges }: Outcome): string[] {
  const again = exchanges.find(({ index }) => index === exchange.index);
  if (again === undefined) return [];
  return compareResponses({ kafka: exchange.kafka, odradek: again.kafka }).map(({ path }) => path);
}
