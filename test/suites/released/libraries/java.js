// The API and the examples of the last release's Java libraries. japicmp compares the API, for source and binary compatibility.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { maven, QUICK_JVM, springJar } from '../../sdk/maven.js';
import { mavenIn } from '../../sdk/spring.js';
import { samplesOf } from '../../sdk/workspace.js';
import { parseJUnitReport } from './reports.js';

const DEPENDENCY_PLUGIN = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1';

/** Runs the goals in a Maven project, and resolves to the class path of its dependencies. */
async function classPathOf(workspace, cwd, ...goals) {
  const listing = [`${DEPENDENCY_PLUGIN}:build-classpath`, '-Dmdep.outputFile=jars'];
  await maven(workspace, [...goals, ...listing], { cwd });
  return readFileSync(join(cwd, 'jars'), 'utf8');
}

export async function compareJavaApi(checkout, workspace) {
  const cwd = workspace.copy(join(checkout, 'src/sdk/java'));
  const jars = await classPathOf(workspace, cwd, 'compile');
  const japicmp = await classPathOf(
    workspace,
    workspace.copy('test/suites/released/libraries/japicmp'),
  );
  await workspace.run('jar', ['cf', 'released.jar', '-C', 'target/classes', 'odradek'], { cwd });
  const library = join(workspace.release, `odradek-junit-${workspace.version}.jar`);
  const args = [
    ...['-cp', japicmp, 'japicmp.JApiCmp'],
    ...['--old', 'released.jar', '--new', `${library};${springJar(workspace)}`],
    ...['--old-classpath', jars, '--new-classpath', jars],
    // The release can lack the dependencies of newer classes.
    ...['--ignore-missing-classes', '--exclude', 'odradek.shaded', '--only-incompatible'],
    ...['--error-on-binary-incompatibility', '--error-on-source-incompatibility'],
  ];
  await workspace.run('java', args, { cwd, env: QUICK_JVM });
}

export async function runJavaExamples(checkout, workspace) {
  const [spring, quarkus] = ['spring-boot', 'quarkus'].map((name) =>
    workspace.copy(join(checkout, 'docs/examples', name)),
  );
  for (const code of samplesOf(join(checkout, 'docs/testing/java.md'), 'java'))
    writeFileSync(join(spring, 'src/test/java', `${/^class (\w+)/m.exec(code)[1]}.java`), code);
  return [...(await runSurefire(workspace, spring)), ...(await runSurefire(workspace, quarkus))];
}

async function runSurefire(workspace, cwd) {
  const output = await mavenIn(workspace, cwd, ['test', '-Dmaven.test.failure.ignore']);
  // Maven now also ignores a JVM that has crashed. Spring's tests would also pass if the jar left them on Apache Kafka.
  if (
    /SurefireBooterForkException|odradek: .*(?:is Apache Kafka|starts Apache Kafka|cannot replace)/.test(
      output,
    )
  )
    throw new Error(output);
  const reports = join(cwd, 'target/surefire-reports');
  return readdirSync(reports)
    .filter((name) => name.endsWith('.xml'))
    .flatMap((name) => parseJUnitReport(readFileSync(join(reports, name), 'utf8')));
}
