/** Removes steps, and then the elements of lists, from a sequence for as long as it shows the same difference. */
import type { Runner } from './arena.ts';
import type { Outcome } from './lockstep.ts';
import { signatureOf } from './report.ts';
import { isRead, type Step } from './step.ts';

export type Witness = { readonly steps: readonly Step[]; readonly outcome: Outcome };

/** Returns the variants of a sequence that are one edit smaller. */
type Edits = (steps: readonly Step[]) => Step[][];

/** The limit on the runs for one difference. */
const RUNS_MAX = 300;

export async function shrink(arena: Runner, found: Witness, signature: string): Promise<Witness> {
  let best = found;
  let runCount = 0;
  const attempt = async (steps: Step[]): Promise<Witness | null> => {
    const outcome = await arena.run(steps);
    return !outcome.isOverdue && outcome.failures.some((it) => signatureOf(it) === signature)
      ? cut({ steps, outcome })
      : null;
  };
  /** Tries the variants in order, several at once. After a success, it continues at the same position. */
  const reduce = async (edits: Edits): Promise<void> => {
    const width = arena.setup.hasRestarts ? arena.capacity : Math.min(arena.capacity, 3);
    for (let at = 0; runCount < RUNS_MAX; ) {
      const variants = edits(best.steps).slice(at, at + width);
      if (variants.length === 0) return;
      runCount += variants.length;
      const results = await Promise.all(variants.map(attempt));
      const hit = results.findIndex((it) => it !== null);
      best = results[hit] ?? best;
      at += hit < 0 ? width : hit;
    }
  };
  await reduce((steps) => likelyVariants(steps).filter(({ length }) => length < steps.length));
  for (const size of [8, 3, 1]) await reduce((steps) => withoutRuns(steps, size));
  await reduce(withoutElements);
  return best;
}

function cut({ steps, outcome }: Witness): Witness {
  return { steps: steps.slice(0, outcome.stepCount), outcome };
}

/** Most differences need only the last request, perhaps with the topics. Reads rarely matter. */
function likelyVariants(steps: readonly Step[]): Step[][] {
  const last = steps.at(-1)!;
  const writes = steps.filter((step) => step === last || !isRead(step));
  return [[last], [steps[0]!, last], writes, steps.filter(({ api }) => api !== 'Restart')];
}

/** Returns the sequence without each run of `size` steps before its last one, latest first. */
function withoutRuns(steps: readonly Step[], size: number): Step[][] {
  const variants = [];
  for (let end = steps.length - 1; end >= size; end -= size)
    variants.push(steps.toSpliced(end - size, size));
  return variants;
}

function withoutElements(steps: readonly Step[]): Step[][] {
  return steps
    .flatMap((step, at) =>
      withoutOneElement(step).map((variant) => steps.with(at, variant as Step)),
    )
    .reverse();
}

/** Returns the variants of a value in which one list with several elements has lost one. */
function withoutOneElement(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, field]) =>
      withoutOneElement(field).map((it) => ({ ...value, [key]: it })),
    );
  const inner = value.flatMap((element, at) =>
    withoutOneElement(element).map((it) => value.with(at, it)),
  );
  return value.length > 1 ? [...inner, ...value.map((_, at) => value.toSpliced(at, 1))] : inner;
}
