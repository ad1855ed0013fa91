/** Assembles the build context of Odradek's image from the installed package, in the layout of docker/build.js. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  LIBRARY_LOCK,
  type LockedPackage,
  RUNTIME_LOCK,
} from '../../install/generated/library-lock.ts';
import { installPackages } from '../../install/install-packages.ts';
import { loadNpmOptions } from '../../install/npm-config.ts';
import { PackageRegistry } from '../../install/package-registry.ts';
import type { ProgressLine } from '../../platform/feedback.ts';
import { cacheDirectory } from '../../platform/optional-package.ts';
import type { Platform } from './docker-cli.ts';
import { filesAt, inPackage, PACKAGE_PATHS, RECIPE_PATHS } from './image-sources.ts';

/** Only `odradek sql` needs this library, which is as large as the rest of the image. */
const OMITTED_LIBRARY = '@duckdb/node-api';
const UNUSED_FILE = /\/musl_\w+\/|\/dist-types\/|\.(?:d\.[cm]?ts|map)$/;

/** Downloads the libraries for the daemon's platform, unless the cache has them. Odradek itself is only copied. */
export async function writeBuildContext(
  context: string,
  { architecture }: Platform,
  environment: NodeJS.ProcessEnv,
  progress: ProgressLine,
): Promise<void> {
  const packages = imagePackages();
  const id = createHash('sha256').update(JSON.stringify(packages)).digest('hex').slice(0, 12);
  const libraries = join(cacheDirectory(environment), 'libraries', `image-${id}-${architecture}`);
  const registry = new PackageRegistry(await loadNpmOptions(environment, process.cwd()));
  await installPackages(packages, libraries, registry, progress, {
    os: 'linux',
    cpu: architecture,
  });
  const lib = join(context, 'odradek', architecture, 'lib');
  copy(libraries, ['node_modules'], lib);
  copy(inPackage(), PACKAGE_PATHS, join(lib, 'node_modules', 'odradek'));
  copy(inPackage('docker'), RECIPE_PATHS, context);
}

/** Returns the codecs and the libraries of the connectors. */
function imagePackages(): LockedPackage[] {
  const optional = Object.entries(LIBRARY_LOCK).filter(([name]) => name !== OMITTED_LIBRARY);
  const all = [...RUNTIME_LOCK, ...optional.flatMap(([, packages]) => packages)];
  return [...new Map(all.map((it) => [it.path, it])).values()];
}

/** `cpSync` cannot read from the zip files in which Yarn keeps a package. collect.sh sets the permissions. */
function copy(from: string, paths: readonly string[], to: string): void {
  for (const file of paths.flatMap((it) => filesAt(from, it))) {
    if (UNUSED_FILE.test(file)) continue;
    mkdirSync(dirname(join(to, file)), { recursive: true });
    writeFileSync(join(to, file), readFileSync(join(from, file)));
  }
}
