// Bundles the compiled modules in dist/ into the few files that are published: loading three hundred modules one by one
// takes longer than the broker's own startup. Code that only some commands need stays in separate chunks, which are
// loaded lazily.
//
// Packages are bundled too, so that users install few other packages and get the tested versions. Only the packages
// with native binaries, the `dependencies`, are installed separately.
import { copyFileSync, cpSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import { BILL_FILE, billOfMaterials, npmComponent } from './bill-of-materials.js';
import { deferBuiltins, takeBuiltins } from './builtins.js';
import {
  common,
  commonJs,
  moduleGroup,
  output,
  reachedFrom,
  root,
  starters,
} from './bundle-parts.js';
import { cacheChunks } from './cached-chunks.js';
import { constantExports } from './constant-exports.js';
import { findLazyPackages, lazyPackages } from './lazy-packages.js';
import { licenseEntry } from './license-entry.js';
import { smallEntries } from './small-entries.js';

/**
 * The CLI's modules, from which the chunk groups are derived. By default the bundler emits a chunk for each set of
 * commands that share code, and opening sixty files takes longer than running them. With these groups, broker startup
 * loads no code that only other commands need, and `--version` loads almost nothing. All broker code is in one chunk,
 * because every reference to another CommonJS chunk is a property lookup.
 *
 * `cli/start`, `cli/host`, `cli/run` and `cli/compose` are left out: they use the client, but client commands
 * must not load the testing API or the embedded services.
 */
const commands = readdirSync(join(root, 'dist/cli'), { recursive: true })
  .filter((it) => it.endsWith('.js') && !/^(?:start|host|run|compose)\b/.test(dirname(it)))
  .map((it) => join(root, 'dist/cli', it));
const main = join(root, 'dist/cli/main.js');
const clientModule = join(root, 'dist/client/client.js');
const fromMain = (importsOf) => new Set([...reachedFrom([main], importsOf)].slice(1));
const fromStarters = (importsOf) => reachedFrom(starters, importsOf);
const fromTalking = (importsOf) =>
  reachedFrom(
    commands.filter((it) => reachedFrom([it], importsOf).has(clientModule)),
    importsOf,
  );
/** A module goes into the first group that contains it. */
const codeSplitting = {
  groups: [
    moduleGroup('main-parts', fromMain),
    moduleGroup('broker', fromStarters),
    moduleGroup('client', fromTalking),
  ].map((group, at, all) => ({ ...group, priority: all.length - at })),
};

/** The library's entry points, by the name of their output file. */
const entries = {
  index: 'dist/index.js',
  testing: 'dist/testing/index.js',
  vitest: 'dist/testing/vitest/index.js',
  'vitest-setup': 'dist/testing/vitest/setup.js',
};

const modules = { format: 'esm', entryFileNames: '[name].js', chunkFileNames: '[name]-[hash].js' };
/**
 * The code that `odradek` imports is one chunk, and what `odradek/testing` adds is another. Every test file loads them
 * again, so they have a code cache.
 */
const libraryGroups = Object.entries({
  library: entries.index,
  'test-library': entries.testing,
}).map(([name, entry], at) => ({
  ...moduleGroup(name, (importsOf) => reachedFrom(importsOf(join(root, entry)), importsOf)),
  priority: 2 - at,
}));
const own = await build({
  ...common,
  input: entries,
  plugins: [findLazyPackages, takeBuiltins, cacheChunks(libraryGroups.map((it) => it.debugName))],
  output: { ...output, ...modules, codeSplitting: { groups: libraryGroups } },
});
// The CommonJS build. The CLI needs it because V8's code cache works only for scripts (bin/compiled.cjs). Jest needs it
// because its `require`, unlike Node's, cannot load the ES modules above. The Jest entry points exist only in this
// build.
const scripts = await build({
  ...common,
  // `codeSplitting` deliberately puts some lazily imported modules into the chunk of their importer.
  checks: { ineffectiveDynamicImport: false },
  input: {
    main: 'dist/cli/main.js',
    ...entries,
    jest: 'dist/testing/jest/index.js',
    'jest-environment': 'dist/testing/jest/environment.js',
    'jest-setup': 'dist/testing/jest/setup.js',
    'hosted-setup': 'dist/testing/hosted/setup.js',
  },
  plugins: [
    findLazyPackages,
    takeBuiltins,
    deferBuiltins(['main-parts', 'broker']),
    constantExports,
  ],
  output: { ...output, ...commonJs, codeSplitting },
});
// The worker threads of the services. A build of their own keeps them from splitting the chunks that a broker loads.
// `odradek/connect` is part of it, because a plug-in and the Connect worker must share classes such as `Struct`.
const services = await build({
  ...common,
  checks: { ineffectiveDynamicImport: false },
  input: { 'service-worker': 'dist/service-worker.js', connect: 'dist/connect/index.js' },
  plugins: [findLazyPackages, takeBuiltins],
  output: { ...output, ...modules, chunkFileNames: 'service-[name]-[hash].js' },
});
// Tests load the modules in dist/. Their services run the bundle too, which a new thread loads in less than half the time.
writeFileSync(join(root, 'dist/service-worker.js'), "import './bundle/service-worker.js';\n");
// The thread that decompresses produced batches loads only this file.
await build({
  ...common,
  input: { 'summary-worker': 'dist/broker/runtime/summaries/summary-worker.js' },
  plugins: [findLazyPackages, takeBuiltins],
  output: { ...output, ...modules },
});
// `odradek/streams` has bundles of its own, so that it shares no chunk with the broker and neither loads the other.
const libraries = [];
for (const [format, ending] of [
  [modules, 'js'],
  [commonJs, 'cjs'],
]) {
  const streams = await build({
    ...common,
    input: { streams: 'dist/streams/index.js' },
    plugins: [findLazyPackages, takeBuiltins, smallEntries],
    output: { ...output, ...format, chunkFileNames: `streams-[name]-[hash].${ending}` },
  });
  libraries.push(streams);
  // Every test file loads `odradek/hosted`, so it is one small file that takes single functions from larger modules.
  await build({
    ...common,
    input: { hosted: 'dist/testing/hosted/index.js' },
    treeshake: { moduleSideEffects: false },
    plugins: [takeBuiltins, smallEntries],
    output: { ...output, ...format, codeSplitting: false },
  });
}
// Jest cannot load the ES module of `odradek/connect`, so a plug-in's unit tests get a CommonJS copy.
await build({
  ...common,
  input: { connect: 'dist/connect/index.js' },
  plugins: [findLazyPackages, takeBuiltins, smallEntries],
  output: { ...output, ...commonJs },
});
const others = await build({
  ...common,
  input: lazyPackages,
  plugins: [smallEntries],
  // npm's HTTP client works without this optional package of character sets, which is a third of its size.
  external: (id) => id === 'iconv-lite' || common.external(id),
  output: { ...output, ...commonJs, chunkFileNames: 'packages/[name]-[hash].cjs' },
});
const page = await build({
  cwd: root,
  platform: 'browser',
  logLevel: 'warn',
  tsconfig: 'config/build/tsconfig.page.json',
  input: { console: 'src/console/page/main.tsx' },
  output: { dir: 'dist/bundle/console', format: 'esm', entryFileNames: '[name].js', minify: true },
});
for (const name of ['index.html', 'console.css']) {
  copyFileSync(join(root, 'src/console/page', name), join(root, 'dist/bundle/console', name));
}
// A worker compiles the host for Java plug-ins when it first needs it.
cpSync(join(root, 'src/connect/java/host'), join(root, 'dist/bundle/java-host'), {
  recursive: true,
});
const bundled = packagesOf(
  [own, scripts, services, ...libraries, others, page].flatMap((it) => it.output),
);
writeFileSync(
  join(root, 'dist/bundle/LICENSES.txt'),
  bundled.map(licenseEntry).join(`\n${'-'.repeat(80)}\n\n`),
);
writeFileSync(
  join(root, 'dist/bundle', BILL_FILE),
  billOfMaterials('odradek', bundled.map(npmComponent)),
);

/** Returns the folders of the packages in these chunks, whose licences must be distributed with the bundle. */
function packagesOf(chunks) {
  const directories = new Set();
  for (const id of chunks.flatMap(({ moduleIds }) => moduleIds ?? [])) {
    const found = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id);
    if (found !== null) directories.add(found[0]);
  }
  return [...directories].sort();
}
