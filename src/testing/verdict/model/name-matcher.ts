/** Finds the names of the run without faults in a later run, although tests often give topics and groups random names. */

/** Masks counters, timestamps, UUIDs and other words with a digit. */
export function shapeOf(name: string): string {
  return name.replace(/[a-z\d]+/gi, (word) => (/\d|^[a-f]{4,}$/.test(word) ? '#' : word));
}

export class NameMatcher {
  private readonly indexes: Map<string, number>;
  private readonly unclaimed: Map<number, { readonly shape: string; readonly length: number }>;
  private readonly isLoose: boolean;

  /** With `isLoose`, the same length suffices, which also matches random letters. */
  constructor(names: readonly string[], isLoose: boolean) {
    this.isLoose = isLoose;
    this.indexes = new Map(names.map((name, at) => [name, at]));
    this.unclaimed = new Map(
      names.map((name, at) => [at, { shape: shapeOf(name), length: name.length }]),
    );
  }

  /** Returns the index of the same name, or else of the first similar one that no other has taken, or -1. */
  indexOf(name: string): number {
    const index = this.indexes.get(name) ?? this.findSimilar(name);
    if (this.unclaimed.delete(index)) this.indexes.set(name, index);
    return index;
  }

  private findSimilar(name: string): number {
    const shape = shapeOf(name);
    for (const [index, it] of this.unclaimed)
      if (it.shape === shape || (this.isLoose && it.length === name.length)) return index;
    return -1;
  }
}
