/**
 * Downloads an optional library and its dependencies into the cache directory, for users without
 * npm. Versions and checksums are fixed at build time, so the registry need not be trusted. No install script runs.
 */

import { existsSync, mkdirSync, renameSync, type Stats } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type * as Tar from 'tar';
import { messageOf } from '../base/error-message.ts';
import { loadPackage } from '../base/load-package.ts';
import { UserError } from '../base/user-error.ts';
import type { ProgressLine } from '../platform/feedback.ts';
import type { LockedPackage } from './generated/library-lock.ts';
import type { PackageRegistry } from './package-registry.ts';

type Machine = { readonly os: NodeJS.Platform; readonly cpu: NodeJS.Architecture };

/** The directory appears by one rename, so no process sees a partial library. A complete one is left as it is. */
export async function installPackages(
  packages: readonly LockedPackage[],
  directory: string,
  registry: PackageRegistry,
  progress?: ProgressLine,
  machine: Machine = { os: process.platform, cpu: process.arch },
): Promise<void> {
  const wanted = packages.filter((it) => fits(it, machine));
  const isComplete = (): boolean =>
    wanted.every(({ path }) => existsSync(join(directory, path, 'package.json')));
  if (isComplete()) return;
  const tar = loadPackage('tar') as typeof Tar;
  let staging: string | null = null;
  try {
    mkdirSync(dirname(directory), { recursive: true });
    staging = await mkdtemp(`${directory}.partial-`);
    const target = join(staging, 'library');
    for (const [at, locked] of wanted.entries()) {
      const title = `downloading ${locked.name} (${at + 1} of ${wanted.length})`;
      const tarball = await registry.download(locked, (size) =>
        progress?.update(() => `${title}: ${size}`),
      );
      unpack(tar, tarball, join(target, locked.path));
    }
    if (isComplete()) return;
    await rm(directory, { recursive: true, force: true });
    renameSync(target, directory);
  } catch (error) {
    if (error instanceof UserError || (error as NodeJS.ErrnoException).syscall === undefined)
      throw error;
    // Another process may have finished the same installation first.
    if (isComplete()) return;
    throw new UserError(
      `cannot write to the cache (${messageOf(error)}): set ODRADEK_CACHE to a writable directory`,
    );
  } finally {
    progress?.clear();
    if (staging !== null) await rm(staging, { recursive: true, force: true });
  }
}

/** Extracts only regular files, as npm does, and makes them readable for the other users of a shared cache. */
function unpack(tar: typeof Tar, tarball: Buffer, directory: string): void {
  mkdirSync(directory, { recursive: true });
  let failure: unknown = null;
  const filter = (_path: string, entry: Stats | Tar.ReadEntry): boolean => {
    entry.mode = (entry.mode ?? 0) | 0o644;
    return 'type' in entry && entry.type.endsWith('File');
  };
  new tar.UnpackSync({ cwd: directory, strip: 1, strict: true, preserveOwner: false, filter })
    .on('error', (error) => {
      failure ??= error;
    })
    .end(tarball);
  if (failure !== null) throw failure;
}

/** The builds for glibc and for musl are both installed, because containers of either kind may share a cache. */
function fits({ os, cpu }: LockedPackage, machine: Machine): boolean {
  return (os?.includes(machine.os) ?? true) && (cpu?.includes(machine.cpu) ?? true);
}
