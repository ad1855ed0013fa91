// The main script of a single executable with a V8 startup snapshot. It runs during the build, and the executable starts
// from the heap that it leaves behind.
//
// The bundle's chunks are loaded twice from the same compiled scripts. The first copy runs a broker, so that V8 compiles
// its functions, and is then discarded with all of its state. The second copy has the same bytecode, but has run only
// its top-level code, which reads nothing from the process or the machine (test/cli/build/top-level-code.test.ts).
import { subscribe } from 'node:diagnostics_channel';
import { join } from 'node:path';
import { Chunks, compileChunk } from './chunks.js';
import { finishSnapshot } from './node-internals.js';
import { UnpackedPackage } from './unpack.js';
import { warmUp } from './warm-up.js';

const MAIN = 'main.cjs';

void prepare();

async function prepare() {
  // Node holds a channel without subscribers weakly, and V8 aborts a snapshot while the clean-up of one is pending.
  subscribe('odradek:startup:compiled', () => {});
  /** @type {Map<string, import('node:vm').Script>} */
  const scriptByName = new Map();
  /** @param {string} name */
  const compile = (name) => {
    const script = scriptByName.get(name) ?? compileChunk(name);
    scriptByName.set(name, script);
    return script.runInThisContext();
  };
  await warmUp(compile);
  const chunks = new Chunks({ compile });
  for (const name of scriptByName.keys()) if (name !== MAIN) chunks.load(name);
  const main = compile(MAIN);
  // Node cannot serialize a `Script`. The functions keep their bytecode without it.
  scriptByName.clear();
  finishSnapshot(() => launch(chunks, main));
}

/**
 * Runs in each process of the executable. A broker starts without reading any file of the package.
 * @param {Chunks} chunks
 * @param {import('./chunks.js').ChunkFunction} main
 */
function launch(chunks, main) {
  const unpacked = new UnpackedPackage();
  const script = unpacked.takeScript();
  const requireFile = () =>
    process.getBuiltinModule('node:module').createRequire(unpacked.path(`dist/bundle/${MAIN}`));
  if (script !== unpacked.command) {
    requireFile()(script);
    return;
  }
  const isStart = process.argv[2] === 'start' || process.argv[2] === 'host';
  chunks.attach(() => {
    const require = requireFile();
    const dist = unpacked.path('dist');
    const { openBundle } = require(unpacked.path('bin/compiled.cjs'));
    const scripts = openBundle(dist, isStart, chunks.moduleByName);
    return { directory: join(dist, 'bundle'), require, scripts };
  });
  chunks.run(MAIN, main);
}
