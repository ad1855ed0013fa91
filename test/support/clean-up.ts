/** A setup file that removes each test file's temporary directories. Its hook runs after the file's own hooks. */
import { afterAll } from 'vitest';
import { removeTemporaryDirectories } from './temporary-directory.js';

afterAll(removeTemporaryDirectories);
