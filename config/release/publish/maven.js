// Signs the jars and deploys them, with the sources and the Javadoc that Maven Central requires. The jar of a platform
// becomes a classifier of odradek-junit. Central limits a publisher's volume, so Node moves from that jar into an artifact
// with Node's version, which only the first release with that version uploads.
import { copyFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { run, textEntry, version } from '../files.js';
import { copyProject, splitPlatformJar, writeJar } from '../jars.js';
import { PLATFORMS } from '../platforms.js';
import { nodeArtifactId, pomOf } from './pom.js';

/** @import { Entry } from '../files.js' */
/** @import { Platform } from '../platforms.js' */
/** @typedef {Record<'url' | 'group' | 'projectUrl' | 'work', string>} Deployment */
/** @typedef {import('./pom.js').Pom & { file: string, jarByClassifier: Record<string, string> }} Artifact */

export const JAVADOC_PLUGIN = 'org.apache.maven.plugins:maven-javadoc-plugin:3.11.2';
export const GPG_PLUGIN = 'org.apache.maven.plugins:maven-gpg-plugin:3.2.8';
export const DEPENDENCY_PLUGIN = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1';
const MAVEN = ['--batch-mode', '--global-settings', join(import.meta.dirname, 'settings.xml')];

/** @param {import('./main.js').Publication} publication */
export async function publishJars({ find, option, work }) {
  const [url, group, projectUrl] = [option('to'), option('group'), option('project-url')];
  const deployment = { url, group, projectUrl, work };
  const jars = find(/\.jar$/);
  /**
   * Returns a copy, because Maven writes a signature beside each file, and a rehearsal's must not end up in the release.
   * @type {(ending: string) => string}
   */
  const jarOf = (ending) => {
    const jar = String(find(new RegExp(`-${ending}\\.jar$`))[0]);
    const copy = join(work, basename(jar));
    copyFileSync(jar, copy);
    return copy;
  };
  const platforms = PLATFORMS.filter(({ name }) => jars.some((it) => it.endsWith(`-${name}.jar`)));
  /** @type {Artifact[]} */
  const artifacts = [];
  /** @type {Record<string, string>} */
  const brokers = {};
  for (const platform of platforms) {
    const isNodeNew = !(await isNodePublished(platform, deployment));
    const { node, rest } = await splitPlatformJar(jarOf(platform.name), platform, work);
    if (isNodeNew) artifacts.push(await buildNodeArtifact(platform, node, work));
    const file = join(work, `${platform.name}.jar`);
    await writeJar(file, rest);
    brokers[platform.name] = file;
  }
  // Both libraries are compiled from one project, so they share their sources and their Javadoc.
  const shared = { sources: jarOf('sources'), javadoc: await buildJavadoc(work) };
  artifacts.push(
    {
      artifactId: 'odradek-junit',
      version,
      description: 'An Apache-Kafka-compatible broker for JUnit 5 and Spring tests',
      license: 'Apache-2.0',
      platforms,
      file: jarOf(`junit-${version}`),
      jarByClassifier: { ...shared, ...brokers },
    },
    {
      artifactId: 'odradek-spring',
      version,
      description: "Switches Spring's @EmbeddedKafka to Odradek",
      license: 'Apache-2.0',
      file: jarOf(`spring-${version}`),
      jarByClassifier: shared,
    },
  );
  for (const artifact of artifacts) await deploy(artifact, deployment);
}

/**
 * Resolves the artifact as a user's build would, because Central's upload address serves no published files. Rejects if
 * the repository does not answer.
 * @param {Platform} platform
 * @param {Deployment} deployment
 */
async function isNodePublished(platform, { group, work }) {
  const name = `${group}:${nodeArtifactId(platform)}`;
  // Without -U, Maven would remember for a day that the artifact was missing.
  const args = ['-U', `-Dartifact=${name}:${platform.nodeVersion}:pom`, '-Dtransitive=false'];
  try {
    await run('mvn', [...MAVEN, `${DEPENDENCY_PLUGIN}:get`, ...args], work);
    return true;
  } catch (error) {
    const pom = `${name}:pom:${platform.nodeVersion}`;
    const missing = [`The POM for ${pom} is missing`, `Could not find artifact ${pom}`];
    if (missing.some((text) => String(error).includes(text))) return false;
    throw error;
  }
}

/**
 * @param {Platform} platform
 * @param {readonly Entry[]} entries
 * @param {string} work
 * @returns {Promise<Artifact>}
 */
async function buildNodeArtifact(platform, entries, work) {
  const artifactId = nodeArtifactId(platform);
  const description = `The Node.js project's build of Node ${platform.nodeVersion} for ${platform.name}`;
  const [file, readme] = [join(work, `${artifactId}.jar`), join(work, `${artifactId}-readme.jar`)];
  await writeJar(file, entries);
  await writeJar(readme, [textEntry('README.txt', [`${description}. It has no Java sources.`])]);
  const jarByClassifier = { sources: readme, javadoc: readme };
  return {
    artifactId,
    version: platform.nodeVersion,
    description,
    license: 'MIT',
    file,
    jarByClassifier,
  };
}

/**
 * Resolves to the path of the Javadoc jar.
 * @param {string} work
 */
async function buildJavadoc(work) {
  const project = copyProject(work);
  await run('mvn', [...MAVEN, `${JAVADOC_PLUGIN}:jar`, '-Ddoclint=all,-missing'], project);
  return join(project, 'target', `odradek-junit-${version}-javadoc.jar`);
}

/**
 * @param {Artifact} artifact
 * @param {Deployment} deployment
 */
async function deploy({ file, jarByClassifier, ...pom }, { url, work, ...project }) {
  const pomFile = join(work, `${pom.artifactId}.pom`);
  writeFileSync(pomFile, pomOf(pom, project));
  const files = Object.values(jarByClassifier);
  const properties = {
    url,
    repositoryId: 'release',
    pomFile,
    file,
    classifiers: Object.keys(jarByClassifier),
    files,
    types: files.map(() => 'jar'),
    // This signer takes the key from MAVEN_GPG_KEY, and needs no keyring.
    'gpg.signer': 'bc',
  };
  const args = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
  await run('mvn', [...MAVEN, `${GPG_PLUGIN}:sign-and-deploy-file`, ...args], work);
}
