// Loads the CLI and the library with a V8 code cache that is stored next to the bundle. Without it, compilation takes
// half of the startup time. Node's own compile cache covers only the code that runs while a file loads, not functions
// that run later, and Node 20 has none.
'use strict';
const { subscribe } = require('node:diagnostics_channel');
const fs = require('node:fs');
const Module = require('node:module');
const { basename, dirname, join } = require('node:path');
const vm = require('node:vm');

/**
 * Matches file names with a content hash, such as `broker-CwfxrVL-.cjs`. Only these files are cached: V8 accepts a
 * cache for any source of the same length, and a new release may be unpacked with older mtimes. The other files, such
 * as main.cjs, are tiny.
 */
const HAS_HASH = /-[\w-]{8}\.cjs$/;
/** Node's CommonJS module wrapper. */
const [BEFORE, AFTER] = ['(function (exports, require, module, __filename, __dirname) {', '\n})'];
/** The delay before a broker saves its cache. A broker that is listening by then has run all of its startup code. */
const SAVE_AFTER_MS = 1000;
/** The text of a `body-*.js` file before its function. */
const BODY_PREFIX = 'export default ';
/** The diagnostics channels of src/platform/process/code-cache-channels.ts. */
const BROKER_STOPPED = 'odradek:broker:stopped';
const BROKER_RESTART = 'odradek:broker:restart';
const STARTUP_COMPILED = 'odradek:startup:compiled';

/** Runs the bundled CLI. `isStart` is true for `odradek start` and `odradek host`. */
function runCommand(dist, isStart) {
  openBundle(dist, isStart).run('main.cjs');
}

/**
 * Returns the loader of the CLI's scripts, and arranges for their caches to be saved. Other commands also use the cache that
 * `start` saved, but `start` does not use theirs, because they run few of the broker's functions. `moduleByName` has the
 * scripts that are already loaded, as in the executable's startup snapshot.
 *
 * A cache has only the functions that had run when it was saved, and a first startup checks and loads no logs. So the first
 * restart saves the cache again, and every later startup prefers that one. `odradek run` has a cache of its own, because it
 * calls almost none of the client's functions.
 */
function openBundle(dist, isStart, moduleByName = new Map()) {
  const bundle = join(dist, 'bundle');
  const isRun = process.argv[2] === 'run';
  const ownNames = isStart ? [] : isRun ? ['run', 'commands'] : ['commands'];
  const cacheDirectories = makeCacheDirectories(join(dist, 'compiled'), [
    ...ownNames,
    'restart',
    'start',
  ]);
  // Node's cache (22.8 and later) covers the packages that commands load lazily, and everything if ours is unavailable.
  if (!isStart || cacheDirectories.length === 0) Module.enableCompileCache?.();
  if (cacheDirectories.length === 0 && moduleByName.size === 0) {
    return { run: (name) => require(join(bundle, name)) };
  }
  const scripts = new Scripts(bundle, cacheDirectories, moduleByName);
  if (isStart) {
    let cacheName = 'start';
    subscribe(BROKER_RESTART, () => {
      cacheName = 'restart';
    });
    // A host has a server of its own, and its first broker opens an admin server before its listener.
    const serversMin = process.argv[2] === 'host' ? 3 : 1;
    const timer = setInterval(() => {
      // The process is not listening yet if it waits for another broker to exit, and never listens as the parent of a
      // cluster.
      const servers = process.getActiveResourcesInfo().filter((it) => it === 'TCPServerWrap');
      if (servers.length < serversMin) return;
      clearInterval(timer);
      scripts.saveCache(cacheName);
    }, SAVE_AFTER_MS).unref();
    // A broker that shuts down before the timer, as in a short `odradek run`, saves its cache last.
    subscribe(STARTUP_COMPILED, () =>
      process.once('beforeExit', () => scripts.saveCache(cacheName)),
    );
  } else {
    // `odradek run` ends with `process.exit` or a signal. It saves its cache while it waits for the broker anyway.
    if (isRun) subscribe(STARTUP_COMPILED, () => scripts.saveCacheSync('run'));
    // A failed command has run too little code to be worth caching.
    process.once('beforeExit', (exitCode) => {
      if (exitCode === 0) scripts.saveCache('commands');
    });
  }
  return scripts;
}

