// The Maven part of the publishing rehearsal: two releases with the same Node, and a Maven and a Gradle project that use them.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { version } from '../../../config/release/files.js';
import { hostPlatform } from '../../../config/release/platforms.js';
import {
  DEPENDENCY_PLUGIN,
  GPG_PLUGIN,
  JAVADOC_PLUGIN,
} from '../../../config/release/publish/maven.js';
import { freePort } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/run.js';
import { installFromCondaForge } from '../connect/servers/install.js';
import { passedTests, QUICK_JVM } from '../sdk/maven.js';
import { copyOf, releaseFiles, run } from './project.js';
import { publishedText } from './published.js';
import { destination, PASSWORD, publish, USER, withMavenRepository } from './registries.js';

/** A group of its own keeps the jars apart from those in the developer's local repository. */
const GROUP = `odradek-${randomUUID()}`;
const PROJECT_URL = 'https://example.invalid/odradek';
const LOCAL = join(homedir(), '.m2/repository');
/** With five platforms, two releases then fit into Central's monthly allowance. */
const JAR_BYTES_MAX = 7_500_000;

/** Returns a published file with the rehearsal's group in place of the one that the workflow uploads, and with this platform. */
function rehearsed(path) {
  const [, group] = /^ +GROUP: (\S+)$/m.exec(publishedText('.github/workflows/publish.yml'));
  return publishedText(path)
    .replaceAll(`<groupId>${group}<`, `<groupId>${GROUP}<`)
    .replaceAll(`"${group}:`, `"${GROUP}:`)
    .replaceAll('linux-x64', hostPlatform().name);
}

const ownNodeArtifact = () => `odradek-node-${hostPlatform().name}`;
/** An empty cache makes the library unpack Node from the class path. */
const environment = () => ({ ...QUICK_JVM, ODRADEK_CACHE: temporaryDirectory('cache') });
const mvn = (cwd, args, exitCode) =>
  run('mvn', ['--batch-mode', ...args], { cwd, env: environment(), exitCode });
const removeLocalJars = () => rmSync(join(LOCAL, GROUP), { recursive: true, force: true });

export async function rehearseMaven() {
  process.once('exit', removeLocalJars);
  const plugins = [`${JAVADOC_PLUGIN}:jar`, `${GPG_PLUGIN}:help`, `${DEPENDENCY_PLUGIN}:help`];
  await mvn(copyOf('src/sdk/java'), [...plugins, '-Ddoclint=none']);
  await withMavenRepository((url, files) =>
    withSigningKey(async (key, verify) => {
      const down = `http://127.0.0.1:${await freePort()}`;
      assert.match(await publishJars(url, key, down, 1), /Could not transfer artifact/);
      assert.equal(files.size, 0);
      await publishJars(url, key);
      await checkSignatures(files, verify);
      // The release workflow attaches every file of this directory to the draft.
      assert.doesNotMatch(readdirSync(await releaseFiles()).join(), /\.asc\b/);
      const first = new Map(files);
      await publishJars(url, key);
      for (const [path, content] of files) {
        if (path.includes('/odradek-node-'))
          assert.ok(content === first.get(path), `${path} was uploaded again`);
        else assert.ok(content.length < JAR_BYTES_MAX, `${path} has ${content.length} bytes`);
      }
      removeLocalJars();
      await testWithMaven(url);
      await startWithGradle(url);
    }),
  );
}

async function publishJars(url, key, central = url, exitCode = 0) {
  // Maven ignores the proxy variables. It has its plug-ins now, and this mirror replaces every other repository.
  const home = temporaryDirectory('home');
  mkdirSync(join(home, '.m2'));
  const mirror = `<mirror><id>central</id><mirrorOf>*</mirrorOf><url>${central}</url></mirror>`;
  const settings = `<localRepository>${LOCAL}</localRepository><mirrors>${mirror}</mirrors>`;
  writeFileSync(join(home, '.m2/settings.xml'), `<settings>${settings}</settings>`);
  const options = [`--group=${GROUP}`, `--project-url=${PROJECT_URL}`];
  const env = {
    ...{ ...QUICK_JVM, JAVA_HOME: process.env['JAVA_HOME'], MAVEN_OPTS: `-Duser.home=${home}` },
    ...{ MAVEN_USERNAME: USER, MAVEN_PASSWORD: PASSWORD },
    ...{ MAVEN_GPG_KEY: key, MAVEN_GPG_PASSPHRASE: PASSWORD },
  };
  return publish([...(await destination('maven', url)), ...options], env, exitCode);
}

