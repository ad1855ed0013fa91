// npm run image -- --tag NAME [--platform linux/amd64,linux/arm64] [--package FILE] [other `docker build` options]
//
// Builds the container image. All network access happens here, before `docker build`: this script packs the package,
// unless `--package` names a packed one, and installs it with its dependencies for each architecture.

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import crossSpawn from 'cross-spawn';
import {
  BILL_FILE,
  billOfMaterials,
  npmComponent,
  packedComponents,
} from '../config/build/bill-of-materials.js';

const here = fileURLToPath(new URL('.', import.meta.url));
const root = join(here, '..');
/** Maps Docker platforms to Node architectures. */
const ARCHITECTURES = { 'linux/amd64': 'x64', 'linux/arm64': 'arm64' };
/** The peer dependencies that no connector needs. */
const OTHER_PEERS = ['@duckdb/node-api', 'jest-environment-node', 'ssh2', 'vitest'];
/** The repository's oldest Node cannot load this version of the SQLite driver, so it is no development dependency. */
const IMAGE_VERSIONS = { 'better-sqlite3': '13.2.0' };
const RECIPE = [
  ...['Dockerfile', 'collect.sh', 'describe.js', 'strip.js'],
  ...['root', 'system-tools.txt', 'kafka-tools.txt'],
];

const args = process.argv.slice(2);
const givenPackage = takeOption('--package');
const context = mkdtempSync(join(tmpdir(), 'odradek-image-'));
try {
  const packed =
    givenPackage === undefined ? pack() : resolve(process.env['INIT_CWD'] ?? '', givenPackage);
  const [version] = architectures().map((architecture) => install(packed, architecture));
  if (givenPackage === undefined) rmSync(packed);
  for (const name of RECIPE) {
    cpSync(join(here, name), join(context, name), { recursive: true });
  }
  cpSync(join(root, 'config/build/bill-of-materials.js'), join(context, 'bill-of-materials.js'));
  const label = `org.opencontainers.image.version=${version}`;
  run('docker', ['build', '--network', 'none', '--label', label, ...args, context]);
} finally {
  rmSync(context, { recursive: true, force: true });
}

/** Removes an option of this script from the arguments for `docker build`, and returns its value. */
function takeOption(name) {
  const at = args.indexOf(name);
  return at < 0 ? undefined : args.splice(at, 2)[1];
}

/** Returns the architectures of `--platform`, or this machine's architecture by default. */
function architectures() {
  const at = args.findIndex((arg) => /^--platform(=|$)/.test(arg));
  if (at < 0) return [process.arch];
  const platforms = (args[at].split('=')[1] ?? args[at + 1] ?? '').split(',');
  return platforms.map((platform) => {
    const architecture = ARCHITECTURES[platform];
    if (architecture !== undefined) return architecture;
    throw new Error(
      `unsupported --platform "${platform}": expected one of ${Object.keys(ARCHITECTURES).join(', ')}`,
    );
  });
}

function pack() {
  run('npm', ['pack', '--silent', '--pack-destination', context], { cwd: root });
  return join(
    context,
    readdirSync(context).find((name) => name.endsWith('.tgz')),
  );
}

/**
 * Installs the package with `npm install --global`, then removes files that only library users or an older Node need.
 * Returns the package's version.
 */
