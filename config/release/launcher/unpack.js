// Unpacks the package that the single executable contains into the user's cache directory, because worker threads and
// native addons can only be loaded from real files.
//
// Unpacking needs no lock. The directory is named after its content and each file appears by an atomic rename, so
// concurrent processes can only replace a file with an identical one. A process checks every file before it uses the
// first, which repairs a cache that an interrupted startup or a cleaning tool has left incomplete.
import { mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { getAsset, getRawAsset } from 'node:sea';

const CHILD_SCRIPTS = ['bin/odradek.js', 'dist/bundle/service-worker.js'];

export class UnpackedPackage {
  /** Unpacks the package unless an earlier process has done so. Exits if the cache directory is unusable. */
  constructor() {
    const [id = '', ...lines] = getAsset('index.txt', 'utf8').trimEnd().split('\n');
    /** The size and path of each file that this process has not checked yet. */
    this.uncheckedLines = lines;
    this.directory = findInheritedDirectory(id) ?? orExit(() => resolve(cacheDirectory(), id));
    /** The script of the `odradek` command. */
    this.command = join(this.directory, 'app', 'bin', 'odradek.js');
    // The files are written in order, so the last one shows that unpacking has finished.
    if (!orExit(() => isComplete(this.parse(lines.at(-1) ?? '')))) this.repair();
  }

  /**
   * Returns the absolute path of a file of the package. The first call restores the files that are missing.
   * @param {string} name
   */
  path(name) {
    this.repair();
    return join(this.directory, 'app', name);
  }

  /**
   * Gives `process.argv` the form that it has with plain Node, and returns the script to run. The brokers of a cluster,
   * Connect and the tools of a container are child processes, which are started as `process.execPath SCRIPT …`.
   */
  takeScript() {
    const [, , first = ''] = process.argv;
    const script = CHILD_SCRIPTS.filter((name) => first.endsWith(join('app', name)))
      .map((name) => this.path(name))
      .find((path) => first === path || first === realpathSync(path));
    process.argv.splice(1, script === undefined ? 1 : 2, script ?? this.command);
    return script ?? this.command;
  }

  repair() {
    for (const line of this.uncheckedLines.splice(0)) orExit(() => unpackFile(this.parse(line)));
  }

  /**
   * @param {string} line
   * @returns {PackedFile}
   */
  parse(line) {
    const space = line.indexOf(' ');
    const name = line.slice(space + 1);
    return { name, sizeBytes: Number(line.slice(0, space)), path: join(this.directory, name) };
  }
}

/** @typedef {{ name: string, sizeBytes: number, path: string }} PackedFile */

/**
 * @template Result
 * @param {() => Result} work
 */
function orExit(work) {
  try {
    return work();
  } catch (error) {
    console.error(
      `odradek: cannot unpack into the cache directory: ${/** @type {Error} */ (error).message}\n` +
        'Set ODRADEK_CACHE to a writable directory.',
    );
    process.exit(1);
  }
}

/**
 * In a child process, returns the directory into which its parent has unpacked the package. The script's path names it.
 * `cacheDirectory` can return another one, because a child has its own variables and working directory.
 * @param {string} id
 */
function findInheritedDirectory(id) {
  const [, , first = ''] = process.argv;
  const tail = CHILD_SCRIPTS.map((name) => join(sep, id, 'app', name)).find((it) =>
    first.endsWith(it),
  );
  return tail === undefined ? undefined : resolve(first.slice(0, -tail.length) + sep, id);
}

function cacheDirectory() {
  const { ODRADEK_CACHE, LOCALAPPDATA, XDG_CACHE_HOME } = process.env;
  if (ODRADEK_CACHE) return ODRADEK_CACHE;
  const base = process.platform === 'win32' ? LOCALAPPDATA : XDG_CACHE_HOME;
  return join(base && isAbsolute(base) ? base : join(homedir(), '.cache'), 'odradek');
}

/** @param {PackedFile} file */
function isComplete({ path, sizeBytes }) {
  return statSync(path, { throwIfNoEntry: false })?.size === sizeBytes;
}

/** @param {PackedFile} file */
function unpackFile(file) {
  if (isComplete(file)) return;
  mkdirSync(dirname(file.path), { recursive: true });
  // Process ids are not unique among containers that share a cache.
  const temporaryPath = `${file.path}.${Math.random().toString(36).slice(2)}`;
  try {
    writeFileSync(temporaryPath, new Uint8Array(getRawAsset(file.name)), { flush: true });
    if (!isComplete(file)) renameSync(temporaryPath, file.path);
  } catch (error) {
    // Windows refuses to replace a file that another process has unpacked and opened meanwhile.
    if (!isComplete(file)) throw error;
  } finally {
    rmSync(temporaryPath, { force: true });
  }
}