/**
 * Returns the function that a `body-*.js` file of the library exports (see config/build/cached-chunks.js). `realm` is the
 * importer's global object. A missing cache is saved when the first broker stops: by then the code for startup, requests
 * and shutdown has been compiled, and a test runner may kill the process without an exit event.
 */
function loadChunkBody(filename, realm) {
  const text = fs.readFileSync(filename).toString('latin1', BODY_PREFIX.length);
  // The vm pools of vitest import modules into another context, whose classes and globals the code must use.
  if (vm.runInThisContext('globalThis') !== realm) return realm.eval(text);
  const [cacheDirectory] = makeCacheDirectories(join(dirname(filename), '..', 'compiled'), [
    'library',
  ]);
  if (cacheDirectory === undefined) return vm.runInThisContext(text, { filename });
  const path = join(cacheDirectory, basename(filename));
  const seconds = secondsOf(filename);
  const cachedData = readCacheFile(path, seconds);
  const script = new vm.Script(text, { filename, cachedData });
  if (cachedData === undefined || script.cachedDataRejected) {
    const unsaved = [script];
    subscribe(BROKER_STOPPED, () => {
      for (const each of unsaved.splice(0)) writeCacheFile(path, seconds, each);
    });
  }
  return script.runInThisContext();
}

function readCacheFile(path, seconds) {
  return attempt(() => (secondsOf(path) === seconds ? fs.readFileSync(path) : undefined));
}

/** Saves a cache atomically, and synchronously because the process may be about to end. */
function writeCacheFile(path, seconds, script) {
  const temporaryPath = temporaryPathOf(path);
  try {
    fs.accessSync(dirname(path), fs.constants.W_OK);
    fs.writeFileSync(temporaryPath, script.createCachedData(), { flush: true });
    fs.utimesSync(temporaryPath, seconds, seconds);
    fs.renameSync(temporaryPath, path);
    removeTemporaryFiles(path);
  } catch {
    attempt(() => fs.rmSync(temporaryPath, { force: true }));
  }
}

function temporaryPathOf(path) {
  return `${path}.${Math.random().toString(36).slice(2)}`;
}

/**
 * Removes the temporary files of a cache that is no longer missing. A signal leaves one behind if it ends the writer. A
 * concurrent writer only fails to replace the cache.
 */
function removeTemporaryFiles(path) {
  for (const name of fs.readdirSync(dirname(path))) {
    if (name.startsWith(`${basename(path)}.`))
      fs.rmSync(join(dirname(path), name), { force: true });
  }
}

/** Creates the named cache directories and returns the usable ones. The installation may belong to another user. */
function makeCacheDirectories(directory, names) {
  // V8 rejects a cache from another version or other flags, but not always one from another build, such as Alpine's.
  const bytes = attempt(() => fs.statSync(process.execPath).size);
  const node = `${process.version}-${process.arch}-${bytes}`;
  const cacheDirectories = names.map((name) => join(directory, node, name));
  return cacheDirectories.filter((cacheDirectory) =>
    attempt(() => {
      fs.mkdirSync(cacheDirectory, { recursive: true });
      return true;
    }),
  );
}

