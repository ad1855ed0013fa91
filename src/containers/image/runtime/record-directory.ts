/**
 * Chooses the directory of the records in the volume of `odradek compose`, and discards those that the replaced broker would have
 * lost by now. Only that command sets these variables.
 *
 * The container runs as the replaced image's user, which changes with the image. One user can neither write nor remove another's
 * files in the volume, so the records move on from `data` to `data-1`, `data-2` and so on. The highest number is the current one.
 */
import {
  accessSync,
  constants,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { UserError } from '../../../base/user-error.ts';
import type { Environment } from '../../../platform/config/config-sources.ts';
import { checkNotInUse, DirectoryInUseError } from '../../../platform/files/directory-lock.ts';
import { syncDirectory } from '../../../platform/files/sync-directory.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';

/** The first directory of the records. It takes precedence over every config. */
export const LOG_DIR_VARIABLE = 'ODRADEK_LOG_DIR';
/** The records of any other generation are discarded. */
export const GENERATION_VARIABLE = 'ODRADEK_DATA_GENERATION';
/** If it is set, the records are discarded when the same container starts again. */
export const VOLATILE_VARIABLE = 'ODRADEK_DATA_VOLATILE';
/** This file lies in the container's own layer, so a new container lacks it. */
const START_FILE = '/var/tmp/odradek-start';
/** The index of `starttime` among the fields that follow the program's name. */
const START_TIME_FIELD = 19;
/** The lock of a broker that was killed goes stale within this time. */
const LOCK_WAIT_MS = 7000;
const LOCK_POLL_MS = 200;

type Note = (text: string) => void;
/** A directory of records, or with a suffix, a file or directory that belongs to one. */
type Entry = { readonly directory: string; readonly number: number; readonly suffix: string };

/** Resolves to a directory that this user can write, or to undefined outside `odradek compose`. */
export async function openRecordDirectory(
  variables: Environment,
  note: Note,
): Promise<string | undefined> {
  const { [LOG_DIR_VARIABLE]: first, [GENERATION_VARIABLE]: wanted } = variables;
  if (!first) return undefined;
  const entries = entriesBeside(first);
  const current =
    entries.findLast(({ suffix }) => suffix === '' || suffix === '.expired')?.directory ?? first;
  const stored = readIfPresent(`${current}.generation`);
  const generation = wanted || stored;
  const isRestarted = Boolean(variables[VOLATILE_VARIABLE]) && noteStart(note);
  const loss = generation !== stored ? 'in a new container' : isRestarted ? 'after a restart' : '';
  const hasRecords = existsSync(current) && readdirSync(current).length > 0;
  let directory = current;
  if (!isUsable(current, loss !== '')) {
    directory = `${first}-${entries.at(-1)!.number + 1}`;
    await waitUntilUnused(current);
    writeGeneration(directory, generation);
    if (loss === '' && hasRecords) copyRecords(current, directory);
    else mkdirSync(directory);
    syncDirectory(dirname(first));
    for (const it of entries) removeIfAllowed(it.directory + it.suffix);
  } else if (loss !== '') {
    discard(current);
    writeGeneration(current, generation);
  }
  if (loss !== '' && hasRecords)
    note(`the broker starts without its earlier records, as Kafka would ${loss}`);
  return directory;
}

/** Returns the entries of all numbers, in ascending order. */
function entriesBeside(first: string): Entry[] {
  const [parent, prefix] = [dirname(first), basename(first)];
  const names = existsSync(parent) ? readdirSync(parent) : [];
  const entries = names.flatMap((name) => {
    const rest = name.startsWith(prefix) ? name.slice(prefix.length) : '?';
    const [all, number = '0', suffix = ''] =
      /^(?:-(\d+))?(\.(?:generation|expired|partial))?$/.exec(rest) ?? [];
    const directory = join(parent, name.slice(0, name.length - suffix.length));
    return all === undefined ? [] : { directory, number: Number(number), suffix };
  });
  return entries.sort((a, b) => a.number - b.number);
}

/** A broker that has run as root in another user's directory has left files of its own at the top. */
function isUsable(directory: string, isDiscarded: boolean): boolean {
  const inside = existsSync(directory) ? readdirSync(directory) : [];
  const replaced = isDiscarded ? [`${directory}.generation`, `${directory}.expired`] : [];
  const paths = [directory, ...replaced, ...inside.map((it) => join(directory, it))];
  return paths.every((it) => !isDenied(it));
}

function isDenied(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}

/** A container of `run` shares a named volume with the service's own. */
async function waitUntilUnused(directory: string): Promise<void> {
  for (const endMs = nowMs() + LOCK_WAIT_MS; ; await sleep(LOCK_POLL_MS)) {
    try {
      return checkNotInUse(directory);
    } catch (error) {
      if (!(error instanceof DirectoryInUseError)) throw error;
      if (nowMs() > endMs) throw new UserError(error.message, { cause: error });
    }
  }
}

/** A broker must never open a part of the records, so `target` appears only when the copy is durable. */
function copyRecords(source: string, target: string): void {
  const partial = `${target}.partial`;
  try {
    cpSync(source, partial, { recursive: true, preserveTimestamps: true });
    // On Linux, that call also syncs a file.
    for (const name of ['.', ...readdirSync(partial, { recursive: true, encoding: 'utf8' })])
      syncDirectory(join(partial, name));
    renameSync(partial, target);
  } catch (error) {
    for (const it of [partial, `${target}.generation`]) removeIfAllowed(it);
    throw new UserError(
      `the records in ${source} belong to user ${statSync(source).uid}, and could not be copied for this container's user: ` +
        `${(error as Error).message}. They are unchanged`,
      { cause: error },
    );
  }
}

function discard(directory: string): void {
  if (!existsSync(directory)) return;
  // A broker must never open a part of the records.
  rmSync(`${directory}.expired`, { recursive: true, force: true });
  renameSync(directory, `${directory}.expired`);
  // One of the two names always exists, or a directory with a lower number would be the current one again.
  mkdirSync(directory);
  rmSync(`${directory}.expired`, { recursive: true });
}

function writeGeneration(directory: string, generation: string): void {
  // With `fs.protected_regular`, not even root can overwrite another user's file in a sticky directory.
  rmSync(`${directory}.generation`, { force: true });
  if (generation) writeFileSync(`${directory}.generation`, generation, { flush: true });
}

function removeIfAllowed(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // Another user's files stay until that user's next turn, or until the volume is deleted.
  }
}

/** Returns whether this container has started before. */
function noteStart(note: Note): boolean {
  const start = readFileSync('/proc/1/stat', 'utf8').split(') ').at(-1)!.split(' ')[
    START_TIME_FIELD
  ]!;
  const hasStarted = (readIfPresent(START_FILE) || start) !== start;
  try {
    writeFileSync(START_FILE, start);
  } catch {
    note(`the records survive a restart, unlike Kafka's, because ${START_FILE} cannot be written`);
  }
  return hasStarted;
}

function readIfPresent(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}
