/** Compiles the sources with their mutants into a temporary `dist`, with the bundle that child processes and threads run. */
import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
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
  const header = `import { switches as $mutants } from ${JSON.stringify(join(import.meta.dirname, 'switches.js'))};`;
  const copy = temporaryDirectory('mutants');
  // The bundler's scripts work in the package in which they really are, so a link would not do.
  for (const name of ['package.json', 'tsconfig.json', 'config'])
    cpSync(join(root, name), join(copy, name), { recursive: true });
  for (const name of ['node_modules', 'src']) symlinkSync(join(root, name), join(copy, name));
  compileSources(copy, (name) => texts[`src/${name}`] && header + texts[`src/${name}`]);
  execFileSync(process.execPath, ['config/build/bundle.js'], { cwd: copy });
  return { directory: join(copy, 'dist'), sources: Object.keys(texts), judgedCount: judged.length };
}
