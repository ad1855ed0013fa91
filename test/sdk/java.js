// The jars: their sources' lint, the JUnit extension, and the Spring Boot example.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { cpSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { root } from '../../config/release/files.js';
import { temporaryDirectory } from '../support/run.js';
import { samplesOf, untilStopped } from './workspace.js';

const FOLDERS = ['docs/examples/spring-boot', 'test/sdk/java'];
/** Short-lived JVMs use less CPU without the optimizing compiler. */
const QUICK_JVM = { JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };
let compiled;

function maven(workspace, args, options) {
  return workspace.run('mvn', ['--batch-mode', '--no-transfer-progress', ...args], {
    ...options,
    env: QUICK_JVM,
  });
}

function platformJar({ release, version, platform }) {
  return join(release, `odradek-junit-${version}-${platform.name}.jar`);
}

/** Installs the jar as the manual says and compiles the tests, once. Resolves to the project and its Maven. */
function project(workspace) {
  compiled ??= (async () => {
    const cwd = workspace.copy(...FOLDERS);
    for (const code of samplesOf('docs/testing/java.md', 'java')) {
      writeFileSync(join(cwd, 'src/test/java', `${/^class (\w+)/m.exec(code)[1]}.java`), code);
    }
    // A unique version leaves a jar that the developer has installed untouched.
    const version = `0-test-${randomUUID()}`;
    const installed = join(homedir(), '.m2/repository/odradek/odradek-junit', version);
    process.once('exit', () => rmSync(installed, { recursive: true, force: true }));
    const coordinates = [
      '-DgroupId=odradek',
      '-DartifactId=odradek-junit',
      `-Dversion=${version}`,
      '-Dpackaging=jar',
    ];
    await maven(workspace, [
      'install:install-file',
      `-Dfile=${platformJar(workspace)}`,
      ...coordinates,
      '-DgeneratePom',
    ]);
    const mvn = (args, exitCode) =>
      maven(workspace, [`-Dodradek.version=${version}`, ...args], { cwd, exitCode });
    await mvn(['test-compile']);
    return { classes: join(cwd, 'target/test-classes'), mvn };
  })();
  return compiled;
}

async function runKilledProgram(workspace, jar, options) {
  const { classes } = await project(workspace);
  return workspace.run(
    'java',
    ['-cp', `${jar}${delimiter}${classes}`, 'checks.KilledProgram'],
    options,
  );
}

export const javaCases = {
  async "the manual's examples, with Spring Boot, and the API"(workspace) {
    const output = await (await project(workspace)).mvn(['surefire:test']);
    return Number(/Tests run: (\d+), Failures: 0, Errors: 0, Skipped: 0$/m.exec(output)[1]);
  },

  async "a failed test prints the broker's report"(workspace) {
    const output = await (await project(workspace)).mvn(
      ['surefire:test', '-Dtest=FailsOnPurpose'],
      1,
    );
    assert.match(
      output,
      /Kafka broker \S+ when fails\(TestBroker\) failed:\nRecent client requests/,
    );
    assert.match(output, /Produce v\d+ from shop: orders/);
  },

  async 'JVMs unpack at once, repair the cache, and take their brokers with them when they are killed'(
    workspace,
  ) {
    const cache = temporaryDirectory('cache');
    const startAndKill = async () => {
      const options = { env: { ODRADEK_CACHE: cache }, exitCode: 'SIGKILL' };
      await untilStopped(
        (await runKilledProgram(workspace, platformJar(workspace), options)).trim(),
      );
    };
    await Promise.all([startAndKill(), startAndKill(), startAndKill()]);
    truncateSync(join(cache, readdirSync(cache)[0], 'app/bin/odradek.js'), 10);
    await startAndKill();
  },

  async 'the jar without a broker names what is missing, and accepts ODRADEK_EXECUTABLE'(
    workspace,
  ) {
    const jar = join(workspace.release, `odradek-junit-${workspace.version}.jar`);
    const output = await runKilledProgram(workspace, jar, { exitCode: 1 });
    assert.ok(output.includes(`${workspace.platform.name}.jar, or set ODRADEK_EXECUTABLE`), output);
    const options = { env: { ODRADEK_EXECUTABLE: workspace.executable }, exitCode: 'SIGKILL' };
    await untilStopped((await runKilledProgram(workspace, jar, options)).trim());
  },

  async 'Checkstyle on the library, its tests and the example'(workspace) {
    const cwd = workspace.copy('src/sdk/java');
    for (const folder of FOLDERS)
      cpSync(join(root, folder, 'src'), join(cwd, 'src'), { recursive: true });
    await maven(workspace, ['checkstyle:check'], { cwd });
  },
};
