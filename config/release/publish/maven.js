// Signs the jars and deploys them, with the POM and the Javadoc that Maven Central requires. The jar of a platform becomes
// a classifier of odradek-junit.
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { run, version } from '../files.js';
import { copyProject } from '../jars.js';

export const JAVADOC_PLUGIN = 'org.apache.maven.plugins:maven-javadoc-plugin:3.11.2';
export const GPG_PLUGIN = 'org.apache.maven.plugins:maven-gpg-plugin:3.2.8';
const MAVEN = ['--batch-mode', '--global-settings', join(import.meta.dirname, 'settings.xml')];
const DESCRIPTIONS = {
  'odradek-junit': 'An Apache-Kafka-compatible broker for JUnit 5 and Spring tests',
  'odradek-spring': "Switches Spring's @EmbeddedKafka to Odradek",
};

/** @param {import('./main.js').Publication} publication */
export async function publishJars({ find, option, work }) {
  const [url, group, projectUrl] = [option('to'), option('group'), option('project-url')];
  const jars = find(/\.jar$/);
  const project = copyProject(work);
  await run('mvn', [...MAVEN, `${JAVADOC_PLUGIN}:jar`, '-Ddoclint=all,-missing'], project);
  // Both jars are compiled from one project, so they share their sources and their Javadoc.
  const shared = [
    ['sources', ...find(/-sources\.jar$/)],
    ['javadoc', join(project, 'target', `odradek-junit-${version}-javadoc.jar`)],
  ];
  for (const [artifactId, description] of Object.entries(DESCRIPTIONS)) {
    const name = `${artifactId}-${version}`;
    const platforms = jars
      .filter((path) => basename(path).startsWith(`${name}-`) && !path.endsWith('-sources.jar'))
      .map((path) => [basename(path, '.jar').slice(name.length + 1), path]);
    const attached = [...shared, ...platforms];
    const pomFile = join(work, `${name}.pom`);
    writeFileSync(pomFile, pomOf({ group, artifactId, description, projectUrl }));
    const properties = {
      url,
      repositoryId: 'release',
      pomFile,
      file: jars.find((path) => basename(path) === `${name}.jar`),
      classifiers: attached.map(([classifier]) => classifier),
      files: attached.map(([, path]) => path),
      types: attached.map(() => 'jar'),
      // This signer takes the key from MAVEN_GPG_KEY, and needs no keyring.
      'gpg.signer': 'bc',
    };
    const args = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
    await run('mvn', [...MAVEN, `${GPG_PLUGIN}:sign-and-deploy-file`, ...args], work);
  }
}

/**
 * The POM has no dependencies: Gson is shaded, and the user's project provides JUnit and Spring.
 * @param {Record<'group' | 'artifactId' | 'description' | 'projectUrl', string>} fields
 */
function pomOf({ group, artifactId, description, projectUrl }) {
  return `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>${group}</groupId>
  <artifactId>${artifactId}</artifactId>
  <version>${version}</version>
  <name>${artifactId}</name>
  <description>${description}</description>
  <url>${projectUrl}</url>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>
  <developers>
    <developer><name>The Odradek authors</name><url>${projectUrl}</url></developer>
  </developers>
  <scm><url>${projectUrl}</url><connection>scm:git:${projectUrl}.git</connection></scm>
</project>
`;
}
