/** Downloads Apache Kafka's test jars, builds the harness against them, and lists their tests. The results are cached. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { CURRENT_KAFKA, PREVIOUS_KAFKA } from '../../support/kafka-releases.js';
import { root, run } from '../../support/run.js';

const here = import.meta.dirname;
const clientsCache = process.env['CLIENTS_CACHE'] ?? join(homedir(), '.cache', 'odradek-clients');
/** The jars whose tests run. The other test jars contain their helpers. */
const TEST_JARS =
  /^(kafka(_2\.13|-(clients|streams)-integration-tests|-server|-tools|-storage)|connect-(runtime|mirror))-[\d.]+-test\.jar$/;
const sources = readdirSync(join(here, 'java')).map((name) => join(here, 'java', name));

function cacheDirectory(name, files) {
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  return join(clientsCache, `kafka-tests-${name}-${hash.digest('hex').slice(0, 12)}`);
}

/** Fills the directory unless it exists. It appears only when it is complete. */
async function fillOnce(directory, fill) {
  if (existsSync(directory)) return;
  const unfinished = `${directory}.new`;
  rmSync(unfinished, { recursive: true, force: true });
  await fill(unfinished);
  renameSync(unfinished, directory);
}

export function maven(version, ...args) {
  const target = `-Dscratch=${join(clientsCache, 'kafka-tests-maven')}`;
  return run('mvn', [
    '-B',
    '-q',
    '-f',
    join(here, 'pom.xml'),
    target,
    `-Dkafka.version=${version}`,
    ...args,
  ]);
}

/**
 * Resolves to the tests, each with its name and the class path that runs it against each target. Not all test jars of
 * the current release are published. The previous release supplies the tests of the missing classes,
 * unless they have only moved to another package.
 */
export async function install() {
  const current = await installRelease(CURRENT_KAFKA);
  const classOf = ({ name }) => name.split('#')[0];
  const withoutPackage = ({ name }) => name.split('.').at(-1);
  const known = new Set([...current.map(classOf), ...current.map(withoutPackage)]);
  const previous = await installRelease(PREVIOUS_KAFKA);
  return [
    ...current,
    ...previous.filter((test) => !known.has(classOf(test)) && !known.has(withoutPackage(test))),
  ];
}

async function installRelease(version) {
  const pom = join(here, 'pom.xml');
  const jars = cacheDirectory(`jars-${version}`, [pom]);
  const build = cacheDirectory(`build-${version}`, [pom, ...sources]);
  const output = await run('bash', [join(root, 'test/support/kafka/kafka.sh'), 'jars'], {
    env: { KAFKA_VERSION: version },
  });
  const libraries = [join(jars, '*'), output.trim().split('\n').at(-1)];
  await fillOnce(jars, (out) =>
    maven(version, 'dependency:copy-dependencies', `-DoutputDirectory=${out}`),
  );
  await fillOnce(build, (out) => buildHarness(out, jars, libraries));
  const kafka = [join(build, 'common'), join(build, 'classes'), ...libraries].join(delimiter);
  const classPaths = { kafka, odradek: [join(build, 'odradek'), kafka].join(delimiter) };
  const names = readFileSync(join(build, 'tests.txt'), 'utf8').trim().split('\n');
  return names.map((name) => ({ name, classPaths }));
}

async function buildHarness(out, jars, libraries) {
  const classes = join(out, 'classes');
  const classPath = ['-cp', [classes, ...libraries].join(delimiter)];
  const lint = [
    '-proc:none',
    '-Xlint:all,-classfile,-path',
    '-Werror',
    '-J-XX:TieredStopAtLevel=1',
  ];
  await run('javac', [...lint, ...classPath, '-d', classes, ...sources]);
  const java = (main, ...args) =>
    run('java', ['-XX:TieredStopAtLevel=1', ...classPath, `odradek.kafka.${main}`, ...args]);
  await java('Patcher', join(out, 'common'), join(out, 'odradek'));
  const testJars = readdirSync(jars).filter((name) => TEST_JARS.test(name));
  const found = await java('TestFinder', ...testJars.map((name) => join(jars, name)));
  for (const line of found.match(/^cannot load .*/gm) ?? []) console.warn(line);
  writeFileSync(join(out, 'tests.txt'), found.match(/^\S+#\S+$/gm).join('\n'));
}