/** Returns the result of `work`, or undefined if it throws. A cache failure only means that the source is compiled. */
function attempt(work) {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/**
 * Returns a file's mtime in whole seconds, the precision of archives. A cache file gets the mtime of its source, so a
 * later change to either invalidates it. V8 crashes on a corrupt cache, but a checksum would cost milliseconds: it
 * requires zlib, which startup does not load.
 */
function secondsOf(path) {
  return Math.floor(fs.statSync(path).mtimeMs / 1000);
}

/**
 * Reads an ASCII source file and its module wrapper into one string. Concatenation would make V8 copy megabytes of
 * text.
 */
function readWrapped(filename) {
  const file = fs.openSync(filename);
  try {
    const { size } = fs.fstatSync(file);
    const text = Buffer.alloc(BEFORE.length + size + AFTER.length);
    text.write(BEFORE, 'latin1');
    fs.readSync(file, text, BEFORE.length, size, 0);
    text.write(AFTER, BEFORE.length + size, 'latin1');
    return text.toString('latin1');
  } finally {
    fs.closeSync(file);
  }
}

/** Loads the scripts of one directory, which require each other. */
class Scripts {
  /** Caches are looked up in each of `cacheDirectories` in turn. */
  constructor(directory, cacheDirectories, moduleByName) {
    this.directory = directory;
    this.cacheDirectories = cacheDirectories;
    this.moduleByName = moduleByName;
    /** The cacheable scripts of this run. `usedCache` is the name of the directory whose cache was valid, or null. */
    this.unsaved = [];
    this.requireOthers = Module.createRequire(join(directory, 'main.cjs'));
  }

  run(name) {
    const known = this.moduleByName.get(name);
    if (known !== undefined) return known.exports;
    const filename = join(this.directory, name);
    const module = new Module(filename);
    module.filename = filename;
    this.moduleByName.set(name, module);
    const load = (id) => (id.startsWith('./') ? this.run(basename(id)) : this.requireOthers(id));
    const wrapped = this.compile(name, filename).runInThisContext();
    wrapped.call(module.exports, module.exports, load, module, filename, this.directory);
    module.loaded = true;
    return module.exports;
  }

  compile(name, filename) {
    const seconds = secondsOf(filename);
    const isCacheable = HAS_HASH.test(name) && this.cacheDirectories.length > 0;
    const cache = isCacheable ? this.readCache(name, seconds) : undefined;
    const script = new vm.Script(readWrapped(filename), { filename, cachedData: cache?.code });
    const usedCache = cache === undefined || script.cachedDataRejected ? null : cache.name;
    if (isCacheable) this.unsaved.push({ name, seconds, script, usedCache });
    return script;
  }

  readCache(name, seconds) {
    for (const cacheDirectory of this.cacheDirectories) {
      const code = readCacheFile(join(cacheDirectory, name), seconds);
      if (code !== undefined) return { code, name: basename(cacheDirectory) };
    }
    return undefined;
  }

  /** Returns the caches to save, each only once: those that are missing, and at a restart also those from a first startup. */
  takeUnsaved(cacheName) {
    const cacheDirectory = this.cacheDirectories.find((it) => basename(it) === cacheName);
    if (cacheDirectory === undefined) return [];
    return this.unsaved
      .splice(0)
      .filter(
        ({ usedCache }) => usedCache === null || (usedCache === 'start' && cacheName === 'restart'),
      )
      .map((it) => ({ path: join(cacheDirectory, it.name), ...it }));
  }

  saveCacheSync(cacheName) {
    // An interrupted save is not repeated if another command has left a usable cache since.
    const own = this.cacheDirectories.find((it) => basename(it) === cacheName);
    for (const { name, usedCache } of own === undefined ? [] : this.unsaved)
      if (usedCache !== null && usedCache !== cacheName)
        attempt(() => removeTemporaryFiles(join(own, name)));
    for (const { path, seconds, script } of this.takeUnsaved(cacheName))
      writeCacheFile(path, seconds, script);
  }

  /** Saves the files concurrently, because a shutdown waits for their fsyncs. */
  saveCache(cacheName) {
    for (const unsaved of this.takeUnsaved(cacheName)) void saveCacheFile(unsaved, cacheName);
  }
}

/** Saves a cache without blocking the event loop. The write is atomic, even on power loss or with concurrent writers. */
async function saveCacheFile({ path, name, seconds, script }, cacheName) {
  const { access, rename, rm, utimes, writeFile } = fs.promises;
  const temporaryPath = temporaryPathOf(path);
  try {
    await access(dirname(path), fs.constants.W_OK);
    await writeFile(temporaryPath, script.createCachedData(), { flush: true });
    await utimes(temporaryPath, seconds, seconds);
    await rename(temporaryPath, path);
    // The restart's cache was missing or invalid. An invalid one would hide this cache.
    if (cacheName === 'start') await rm(join(path, '../../restart', name), { force: true });
    removeTemporaryFiles(path);
  } catch {
    // The next run compiles the script again.
    await rm(temporaryPath, { force: true }).catch(() => {});
  }
}

module.exports = { loadChunkBody, openBundle, runCommand };
