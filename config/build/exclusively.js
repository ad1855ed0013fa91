// Lets one process at a time install or build in this clone. `npm start` and `npm test` may run in two terminals, and each test
// worker builds an outdated program. The broker's own lock is TypeScript, which cannot load before the installation.
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const RETRY_MS = 200;
/** An older lock file is taken as left behind, because the system may have given its process ID to another program. */
const LOCK_AGE_MAX_MS = 10 * 60_000;

/**
 * Runs `work` while no other process runs `task`. Each process creates a lock file of its own, and withdraws it if it then sees
 * another. With one shared file, two processes could both replace the file of a holder that was killed.
 * @param {'installation' | 'build'} task
 * @param {() => void | Promise<void>} work
 * @returns {Promise<void>}
 */
export async function exclusively(task, work) {
  const prefix = `.lock-${task}-`;
  const own = join(root, `${prefix}${process.pid}`);
  const release = () => rmSync(own, { force: true });
  process.once('exit', release);
  for (let attempt = 0; ; attempt++) {
    writeFileSync(own, '');
    const other = findOtherLock(prefix);
    if (other === undefined) break;
    release();
    if (attempt === 0)
      console.error(`odradek: waiting for another ${task}; if none is running, delete ${other}`);
    // The random delay separates processes that started together.
    await sleep(RETRY_MS * (0.5 + Math.random()));
  }
  try {
    await work();
  } finally {
    release();
  }
}

/**
 * Returns the path of another process's lock file, and deletes the files that were left behind.
 * @param {string} prefix
 * @returns {string | undefined}
 */
function findOtherLock(prefix) {
  for (const name of readdirSync(root).filter((it) => it.startsWith(prefix))) {
    const processId = Number(name.slice(prefix.length));
    const path = join(root, name);
    const stat = statSync(path, { throwIfNoEntry: false });
    // The file may be gone because its process has just withdrawn it.
    if (processId === process.pid || stat === undefined) continue;
    if (isRunning(processId) && Date.now() - stat.mtimeMs < LOCK_AGE_MAX_MS) return path;
    rmSync(path, { force: true });
  }
  return undefined;
}

/** @type {(processId: number) => boolean} */
function isRunning(processId) {
  try {
    return process.kill(processId, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}
