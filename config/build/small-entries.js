// Moves the code of each large CommonJS entry file into a file whose name has a hash of its content.
//
// Deno's code cache identifies a large script by its path and length alone. After an upgrade it would run the former
// release's code for an entry file of the same length, which then requires chunks that no longer exist.
import { hash } from 'node:crypto';
import { posix } from 'node:path';

/** V8 hashes the content of a string up to this length, and only the length of a longer one. */
const HASHED_LENGTH_MAX = 16_383;

/** @type {import('rolldown').Plugin} */
export const smallEntries = {
  name: 'small-entries',
  generateBundle(_, bundle) {
    for (const chunk of Object.values(bundle)) {
      if (chunk.type !== 'chunk' || !chunk.isEntry || !chunk.fileName.endsWith('.cjs')) continue;
      const source = chunk.code;
      if (source.length <= HASHED_LENGTH_MAX) continue;
      const fileName = chunk.fileName.replace(
        /\.cjs$/,
        `-${hash('sha256', source).slice(0, 8)}.cjs`,
      );
      this.emitFile({ type: 'asset', fileName, source });
      chunk.code = `'use strict';\nmodule.exports = require('./${posix.basename(fileName)}');\n`;
    }
  },
};
