/**
 * Confines the tests, because a mutant may delete or signal the wrong thing. They can read the system and the checkout. Their
 * home, temporary directories, processes and network are their own, and end with the sandbox.
 */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../../support/run.js';

const SYSTEM = ['/usr', '/bin', '/sbin', '/lib', '/lib64', '/etc', '/sys'];
const HOME = '/home/tester';
/** A mutant may write in an endless loop. */
const TEMPORARY_BYTES_MAX = 2 ** 30;

/** Returns the options of Bubblewrap's `bwrap`. The instrumented build in `dist` takes the place of the checkout's. */
export function sandboxOptions(dist: string): string[] {
  const codeCache = join(dist, 'compiled');
  mkdirSync(codeCache, { recursive: true });
  return [
    ['--unshare-all', '--cap-drop', 'ALL', '--die-with-parent', '--new-session'],
    ['--proc', '/proc', '--dev', '/dev'],
    ['--size', String(TEMPORARY_BYTES_MAX), '--tmpfs', '/tmp', '--setenv', 'TMPDIR', '/tmp'],
    ['--dir', '/run', '--dir', '/var/tmp', '--dir', HOME, '--setenv', 'HOME', HOME],
    [...SYSTEM, dirname(process.execPath), root].flatMap((it) => ['--ro-bind-try', it, it]),
    ['--ro-bind', dist, join(root, 'dist'), '--bind', codeCache, join(root, 'dist/compiled')],
    ['--chdir', root],
  ].flat();
}
