/** `odradek install` for Connect's Java plug-ins. */

import { prepareHost } from '../../connect/java/prepare-host.ts';
import { installedPluginsDirectory, installPlugin } from '../../platform/java/connect-jars.ts';
import { parseCoordinates } from '../../platform/java/maven.ts';
import { cacheDirectory } from '../../platform/optional-package.ts';
import { printLine, printNote } from '../output.ts';

/**
 * Installs the plug-ins and the Java host, so that the worker needs neither Maven nor a network.
 *
 * @param plugins Each has the coordinates of one plug-in's artifacts, separated by commas.
 */
export async function installJava(
  plugins: readonly string[],
  pluginDirectory: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const lists = plugins.map((plugin) => plugin.split(','));
  for (const coordinates of lists.flat()) parseCoordinates(coordinates);
  // The host comes first, because it checks Java's version.
  await prepareHost(environment, printNote);
  if (plugins.length === 0) printLine(`installed java-host in ${cacheDirectory(environment)}`);
  const parent = pluginDirectory ?? installedPluginsDirectory(environment);
  const options = { onDownload: printNote };
  for (const artifacts of lists) {
    const directory = await installPlugin(artifacts, parent, environment, options);
    printLine(`installed ${artifacts.join(',')} in ${directory}`);
  }
}
