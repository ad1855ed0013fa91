/** Keeps a directory of jars from Maven. The directory appears by one rename, so no process sees a part of it. */
import { accessSync, constants, existsSync, readFileSync, renameSync, statSync } from 'node:fs';
import { chmod, copyFile, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../base/error-message.ts';
import { orElse } from '../../base/or-else.ts';
import { UserError } from '../../base/user-error.ts';
import { makeDirectories } from '../files/make-directories.ts';
import { copyDependencies, type Dependency, type Download, type DownloadOptions } from './maven.ts';

export type JarDirectory = {
  /** What the jars are called in messages. */
  readonly title: string;
  readonly path: string;
  readonly dependencies: readonly Dependency[];
};

/** `sizes` has the bytes of each file, by its name. */
type Manifest = {
  dependencies: readonly Dependency[];
  isPartial: boolean;
  sizes: Record<string, number>;
};

const MANIFEST = 'odradek-install.json';
/** The contents of such a version change, so Maven is asked each time. */
const MOVING_VERSION = /(?:-SNAPSHOT|:LATEST|:RELEASE)(?::|$)/;

/**
 * Downloads the jars, unless the directory has them. It replaces an earlier installation that is damaged or has other
 * dependencies.
 *
 * @throws {UserError}
 */
export async function installJars(
  directory: JarDirectory,
  environment: NodeJS.ProcessEnv,
  options: DownloadOptions,
): Promise<void> {
  const { title, path, dependencies } = directory;
  const isMoving = dependencies.some((it) => MOVING_VERSION.test(it.coordinates));
  const isCurrent = (): boolean => !isMoving && isComplete(directory);
  if (isCurrent()) return;
  const temporary: string[] = [];
  const newDirectory = async (prefix: string): Promise<string> => {
    temporary.push(await mkdtemp(prefix));
    return temporary.at(-1)!;
  };
  try {
    await refuseForeignFiles(path);
    makeDirectories(dirname(path));
    accessSync(dirname(path), constants.W_OK);
    options.onDownload?.(`downloading ${title} with Maven`);
    // Maven works elsewhere, because a worker would load what an interrupted download leaves in `plugin.path`.
    const project = await newDirectory(join(tmpdir(), 'odradek-maven-'));
    const jars = await copyDependencies(dependencies, project, environment, options);
    const staging = await newDirectory(join(dirname(path), '.partial-'));
    await copyWithManifest(jars, join(staging, 'new'), dependencies);
    if (isCurrent()) return;
    // A download can take minutes.
    await refuseForeignFiles(path);
    if (existsSync(path)) renameSync(path, join(staging, 'old'));
    renameSync(join(staging, 'new'), path);
  } catch (error) {
    if (!(error instanceof UserError) && (error as NodeJS.ErrnoException).syscall === undefined)
      throw error;
    // Another process may have finished the same installation first.
    if (!isCurrent()) throw new UserError(`cannot install ${title}: ${messageOf(error)}`);
  } finally {
    for (const it of temporary) await rm(it, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** A replacement must not delete a file that the user has added. Hidden files, such as `.DS_Store`, do not count. */
async function refuseForeignFiles(path: string): Promise<void> {
  const names = existsSync(path) ? await readdir(path) : [];
  const own = [MANIFEST, ...Object.keys(readManifest(path)?.sizes ?? {})];
  const foreign = names.find((name) => !name.startsWith('.') && !own.includes(name));
  if (foreign === undefined) return;
  throw new UserError(
    `it would delete ${join(path, foreign)}, which Odradek did not install. Move that file away first`,
  );
}

function isComplete({ path, dependencies }: JarDirectory): boolean {
  const manifest = readManifest(path);
  if (
    !manifest?.sizes ||
    manifest.isPartial ||
    !isDeepStrictEqual(manifest.dependencies, dependencies)
  )
    return false;
  return Object.entries(manifest.sizes).every(
    ([name, size]) => statSync(join(path, name), { throwIfNoEntry: false })?.size === size,
  );
}

function readManifest(path: string): Manifest | null {
  return orElse(() => JSON.parse(readFileSync(join(path, MANIFEST), 'utf8')) as Manifest, null);
}

/** The copies are readable for the other users of a shared cache. */
async function copyWithManifest(
  { directory: source, isPartial }: Download,
  target: string,
  dependencies: readonly Dependency[],
): Promise<void> {
  const manifest: Manifest = { dependencies, isPartial, sizes: {} };
  await mkdir(target);
  for (const name of await readdir(source)) {
    const file = join(target, name);
    await copyFile(join(source, name), file);
    await chmod(file, 0o644);
    manifest.sizes[name] = statSync(file).size;
  }
  await writeFile(join(target, MANIFEST), JSON.stringify(manifest, null, 2));
}
