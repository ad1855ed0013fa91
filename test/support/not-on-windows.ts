/**
 * The tests that need something which Windows lacks by design, by reason. The config of `npm test` leaves them out on
 * Windows only. A test that assumes POSIX by accident is made portable instead, and Wine's limits do not belong here.
 */

/** A file under test/, followed by parts of the titles of its tests or groups. A file alone stands for all its tests. */
type Entry = [file: string, ...titles: string[]];

const BY_REASON: Record<string, Entry[]> = {
  'a Unix socket, without which `--testcontainers` is refused': [
    ['containers/testcontainers/forwarding.test.ts'],
    ['containers/testcontainers/hints.test.ts'],
    ['containers/testcontainers/password-login.test.ts'],
    ['containers/testcontainers/stacks.test.ts'],
    ['containers/testcontainers/stopped-container.test.ts'],
    ['containers/testcontainers/utilities.test.ts'],
    ['containers/testcontainers/without-daemon.test.ts'],
  ],
  'a signal that suspends a process, or that a process can handle': [
    ['cli/run/run.test.ts', 'with POSIX signals'],
    ['platform/process/foreground-command.test.ts', 'a signal to odradek'],
    [
      'cli/run/run-chaos-process.test.ts',
      'a descendant that ignores SIGTERM',
      'after a signal that the command has handled',
    ],
    ['cli/start/detached.test.ts', 'a suspended broker and a shared directory'],
    [
      'cli/start/start-cluster.test.ts',
      'starts it again on SIGUSR2',
      'when SIGUSR2 starts it again',
    ],
    ['cli/start/start-process.test.ts', 'keeps running when its terminal closes'],
  ],
  'a POSIX shell': [
    ['cli/help/examples-process.test.ts'],
    ['cli/install/npm-setups.test.ts', 'as npm install: ', "installs offline from npm's cache"],
    ['cli/records/sql-process.test.ts', 'the copy of a topic does not fit'],
  ],
  '`ps`, /proc or /dev/fd, which identify a process and its open files': [
    ['platform/files/directory-lock-macos.mocking.test.ts'],
    [
      'platform/files/directory-lock.mocking.test.ts',
      'a lock that another live thread holds',
      'is valid while that process runs',
    ],
    ['platform/process-table.test.ts', 'looks a process up on macOS'],
  ],
  'a limit on file descriptors, against which Odradek keeps spare ones': [
    [
      'broker/runtime/disk/descriptor-exhaustion.mocking.test.ts',
      'keeps descriptors for all I/O in flight',
      'writes checkpoints repeatedly when no descriptor is free',
      'opens any number of files by closing idle ones',
    ],
  ],
  "renaming the directory of an open file, without which a slow consumer's records are copied": [
    [
      'broker/runtime/memory/memory-budget.test.ts',
      'slow consumers take no more memory',
      'slow reads do not make a consumer wait for memory',
    ],
  ],
  "POSIX's permissions": [
    ['cli/project/temporary-files.test.ts', 'among other users'],
    ['broker/runtime/disk/linked-files.test.ts', 'is writable, and as private'],
  ],
  Snap: [['containers/docker/work-directory.test.ts', 'Docker from Snap']],
  'a FIFO': [['connect/connectors/file-stream.test.ts', 'tasks on named pipes without a peer']],
  "POSIX's resolution of symbolic links": [
    ['connect/worker/herder/file-access.test.ts', 'resolves a link before the .. that follows it'],
    ['platform/files/path-containment.test.ts'],
    ['containers/docker/hidden-data.test.ts', 'warns of a symbolic link, which could lead'],
  ],
  "reads into a socket's own buffer, which Odradek turns off on Windows": [
    [
      'broker/runtime/net/direct-receive.test.ts',
      'works with this Node version',
      'receiveDirectly detects the end',
    ],
  ],
};

export const ENTRIES: Entry[] = Object.values(BY_REASON).flat();
export const POSIX_FILES: string[] = ENTRIES.filter((it) => it.length === 1).map(
  ([file]) => `test/${file}`,
);

const titles = ENTRIES.flatMap((it) => it.slice(1)).map((it) => it.replace(/\W/g, '\\$&'));
/** Matches the full name of each test that has none of the listed titles. */
export const PORTABLE_TITLES: RegExp = new RegExp(`^(?!.*(${titles.join('|')}))`, 's');
