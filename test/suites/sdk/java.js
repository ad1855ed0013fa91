// The jars: their sources' lint, the JUnit extension, and the examples.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, truncateSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root } from '../../../config/release/files.js';
import { temporaryDirectory } from '../../support/run.js';
import { installJars, maven, passedTests, platformJar } from './maven.js';
import { samplesOf, untilStopped } from './workspace.js';

const FOLDERS = ['docs/examples/spring-boot', 'test/suites/sdk/java'];
/** Tests of features that the example's JUnit does not have yet. */
const NEWER_JUNIT = 'test/suites/sdk/junit';
const QUARKUS = 'docs/examples/quarkus';
let compiled;

/** Installs the jar as the manual says and compiles the tests, once. Resolves to the project and its Maven. */
function project(workspace) {
  compiled ??= (async () => {
    const cwd = workspace.copy(...FOLDERS);
    for (const code of samplesOf('docs/testing/java.md', 'java')) {
      writeFileSync(join(cwd, 'src/test/java', `${/^class (\w+)/m.exec(code)[1]}.java`), code);
    }
    await installJars(workspace, cwd);
    const mvn = (args, exitCode) => maven(workspace, args, { cwd, exitCode });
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
    return passedTests(await (await project(workspace)).mvn(['surefire:test']));
  },

  async 'a parameterized class has one broker, which stops after it'(workspace) {
    const cwd = workspace.copy(FOLDERS[0], NEWER_JUNIT);
    await installJars(workspace, cwd);
    const args = ['test', '-Djunit-jupiter.version=5.13.4', '-Dtest=ParameterizedClassTest'];
    return passedTests(await maven(workspace, args, { cwd }));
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

  async "the report omits the causes that a wait's exception has, also if it is wrapped"(
    workspace,
  ) {
    const { mvn } = await project(workspace);
    const output = await mvn(['surefire:test', '-Dtest=FailsWithCause'], 1);
    assert.match(output, /WaitException: .+\nPossible causes:\n.+topic lost, which does not exist/);
    const reports = output.matchAll(
      /when (\w+)\(\) failed:.+?No pending requests\.(\nPossible causes)?/gs,
    );
    assert.deepEqual(
      Object.fromEntries([...reports].map(([, test, causes]) => [test, causes !== undefined])),
      { waits: false, wraps: false, collects: false, catches: true, clears: false },
    );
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

  async "an application's variable keeps the host, and a variable of Node does not"(workspace) {
    const { classes } = await project(workspace);
    const output = await workspace.run('java', [
      '--add-opens=java.base/java.util=ALL-UNNAMED',
      ...['-cp', `${platformJar(workspace)}${delimiter}${classes}`, 'checks.ChangedVariables'],
      ...['SHOP_NODE=7', 'SHOP_NODE=8', 'TZ=Pacific/Chatham'],
    ]);
    assert.match(output, /^7 true\n8 true\n8 false$/m);
  },

  async 'Checkstyle on the library, its tests and the examples'(workspace) {
    const cwd = workspace.copy('src/sdk/java');
    for (const folder of [...FOLDERS, QUARKUS, NEWER_JUNIT, 'test/suites/sdk/spring'])
      cpSync(join(root, folder, 'src'), join(cwd, 'src'), { recursive: true });
    for (const file of ['Brokers.java', 'Records.java'])
      cpSync(join(root, 'test/tools/bench/hosts', file), join(cwd, 'src/test/java', file));
    cpSync(
      join(root, 'test/suites/connect/servers/ActiveMq.java'),
      join(cwd, 'src/test/java/ActiveMq.java'),
    );
    await maven(workspace, ['checkstyle:check'], { cwd });
  },
};

export const longJavaCases = {
  async 'the Quarkus example'(workspace) {
    const cwd = workspace.copy(QUARKUS);
    await installJars(workspace, cwd);
    return passedTests(await maven(workspace, ['test'], { cwd }));
  },
};
