/**
 * Finds partitions whose directory names differ only in case, such as `orders-0` and `Orders-0`. On a case-insensitive
 * file system they would be one directory, so the second must never be created there. The controller rejects such
 * topics; this check covers those that existed before this broker registered.
 */
import type { LogDirectory } from '../log-directory.ts';

export class CaseVariants {
  /** Partition directory names, grouped by their lower-case form. Null if every log directory is case-sensitive. */
  private readonly namesByLowerCase: Map<string, Set<string>> | null;

  constructor(directories: readonly LogDirectory[]) {
    this.namesByLowerCase = directories.some((it) => it.ignoresCase) ? new Map() : null;
  }

  add(name: string): void {
    const key = name.toLowerCase();
    this.namesByLowerCase?.set(
      key,
      (this.namesByLowerCase.get(key) ?? new Set<string>()).add(name),
    );
  }

  delete(name: string): void {
    const key = name.toLowerCase();
    const names = this.namesByLowerCase?.get(key);
    if (names?.delete(name) === true && names.size === 0) this.namesByLowerCase?.delete(key);
  }

  /** Returns the directory name of another partition on this broker that differs only in case. */
  find(name: string): string | undefined {
    for (const other of this.namesByLowerCase?.get(name.toLowerCase()) ?? []) {
      if (other !== name) return other;
    }
    return undefined;
  }
}
