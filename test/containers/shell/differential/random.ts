/** The seeded choices from which a generator builds a script. */
import { Prng } from '../../../../src/base/prng.ts';

export class Random extends Prng {
  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** Calls one of the rules of a grammar. */
  oneOf(...rules: readonly (() => string)[]): string {
    return this.pick(rules)();
  }

  /** Joins `min` to `max` results of a rule. */
  repeat(min: number, max: number, rule: () => string, separator: string = ''): string {
    return Array.from({ length: min + this.below(max - min + 1) }, rule).join(separator);
  }
}

export type Generator = {
  /**
   * Returns a script that ends by itself. It starts in an empty directory, whose absolute path is `$PWD`, and must
   * write nowhere else. Its standard error is not compared. Without this function, only the examples run.
   */
  readonly generate?: (random: Random) => string;
  /** Scripts that must give the real result. Unlike a generated script, none may be refused. */
  readonly examples: readonly string[];
};

/** Returns the text as one word of the shell. */
export function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
