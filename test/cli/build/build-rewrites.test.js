// The build steps that rewrite code must fail when their input has a form that they do not know (docs/internals/design.md).
// Each case bundles a small program twice: as it is, and with a change that a new version of a tool could bring.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { describe, expect, it } from 'vitest';
import { deferBuiltins, takeBuiltins } from '../../../config/build/builtins.js';
import { root } from '../../../config/build/bundle-parts.js';
import { cacheChunks } from '../../../config/build/cached-chunks.js';
import { constantExports } from '../../../config/build/constant-exports.js';
import { findLazyPackages } from '../../../config/build/lazy-packages.js';
import { redirectLoads } from '../../../config/release/launcher/chunks.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const SOURCES = {
  main: `import { digest } from 'shared';
    console.log(digest(), loadPackage('pino'), import('shared'), import('node:os'));`,
  shared: `import { hash } from 'node:crypto';
    export const digest = () => hash('sha1', import.meta.url);
    export const later = () => import('lazy');`,
  lazy: 'export const answer = Math.random();',
};

/** Returns the text of all output files. `change` is applied to the hook's input before the plugin sees it. */
async function bundle(plugin, format, hook = 'renderChunk', change = (code) => code) {
  const sources = {
    name: 'sources',
    resolveId: (id) => (id in SOURCES ? id : null),
    load: (id) => SOURCES[id],
    [hook]: (code) => change(code),
  };
  const { output } = await build({
    input: 'main',
    platform: 'node',
    logLevel: 'silent',
    write: false,
    plugins: [sources, plugin],
    output: {
      format,
      minify: false,
      codeSplitting: { groups: [{ name: 'library', test: /^shared$/ }] },
    },
  });
  return output.map((it) => it.code ?? it.source).join('\n');
}

it('a dynamic import of a built-in module remains a promise', async () => {
  const [load] = /[\w.(]*getBuiltinModule\("node:os"\)\)/.exec(await bundle(takeBuiltins, 'esm'));
  expect(load).toBe('Promise.resolve(process.getBuiltinModule("node:os"))');
});

describe.each([
  {
    plugin: findLazyPackages,
    format: 'esm',
    hook: 'transform',
    result: 'loadPackage("./packages/pino.cjs")',
    changes: [
      ["('pino')", '(`pino`)', 'one string literal'],
      ["('pino')", '(name)', 'one string literal'],
      [/^/, "import { loadPackage as load } from 'node:x';", 'one string literal'],
    ],
  },
  {
    plugin: takeBuiltins,
    format: 'esm',
    result: 'const { hash } = process.getBuiltinModule("node:crypto")',
    changes: [
      ['import { hash }', 'import{hash}', 'imports node:crypto in an unknown form'],
      ['"node:crypto"', '"crypto"', 'imports crypto in an unknown form'],
      ['import("node:os")', 'import(`node:os`)', 'imports node:os in an unknown form'],
    ],
  },
  {
    plugin: deferBuiltins(['library']),
    format: 'cjs',
    result: '(node_crypto ??= require("node:crypto")).hash',
    changes: [
      ['let node_crypto', 'var node_crypto', 'requires node:crypto in an unknown form'],
      ['node_crypto.hash', 'node_crypto["hash"]', 'only named imports of node:crypto'],
    ],
  },
  {
    plugin: constantExports,
    format: 'cjs',
    result: 'module.exports = { ',
    changes: [[/get: function ?\(\)/g, 'get()', 'has exports in an unknown form']],
  },
  {
    plugin: cacheChunks(['library']),
    format: 'esm',
    result: '__lazyImports["./lazy-',
    changes: [
      ['import { hash }', 'import{hash}', 'Cannot use import statement'],
      ['import.meta.url', 'import.meta.dirname', "Cannot use 'import.meta'"],
      ['import("./lazy', 'import( "./lazy', 'has a dynamic import in an unknown form'],
      ['export { ', 'export {', 'has exports in an unknown form'],
      [' } from "./library', '} from "./library', 'the chunk main imports ./library'],
      ['import("./library', 'import( "./library', 'the chunk main imports ./library'],
    ],
  },
])('the plugin $plugin.name', ({ plugin, format, hook, result, changes }) => {
  it('rewrites the form that it knows', async () => {
    expect(await bundle(plugin, format)).toContain(result);
  });

  it.each(changes)('fails the build if %s becomes %s', async (from, to, message) => {
    const changed = bundle(plugin, format, hook, (code) => code.replace(from, to));
    await expect(changed).rejects.toThrow(message);
  });
});

it('the build fails if a chunk that needs a code cache is missing', async () => {
  await expect(bundle(cacheChunks(['renamed']), 'esm')).rejects.toThrow('expected the chunks');
});

it("the snapshot's build redirects a chunk's loads, and fails on a form that it does not know", () => {
  const own = '(0, node_module.createRequire)(require("url").pathToFileURL(__filename).href)';
  const code = `const load = ${own}, os = process.getBuiltinModule("node:os");`;
  expect(redirectLoads('a.cjs', code)).toBe('const load = require, os = require("node:os");');
  for (const other of [own.replace('"url"', '"node:url"'), 'process?.getBuiltinModule("os")']) {
    expect(() => redirectLoads('a.cjs', other)).toThrow('a.cjs loads a module in an unknown form');
  }
});

it.each([
  [['--no-warnings'], '', 'does not expose the expected API in internal/test/binding'],
  [['--expose-internals'], 'delete process.moduleLoadList;', 'does not list its bindings'],
])("the snapshot's build fails if Node's internals differ: %s %s", (flags, change, message) => {
  const url = pathToFileURL(join(root, 'config/release/launcher/node-internals.js'));
  const args = [...flags, '-e', `${change} import(${JSON.stringify(url)})`];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stderr).toContain(message);
});

it.each(['export declare const a: import("./a.ts").A;', 'export default function a(): void;'])(
  'the build of the declarations fails on %s',
  (declaration) => {
    const clone = temporaryDirectory();
    const script = join(clone, 'config/build/declarations.mjs');
    mkdirSync(dirname(script), { recursive: true });
    copyFileSync(join(root, 'config/build/declarations.js'), script);
    const compiler = `exports.declarationsOf = () => ${JSON.stringify(declaration)};`;
    writeFileSync(join(clone, 'config/build/compile.js'), compiler);
    const { stderr } = spawnSync(process.execPath, [script], { encoding: 'utf8' });
    expect(stderr).toContain(`index.d.ts has an unknown form: ${declaration}`);
  },
);
