/** Where `odradek compose` keeps the files that Docker must read. */
import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { cacheDirectory } from '../../platform/optional-package.ts';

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
    const path = mkdtempSync(join(tmpdir(), 'odradek-compose-'));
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

function isSnap({ PATH = '' }: NodeJS.ProcessEnv): boolean {
  const directory = PATH.split(delimiter).find((it) => existsSync(join(it, 'docker')));
  return /\/snap\/bin\/?$/.test(directory ?? '');
}
