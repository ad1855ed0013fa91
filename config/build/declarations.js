// Writes the type declarations that are reachable from each entry point into a folder that every `moduleResolution`
// mode can resolve. They are CommonJS declarations, with a `.d.mts` file that re-exports them for ES modules.
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { declarationsOf } from './compile.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const types = join(root, 'dist/types');
const copied = new Set();
/** Matches a line outside comments that still names a TypeScript file or has a default export. */
const UNPUBLISHABLE = /^(?!\s*\/?\*).*\.tsx?['"].*|^export (?:default|\{.*\bas default)\b.*/m;

write('package.json', '{ "type": "commonjs" }\n');
for (const entry of ['index', 'testing/index', 'testing/vitest/index', 'testing/vitest/setup']) {
  copy(entry);
  write(`${entry}.d.mts`, `export * from './${basename(entry)}.js';\n`);
}

for (const entry of ['streams/index', 'connect/index', 'testing/hosted/index']) {
  copy(entry);
  write(`${entry}.d.mts`, "export * from './index.js';\n");
}

/** The Jest entry points are CommonJS only. */
for (const entry of ['index', 'environment', 'setup']) copy(`testing/jest/${entry}`);
copy('testing/hosted/setup');

function copy(name) {
  if (copied.has(name)) return;
  copied.add(name);
  const text = declarationsOf(join(root, 'src', `${name}.ts`));
  const imported = /(?<=\bfrom ")(\.[^"]*)\.ts(?=")/g;
  // When a module has only a default export, the bundler assigns it to `module.exports`.
  const exported = text.replace(/^export default (?=\w+;$)/m, 'export = ');
  const rewritten = exported.replace(imported, '$1.js');
  const missed = UNPUBLISHABLE.exec(rewritten);
  if (missed !== null) throw new Error(`${name}.d.ts has an unknown form: ${missed[0]}`);
  write(`${name}.d.ts`, rewritten);
  for (const [, path] of text.matchAll(imported)) copy(join(dirname(name), path));
}

function write(name, text) {
  const path = join(types, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
