// Lets one process at a time install or build in this clone. `npm start` and `npm test` may run in two terminals, and each test
// worker builds an outdated program. The broker's own lock is TypeScript, which cannot load before the installation.
//
// A lock lasts as long as the process whose ID it has. So it does not cover the child of a process that was killed alone, nor a
// clone that a container shares with its host. A plain `npm ci` takes the lock only for its build.
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const PREFIX = '.lock-';
/** Passes the holder's process ID on, because an installation runs the build as a descendant. */
const HOLDER_VARIABLE = 'CLONE_LOCK_HOLDER';
const RETRY_MS = 200;
/** Waiting for an older lock could be endless, because the system may have given its process ID to another program. */
const LOCK_MINUTES_MAX = 10;

/**
 * Runs `work` under the lock. Each process creates a lock file of its own, and withdraws it if it then sees another. With one
 * shared file, two processes could both replace the file of a holder that was killed.
 * @param {() => void | Promise<void>} work
 * @returns {Promise<void>}
 */
export async function exclusively(work) {
  const holder = process.env[HOLDER_VARIABLE];
  if (holder !== undefined && existsSync(join(root, PREFIX + holder))) return work();
  const own = join(root, `${PREFIX}${process.pid}`);
  const release = () => rmSync(own, { force: true });
  // A step that fails ends the process at once.
  process.once('exit', release);
  for (let attempt = 0; ; attempt++) {
    writeFileSync(own, '');
    const other = findOtherLock();
    if (other === undefined) break;
    release();
    const advice = `if none is running, delete ${other.path}`;
    if (other.minutes > LOCK_MINUTES_MAX) {
      console.error(
        `odradek: another installation or build began over ${LOCK_MINUTES_MAX} minutes ago; ${advice}`,
      );
      process.exit(1);
    }
    if (attempt === 0)
      console.error(`odradek: waiting for another installation or build; ${advice}`);
    // The random delay separates processes that started together.
    await sleep(RETRY_MS * (0.5 + Math.random()));
  }
  process.env[HOLDER_VARIABLE] = String(process.pid);
  await work();
  delete process.env[HOLDER_VARIABLE];
  process.off('exit', release);
  release();
}

/**
 * Returns the lock file of another process and its age. Deletes the files of processes that have ended.
 * @returns {{ path: string, minutes: number } | undefined}
 */
function findOtherLock() {
  for (const name of readdirSync(root).filter((it) => /^\.lock-[1-9]\d*$/.test(it))) {
    const processId = Number(name.slice(PREFIX.length));
    const path = join(root, name);
    const stat = statSync(path, { throwIfNoEntry: false });
    // The file may be gone because its process has just withdrawn it.
    if (processId === process.pid || stat === undefined) continue;
    if (isRunning(processId)) return { path, minutes: (Date.now() - stat.mtimeMs) / 60_000 };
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
