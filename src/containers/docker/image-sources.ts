/** The files of the installed package from which Odradek's image is built. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UserError } from '../../base/user-error.ts';
import { VERSION } from '../../base/version.ts';

/** No registry can have a host name under `.invalid` (RFC 2606), so no command can pull a stranger's image in its place. */
const REPOSITORY = 'odradek.invalid/odradek';
/** What the image needs of the package. */
export const PACKAGE_PATHS: readonly string[] = ['package.json', 'NOTICE', 'bin', 'dist/bundle'];
/** The recipe, in the package's folder `docker`. */
export const RECIPE_PATHS: readonly string[] = [
  ...['Dockerfile', 'collect.sh', 'strip.js'],
  ...['root', 'system-tools.txt', 'kafka-tools.txt'],
];
/** Where the package is, from the bundle and from this module in `src` or `dist`. */
const PACKAGE_FOLDERS = ['../../', '../../../'];

export function inPackage(...names: string[]): string {
  const root = PACKAGE_FOLDERS.map((it) => fileURLToPath(new URL(it, import.meta.url))).find((it) =>
    existsSync(join(it, 'docker', 'collect.sh')),
  );
  if (root !== undefined) return join(root, ...names);
  throw new UserError(
    "this installation lacks the files of Odradek's image, so it cannot run a Compose project in Docker",
  );
}

/** Returns the files at or below `path` in `directory`, with slashes, in an order that does not depend on the file system. */
export function filesAt(directory: string, path: string): string[] {
  if (!statSync(join(directory, path)).isDirectory()) return [path];
  const names = readdirSync(join(directory, path)).sort();
  return names.flatMap((it) => filesAt(directory, `${path}/${it}`));
}

/** The tag has the version and a hash of the sources, which also fix the versions of the libraries. */
export function localImageName(): string {
  const root = inPackage();
  const hash = createHash('sha256');
  for (const path of [...PACKAGE_PATHS, ...RECIPE_PATHS.map((it) => `docker/${it}`)])
    for (const file of filesAt(root, path))
      hash.update(`${file}\0`).update(readFileSync(join(root, file)));
  return `${REPOSITORY}:${VERSION}-${hash.digest('hex').slice(0, 12)}`;
}

/** Returns the paths of the image's programs, as collect.sh lays them out. */
export function imagePrograms(): Set<string> {
  const words = (name: string): string[] =>
    readFileSync(inPackage('docker', name), 'utf8').match(/\S+/g)!;
  const inBin = (name: string): string[] => [`/bin/${name}`, `/usr/bin/${name}`];
  return new Set([
    ...filesAt(inPackage('docker'), 'root').map((it) => it.slice('root'.length)),
    ...[...words('system-tools.txt'), 'sh', 'rpk', 'nc', 'curl', 'start-kafka.sh'].flatMap(inBin),
    ...words('kafka-tools.txt').flatMap((it) => [
      ...inBin(`kafka-${it}`),
      `/opt/kafka/bin/kafka-${it}.sh`,
      `/kafka/bin/kafka-${it}.sh`,
      `/opt/bitnami/kafka/bin/kafka-${it}.sh`,
    ]),
    ...['/usr/local/bin/ub', '/opt/bitnami/scripts/kafka/run.sh', '/run.sh'],
  ]);
}
