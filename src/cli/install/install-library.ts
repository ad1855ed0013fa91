/**
 * `odradek install`: downloads an optional library and its dependencies into the cache directory, for users without
 * npm. Versions and checksums are fixed at build time, so the registry need not be trusted. No install script runs.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { libraryDirectory } from '../../platform/optional-package.ts';
import { printLine } from '../output.ts';
import { Progress } from '../progress.ts';
import { LIBRARY_LOCK, type LockedPackage } from './generated/library-lock.ts';
import { PackageRegistry } from './package-registry.ts';
import { filesOfTarball } from './tarball.ts';

export async function installLibraries(
  names: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const registry = new PackageRegistry(environment, process.cwd());
  for (const name of names) {
    const packages = LIBRARY_LOCK[name]!;
    const directory = libraryDirectory(name, environment);
    await installPackages(packages, directory, registry);
    printLine(`installed ${name} ${packages[0]!.version} in ${directory}`);
  }
}

/** The directory appears by one rename, so no process sees a partial library. A complete one is left as it is. */
export async function installPackages(
  packages: readonly LockedPackage[],
  directory: string,
  registry: PackageRegistry,
): Promise<void> {
  const wanted = packages.filter(fitsThisPlatform);
  const isComplete = (): boolean =>
    wanted.every(({ path }) => existsSync(join(directory, path, 'package.json')));
  if (isComplete()) return;
  const progress = new Progress(false);
  let staging: string | null = null;
  try {
    mkdirSync(dirname(directory), { recursive: true });
    staging = await mkdtemp(`${directory}.partial-`);
    const target = join(staging, 'library');
    for (const [at, locked] of wanted.entries()) {
      const title = `downloading ${locked.name} (${at + 1} of ${wanted.length})`;
      const tarball = await registry.download(locked, (size) =>
        progress.update(() => `${title}: ${size}`),
      );
      unpack(locked, tarball, target);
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
    progress.clear();
    if (staging !== null) await rm(staging, { recursive: true, force: true });
  }
}

function unpack(
  { name, version, integrity, path }: LockedPackage,
  tarball: Buffer,
  root: string,
): void {
  if (`sha512-${createHash('sha512').update(tarball).digest('base64')}` !== integrity) {
    throw new UserError(
      `the registry's ${name} ${version} does not have the expected checksum: nothing was installed`,
    );
  }
  for (const file of filesOfTarball(tarball)) {
    const target = join(root, path, file.path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, file.content);
  }
}

/** The builds for glibc and for musl are both installed, because containers of either kind may share a cache. */
function fitsThisPlatform({ os, cpu }: LockedPackage): boolean {
  return (os?.includes(process.platform) ?? true) && (cpu?.includes(process.arch) ?? true);
}
