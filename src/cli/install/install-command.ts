/** Defines `odradek install`. */
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { TESTED_VERSIONS } from '../../platform/optional-package.ts';
import { setTimeout } from '../../platform/real-time.ts';

const EXIT_DELAY_MS = 1000;
const JAVA_HOST = 'java-host';
const CONFLUENT_HUB_NAME = /^[\w-]+\/[\w-]+:[^:]+$/;
const NAMES = [...TESTED_VERSIONS.keys(), JAVA_HOST];

export function addInstall(program: Command): void {
  program
    .command('install')
    .description('Download optional libraries, such as DuckDB, or Java plug-ins for Connect.')
    .addArgument(
      // The choices serve the help and the completion. The parser also accepts coordinates.
      new Argument('<libraries...>', 'Maven coordinates of Java plug-ins, or package names')
        .choices(NAMES)
        .argParser(collectName),
    )
    .option('--plugin-dir <dir>', 'put Java plug-ins into this directory instead of the cache')
    .addHelpText(
      'after',
      "\nThe tested version of a package goes into Odradek's cache directory, after a check of its checksum. This needs" +
        '\nno npm, but uses the registry, credentials, proxy and CAs of .npmrc, NPM_CONFIG_* and HTTPS_PROXY.' +
        '\n\nA Java plug-in is GROUP:ARTIFACT:VERSION[:CLASSIFIER]. Commas join several artifacts into one plug-in. This' +
        "\nneeds Maven, and uses its settings.xml. java-host stands for Apache Kafka's jars, which all Java plug-ins need." +
        '\nEach plug-in is a directory in connect-plugins of the cache. Delete the directory to remove the plug-in.',
    )
    .action(install);
}

function isCoordinates(name: string): boolean {
  return name.includes(':');
}

function collectName(name: string, earlier: readonly string[] = []): readonly string[] {
  if (CONFLUENT_HUB_NAME.test(name)) {
    throw new InvalidArgumentError(
      'Confluent Hub is not a Maven repository. Unless the connector is built in, unpack its ZIP file into plugin.path.',
    );
  }
  if (NAMES.includes(name) || isCoordinates(name)) return [...earlier, name];
  throw new InvalidArgumentError(
    `Allowed choices are ${NAMES.join(', ')}, and Maven coordinates (GROUP:ARTIFACT:VERSION).`,
  );
}

async function install(names: string[], { pluginDir }: { pluginDir?: string }): Promise<void> {
  const plugins = names.filter(isCoordinates);
  if (pluginDir !== undefined && plugins.length === 0)
    throw new UserError('--plugin-dir needs the Maven coordinates of a Java plug-in');
  if (plugins.length > 0 || names.includes(JAVA_HOST)) {
    const { installJava } = await import('./install-java.ts');
    await installJava(plugins, pluginDir, process.env);
  }
  const libraries = names.filter((name) => TESTED_VERSIONS.has(name));
  if (libraries.length === 0) return;
  const { installLibraries } = await import('./install-library.ts');
  await installLibraries(libraries, process.env).finally(() => {
    // npm's libraries cannot cancel a connection attempt, which would keep the process alive.
    setTimeout(() => process.exit(), EXIT_DELAY_MS).unref();
  });
}
