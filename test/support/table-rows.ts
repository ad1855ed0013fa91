/** A setup file that shortens the tables of the files that short-tier.ts lists. */
import { afterAll, expect, it } from 'vitest';
import { shortenTables } from './short-tier.ts';

afterAll(shortenTables(it, expect.getState().testPath ?? ''));
