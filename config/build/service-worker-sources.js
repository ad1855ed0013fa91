// The entry file of a service's thread or process when the broker runs from its sources, as in some tests. Vitest transforms only
// the modules of its own threads, and Node 20 cannot load TypeScript. So the worker's sources are bundled once per change.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

const root = fileURLToPath(new URL('../..', import.meta.url));
const cache = join(root, 'node_modules', '.cache', 'service-worker');
/** A bundle of outdated sources is deleted after this time, when no test run can still be using it. */
const KEPT_MS = 3600_000;

if (isMainThread && process.argv[2] !== undefined) {
  await bundle(process.argv[2]);
} else {
  const directory = join(cache, fingerprint());
  // The bundler runs in a process of its own: its native threads do not survive the termination of a worker.
  if (!existsSync(directory)) {
    execFileSync(process.execPath, [fileURLToPath(import.meta.url), directory]);
  }
  await import(pathToFileURL(join(directory, 'service-worker.mjs')).href);
}

function fingerprint() {
  const hash = createHash('sha256');
  for (const path of readdirSync(join(root, 'src'), { recursive: true })) {
    const { mtimeMs, size } = statSync(join(root, 'src', path));
    hash.update(`${path} ${mtimeMs} ${size}\n`);
  }
  return hash.digest('hex').slice(0, 16);
}

async function bundle(directory) {
  const { build } = await import('rolldown');
  mkdirSync(cache, { recursive: true });
  for (const name of readdirSync(cache)) {
    const modifiedMs = statSync(join(cache, name), { throwIfNoEntry: false })?.mtimeMs;
    if (modifiedMs < Date.now() - KEPT_MS)
      rmSync(join(cache, name), { recursive: true, force: true });
  }
  const dir = mkdtempSync(join(cache, 'building-'));
  await build({
    cwd: root,
    platform: 'node',
    logLevel: 'silent',
    input: 'src/service-worker.ts',
    external: /^[\w@][\w@/.-]*(?<!\.ts)$/,
    output: { dir, entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' },
  });
  try {
    renameSync(dir, directory);
  } catch (error) {
    // Another test process may have finished the same bundle first.
    rmSync(dir, { recursive: true });
    if (!existsSync(directory)) throw error;
  }
}