function install(packed, architecture) {
  const prefix = join(context, 'odradek', architecture);
  mkdirSync(prefix, { recursive: true });
  const machine = ['--os=linux', '--libc=glibc', `--cpu=${architecture}`];
  const quiet = ['--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error'];
  // The packages run on the image's Node. `npm run` would pass on this repository's `engine-strict`.
  run('npm', [
    'install',
    '--engine-strict=false',
    '--global',
    `--prefix=${prefix}`,
    ...machine,
    ...quiet,
    packed,
    ...connectorLibraries(),
  ]);
  const inPackage = (path) => join(prefix, 'lib', 'node_modules', 'odradek', path);
  // npm's link in bin/ would search the PATH for Node. root/usr/local/bin/odradek uses a fixed path instead.
  const unused = ['dist/types', 'docker', 'docs', 'config/deploy', 'src', 'test'];
  const zstd = 'node_modules/@bokuweb/zstd-wasm';
  unused.push(`${zstd}/dist/esm`, `${zstd}/dist/web`);
  cpSync(join(root, 'config/build/licenses/@bokuweb+zstd-wasm.txt'), inPackage(`${zstd}/LICENSE`));
  const koffi = `node_modules/@koromix/koffi-linux-${architecture}`;
  unused.push(`${koffi}/musl_${architecture}`);
  cpSync(join(root, 'config/release/koffi'), inPackage(koffi), { recursive: true });
  const rest = [join(prefix, 'bin'), ...unused.map(inPackage)];
  for (const path of rest) rmSync(path, { recursive: true });
  trimSqliteDriver(join(prefix, 'lib', 'node_modules', 'better-sqlite3'), architecture);
  removeDevelopmentFiles(join(prefix, 'lib', 'node_modules'));
  removeReadmes(join(prefix, 'lib', 'node_modules'));
  const bundle = inPackage('dist/bundle');
  for (const name of readdirSync(bundle)) {
    // The worker threads load ES modules, although the command itself is CommonJS.
    const isUnused = /^(?!service-|(?:connect|summary-worker)\.js$).*\.js$/.test(name);
    if (isUnused) rmSync(join(bundle, name));
  }
  writeNotices(prefix, inPackage(''));
  return npmComponent(inPackage('')).version;
}

/** Writes the notices, and the bill of materials of the installed packages. describe.js adds those of the base image. */
function writeNotices(prefix, odradek) {
  const installed = readdirSync(prefix, { recursive: true })
    .filter((path) =>
      /node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path.replaceAll('\\', '/')),
    )
    .map((path) => npmComponent(join(prefix, path, '..')));
  const directory = join(prefix, 'share', 'doc', 'odradek');
  cpSync(join(odradek, 'NOTICE'), join(directory, 'NOTICE'));
  cpSync(join(root, 'config/release/addon-libraries.txt'), join(directory, 'addon-libraries.txt'));
  const bill = billOfMaterials('odradek-image', [...packedComponents(odradek), ...installed]);
  writeFileSync(join(directory, BILL_FILE), bill);
}

/** Removes the type declarations, C headers, source maps and change logs of every installed package. */
function removeDevelopmentFiles(directory) {
  const paths = readdirSync(directory, { recursive: true }).filter((path) =>
    /^(?:dist-types|change(?:log|s)\.md|.*\.h|.*\.d\.[cm]?ts|.*\.(?:[cm]?js|ts)\.map)$/i.test(
      basename(path),
    ),
  );
  for (const path of paths) rmSync(join(directory, path), { recursive: true, force: true });
}

/** Removes the README of each package that has a license file. In other packages, it may hold the license. */
function removeReadmes(directory) {
  for (const path of readdirSync(directory, { recursive: true })) {
    if (!/^readme\.md$/i.test(basename(path))) continue;
    const siblings = readdirSync(join(directory, path, '..'));
    if (siblings.some((name) => /^licen[cs]e/i.test(name))) rmSync(join(directory, path));
  }
}

/** Removes the driver's C sources, and its binaries for other platforms. */
function trimSqliteDriver(directory, architecture) {
  const others = readdirSync(join(directory, 'prebuilds')).filter(
    (name) => name !== `linux-${architecture}.node`,
  );
  for (const path of ['deps', 'src', ...others.map((name) => `prebuilds/${name}`)])
    rmSync(join(directory, path), { recursive: true });
}

/** Returns the optional peer dependencies that connectors need, at the versions that the tests use. */
function connectorLibraries() {
  const { peerDependencies, devDependencies } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  const names = Object.keys(peerDependencies).filter((name) => !OTHER_PEERS.includes(name));
  return names.map((name) => `${name}@${IMAGE_VERSIONS[name] ?? devDependencies[name]}`);
}

function run(command, commandArgs, options = {}) {
  const { error, status } = crossSpawn.sync(command, commandArgs, {
    ...options,
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (error) throw error;
  if (status === 0) return;
  rmSync(context, { recursive: true, force: true });
  process.exit(status ?? 1);
}
