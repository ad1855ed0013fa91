// Assembles what every Node-free form of Odradek contains: Node, the npm package with the native addons of one
// platform, and the licences of both.
import { copyFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeComponent, npmComponent, packedComponents } from '../build/bill-of-materials.js';
import { licenseEntry } from '../build/license-entry.js';
import { below, readTree, root, run, version } from './files.js';
import { nodeBuild } from './node-build.js';
import { hostPlatform, nodeFileName } from './platforms.js';

/** @import { Component } from '../build/bill-of-materials.js' */
/** @import { Entry } from './files.js' */
/** @import { Platform } from './platforms.js' */
/** @typedef {{ platform: Platform, node: Entry, nodeLicense: Buffer, app: Entry[], licenses: Entry, components: Component[] }} Runtime */

/** Files that the command never loads: type declarations, documents, and the zstd package's builds for other loaders. */
const UNUSED =
  /\.d\.[cm]?ts$|\.md$|^(docs|src|test|config\/deploy)\/|^package-lock\.json$|^node_modules\/(@bokuweb\/zstd-wasm\/dist\/(esm|web)\/|\.)/;
/** The Linux files need glibc, but koffi's package also has a binary for musl. */
const MUSL = /\/musl_\w+\//;

/**
 * @param {Platform} platform
 * @param {string} packedFile The npm package.
 * @param {string} work A directory for temporary files.
 * @returns {Promise<Runtime>}
 */
export async function buildRuntime(platform, packedFile, work) {
  const directory = mkdtempSync(join(work, 'app-'));
  const [node] = await Promise.all([nodeBuild(platform), install(platform, packedFile, directory)]);
  // The package of the Windows build lacks Node's licence, which is the same for all platforms.
  const licensed =
    platform.os === 'win32' ? await nodeBuild(hostPlatform(), platform.nodeVersion) : node;
  const app = readTree(directory).filter(({ path }) => !UNUSED.test(path) && !MUSL.test(path));
  const installed = app
    .filter(({ path }) => /(^|\/)node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path))
    .map(({ path }) => join(directory, path, '..'));
  const nodeLicense = readFileSync(join(licensed.directory, 'LICENSE'));
  const texts = [
    `Odradek ${version} (Apache-2.0)\n\n${readFileSync(join(root, 'LICENSE'), 'utf8')}`,
    `Node.js ${platform.nodeVersion} (MIT)\n\n${nodeLicense}`,
    ...installed.map(licenseEntry),
    readFileSync(join(root, 'config/release/addon-libraries.txt'), 'utf8'),
    readFileSync(join(directory, 'dist/bundle/LICENSES.txt'), 'utf8'),
  ];
  return {
    platform,
    node: { path: nodeFileName(platform), content: node.content, isExecutable: true },
    nodeLicense,
    app: below('app', app),
    licenses: { path: 'LICENSES.txt', content: Buffer.from(texts.join(`\n${'-'.repeat(80)}\n\n`)) },
    components: [
      nodeComponent(platform.nodeVersion),
      ...packedComponents(directory),
      ...installed.map(npmComponent),
    ],
  };
}

/**
 * Unpacks the package, and installs its dependencies for the platform with the versions and checksums of the lock file.
 * @param {Platform} platform
 * @param {string} packedFile
 * @param {string} directory
 */
async function install({ name, os, cpu }, packedFile, directory) {
  await run('tar', ['xzf', packedFile, '--strip-components=1'], directory);
  const lockFile = join(directory, 'package-lock.json');
  copyFileSync(join(root, 'package-lock.json'), lockFile);
  const machine = [`--os=${os}`, `--cpu=${cpu}`, ...(os === 'linux' ? ['--libc=glibc'] : [])];
  const quiet = ['--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
  await run('npm', ['ci', '--omit=dev', '--omit=peer', ...machine, ...quiet], directory);
  // npm skips an optional package that it cannot download, which would produce a release without a codec.
  const { packages } = JSON.parse(readFileSync(lockFile, 'utf8'));
  for (const [path, locked] of Object.entries(packages)) {
    const isNeeded = !locked.dev && !locked.devOptional && !locked.peer && !path.endsWith('-musl');
    const isForPlatform = locked.os?.includes(os) && locked.cpu?.includes(cpu);
    if (isNeeded && isForPlatform && !existsSync(join(directory, path))) {
      throw new Error(`npm did not install ${path} for ${name}`);
    }
  }
}
