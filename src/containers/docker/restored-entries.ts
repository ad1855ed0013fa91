/** Decides which entries of a bind mount with Kafka's data a service gets back, and of which ones the user is warned. */
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ComposeService } from '../compose/file/service.ts';
import { isBelow } from './kafka-data.ts';
import { type BindMount, type OtherEntry, otherEntries } from './other-entries.ts';
import { isPattern, relationOf, type ScriptPaths, scriptPaths } from './script-paths.ts';

export type RestoredEntries = {
  /** The host's path for each entry that is no data, and is mounted again, read-only. */
  readonly restored: Map<string, string>;
  /** The paths that the service may need, but does not get. */
  readonly withheld: string[];
  /** The restored entries that the service's script reads and also changes, which fails. */
  readonly unchangeable: string[];
  /** The directories that the service's script expects and changes. Each is an empty `tmpfs`. */
  readonly emptied: string[];
};

/**
 * An entry that the script would change is left out, because the change would fail on a read-only mount.
 *
 * @param directories The known data directories of the host.
 * @param covered The container's other mount points.
 */
export function restoreEntries(
  service: ComposeService,
  mounts: readonly BindMount[],
  directories: readonly string[],
  covered: readonly string[],
): RestoredEntries {
  const result: RestoredEntries = {
    restored: new Map(),
    withheld: [],
    unchangeable: [],
    emptied: [],
  };
  if (mounts.length === 0) return result;
  const script = scriptPaths(service);
  for (const mount of mounts) {
    const use = new MountUse(mount, script, [...service.environment.values()]);
    const leftOut: string[] = [];
    for (const { target, source, kind } of otherEntries(mount, directories, covered, (it) =>
      use.changesPartOf(it),
    )) {
      const isChanged = use.changes(target);
      if (kind === 'plain' && (!isChanged || use.reads(target))) {
        result.restored.set(target, source);
        if (isChanged) result.unchangeable.push(target);
        continue;
      }
      if (kind === 'plain') leftOut.push(target);
      if (use.misses(target, kind)) result.withheld.push(target);
    }
    const mounted = covered.filter((it) => it.startsWith(`${mount.target}/`));
    const taken = [...mounted, ...result.restored.keys()];
    result.emptied.push(
      ...use.expectedDirectories(leftOut).filter((it) => !isAtOrBelow(it, taken)),
    );
  }
  return result;
}

/** What a service's script and variables do with the entries of one mount. */
class MountUse {
  private readonly mount: BindMount;
  private readonly script: ScriptPaths;
  private readonly variables: readonly string[];
  private readonly read: readonly string[];
  /** The single paths that the script creates or changes. */
  private readonly written: readonly string[];

  constructor(mount: BindMount, script: ScriptPaths, values: readonly string[]) {
    this.mount = mount;
    this.script = script;
    this.variables = values.filter((it) => it.startsWith('/') && this.exists(it));
    this.read = script.read.filter((it) => isPattern(it) || this.exists(it));
    // A script that tests for a file usually writes it only if it is missing.
    const written = script.written.filter((it) => !(script.tested.includes(it) && this.exists(it)));
    // A copy into a directory changes only the file that it creates there.
    const files = written.filter((it) => !this.isDirectory(it));
    this.written = [
      ...script.changed,
      ...files,
      ...script.created.filter((it) => !this.exists(it)),
    ];
  }

  reads(entry: string): boolean {
    return this.read.some((it) => isAtOrBelow(it, [entry]));
  }

  changes(entry: string): boolean {
    const { changedTrees, removed } = this.script;
    return (
      [...changedTrees, ...removed].some((it) => relationOf(it, entry) !== null) ||
      this.written.some((it) => isAtOrBelow(it, [entry]))
    );
  }

  /** Returns whether the script changes a directory, but may leave some of its entries alone. */
  changesPartOf(directory: string): boolean {
    const trees = [...this.script.changedTrees, ...this.script.removed];
    return !trees.some((it) => isAtOrAbove(it, directory)) && this.changes(directory);
  }

  /** Returns whether the service may need an entry that it does not get. */
  misses(entry: string, kind: OtherEntry['kind']): boolean {
    if (this.reads(entry)) return true;
    if (kind === 'named like data') return this.variables.some((it) => isAtOrBelow(it, [entry]));
    const { onlyPrepares, changedTrees, changed, written, removed, created } = this.script;
    const prepares = [changedTrees, changed, written, removed, created].some((it) => it.length > 0);
    return !(onlyPrepares && prepares) || this.read.some((it) => relationOf(it, entry) !== null);
  }

  /** Returns the host's directories that the script works in. A mount point cannot be removed, or have a colon. */
  expectedDirectories(leftOut: readonly string[]): string[] {
    const { changedTrees, removed } = this.script;
    const named = [...changedTrees, ...this.written].flatMap((it) => [it, posix.dirname(it)]);
    return [...new Set([...leftOut, ...named])]
      .filter((it) => it !== this.mount.target && !it.includes(':') && this.isDirectory(it))
      .filter((it) => !removed.some((tree) => isAtOrAbove(tree, it)))
      .sort();
  }

  private isDirectory(path: string): boolean {
    return this.exists(path) && statSync(this.hostPath(path)).isDirectory();
  }

  private exists(path: string): boolean {
    return isBelow(path, this.mount.target) && existsSync(this.hostPath(path));
  }

  private hostPath(path: string): string {
    return join(this.mount.source, posix.relative(this.mount.target, path));
  }
}

function isAtOrBelow(pattern: string, paths: readonly string[]): boolean {
  return paths.some((it) => /same|below/.test(relationOf(pattern, it) ?? ''));
}

function isAtOrAbove(pattern: string, path: string): boolean {
  return /same|above/.test(relationOf(pattern, path) ?? '');
}
