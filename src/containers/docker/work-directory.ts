/** Where `odradek compose` keeps the files that Docker must read. */
import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createTemporaryDirectory } from '../../platform/files/temporary-files.ts';
import { cacheDirectory } from '../../platform/optional-package.ts';

const GENERATED_FILE = /-[\da-f]{16}\.yaml(?:\.\d+)?$/;
const UNUSED_MS_MAX = 30 * 24 * 3600 * 1000;

export type WorkDirectory = { readonly path: string; close(): void };

/** Only this user can read the directory. It is a temporary one if the cache cannot be written. */
export function openWorkDirectory(environment: NodeJS.ProcessEnv): WorkDirectory {
  try {
    // Docker from Snap can read neither /tmp nor a hidden folder of the home directory.
    const parent = isSnap(environment)
      ? join(homedir(), 'snap', 'docker', 'common', 'odradek')
      : cacheDirectory(environment);
    const path = join(parent, 'compose');
    mkdirSync(path, { recursive: true, mode: 0o700 });
    accessSync(path, constants.W_OK);
    return { path, close: () => {} };
  } catch {
    const path = createTemporaryDirectory('odradek-compose-');
    return { path, close: () => rmSync(path, { recursive: true, force: true }) };
  }
}

/**
 * Returns the path of a file with `text`. The file stays, because a label of the containers names it, from which tools such as
 * Docker Desktop run Compose. Its name is its hash, so commands that run at once cannot get each other's.
 */
export function writeGeneratedFile(directory: string, project: string, text: string): string {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const path = join(directory, `${project}-${hash}.yaml`);
  writeFileSync(`${path}.${process.pid}`, text, { mode: 0o600 });
  renameSync(`${path}.${process.pid}`, path);
  return path;
}

/**
 * Deletes the generated files that no command has written for 30 days, unless a container's label names them. `listLabels` is
 * called only if there is such a file. A failure leaves the files to the next command.
 */
export async function pruneGeneratedFiles(
  directory: string,
  listLabels: () => Promise<string>,
): Promise<void> {
  const now = new Date();
  const isOld = (name: string): boolean =>
    statSync(join(directory, name)).mtimeMs < now.getTime() - UNUSED_MS_MAX;
  try {
    const old = readdirSync(directory).filter((it) => GENERATED_FILE.test(it) && isOld(it));
    const labels = old.length === 0 ? '' : await listLabels();
    // Another command may have written one of them in the meantime.
    for (const name of old.filter(isOld)) {
      if (labels.includes(name)) utimesSync(join(directory, name), now, now);
      else rmSync(join(directory, name));
    }
  } catch {
    // The user's command does not depend on it.
  }
}

function isSnap({ PATH = '' }: NodeJS.ProcessEnv): boolean {
  const directory = PATH.split(delimiter).find((it) => existsSync(join(it, 'docker')));
  return /\/snap\/bin\/?$/.test(directory ?? '');
}
