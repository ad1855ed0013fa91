// The Spring jar: a project whose tests use `@EmbeddedKafka` switches to Odradek by a change to its build file alone.

import assert from 'node:assert/strict';
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { root } from '../../../config/release/files.js';
import { freePorts } from '../../support/free-port.js';
import { installFromCondaForge } from '../connect/servers/install.js';
import { installJars, maven, passedTests, platformJar, QUICK_JVM, springJar } from './maven.js';

/** The version of docs/examples/spring-boot, whose downloads the short form shares. */
export const BOOT = '3.5.16';
const OTHER_BOOTS = ['3.0.0', '3.1.12', '3.2.12', '3.3.13', '3.4.13', '4.0.10', '4.1.3', '4.2.0'];
const IS_ODRADEK = /^\s*odradek: the embedded Kafka broker at \S+ is Odradek/gm;
/** The brokers of BillingTest and WithoutContextTest, and the global one. */
const UNCHANGED_BROKERS = 3;

const FOLDERS = ['test/suites/sdk/spring', join(root, 'docs/examples/spring-boot/src/main')];

/** Since Spring Boot 4, a starter of its own has Kafka's auto-configuration. */
function starterOf(boot) {
  return Number.parseInt(boot, 10) < 4 ? 'spring-boot-starter' : 'spring-boot-starter-kafka';
}

/** Returns the directory of a new project for this version of Spring Boot, from a folder of tests and one of sources. */
export function project(workspace, boot, [tests, main] = FOLDERS) {
  const cwd = workspace.copy(tests);
  cpSync(main, join(cwd, 'src/main'), {
    recursive: true,
  });
  const pom = readFileSync(join(cwd, 'pom.xml'), 'utf8');
  writeFileSync(
    join(cwd, 'pom.xml'),
    pom.replace('BOOT_VERSION', boot).replace('BOOT_STARTER', starterOf(boot)),
  );
  return cwd;
}

/** ConstructedBrokerTest needs ports that it knows in advance. */
async function testEnvironment() {
  return { ...QUICK_JVM, RESERVED_PORTS: (await freePorts(3)).join() };
}

export async function mavenIn(workspace, cwd, args) {
  await installJars(workspace, cwd);
  return maven(workspace, args, { cwd, env: await testEnvironment() });
}

async function testWithMaven(workspace, boot, excluded = []) {
  // The global broker needs a newer Surefire than Spring Boot had up to 3.0.
  const hasGlobal = !boot.startsWith('3.0.');
  const exclusions = [...excluded, ...(hasGlobal ? [] : ['GlobalBrokerTest'])].map(
    (it) => `!${it}`,
  );
  const selection = `-Dtest=${['*Test', ...exclusions].join(',')}`;
  const output = await mavenIn(workspace, project(workspace, boot), ['test', selection]);
  assertOnlyOdradek(output, hasGlobal ? UNCHANGED_BROKERS : UNCHANGED_BROKERS - 1);
  return passedTests(output);
}

function assertOnlyOdradek(output, brokersMin) {
  assert.ok(output.match(IS_ODRADEK)?.length >= brokersMin, output);
  assert.doesNotMatch(output, /odradek: .*(Apache Kafka|cannot replace)/);
}

async function testWithGradle(workspace, boot) {
  const cwd = project(workspace, boot);
  mkdirSync(join(cwd, 'libs'));
  for (const jar of [platformJar(workspace), springJar(workspace)]) {
    copyFileSync(jar, join(cwd, 'libs', basename(jar)));
  }
  const gradle = join(installFromCondaForge('gradle=9', 'openjdk=21'), 'bin/gradle');
  const properties = [`-PbootVersion=${boot}`, `-PbootStarter=${starterOf(boot)}`];
  const args = ['--no-daemon', '--console=plain', ...properties, 'test'];
  const output = await workspace.run(gradle, args, { cwd, env: await testEnvironment() });
  assertOnlyOdradek(output, UNCHANGED_BROKERS - 1);
  return output.match(/ PASSED$/gm).length;
}

export const springCases = {
  [`Spring Boot ${BOOT} with Maven`]: (workspace) =>
    testWithMaven(workspace, BOOT, ['ConstructedBrokerTest']),
};

export const longSpringCases = {
  ...Object.fromEntries(
    [BOOT, ...OTHER_BOOTS].map((boot) => [
      `every broker class of Spring Boot ${boot}`,
      (workspace) => testWithMaven(workspace, boot),
    ]),
  ),

  'Spring Boot 3.0 with Gradle': (workspace) => testWithGradle(workspace, '3.0.13'),

  'Spring Boot 4 with Gradle': (workspace) => testWithGradle(workspace, OTHER_BOOTS.at(-1)),

  async 'the property turns the jar off, and the same tests pass on Apache Kafka'(workspace) {
    const args = ['test', '-Dtest=unchanged/*Test', '-Dodradek.spring.enabled=false'];
    const output = await mavenIn(workspace, project(workspace, BOOT), args);
    assert.match(output, /odradek: the embedded Kafka broker is Apache Kafka/);
    assert.doesNotMatch(output, IS_ODRADEK);
    return passedTests(output);
  },

  async 'test runners without the JUnit Platform, and mistakes in the set-up'(workspace) {
    const cwd = project(workspace, BOOT);
    await mavenIn(workspace, cwd, [
      'test-compile',
      'dependency:build-classpath',
      '-Dmdep.outputFile=jars',
    ]);
    const jars = [
      'target/test-classes',
      ...readFileSync(join(cwd, 'jars'), 'utf8').split(delimiter),
    ];
    const java = (mode, { options = [], classPath = jars, exitCode = 0 } = {}) => {
      const args = [...options, '-cp', classPath.join(delimiter), 'switched.WithoutJUnit', mode];
      return workspace.run('java', args, { cwd, env: QUICK_JVM, exitCode });
    };
    assertOnlyOdradek(await java('context'), 1);
    assertOnlyOdradek(
      await java('constructor', { options: [`-javaagent:${springJar(workspace)}`] }),
      1,
    );
    assert.match(
      await java('late'),
      /KraftBroker starts Apache Kafka.*-javaagent:.*odradek-spring/,
    );
    const classPath = jars.filter((jar) => !jar.includes('odradek-junit'));
    assert.match(
      await java('context', { classPath, exitCode: 1 }),
      /needs odradek-junit-VERSION-PLATFORM.jar/,
    );
    const options = ['-Dodradek.spring.enabled=no'];
    assert.match(await java('context', { options, exitCode: 1 }), /"no": expected true or false/);
  },
};
