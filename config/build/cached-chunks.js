// Makes the large chunks of the library's ES build cacheable. Node 20 has no code cache for ES modules, and the cache of
// later versions covers no function that runs after loading. So each of these chunks becomes three files:
//
// - NAME.js keeps the chunk's imports and exports, so the other chunks are unaffected.
// - body-NAME.js has the chunk's code as one function, which takes the imports and returns the exports.
// - cached-NAME.js compiles that function with a V8 code cache (bin/compiled.cjs).
//
// `imports` in package.json selects one of the last two. Only runtimes set the `node-addons` condition, so a bundler
// finds the body through an ordinary import.

const IMPORT = /^import (?:(.+) from )?"[^"]+";\n/gm;
const EXPORT = /^export \{ (.+) \};\n?/m;
const DYNAMIC_IMPORT = /\bimport\(("[^"]+")\)/g;
/** The exports of a body are copied once, so a variable that is assigned later would keep its first value. */
const LIVE_BINDING = /^export let /m;

/** Returns the local names of `a, { b as c, d }` or `* as e`. */
function localNames(clause = '') {
  return clause
    .split(/[{},]/)
    .map((it) => it.trim().split(' ').at(-1))
    .filter(Boolean);
}

function splitChunk({ fileName, code }) {
  const imports = [...code.matchAll(IMPORT)];
  const imported = imports.flatMap(([, clause]) => localNames(clause));
  const [exportStatement, exportList] = EXPORT.exec(code);
  const exported = exportList.split(', ').map((it) => it.split(' ')[0]);
  const own = [...new Set(exported)].filter((it) => !imported.includes(it)).join(', ');
  const lazy = new Set([...code.matchAll(DYNAMIC_IMPORT)].map(([, id]) => id));
  const statements = code
    .replace(IMPORT, '')
    .replace(EXPORT, '')
    .replace(DYNAMIC_IMPORT, '__lazyImports[$1]()')
    .replaceAll('import.meta.url', '__moduleUrl');
  const parameters = ['__moduleUrl', '__lazyImports', ...imported].join(', ');
  const lazyImports = `{ ${[...lazy].map((id) => `${id}: () => import(${id})`).join(', ')} }`;
  return {
    facade: [
      ...imports.map(([statement]) => statement),
      `import __body from "#body/${fileName}";\n`,
      `const [${own}] = __body(${['import.meta.url', lazyImports, ...imported].join(', ')});\n`,
      exportStatement,
    ].join(''),
    body: `export default (function (${parameters}) { "use strict";\n${statements}\nreturn [${own}];\n});\n`,
    cached: [
      'const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);\n',
      `const filename = require.resolve("./body-${fileName}");\n`,
      'export default require("../../bin/compiled.cjs").loadChunkBody(filename, globalThis);\n',
    ].join(''),
  };
}

/** Returns a rolldown plugin that splits the chunks with these names. */
export function cacheChunks(names) {
  return {
    name: 'cache-chunks',
    generateBundle(_, bundle) {
      for (const chunk of Object.values(bundle).filter(({ name }) => names.includes(name))) {
        const live = chunk.moduleIds.find((id) => LIVE_BINDING.test(this.getModuleInfo(id)?.code));
        if (live !== undefined) this.error(`${live} exports a variable, which must be a constant`);
        const { facade, body, cached } = splitChunk(chunk);
        chunk.code = facade;
        this.emitFile({ type: 'asset', fileName: `body-${chunk.fileName}`, source: body });
        this.emitFile({ type: 'asset', fileName: `cached-${chunk.fileName}`, source: cached });
      }
    },
  };
}
