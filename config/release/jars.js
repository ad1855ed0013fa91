// Builds the jars of src/sdk/java. Maven compiles the library once. The jar of a platform is that library together with
// Node and the npm package, so that a project needs one dependency. The Spring jar is separate, because its presence on
// the class path is what switches `@EmbeddedKafka` to Odradek.
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { below, indexOf, readTree, root, run, version, writeZip } from './files.js';

/** @import { Entry } from './files.js' */
/** @import { Runtime } from './runtime.js' */

const NAME = `odradek-junit-${version}`;
const SPRING_JAR = `odradek-spring-${version}.jar`;

/**
 * Writes the library's jar, its sources jar and the Spring jar to `out`. Resolves to their names and to the content of the
 * library.
 * @param {string} out
 * @param {string} work
 */
export async function buildLibrary(out, work) {
  // Maven runs in a copy, because new files in src/ would make the TypeScript build look out of date.
  const project = join(work, 'java');
  cpSync(join(root, 'src/sdk/java'), project, {
    recursive: true,
    filter: (it) => !it.endsWith('/target'),
  });
  const pom = readFileSync(join(project, 'pom.xml'), 'utf8');
  writeFileSync(join(project, 'pom.xml'), pom.replace('0-SNAPSHOT', version));
  copyFileSync(join(root, 'LICENSE'), join(project, 'src/main/resources/META-INF/LICENSE'));
  await run('mvn', ['--batch-mode', '--quiet', 'package'], project);
  const jar = join(project, 'target', `${NAME}.jar`);
  copyFileSync(jar, join(out, `${NAME}.jar`));
  await writeZip(join(out, `${NAME}-sources.jar`), readTree(join(project, 'src/main/java')));
  await writeJar(join(out, SPRING_JAR), [
    ...readTree(join(project, 'src/spring')),
    { path: 'META-INF/LICENSE', content: readFileSync(join(root, 'LICENSE')) },
    ...below('odradek/spring', readTree(join(project, 'target/classes/odradek/spring'))),
  ]);
  const classes = join(work, 'classes');
  mkdirSync(classes);
  await run('jar', ['xf', jar], classes);
  return { files: [`${NAME}.jar`, `${NAME}-sources.jar`, SPRING_JAR], entries: readTree(classes) };
}

/**
 * Resolves to the name of the file that it has written to `out`.
 * @param {Runtime} runtime
 * @param {readonly Entry[]} library
 * @param {string} out
 */
export async function buildPlatformJar({ platform, node, app, licenses }, library, out) {
  const runtime = [node, ...app, licenses];
  const entries = [
    ...library,
    ...below(`odradek/runtime/${platform.name}`, [indexOf(runtime), ...runtime]),
  ];
  const file = `${NAME}-${platform.name}.jar`;
  await writeJar(join(out, file), entries);
  return file;
}

/**
 * Writes the manifest first, because `JarInputStream` finds it only at the beginning of a jar.
 * @param {string} file
 * @param {readonly Entry[]} entries
 */
function writeJar(file, entries) {
  const isManifest = (/** @type {Entry} */ { path }) => Number(path === 'META-INF/MANIFEST.MF');
  return writeZip(
    file,
    [...entries].sort((a, b) => isManifest(b) - isManifest(a)),
  );
}
