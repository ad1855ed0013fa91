/** A setup file that keeps one test's leftovers from the next. Its `afterAll` runs after the file's own hooks. */
import { afterAll, beforeEach } from 'vitest';
import { removeTemporaryDirectories } from './temporary-directory.js';

afterAll(removeTemporaryDirectories);
// A command that runs in this process reports a failure here.
beforeEach(() => {
  process.exitCode = undefined;
});
