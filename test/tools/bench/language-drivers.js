// Builds the programs in `hosts`, which use the test libraries of Python, Java and Go from their sources.
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root, run, temporaryDirectory } from '../../support/run.js';

const DRIVERS = join(import.meta.dirname, 'hosts');

export const DRIVER_ENV = {
  ODRADEK_EXECUTABLE: join(root, 'bin', 'odradek.js'),
  PYTHONPATH: join(root, 'src/sdk/python'),
  PYTHONDONTWRITEBYTECODE: '1',
  // Node parses these certificates at startup. The other benchmarks also run without them.
  NODE_EXTRA_CA_CERTS: undefined,
};

/** Resolves to the command of a program, whose `name` is that of its Java class. */
export async function buildDriver(language, name) {
  if (language === 'Python') return ['python3', join(DRIVERS, `${name.toLowerCase()}.py`)];
  const out = temporaryDirectory('hosts');
  if (language === 'Go') {
    await run('go', ['build', '-o', join(out, 'go'), `./${name.toLowerCase()}`], { cwd: DRIVERS });
    return [join(out, 'go')];
  }
  const cwd = join(root, 'src/sdk/java');
  const jars = join(out, 'jars');
  await run('mvn', ['-B', '-q', 'dependency:build-classpath', `-Dmdep.outputFile=${jars}`], {
    cwd,
  });
  const classPath = ['-cp', `${out}${delimiter}${readFileSync(jars, 'utf8')}`];
  const sources = ['-sourcepath', 'src/main/java', join(DRIVERS, `${name}.java`)];
  await run('javac', ['-proc:none', ...classPath, '-d', out, ...sources], { cwd });
  return ['java', ...classPath, name];
}
