// The loader of the bundle's CommonJS chunks in a startup snapshot. Node's own loader cannot run while a snapshot is built,
// and would store the paths of the build machine.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Script } from 'node:vm';

/**
 * @typedef {{ exports: unknown, readonly filename: string }} ChunkModule
 * @typedef {(exports: unknown, require: (id: string) => unknown, module: ChunkModule) => void} ChunkFunction
 * @typedef {{ directory: string, require: NodeJS.Require, scripts: { run(name: string): unknown } }} BundleFiles
 *   The unpacked bundle. `scripts` loads its chunks with a code cache.
 */

const OWN_REQUIRE = '(0, node_module.createRequire)(require("url").pathToFileURL(__filename).href)';
/** Matches code that would bypass the chunk's `require`, or store a path of the build machine. */
const BYPASS = /getBuiltinModule|__dirname|createRequire.*module\.filename/;

/**
 * Compiles a chunk, so that running the script returns its `ChunkFunction`.
 * @param {string} name
 */
export function compileChunk(name) {
  const filename = `dist/bundle/${name}`;
  const source = redirectLoads(name, readFileSync(join('app', filename), 'utf8'));
  return new Script(`(function (exports, require, module) {${source}\n})`, { filename });
}

/**
 * Rewrites a chunk so that all loads go through its `require`, and its path is looked up when it is used. Throws if a load
 * has an unknown form.
 * @param {string} name
 * @param {string} code
 */
export function redirectLoads(name, code) {
  const source = code
    .replaceAll(OWN_REQUIRE, 'require')
    .replaceAll('process.getBuiltinModule(', 'require(')
    .replaceAll('__filename', 'module.filename');
  const bypass = source.split('\n').find((line) => BYPASS.test(line));
  if (bypass !== undefined) throw new Error(`${name} loads a module in an unknown form: ${bypass}`);
  return source;
}

/**
 * Returns a built-in module. Those with sockets are loaded at their first use, which keeps them out of the snapshot.
 * @param {string} id
 */
export function loadBuiltinLazily(id) {
  if (id !== 'node:net' && id !== 'node:child_process') return process.getBuiltinModule(id);
  return new Proxy({}, { get: (_, key) => Reflect.get(process.getBuiltinModule(id), key) });
}

export class Chunks {
  /**
   * @param {object} options
   * @param {(name: string) => ChunkFunction} options.compile
   * @param {(id: string) => unknown} [options.loadBuiltin]
   */
  constructor({ compile, loadBuiltin = loadBuiltinLazily }) {
    this.compile = compile;
    this.loadBuiltin = loadBuiltin;
    /** @type {Map<string, ChunkModule>} */
    this.moduleByName = new Map();
    /** @type {(() => BundleFiles) | null} Null during the build. */
    this.openFiles = null;
    /** @type {BundleFiles | null} */
    this.openedFiles = null;
  }

  /**
   * Loads everything that the snapshot lacks from files from now on. `openFiles` is called when the first one is needed.
   * @param {() => BundleFiles} openFiles
   */
  attach(openFiles) {
    this.openFiles = openFiles;
  }

  get files() {
    if (this.openFiles === null) throw new Error('a snapshot cannot contain a package or a path');
    this.openedFiles ??= this.openFiles();
    return this.openedFiles;
  }

  /**
   * Returns the exports of a chunk. Its name is its path in the bundle.
   * @param {string} name
   */
  load(name) {
    const known = this.moduleByName.get(name);
    if (known !== undefined) return known.exports;
    if (this.openFiles === null) return this.run(name, this.compile(name));
    // The bundled packages are in a folder of their own, which Node loads.
    return name.includes('/') ? this.files.require(`./${name}`) : this.files.scripts.run(name);
  }

  /**
   * @param {string} name
   * @param {ChunkFunction} chunk
   */
  run(name, chunk) {
    const findPath = () => join(this.files.directory, name);
    const module = {
      exports: {},
      get filename() {
        return findPath();
      },
    };
    this.moduleByName.set(name, module);
    /** @param {string} id */
    const require = (id) =>
      id.startsWith('.')
        ? this.load(posix.join(posix.dirname(name), id))
        : (this.loadBuiltin(id) ?? this.files.require(id));
    /** @param {string} id */
    require.resolve = (id) => this.files.require.resolve(id);
    chunk.call(module.exports, module.exports, require, module);
    return module.exports;
  }
}
