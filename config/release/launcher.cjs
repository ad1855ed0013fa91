// The main script of the single executable. Worker threads and native addons can only be loaded from real files, so it
// unpacks the package into the user's cache directory and runs it from there.
//
// Unpacking needs no lock. The directory is named after its content and each file appears by an atomic rename, so
// concurrent processes can only replace a file with an identical one. Each startup checks every file, which repairs a
// cache that an interrupted startup or a cleaning tool has left incomplete.
'use strict';
const fs = require('node:fs');
const { createRequire } = require('node:module');
const { homedir } = require('node:os');
const { dirname, isAbsolute, join, resolve } = require('node:path');
const { getAsset, getRawAsset } = require('node:sea');

const [id = '', ...files] = getAsset('index.txt', 'utf8').trimEnd().split('\n');
const app = join(unpack(), 'app');
const launcher = join(app, 'bin', 'odradek.js');
// The brokers of a cluster and Connect are child processes, started as `process.execPath SCRIPT …`, as with plain Node.
const script = [launcher, join(app, 'dist', 'bundle', 'service-worker.js')].find(
  (path) => process.argv[2] === path || process.argv[2] === fs.realpathSync(path),
);
process.argv.splice(1, script === undefined ? 1 : 2, script ?? launcher);
createRequire(launcher)(script ?? launcher);

/** Writes the files that are missing from the cache, and returns their directory. */
function unpack() {
  try {
    const directory = resolve(cacheDirectory(), id);
    for (const line of files) {
      const space = line.indexOf(' ');
      const name = line.slice(space + 1);
      unpackFile(name, Number(line.slice(0, space)), join(directory, name));
    }
    return directory;
  } catch (error) {
    console.error(
      `odradek: cannot unpack into the cache directory: ${/** @type {Error} */ (error).message}\n` +
        'Set ODRADEK_CACHE to a writable directory.',
    );
    process.exit(1);
  }
}

function cacheDirectory() {
  const { ODRADEK_CACHE, LOCALAPPDATA, XDG_CACHE_HOME } = process.env;
  if (ODRADEK_CACHE) return ODRADEK_CACHE;
  const base = process.platform === 'win32' ? LOCALAPPDATA : XDG_CACHE_HOME;
  return join(base && isAbsolute(base) ? base : join(homedir(), '.cache'), 'odradek');
}

/**
 * @param {string} name
 * @param {number} sizeBytes
 * @param {string} path
 */
function unpackFile(name, sizeBytes, path) {
  const isComplete = () => fs.statSync(path, { throwIfNoEntry: false })?.size === sizeBytes;
  if (isComplete()) return;
  fs.mkdirSync(dirname(path), { recursive: true });
  // Process ids are not unique among containers that share a cache.
  const temporaryPath = `${path}.${Math.random().toString(36).slice(2)}`;
  try {
    fs.writeFileSync(temporaryPath, new Uint8Array(getRawAsset(name)), { flush: true });
    if (!isComplete()) fs.renameSync(temporaryPath, path);
  } catch (error) {
    // Windows refuses to replace a file that another process has unpacked and opened meanwhile.
    if (!isComplete()) throw error;
  } finally {
    fs.rmSync(temporaryPath, { force: true });
  }
}