async function checkSignatures(files, verify) {
  const artifacts = [
    ['odradek-junit', version],
    ['odradek-spring', version],
    [ownNodeArtifact(), hostPlatform().nodeVersion],
  ];
  for (const [name, number] of artifacts) {
    for (const ending of ['.pom', '.jar', '-sources.jar', '-javadoc.jar']) {
      const path = `/${GROUP}/${name}/${number}/${name}-${number}${ending}`;
      await verify(files.get(path), files.get(`${path}.asc`));
    }
  }
}

/** The project does not name Node, and gets only that of this machine. */
async function testWithMaven(url) {
  const cwd = copyOf('docs/examples/spring-boot');
  const repository = `<repository><id>release</id><url>${url}</url></repository>`;
  const pom = rehearsed('docs/examples/spring-boot/pom.xml');
  const [dependency] = /<dependency>.*?<\/dependency>/s.exec(rehearsed('docs/installing.md'));
  const compact = (xml) => xml.replace(/\$\{odradek\.version\}/, version).replace(/\s/g, '');
  assert.ok(compact(pom).includes(compact(dependency)), `the example lacks ${dependency}`);
  writeFileSync(
    join(cwd, 'pom.xml'),
    pom.replace('<build>', `<repositories>${repository}</repositories><build>`),
  );
  const test = ['test', '-Dtest=WithoutContainerTest'];
  passedTests(await mvn(cwd, test));
  assert.deepEqual(readdirSync(join(LOCAL, GROUP)).sort(), ['odradek-junit', ownNodeArtifact()]);
  // Later releases reuse the published jar, so Node's path in it must never change.
  const { name, nodeVersion } = hostPlatform();
  const jar = join(
    LOCAL,
    GROUP,
    ownNodeArtifact(),
    nodeVersion,
    `${ownNodeArtifact()}-${nodeVersion}.jar`,
  );
  assert.match(
    await run('jar', ['tf', jar], { env: QUICK_JVM }),
    new RegExp(`^odradek/runtime/${name}/node$`, 'm'),
  );
  const withoutNode = `-Dmaven.test.dependency.excludes=${GROUP}:${ownNodeArtifact()}`;
  assert.match(await mvn(cwd, [...test, withoutNode], 1), /has no Node .*: add odradek-node-/);
}

/** Gradle evaluates the profiles of a POM differently. */
async function startWithGradle(url) {
  const cwd = temporaryDirectory('project');
  const [, dependency] = /`testImplementation(\(".+?"\))`/.exec(rehearsed('docs/installing.md'));
  const build = `plugins { id 'application' }
    repositories { maven { url = '${url}' } }
    dependencies { implementation${dependency} }
    application { mainClass = 'Main' }`;
  const main = `public class Main {
    public static void main(String[] args) {
      try (var broker = odradek.junit.TestBroker.options().start()) { System.out.println("serving on " + broker.bootstrapServers()); }
    }
  }`;
  mkdirSync(join(cwd, 'src/main/java'), { recursive: true });
  writeFileSync(join(cwd, 'build.gradle'), build);
  writeFileSync(join(cwd, 'src/main/java/Main.java'), main);
  const gradle = join(installFromCondaForge('gradle=9', 'openjdk=21'), 'bin/gradle');
  const args = ['--no-daemon', '--gradle-user-home', temporaryDirectory('gradle'), 'run'];
  assert.match(await run(gradle, args, { cwd, env: environment() }), /^serving on \S+:\d+$/m);
}

/** Calls `use` with a new private key, and with a function that rejects unless GnuPG accepts a signature. */
async function withSigningKey(use) {
  const cwd = temporaryDirectory('g');
  const common = [
    '--homedir',
    cwd,
    '--batch',
    '--pinentry-mode=loopback',
    '--passphrase',
    PASSWORD,
  ];
  const gpg = (...args) => run('gpg', [...common, ...args], { cwd });
  try {
    await gpg('--quick-generate-key', 'Rehearsal <release@localhost>', 'rsa2048', 'sign');
    await gpg('--armor', '--output=key', '--export-secret-keys');
    await use(readFileSync(join(cwd, 'key'), 'utf8'), (content, signature) => {
      writeFileSync(join(cwd, 'file'), content);
      writeFileSync(join(cwd, 'file.asc'), signature);
      return gpg('--verify', 'file.asc', 'file');
    });
  } finally {
    await run('gpgconf', ['--homedir', cwd, '--kill', 'gpg-agent']);
  }
}
