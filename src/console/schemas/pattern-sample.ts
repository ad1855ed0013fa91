/** Builds a short text that matches the `pattern` of a JSON Schema. */
import RandExp from 'randexp';

/** The number of choices and repetitions after which a pattern such as `a{999999999}` is given up. */
const STEPS_MAX = 10_000;

/** Returns null if the pattern is not valid in JavaScript, or if its shortest match is very long. */
export function textMatching(pattern: string): string | null {
  let steps = 0;
  try {
    const generator = new RandExp(pattern);
    // The first alternative and the fewest repetitions give the same text every time.
    generator.randInt = (least) => {
      steps += least + 1;
      if (steps > STEPS_MAX) throw new RangeError('the match is too long');
      return least;
    };
    return generator.gen();
  } catch {
    return null;
  }
}
