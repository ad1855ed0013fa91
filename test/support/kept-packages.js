// Installs npm packages, such as other versions of Node, into a cache that is kept between runs.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { hostPlatform, nodeFileName } from '../../config/release/platforms.js';
import { run } from './run.js';

const cache = process.env['INSTALL_CACHE'] ?? join(homedir(), '.cache', 'odradek-install');
const kept = {};
let npmSettingsFile;

/** The oldest supported major version of Node. */
export const OLDEST_NODE = '20';
/** The major version of Node in the image, and in the executable for Linux. */
export const SHIPPED_NODE = '24';
/** The newest major version of Node. */
export const NEWEST_NODE = '26';

/** The npm versions to test, each with a Node that it supports. */
export const NPMS = {
  10: { version: '10.9.11', node: OLDEST_NODE },
  11: { version: '11.19.1', node: OLDEST_NODE },
  12: { version: '12.2.3', node: NEWEST_NODE },
};

/** The major version of the Node that runs this suite. */
export const ownNode = process.versions.node.split('.')[0];

/** Installs packages into a cache that is kept between runs, and resolves to its node_modules. */
export function keptPackages(name, specs) {
  const directory = join(cache, name);
  kept[name] ??= (async () => {
    const mark = join(directory, specs.join(' ').replaceAll('/', '+'));
    if (!existsSync(mark)) {
      mkdirSync(directory, { recursive: true });
      // pnpm puts its executable in place with an install script, which npm 12 would skip.
      const manifest = { private: true, allowScripts: { pnpm: true } };
      writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest));
      await run('npm', ['install', '--prefer-offline', ...specs], { cwd: directory });
      writeFileSync(mark, '');
    }
    return join(directory, 'node_modules');
  })().catch((error) => {
    // The next caller tries again, because registries sometimes time out.
    delete kept[name];
    throw error;
  });
  return kept[name];
}

/**
 * Returns the path of a Node executable with that major version, and installs it if necessary. As in Node's own archives,
 * the headers for native add-ons are in `../include`.
 */
export async function nodeOf(major) {
  if (major === ownNode) return process.execPath;
  const platform = hostPlatform();
  const name = platform.nodePackage;
  const modules = await keptPackages(`${name}-${major}`, [`${name}@${major}`]);
  return join(modules, name, 'bin', nodeFileName(platform));
}

/** Resolves to a PATH that begins with this major version of npm and its Node. */
export async function pathWithNpm(major) {
  const { version, node } = NPMS[major];
  const modules = await keptPackages(`npm-${major}`, [`npm@${version}`]);
  return [join(modules, '.bin'), dirname(await nodeOf(node)), process.env['PATH']].join(delimiter);
}

/** Resolves to the variables with which the commands `node` and `npm` run on this major version of Node. */
export async function environmentOf(major) {
  if (major === ownNode) return {};
  const withNode = `${dirname(await nodeOf(major))}${delimiter}${process.env['PATH']}`;
  // npm looks for the machine's settings, such as its registry, beside the Node that runs it.
  npmSettingsFile ??= await run('npm', ['config', 'get', 'globalconfig', '--loglevel=error']);
  return {
    // The machine's npm may be too new for the oldest Node.
    PATH: major === OLDEST_NODE ? await pathWithNpm(11) : withNode,
    NPM_CONFIG_GLOBALCONFIG: npmSettingsFile.trim(),
  };
}
