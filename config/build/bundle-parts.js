// Options and plugins that all bundles share, and helpers for splitting them into chunks.
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));
const { dependencies, optionalDependencies, peerDependencies } = readPackage(root);
const installed = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });
const isInstalled = (id) => isBuiltin(id) || installed.includes(id);

/** The lazily loaded packages, by the name of their output file. */
export const lazyPackages = {};
export const findLazyPackages = {
  name: 'find-lazy-packages',
  transform(code) {
    const found = code.replace(/\bloadPackage\('([^']+)'\)/g, (call, id) => {
      if (isInstalled(id)) return call;
      const name = `packages/${id.replace(/^@/, '').replaceAll('/', '-')}`;
      lazyPackages[name] = id;
      return `loadPackage('./${name}.cjs')`;
    });
    return found === code ? null : { code: found, map: null };
  },
};

/**
 * Replaces imports of Node's built-in modules with `process.getBuiltinModule`. An `import` reads every export, and
 * `http.WebSocket` alone loads a whole HTTP client, which costs a fifth of the CPU time that a test needs to import the
 * package.
 *
 * Timers remain imports. Fake timers patch the module object but not existing import bindings, so the broker keeps the
 * real ones.
 */
export const takeBuiltins = {
  name: 'take-builtins',
  renderChunk(code) {
    const taken = code.replace(
      /^import (?:\* as (\w+)|(\{[^}]*\})) from ["'](node:(?!timers)[\w/]+)["'];?$/gm,
      (_, whole, names, id) => {
        const wanted = whole ?? names.replaceAll(' as ', ': ');
        return `const ${wanted} = process.getBuiltinModule("${id}");`;
      },
    );
    const all = taken.replace(
      /\bimport\(["'](node:[\w/]+)["']\)/g,
      'process.getBuiltinModule("$1")',
    );
    return all === code ? null : { code: all, map: null };
  },
};

const DEFERRED_BUILTIN =
  /^let (\w+) = (require\("node:(?:crypto|fs\/promises|readline\/promises|tls)"\));$/gm;

/**
 * Makes a CommonJS chunk load these built-in modules at their first use. Each takes milliseconds, and only a few of the
 * modules in a large chunk use it.
 */
export const deferBuiltins = {
  name: 'defer-builtins',
  renderChunk(code) {
    let deferred = code;
    for (const [statement, name, load] of code.matchAll(DEFERRED_BUILTIN)) {
      const mention = new RegExp(`(?<![\\w$.])${name}(?![\\w$])(\\.?)`, 'g');
      // A chunk that uses the module object itself, and not only its properties, keeps loading it eagerly.
      if ([...code.matchAll(mention)].filter(([, dot]) => dot === '').length > 1) continue;
      deferred = deferred
        .replace(statement, `let ${name};`)
        .replace(mention, (text, dot) => (dot === '' ? text : `(${name} ??= ${load}).`));
    }
    return deferred === code ? null : { code: deferred, map: null };
  },
};

export const common = { cwd: root, platform: 'node', external: isInstalled, logLevel: 'warn' };
export const output = {
  dir: 'dist/bundle',
  // Smaller output parses faster. Functions keep their names for stack traces, and statements keep their own lines,
  // because Node prints the source line of an uncaught error. The output is ASCII, because one other character would
  // make V8 store the whole file with two bytes per character.
  comments: { jsdoc: false },
  minify: {
    compress: false,
    mangle: { toplevel: false, keepNames: true },
    codegen: { removeWhitespace: false, asciiOnly: true },
  },
};
export const commonJs = {
  format: 'cjs',
  entryFileNames: '[name].cjs',
  chunkFileNames: '[name]-[hash].cjs',
};

/**
 * The modules that start a broker: the `start` command with its option parsing and container support, and the library's
 * launcher.
 */
export const starters = [
  'cli/start/start',
  'cli/start/container',
  'cli/key-values',
  'cli/output',
  'start/launch-broker',
].map((it) => join(root, 'dist', `${it}.js`));

/**
 * Returns a rolldown chunk group for the modules that `find` selects. `find` runs once, when the module graph is
 * complete.
 */
export function moduleGroup(name, find) {
  let found;
  return {
    debugName: name,
    name(id, context) {
      found ??= find((it) => context.getModuleInfo(it)?.importedIds ?? []);
      return found.has(id) ? name : null;
    },
  };
}

/** Returns the modules and everything that they import statically, directly or indirectly. */
export function reachedFrom(modules, importsOf) {
  const reached = new Set(modules);
  for (const each of reached) {
    for (const imported of importsOf(each)) reached.add(imported);
  }
  return reached;
}

function readPackage(directory) {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
}
