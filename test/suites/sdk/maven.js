// Maven for the Java cases, with the jars of the release in its local repository.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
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

/** Installs a jar as the manual says, once. It is removed at exit. */
export function installJar(workspace, artifactId, file) {
  if (!installations.has(artifactId)) {
    const installed = join(homedir(), '.m2/repository/odradek', artifactId, VERSION);
    process.once('exit', () => rmSync(installed, { recursive: true, force: true }));
    const coordinates = ['-DgroupId=odradek', `-DartifactId=${artifactId}`, `-Dversion=${VERSION}`];
    const args = [`-Dfile=${file}`, ...coordinates, '-Dpackaging=jar', '-DgeneratePom'];
    installations.set(artifactId, maven(workspace, ['install:install-file', ...args]));
  }
  return installations.get(artifactId);
}

/** Returns the number of tests in Surefire's summary. Throws unless there were some, and all have passed. */
export function passedTests(output) {
  const [, count] =
    /Tests run: ([1-9]\d*), Failures: 0, Errors: 0, Skipped: 0$/m.exec(output) ?? [];
  assert.ok(count !== undefined, output);
  return Number(count);
}
