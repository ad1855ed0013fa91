// Runs the real Testcontainers modules of each language under `odradek run --testcontainers`, without a Docker daemon.
// test/support/suite.js has the options. The image suite has the case with a daemon.
import { dirname, join } from 'node:path';
import { root, run, temporaryDirectory } from '../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import {
  ENVIRONMENT,
  goProgram,
  MODULE_PROGRAMS,
  nodeProgram,
  play,
  UNDER_ODRADEK,
} from '../image/modules.js';

const IMAGES = [
  'confluentinc/cp-kafka:7.5.0',
  'redpandadata/redpanda:v24.2.4',
  'apache/kafka:4.0.0',
];

function withoutDaemon() {
  return { DOCKER_HOST: `unix://${join(temporaryDirectory('docker'), 'none.sock')}` };
}

const installRegistry = () =>
  nodeProgram(join(root, 'test/suites/image/modules/node/registry.mjs'));

async function checkRegistry() {
  const [command, ...args] = [...UNDER_ODRADEK, ...(await installRegistry()), '7.5.0'];
  await run(command, args, { env: { ...ENVIRONMENT, ...withoutDaemon() } });
}

const installUtilities = () =>
  nodeProgram(join(root, 'test/suites/image/modules/node/utilities.mjs'));

async function checkUtilities() {
  const [node, program] = await installUtilities();
  const [command, ...args] = [
    ...UNDER_ODRADEK,
    node,
    program,
    join(root, 'test/fixtures/containers'),
    temporaryDirectory('certificates'),
  ];
  // Odradek finds ssh2 in the working directory, as a dependency of the library.
  await run(command, args, { cwd: dirname(program), env: { ...ENVIRONMENT, ...withoutDaemon() } });
}

async function check(install) {
  const output = await play([...UNDER_ODRADEK, ...(await install()), ...IMAGES], withoutDaemon());
  const notes = output.match(/^odradek: .*/gm) ?? [];
  if (notes.length < 2 || notes.some((it) => !it.includes(' is replaced by Odradek')))
    throw new Error(`expected only one line for each image:\n${notes.join('\n')}`);
}

const options = parseOptions();
const all = Object.entries(MODULE_PROGRAMS).map(([name, install]) => {
  return { name, install, run: () => check(install) };
});
const installCurrentGo = () => goProgram('go-current');
all.push({
  name: "Go's current library",
  isLong: true,
  install: installCurrentGo,
  run: () => check(installCurrentGo),
});
all.push({ name: 'a schema registry on a network', install: installRegistry, run: checkRegistry });
all.push({
  name: 'certificates and exposed host ports',
  install: installUtilities,
  run: checkUtilities,
});
const cases = selectByPattern(all, options);

async function prepare() {
  for (const { install } of cases) await install();
}

await runSuite({ cases, prepare }, options);
