/**
 * Runs before each test file in a process that files share. It clears the exit code and the project's brokers that an earlier
 * file's command has left, turns on the reuse of service threads, and refuses module mocks: a mock would miss the modules that
 * are loaded already, and would outlast its file.
 */
import { vi } from 'vitest';
import { surveyProject } from '../../src/cli/default-broker.ts';
import { shareServiceThreads } from './service-threads.ts';

process.exitCode = undefined;
const cwd = vi.spyOn(process, 'cwd').mockReturnValue('/no-project');
surveyProject();
cwd.mockRestore();
shareServiceThreads();

for (const name of ['mock', 'doMock', 'resetModules'] as const) {
  vi[name] = (): never => {
    throw new Error(`vi.${name} needs a process of its own: rename the file to *.mocking.test.ts`);
  };
}
