// Runs the packed package and the single executable for Linux on arm64 under QEMU, with kcat on the host as the client.
// It needs Debian on x86-64, and Linux 6.7 with user namespaces. test/support/suite.js has the options, besides:
//
//   --release DIR   the output of `npm run release` for linux-arm64. Default: build one
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../../../config/release/files.js';
import { nodeBuild } from '../../../config/release/node-build.js';
import { PLATFORMS } from '../../../config/release/platforms.js';
import { releaseDirectory } from '../../support/release.js';
import { installDebianPackages, run, temporaryDirectory } from '../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { SCENARIOS } from './scenarios.js';

const PLATFORM = PLATFORMS.find(({ name }) => name === 'linux-arm64');

const options = parseOptions({ release: { type: 'string' } });
/** The command line of `odradek` in each form. */
const commands = { package: null, executable: null };
let node;

async function prepare() {
  await installDebianPackages('qemu-user', 'libc6-arm64-cross', 'libstdc++6-arm64-cross', 'kcat');
  node = (await nodeBuild(PLATFORM)).path;
}

async function setUp() {
  const only = ['--platform', PLATFORM.name, '--only', 'executable'];
  const release = await releaseDirectory(options.release, ...only);
  const project = temporaryDirectory('arm');
  writeFileSync(join(project, 'package.json'), '{ "private": true }\n');
  const machine = ['--os=linux', '--cpu=arm64', '--libc=glibc'];
  const quiet = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  const packed = join(release, `odradek-${version}.tgz`);
  await run('npm', ['install', ...machine, ...quiet, packed], { cwd: project });
  // The executable unpacks itself here, instead of in the user's cache.
  process.env['ODRADEK_CACHE'] = join(project, 'cache');
  commands.package = [node, join(project, 'node_modules/odradek/bin/odradek.js')];
  commands.executable = [join(release, `odradek-${version}-${PLATFORM.name}`)];
}

const cases = Object.keys(commands).flatMap((form) =>
  Object.entries(SCENARIOS).map(([name, scenario]) => ({
    name: `the ${form} ${name}`,
    run: () => scenario(commands[form], temporaryDirectory('arm')),
  })),
);
await runSuite({ cases: selectByPattern(cases, options), prepare, setUp }, options);
