// The executable's startup snapshot contains the result of the top-level code of the CLI's chunks
// (config/release/launcher/snapshot.js). Whatever that code reads would keep the value that it had on the build machine.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { beforeAll, expect, it } from 'vitest';
import { SAFE_BUILTINS } from '../../../config/release/launcher/safe-builtins.ts';
import { buildProgram } from '../program-process.ts';

const bundle = join(import.meta.dirname, '../../../dist/bundle');
/** The chunks that `odradek start` loads, which in turn require the others of the snapshot. */
const ROOTS = /^(broker|main-parts)-[\w-]{8}\.cjs$/;
/** Properties that are equal in all processes of one executable. */
const CONSTANTS = ['process.platform', 'process.arch', 'process.versions'];
/** The modules that the snapshot's build replaces. */
const REPLACED_BUILTINS = ['net', 'timers'];
/** Calls that depend only on their arguments. The snapshot's loader replaces the path that `createRequire` receives. */
const PURE_CALLS =
  /^(Math\.(?!random)|Date\.UTC|node:(path|util|buffer|events)\.|url\.pathToFileURL|node:module\.createRequire|node:diagnostics_channel\.channel)/;

/**
 * Runs the chunks, and returns the calls that they made to Node, the properties of `process` that they read, and the
 * modules that they loaded although a snapshot cannot contain them.
 */
function observe(names: readonly string[], read: (name: string) => string): string[] {
  const uses = new Set<string>();
  const spy = (value: unknown, path: string): unknown => {
    if (Object(value) !== value) return value;
    const target = value as (() => unknown) & Record<PropertyKey, unknown>;
    return new Proxy(typeof target === 'function' ? class {}.bind(null) : {}, {
      get(_, key) {
        if (path === 'process') uses.add(`process.${String(key)}`);
        return key === 'prototype' ? target.prototype : spy(target[key], `${path}.${String(key)}`);
      },
      construct(_, args) {
        if (path !== 'Date' || args.length !== 1) uses.add(path);
        return Reflect.construct(target, args);
      },
      apply(_, self, args) {
        uses.add(path);
        return PURE_CALLS.test(path) ? Reflect.apply(target, self, args) : undefined;
      },
    });
  };
  const globals = {
    process: spy(process, 'process'),
    Math: spy(Math, 'Math'),
    performance: spy(performance, 'performance'),
    Date: spy(Date, 'Date'),
  };
  const moduleByName = new Map<string, { exports: object }>();
  const load = (id: string): unknown => {
    if (!id.startsWith('./')) {
      const name = id.replace('node:', '');
      if (!SAFE_BUILTINS.has(name) && !REPLACED_BUILTINS.includes(name)) uses.add(id);
      return spy(process.getBuiltinModule(id), id);
    }
    if (!moduleByName.has(id)) {
      const module = { exports: {} };
      moduleByName.set(id, module);
      const scope = {
        ...globals,
        module,
        exports: module.exports,
        require: load,
        __filename: bundle,
      };
      compileFunction(read(id), Object.keys(scope))(...Object.values(scope));
    }
    return moduleByName.get(id)!.exports;
  };
  for (const name of names) load(`./${name}`);
  return [...uses].filter((use) => !CONSTANTS.includes(use) && !PURE_CALLS.test(use));
}

beforeAll(buildProgram, 600_000);

it("the top-level code of a broker's chunks reads nothing from its process or machine", () => {
  const names = readdirSync(bundle).filter((name) => ROOTS.test(name));
  expect(names.length).toBeGreaterThanOrEqual(2);
  expect(observe(names, (name) => readFileSync(join(bundle, name), 'utf8'))).toEqual([]);
});

it.each([
  ['process.env.HOME', 'process.env'],
  ['require("node:crypto")', 'node:crypto'],
  ['Date.now()', 'Date.now'],
  ['new Date()', 'Date'],
  ['Math.random()', 'Math.random'],
  ['require("node:os").hostname()', 'node:os.hostname'],
  ['require("node:perf_hooks").performance.now()', 'node:perf_hooks.performance.now'],
])('the check of top-level code finds %s', (code, use) => {
  expect(observe(['chunk.cjs'], () => code)).toEqual([use]);
});
