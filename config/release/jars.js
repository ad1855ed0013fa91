// Builds the jars of src/sdk/java. Maven compiles the library once. The jar of a platform is that library together with
// Node and the npm package, so that a project needs one dependency. The Spring jar is separate, because its presence on
// the class path is what switches `@EmbeddedKafka` to Odradek.
import { copyFileSync, cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { below, indexOf, readTree, root, run, version, writeTree, writeZip } from './files.js';
import { license, notice, writeBill } from './notices.js';
import { nodeFileName } from './platforms.js';

/** @import { Component } from '../build/bill-of-materials.js' */
/** @import { Entry } from './files.js' */
/** @import { Runtime } from './runtime.js' */
/** @typedef {{ files: string[], entries: Entry[], components: Component[] }} Library */

const NAME = `odradek-junit-${version}`;
const RUNTIMES = 'odradek/runtime';
const NODE_LICENSE = 'META-INF/LICENSE-node';

/**
 * Writes the library's jar, its sources jar and the Spring jar to `out`. Resolves to their names and to the content of the
 * library.
 * @param {string} out
 * @param {string} work
 * @returns {Promise<Library>}
 */
export async function buildLibrary(out, work) {
  const [file, sources, spring] = [
    `${NAME}.jar`,
    `${NAME}-sources.jar`,
    `odradek-spring-${version}.jar`,
  ];
  const project = copyProject(work);
  const components = [shadedGson(readFileSync(join(project, 'pom.xml'), 'utf8'))];
  const metaInf = join(project, 'src/main/resources/META-INF');
  const content = Buffer.from(`${notice.content}\n${readFileSync(join(metaInf, notice.path))}`);
  writeTree(metaInf, [license, { ...notice, content }, await writeBill(out, file, components)]);
  await run('mvn', ['--batch-mode', '--quiet', 'package'], project);
  copyFileSync(join(project, 'target', file), join(out, file));
  /** @param {string} name A jar without third-party code. */
  const noticesOf = async (name) =>
    below('META-INF', [license, notice, await writeBill(out, name, [])]);
  await writeZip(join(out, sources), [
    ...readTree(join(project, 'src/main/java')),
    ...(await noticesOf(sources)),
  ]);
  await writeJar(join(out, spring), [
    ...readTree(join(project, 'src/spring')),
    ...(await noticesOf(spring)),
    ...below('odradek/spring', readTree(join(project, 'target/classes/odradek/spring'))),
  ]);
  const entries = await readJar(join(out, file), work);
  return { files: [file, sources, spring], entries, components };
}

/**
 * Returns a copy of the Maven project with the release's version. New files in src/ would make the TypeScript build look
 * out of date.
 * @param {string} work
 */
export function copyProject(work) {
  const project = join(work, 'java');
  cpSync(join(root, 'src/sdk/java'), project, {
    recursive: true,
    filter: (it) => !it.endsWith('/target'),
  });
  const pom = readFileSync(join(project, 'pom.xml'), 'utf8');
  writeFileSync(join(project, 'pom.xml'), pom.replace('0-SNAPSHOT', version));
  return project;
}

/**
 * @param {string} pom
 * @returns {Component}
 */
function shadedGson(pom) {
  const found = /<artifactId>gson<\/artifactId>\s*<version>(.+)<\/version>/.exec(pom)?.[1];
  if (found === undefined) throw new Error("src/sdk/java/pom.xml does not have Gson's version");
  return {
    type: 'library',
    name: 'com.google.code.gson:gson',
    version: found,
    purl: `pkg:maven/com.google.code.gson/gson@${found}`,
    licenses: [{ license: { id: 'Apache-2.0' } }],
  };
}

/**
 * Resolves to the name of the file that it has written to `out`.
 * @param {Runtime} runtime
 * @param {Library} library
 * @param {string} out
 */
export async function buildPlatformJar(
  { platform, node, nodeLicense, app, licenses, components },
  library,
  out,
) {
  const file = `${NAME}-${platform.name}.jar`;
  const bill = await writeBill(out, file, [...library.components, ...components]);
  const runtime = [node, ...app, licenses];
  const entries = [
    ...library.entries.filter(({ path }) => path !== `META-INF/${bill.path}`),
    ...below('META-INF', [bill]),
    ...below(`${RUNTIMES}/${platform.name}`, [indexOf(runtime), ...runtime]),
    { path: NODE_LICENSE, content: nodeLicense },
  ];
  await writeJar(join(out, file), entries);
  return file;
}

/**
 * Resolves to the entries of a platform's jar in two parts: Node with its licence, and the rest. The library finds its files
 * on the class path, so it works with either one jar or two.
 * @param {string} file
 * @param {import('./platforms.js').Platform} platform
 * @param {string} work
 */
export async function splitPlatformJar(file, platform, work) {
  const paths = [`${RUNTIMES}/${platform.name}/${nodeFileName(platform)}`, NODE_LICENSE];
  const entries = await readJar(file, work);
  const node = entries.filter(({ path }) => paths.includes(path));
  if (node.length !== paths.length) throw new Error(`${file} lacks ${paths.join(' or ')}`);
  return { node, rest: entries.filter((entry) => !node.includes(entry)) };
}

/**
 * @param {string} file
 * @param {string} work
 */
async function readJar(file, work) {
  const directory = mkdtempSync(join(work, 'jar-'));
  await run('jar', ['xf', file], directory);
  return readTree(directory);
}

/**
 * Writes the manifest first, because `JarInputStream` finds it only at the beginning of a jar.
 * @param {string} file
 * @param {readonly Entry[]} entries
 */
export function writeJar(file, entries) {
  const isManifest = (/** @type {Entry} */ { path }) => Number(path === 'META-INF/MANIFEST.MF');
  return writeZip(
    file,
    [...entries].sort((a, b) => isManifest(b) - isManifest(a)),
  );
}
