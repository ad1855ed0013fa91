// Rewrites how the chunks load Node's built-in modules. Each plugin fails the build on a load that it does not recognize.
//
// A startup snapshot cannot contain `node:crypto` or `node:tls`, so the CLI must not load them before their first use.
import { isBuiltin } from 'node:module';
import { parseImports } from './bundle-parts.js';

const STATIC_IMPORT =
  /^import (?:(?:\* as )?(\w+)|(\{[^}]*\})) from ["'](node:(?!timers)[\w/]+)["'];?$/gm;
const DYNAMIC_IMPORT = /\bimport\(["'](node:[\w/]+)["']\)/g;

/**
 * Replaces imports of Node's built-in modules with `process.getBuiltinModule`. An `import` reads every export, and
 * `http.WebSocket` alone loads a whole HTTP client, which costs a fifth of the CPU time that a test needs to import the
 * package.
 *
 * Timers remain imports. Fake timers patch the module object but not existing import bindings, so the broker keeps the
 * real ones.
 * @type {import('rolldown').Plugin}
 */
export const takeBuiltins = {
  name: 'take-builtins',
  renderChunk(code, chunk) {
    const taken = code
      .replace(STATIC_IMPORT, (_, whole, names, id) => {
        const wanted = whole ?? names.replaceAll(' as ', ': ');
        return `const ${wanted} = process.getBuiltinModule("${id}");`;
      })
      .replace(DYNAMIC_IMPORT, 'Promise.resolve(process.getBuiltinModule("$1"))');
    for (const { id = '' } of parseImports(taken)) {
      if (!isBuiltin(id) || id.startsWith('node:timers')) continue;
      this.error(`the chunk ${chunk.name} imports ${id} in an unknown form`);
    }
    return taken === code ? null : { code: taken, map: null };
  },
};

const DEFERRED_BUILTINS = ['node:crypto', 'node:fs/promises', 'node:readline/promises', 'node:tls'];

/**
 * Returns a plugin that makes a CommonJS chunk load these built-in modules at their first use. Each takes milliseconds,
 * and only a few of the modules in a large chunk use it. A chunk that uses the module object itself, and not only its
 * properties, keeps loading it eagerly. For the chunks with the names `startupChunks`, that fails the build.
 * @param {readonly string[]} startupChunks
 * @returns {import('rolldown').Plugin}
 */
export function deferBuiltins(startupChunks) {
  return {
    name: 'defer-builtins',
    renderChunk(code, chunk) {
      let deferred = code;
      for (const id of DEFERRED_BUILTINS.filter((it) => chunk.imports.includes(it))) {
        const [statement, name, load] =
          new RegExp(`^let (\\w+) = (require\\("${id}"\\));$`, 'm').exec(code) ??
          this.error(`the chunk ${chunk.name} requires ${id} in an unknown form`);
        const mention = new RegExp(`(?<![\\w$.])${name}(?![\\w$])(\\.?)`, 'g');
        if ([...code.matchAll(mention)].filter(([, dot]) => dot === '').length > 1) {
          if (!startupChunks.includes(chunk.name)) continue;
          this.error(`the chunk ${chunk.name} must use only named imports of ${id}`);
        }
        deferred = deferred
          .replace(statement, `let ${name};`)
          .replace(mention, (text, dot) => (dot === '' ? text : `(${name} ??= ${load}).`));
      }
      return deferred === code ? null : { code: deferred, map: null };
    },
  };
}
