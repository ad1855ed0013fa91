/** Tests which directory is removed after a hosted broker has started from it. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startFrom } from '../../../src/testing/hosted/hosted-snapshots.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it.each([true, false])(
  "a user's directory stays, and the copy of a snapshot goes after a startup that fails: %s",
  async (fails) => {
    const save = async (directory: string) => writeFileSync(join(directory, 'records'), '');
    const own = temporaryDirectory();
    await save(own);
    const read: string[] = [];
    for (const from of [own, { save }]) {
      await startFrom(from, async ([option]) => {
        await new Promise(setImmediate);
        read.push(...[join(option!.replace('--from=', ''), 'records')].filter(existsSync));
        if (fails) throw new Error('the port is taken');
      }).catch(() => {});
    }
    expect(read.map(existsSync)).toEqual([true, false]);
  },
);
