/**
 * Downloads jars with the user's Maven, which resolves their dependencies and applies the mirrors, proxies and
 * credentials of `settings.xml`.
 */

import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { startProcess } from '../process/child-process.ts';

export type Artifact = {
  readonly groupId: string;
  readonly artifactId: string;
  readonly version: string;
  readonly classifier?: string;
};

export type Dependency = {
  /** `GROUP:ARTIFACT:VERSION[:CLASSIFIER]` */
  readonly coordinates: string;
  /** The transitive dependencies to omit, as `GROUP:ARTIFACT`. Either part can be `*`. */
  readonly exclusions: readonly string[];
};

export type DownloadOptions = {
  /** Receives a line when a download starts, and each of Maven's warnings about an unusable POM. */
  readonly onDownload?: (text: string) => void;
  readonly signal?: AbortSignal;
};

export type Download = {
  readonly directory: string;
  /** A POM was missing or invalid. Maven then succeeds without the dependencies of that artifact. */
  readonly isPartial: boolean;
};

const GOAL = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies';
const OPTIONS = [
  '--batch-mode',
  '--no-transfer-progress',
  '--strict-checksums',
  // Otherwise Maven remembers for a day that an artifact was missing.
  '--update-snapshots',
  '-DincludeScope=runtime',
  '-DoutputDirectory=jars',
  // Artifacts of two groups can have the same name and version.
  '-Dmdep.prependGroupId=true',
];
/** `MAVEN_OPTS` overrides these. */
const JVM_OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  // By default, Maven waits half an hour for a silent repository.
  '-Daether.connector.requestTimeout=60000',
  '-Dmaven.wagon.rto=60000',
  // Two processes of Maven 3.8 would share the partial file of a resumable download.
  '-Daether.connector.resumeDownloads=false',
];
const OUTPUT_KEPT = 256 * 1024;
/** No part needs escaping in XML or in a file name. */
const COORDINATES = /^(\w[\w.-]*):(\w[\w.-]*):(\w[\w.+-]*)(?::([a-z][\w.-]*))?$/i;

/** @throws {UserError} If the text is not `GROUP:ARTIFACT:VERSION[:CLASSIFIER]`. */
export function parseCoordinates(text: string): Artifact {
  const [, groupId, artifactId, version, classifier] = COORDINATES.exec(text) ?? [];
  if (groupId === undefined || artifactId === undefined || version === undefined) {
    throw new UserError(
      `invalid Maven coordinates "${text}": expected GROUP:ARTIFACT:VERSION[:CLASSIFIER]`,
    );
  }
  return { groupId, artifactId, version, ...(classifier !== undefined && { classifier }) };
}

/**
 * Copies the dependencies, and all that they need at run time, into a new directory.
 *
 * @param project An empty directory, which will contain the result.
 * @throws {UserError} If Maven is missing or fails. The message has only the reason.
 */
export async function copyDependencies(
  dependencies: readonly Dependency[],
  project: string,
  env: NodeJS.ProcessEnv,
  { onDownload, signal }: DownloadOptions,
): Promise<Download> {
  await writeFile(join(project, 'pom.xml'), pomOf(dependencies));
  // Without this directory, Maven would take its options from a `.mvn` in a parent, such as the shared /tmp.
  await mkdir(join(project, '.mvn'));
  await writeFile(join(project, '.mvn', 'jvm.config'), JVM_OPTIONS.join('\n'));
  const maven = startProcess('mvn', [...OPTIONS, GOAL], {
    cwd: project,
    env,
    signal,
    stdio: ['ignore', 'pipe', 'pipe'],
    mayBeScript: true,
  });
  let output = '';
  for (const stream of [maven.stdout!, maven.stderr!]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_KEPT);
    });
  }
  const [code, endingSignal] = await once(maven, 'close').catch((error: NodeJS.ErrnoException) => {
    signal?.throwIfAborted();
    throw new UserError(
      error.code === 'ENOENT'
        ? 'mvn is not on the PATH. Install Maven 3.6.3 or newer, for example with "apt-get install maven" or "brew install maven"'
        : `cannot run mvn: ${messageOf(error)}`,
    );
  });
  output = stripVTControlCharacters(output);
  if (code !== 0) throw new UserError(reasonOf(output, endingSignal ?? `exit code ${code}`));
  const warnings = output.match(/The POM for .*/g) ?? [];
  for (const warning of warnings) onDownload?.(`Maven: ${warning}`);
  return { directory: join(project, 'jars'), isPartial: warnings.length > 0 };
}

function pomOf(dependencies: readonly Dependency[]): string {
  const elements = (values: object): string =>
    Object.entries(values)
      .map(([name, value]) => `<${name}>${value}</${name}>`)
      .join('');
  const exclusion = (name: string): string => {
    const [groupId, artifactId] = name.split(':');
    return elements({ exclusion: elements({ groupId, artifactId }) });
  };
  const dependency = (it: Dependency): string => {
    const exclusions = it.exclusions.map(exclusion).join('');
    return elements({ dependency: elements({ ...parseCoordinates(it.coordinates), exclusions }) });
  };
  const project = elements({
    modelVersion: '4.0.0',
    ...parseCoordinates('odradek:install:1'),
    packaging: 'pom',
    dependencies: dependencies.map(dependency).join(''),
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">${project}</project>`;
}

/** Returns Maven's errors without its general advice, or the last output of a Maven that did not start. */
function reasonOf(output: string, ending: string): string {
  const report = output.split('-> [Help 1]')[0]!;
  const errors = [...report.matchAll(/^\[(?:ERROR|FATAL)\](.*)/gm)].map((it) => it[1]!.trim());
  if (errors.length > 0) {
    const preamble = /^Failed to execute goal .* for project odradek:install:pom:1:? /;
    return errors.join(' ').replace(preamble, '').trim();
  }
  if (/JAVA_HOME|Java Runtime/.test(output))
    return 'Maven finds no Java. Install Java 17 or newer ("apt-get install default-jre-headless"), or correct JAVA_HOME';
  return `mvn ended with ${ending}. ${output.trim().split(/\r?\n/).slice(-5).join(' ')}`.trim();
}
