// The POMs of the published artifacts, with the fields that Maven Central requires.

/** @import { Platform } from '../platforms.js' */

/**
 * @typedef {object} Pom
 * @property {string} artifactId
 * @property {string} version
 * @property {string} description
 * @property {keyof typeof LICENSE_URLS} license
 * @property {readonly Platform[]} [platforms] The artifact depends on the Node of these platforms.
 */

const LICENSE_URLS = {
  'Apache-2.0': 'https://www.apache.org/licenses/LICENSE-2.0.txt',
  MIT: 'https://opensource.org/license/mit',
};
const SYSTEMS = {
  linux: '<name>linux</name>',
  darwin: '<family>mac</family>',
  win32: '<family>windows</family>',
};

/** @param {Platform} platform */
export function nodeArtifactId({ name }) {
  return `odradek-node-${name}`;
}

/**
 * Node is the only dependency: Gson is shaded, and the user's project provides JUnit and Spring.
 * @param {Pom} pom
 * @param {{ group: string, projectUrl: string }} project
 */
export function pomOf(
  { artifactId, version, description, license, platforms = [] },
  { group, projectUrl },
) {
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
    <license><name>${license}</name><url>${LICENSE_URLS[license]}</url></license>
  </licenses>
  <developers>
    <developer><name>The Odradek authors</name><url>${projectUrl}</url></developer>
  </developers>
  <scm><url>${projectUrl}</url><connection>scm:git:${projectUrl}.git</connection></scm>
${platforms.length === 0 ? '' : nodeProfiles(group, platforms)}</project>
`;
}

/**
 * All classifiers of an artifact share one POM, so a profile selects the Node of the machine. Gradle ignores activation by
 * operating system, and takes the default profile with every platform. Maven drops that profile if another one is active.
 * @param {string} group
 * @param {readonly Platform[]} platforms
 */
function nodeProfiles(group, platforms) {
  /** @type {(platform: Platform) => string} */
  const dependency = (platform) => `
        <dependency>
          <groupId>${group}</groupId>
          <artifactId>${nodeArtifactId(platform)}</artifactId>
          <version>${platform.nodeVersion}</version>
          <scope>runtime</scope>
        </dependency>`;
  /** @type {(id: string, activation: string, needed: readonly Platform[]) => string} */
  const profile = (id, activation, needed) => `
    <profile>
      <id>${id}</id>
      <activation>${activation}</activation>
      <dependencies>${needed.map(dependency).join('')}
      </dependencies>
    </profile>`;
  const profiles = [
    profile('every-platform', '<activeByDefault>true</activeByDefault>', platforms),
    ...platforms.map((it) =>
      profile(it.name, `<os>${SYSTEMS[it.os]}<arch>${javaArch(it)}</arch></os>`, [it]),
    ),
  ];
  return `  <profiles>${profiles.join('')}\n  </profiles>\n`;
}

/**
 * Returns the platform's value of Java's `os.arch`.
 * @param {Platform} platform
 */
function javaArch({ os, cpu }) {
  if (cpu === 'arm64') return 'aarch64';
  return os === 'darwin' ? 'x86_64' : 'amd64';
}
