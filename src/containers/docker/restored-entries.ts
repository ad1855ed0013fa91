/** Decides which entries of a bind mount with Kafka's data a service gets back, and of which ones the user is warned. */
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { ComposeService } from '../compose/file/service.ts';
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
    for (const { target, source, kind } of otherEntries(mount, directories, covered)) {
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
  /** The paths that the script reads without having written them. */
  private readonly read: readonly string[];

  constructor(mount: BindMount, script: ScriptPaths, values: readonly string[]) {
    this.mount = mount;
    this.script = script;
    this.variables = values.filter((it) => it.startsWith('/') && this.exists(it));
    this.read = script.read.filter(
      (it) => !script.written.includes(it) && (isPattern(it) || this.exists(it)),
    );
  }

  reads(entry: string): boolean {
    return this.read.some((it) => isAtOrBelow(it, [entry]));
  }

  changes(entry: string): boolean {
    const { changedTrees, removed, changed, written, created } = this.script;
    const inside = [...changed, ...written, ...created.filter((it) => !this.exists(it))];
    return (
      [...changedTrees, ...removed].some((it) => relationOf(it, entry) !== null) ||
      inside.some((it) => isAtOrBelow(it, [entry]))
    );
  }

  /** Returns whether the service may need an entry that it does not get. */
  misses(entry: string, kind: OtherEntry['kind']): boolean {
    if (this.reads(entry)) return true;
    if (kind === 'named like data') return this.variables.some((it) => isAtOrBelow(it, [entry]));
    const { onlyPrepares, changedTrees, changed, written, removed, created } = this.script;
    const prepares = [changedTrees, changed, written, removed, created].some((it) => it.length > 0);
    return !(onlyPrepares && prepares) || this.read.some((it) => relationOf(it, entry) !== null);
  }

  /** Returns the host's directories that the script works in, and neither creates nor removes. */
  expectedDirectories(leftOut: readonly string[]): string[] {
    const { changedTrees, changed, written, removed, created } = this.script;
    const named = [...changedTrees, ...changed, ...written].flatMap((it) => [
      it,
      posix.dirname(it),
    ]);
    // A mount point cannot be removed.
    const isOwn = (path: string): boolean =>
      removed.some((it) => /above|same/.test(relationOf(it, path) ?? '')) ||
      created.some((it) => isAtOrBelow(it, [path]));
    return [...new Set([...leftOut, ...named])]
      .filter((it) => it.startsWith(`${this.mount.target}/`) && !isOwn(it))
      .filter((it) => this.exists(it) && statSync(this.hostPath(it)).isDirectory())
      .sort();
  }

  private exists(path: string): boolean {
    return `${path}/`.startsWith(`${this.mount.target}/`) && existsSync(this.hostPath(path));
  }

  private hostPath(path: string): string {
    return join(this.mount.source, posix.relative(this.mount.target, path));
  }
}

function isAtOrBelow(pattern: string, paths: readonly string[]): boolean {
  return paths.some((it) => /same|below/.test(relationOf(pattern, it) ?? ''));
}
