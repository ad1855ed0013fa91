// Renames the `prepare` script while the package is packed. `prepare` builds a clone or a Git dependency. The packed
// package is already built, and npm would ask each user for permission to run the script.
//
//   node config/build/packed-scripts.js          before: npm's `prepack`
//   node config/build/packed-scripts.js --undo   after:  npm's `postpack`, or the next build if packing was interrupted
import { readFileSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const path = fileURLToPath(new URL('../../package.json', import.meta.url));
const names = ['"prepare":', '"prepare-clone":'];
const [from, to] = process.argv[2] === '--undo' ? names.toReversed() : names;

const { atimeMs, mtimeMs } = statSync(path);
// Other processes may read the file meanwhile, so it is replaced in one step. It keeps its mtime, so that the build does
// not look out of date.
const next = `${path}.next`;
writeFileSync(next, readFileSync(path, 'utf8').replace(from, to));
utimesSync(next, atimeMs / 1000, mtimeMs / 1000);
renameSync(next, path);
