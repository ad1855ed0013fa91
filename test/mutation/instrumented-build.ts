/** Compiles the sources with their mutants into a temporary package, from which worker threads can load them too. */
import { copyFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { compileSources } from '../../config/build/compile.js';
import { root, temporaryDirectory } from '../support/run.js';
import { instrument, type Mutant } from './mutants.ts';

/** `sources` are the paths of the mutated files, relative to the project's root. */
export type InstrumentedBuild = { readonly directory: string; readonly sources: readonly string[] };

export function buildInstrumented(mutants: readonly Mutant[]): InstrumentedBuild {
  const texts = instrument(mutants);
  const header = `import { switches as $mutants } from "${new URL('switches.js', import.meta.url)}";`;
  const copy = realpathSync(temporaryDirectory('mutants'));
  copyFileSync(join(root, 'package.json'), join(copy, 'package.json'));
  for (const name of ['bin', 'config', 'node_modules', 'src'])
    symlinkSync(join(root, name), join(copy, name));
  compileSources(copy, (name) => texts[`src/${name}`] && header + texts[`src/${name}`]);
  symlinkSync(join(root, 'dist/bundle'), join(copy, 'dist/bundle'));
  return { directory: join(copy, 'dist'), sources: Object.keys(texts) };
}
