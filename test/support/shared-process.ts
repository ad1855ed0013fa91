/**
 * Refuses module mocks in a process that test files share. A mock would miss the modules that are loaded already, and
 * would outlast its file.
 */
import { vi } from 'vitest';

for (const name of ['mock', 'doMock', 'resetModules'] as const) {
  vi[name] = (): never => {
    throw new Error(`vi.${name} needs a process of its own: rename the file to *.mocking.test.ts`);
  };
}
