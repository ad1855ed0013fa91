// Maven for the Java cases, with the jars of the release in its local repository.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Short-lived JVMs use less CPU without the optimizing compiler. */
export const QUICK_JVM = { JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };
/** A unique version leaves the jars that the developer has installed untouched. */
const VERSION = `0-test-${randomUUID()}`;
const installations = new Map();

export function platformJar({ release, version, platform }) {
  return join(release, `odradek-junit-${version}-${platform.name}.jar`);
}

export function springJar({ release, version }) {
  return join(release, `odradek-spring-${version}.jar`);
}

/** Runs Maven. A project refers to the installed jars with the version `${odradek.version}`. */
export function maven(workspace, args, options) {
  const common = ['--batch-mode', '--no-transfer-progress', `-Dodradek.version=${VERSION}`];
  return workspace.run('mvn', [...common, ...args], { env: QUICK_JVM, ...options });
}

/** Installs the jars that the project in `cwd` names, under the coordinates that it uses. */
export async function installJars(workspace, cwd) {
  const jars = { 'odradek-junit': platformJar(workspace), 'odradek-spring': springJar(workspace) };
  const pom = readFileSync(join(cwd, 'pom.xml'), 'utf8');
  for (const [dependency] of pom.matchAll(/<dependency>.*?<\/dependency>/gs)) {
    const [groupId, artifactId, classifier = ''] = ['groupId', 'artifactId', 'classifier'].map(
      (tag) => new RegExp(`<${tag}>(.*)</${tag}>`).exec(dependency)?.[1],
    );
    if (artifactId in jars)
      await installJar(workspace, { groupId, artifactId, classifier, file: jars[artifactId] });
  }
}

/** Installs a jar as the manual says, once. It is removed at exit. */
function installJar(workspace, jar) {
  const args = Object.entries({ ...jar, version: VERSION, packaging: 'jar' })
    .filter(([, value]) => value !== '')
    .map(([name, value]) => `-D${name}=${value}`);
  const key = args.join();
  if (!installations.has(key)) {
    const group = join(homedir(), '.m2/repository', ...jar.groupId.split('.'));
    const installed = join(group, jar.artifactId, VERSION);
    process.once('exit', () => rmSync(installed, { recursive: true, force: true }));
    // Two classifiers of an artifact share its POM and its metadata, so the installations take turns.
    const install = () => maven(workspace, ['install:install-file', ...args, '-DgeneratePom']);
    installations.set(key, Promise.all(installations.values()).then(install));
  }
  return installations.get(key);
}

/** Returns the number of tests in Surefire's summary. Throws unless there were some, and all have passed. */
export function passedTests(output) {
  const [, count] =
    /Tests run: ([1-9]\d*), Failures: 0, Errors: 0, Skipped: 0$/m.exec(output) ?? [];
  assert.ok(count !== undefined, output);
  return Number(count);
}
