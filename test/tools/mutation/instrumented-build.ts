/** Compiles the sources with their mutants into a temporary package, from which worker threads can load them too. */
import { copyFileSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { compileSources } from '../../../config/build/compile.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { instrument, type Mutant } from './mutants.ts';

export type InstrumentedBuild = {
  readonly directory: string;
  /** The paths of the mutated files, relative to the project's root. */
  readonly sources: readonly string[];
  /** The mutants after these are never switched on: the run only finds out whether any test depends on them. */
  readonly judgedCount: number;
};

export function buildInstrumented(
  judged: readonly Mutant[],
  observed: readonly Mutant[] = [],
): InstrumentedBuild {
  const texts = instrument([...judged, ...observed]);
  const header = `import { switches as $mutants } from "${new URL('switches.js', import.meta.url)}";`;
  const copy = realpathSync(temporaryDirectory('mutants'));
  copyFileSync(join(root, 'package.json'), join(copy, 'package.json'));
  for (const name of ['bin', 'config', 'docker', 'node_modules', 'src'])
    symlinkSync(join(root, name), join(copy, name));
  compileSources(copy, (name) => texts[`src/${name}`] && header + texts[`src/${name}`]);
  symlinkSync(join(root, 'dist/bundle'), join(copy, 'dist/bundle'));
  return { directory: join(copy, 'dist'), sources: Object.keys(texts), judgedCount: judged.length };
}
