/**
 * Runs before each test file in a process that files share. It clears the exit code that an earlier file's command has set,
 * turns on the reuse of service threads, and refuses module mocks: a mock would miss the modules that are loaded already, and
 * would outlast its file.
 */
import { vi } from 'vitest';
import { shareServiceThreads } from './service-threads.ts';

process.exitCode = undefined;
shareServiceThreads();

for (const name of ['mock', 'doMock', 'resetModules'] as const) {
  vi[name] = (): never => {
    throw new Error(`vi.${name} needs a process of its own: rename the file to *.mocking.test.ts`);
  };
}
