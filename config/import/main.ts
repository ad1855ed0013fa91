/**
 * `npm run import:kafka -- 4.4.0`: reads the jars of an Apache Kafka release from Maven Central, rewrites the tables in
 * `src/protocol/schema` and the files that are generated from them, and prints what needs code. With `--older`, it
 * only adds the releases to `releases.table` and `release-configs.table`. It needs Java 17 and Maven.
 * `CLIENTS_CACHE` sets the folder for the jars.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { packageRoot, schemaFolder } from '../../src/protocol/generator/generate.ts';
import { FACTS_FOLDER, factFiles, readFacts } from './facts.ts';
import { withReleaseConfigs } from './release-configs.ts';
import { countUndecidedConfigs, reportWork } from './report.ts';
import { printTables, UNDECIDED, withRelease } from './tables.ts';

const here = join(packageRoot, 'config/import');
const cache = process.env['CLIENTS_CACHE'] ?? join(homedir(), '.cache/odradek-clients');

/** Downloads the broker with its dependencies once, and returns their folder. */
function fetchJars(version: string): string {
  const folder = join(cache, 'import', `kafka_2.13-${version}`);
  const marker = join(folder, '.complete');
  if (existsSync(marker)) return folder;
  const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${folder}`];
  execFileSync(
    'mvn',
    ['-B', '-q', '-f', join(here, 'pom.xml'), `-Dkafka.version=${version}`, ...goal],
    {
      stdio: 'inherit',
    },
  );
  writeFileSync(marker, '');
  return folder;
}

function runJava(program: string, jars: string): string {
  const options = ['-XX:TieredStopAtLevel=1', '-cp', join(jars, '*')];
  return execFileSync('java', [...options, join(here, program), jars], {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    stdio: 'pipe',
  });
}

/** Writes the release's row of `releases.table`, and returns the output of `Release.java`. */
function addToReleases(version: string, jars: string): string {
  const path = join(schemaFolder(), 'releases.table');
  const output = runJava('Release.java', jars);
  const words = output.match(/^(\d+:\d+-|[a-z.]+=)\d+|^topic\/[\w.]+/gm)!;
  writeFileSync(path, withRelease(readFileSync(path, 'utf8'), version, words));
  return output;
}

function importOlderRelease(version: string): void {
  const output = addToReleases(version, fetchJars(version));
  const path = join(schemaFolder(), 'release-configs.table');
  const { configs } = readFacts(packageRoot);
  writeFileSync(path, withReleaseConfigs(readFileSync(path, 'utf8'), version, output, configs));
}

function importRelease(version: string): void {
  const jars = fetchJars(version);
  addToReleases(version, jars);
  const output = runJava('Definitions.java', jars);
  for (const [file, text] of factFiles(output)) {
    writeFileSync(join(packageRoot, FACTS_FOLDER, file), text);
  }
  const folder = schemaFolder();
  const before = new Map(
    readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
  );
  const after = printTables(readFacts(packageRoot), before).set('kafka-version', `${version}\n`);
  for (const [file, text] of after) writeFileSync(join(folder, file), text);
  for (const file of before.keys()) {
    if (file.endsWith('.schema') && !after.has(file)) rmSync(join(folder, file));
  }
  const work = reportWork(before, after);
  console.log(work.length === 0 ? `The tables match Apache Kafka ${version}.` : work.join('\n'));
  const undecided = countUndecidedConfigs(after);
  if (undecided > 0) {
    const remedy = `Replace "${UNDECIDED}" in configs.table, then run this command again.`;
    throw new Error(`${undecided} new configs have no effect yet. ${remedy}`);
  }
}

const words = process.argv.slice(2);
const isOlder = words[0] === '--older';
const versions = isOlder ? words.slice(1) : words;
const isComplete = isOlder ? versions.length > 0 : versions.length === 1;
if (!isComplete || !versions.every((version) => /^\d+\.\d+\.\d+$/.test(version))) {
  console.error(
    'usage: npm run import:kafka -- X.Y.Z\n       npm run import:kafka -- --older X.Y.Z...',
  );
  process.exit(2);
}
for (const version of versions) {
  try {
    if (isOlder) importOlderRelease(version);
    else importRelease(version);
  } catch (error) {
    console.error(
      `cannot finish the import of Apache Kafka ${version}: ${(error as Error).message}`,
    );
    process.exit(1);
  }
}
await import('../../src/protocol/generator/main.ts');
