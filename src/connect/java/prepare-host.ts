/** Finds Java, and compiles the host into the cache at its first use. The package contains only the host's sources. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, readFile, rename, rm } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../base/error-message.ts';
import { UserError } from '../../base/user-error.ts';
import { ensureCompilerJar, ensureHostJars } from '../../platform/java/connect-jars.ts';
import type { DownloadOptions } from '../../platform/java/maven.ts';
import { cacheDirectory } from '../../platform/optional-package.ts';
import { outputOf } from '../../platform/process/child-process.ts';

export type PreparedHost = { readonly java: string; readonly classPath: string };

const JAVA_VERSION_MIN = 17;
const INSTALL_JAVA: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'brew install --cask temurin',
  win32: 'winget install EclipseAdoptium.Temurin.21.JRE',
};
/** Where the sources are, from the bundle and from this module in `src` or `dist`. */
const SOURCE_FOLDERS = ['./java-host/', '../../../src/connect/java/host/'];

/** @throws {UserError} With the command that installs what is missing. */
export async function prepareHost(
  environment: NodeJS.ProcessEnv,
  log: (text: string) => void,
  download: DownloadOptions = {},
): Promise<PreparedHost> {
  const java = javaProgram(environment);
  const folder = SOURCE_FOLDERS.map((it) => fileURLToPath(new URL(it, import.meta.url))).find(
    (it) => existsSync(it),
  )!;
  const sources = await filesIn(folder, '.java');
  const hash = createHash('sha256');
  for (const text of await Promise.all(sources.map((it) => readFile(it)))) hash.update(text);
  const classes = join(
    cacheDirectory(environment),
    'libraries',
    `java-host-${hash.digest('hex').slice(0, 16)}`,
  );
  const modules = existsSync(classes) ? null : await checkJava(java, environment);
  const options = { onDownload: log, ...download };
  const jars = (await filesIn(await ensureHostJars(environment, options), '.jar')).join(delimiter);
  if (modules !== null) {
    // Inline concatenation saves the JVM from generating classes at startup.
    const compiler = modules.includes('jdk.compiler@')
      ? ['-m', 'jdk.compiler/com.sun.tools.javac.Main', '-XDstringConcat=inline']
      : ['-jar', await ensureCompilerJar(environment, options)];
    const level = ['-source', `${JAVA_VERSION_MIN}`, '-target', `${JAVA_VERSION_MIN}`];
    const args = [
      '-XX:TieredStopAtLevel=1',
      ...compiler,
      ...level,
      '-nowarn',
      '-proc:none',
      '-cp',
      jars,
    ];
    log('compiling the host for Java plug-ins');
    await createAtomically(classes, (target) =>
      outputOf(java, [...args, '-d', target, ...sources], {
        env: environment,
        signal: download.signal,
      }),
    );
  }
  return { java, classPath: classes + delimiter + jars };
}

export function javaProgram({ JAVA_HOME: home }: NodeJS.ProcessEnv): string {
  return home ? join(home, 'bin', 'java') : 'java';
}

/** Returns the list of Java's modules. Throws a `UserError` if Java is missing or too old. */
export async function checkJava(java: string, environment: NodeJS.ProcessEnv): Promise<string> {
  let problem: string;
  try {
    const stdout = await outputOf(java, ['--list-modules'], {
      env: environment,
    });
    const version = /^java\.base@(\d+)/m.exec(stdout)?.[1];
    if (Number(version) >= JAVA_VERSION_MIN) return stdout;
    problem = `has version ${version}`;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    problem = isMissing
      ? 'was not found'
      : `is older or does not run (${reasonOf(error).split('\n')[0]})`;
  }
  const remedy = environment['JAVA_HOME']
    ? 'correct JAVA_HOME, which names this one'
    : 'set JAVA_HOME';
  const command = INSTALL_JAVA[process.platform] ?? 'apt-get install default-jre-headless';
  throw new UserError(
    `Java plug-ins need Java ${JAVA_VERSION_MIN} or later, but "${java}" ${problem}. ` +
      `Install Java, for example with "${command}", or ${remedy}`,
  );
}

/** Several workers may compile at the same time, and the first to finish wins. */
async function createAtomically(
  path: string,
  fill: (directory: string) => Promise<unknown>,
): Promise<void> {
  let temporary: string | undefined;
  try {
    await mkdir(dirname(path), { recursive: true });
    temporary = await mkdtemp(`${path}.`);
    await fill(temporary);
    await chmod(temporary, 0o755);
    await rename(temporary, path);
  } catch (error) {
    if (temporary !== undefined) await rm(temporary, { recursive: true, force: true });
    if (existsSync(path)) return;
    throw new UserError(
      `cannot compile the host for Java plug-ins into the cache (ODRADEK_CACHE): ${reasonOf(error)}`,
    );
  }
}

async function filesIn(directory: string, ending: string): Promise<string[]> {
  const names = (await readdir(directory)).filter((name) => name.endsWith(ending));
  return names.sort().map((name) => join(directory, name));
}

function reasonOf(error: unknown): string {
  return (error as { stderr?: string }).stderr?.trim() || messageOf(error);
}
