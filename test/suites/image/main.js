// Builds the container image with a private Docker daemon, and tests it as users run it. `--all` adds the real
// Testcontainers modules, clusters, and Apache Kafka nodes. test/support/suite.js has the options, besides:
//
//   --release DIR   take the npm package from the output of `npm run release`. Default: pack it
//   --time          only measure the time to the first response
//   --first-record  only compare `odradek compose up` with a container of Apache Kafka's jars
import { npmPackage } from '../../support/release.js';
import { root, run } from '../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { actionCases } from './action.js';
import { behaviourCases } from './behaviour.js';
import { composeCases } from './compose.js';
import { image } from './container.js';
import { contractCases } from './contracts.js';
import { buildBaseImage, installDocker, startDaemon } from './daemon.js';
import { printFirstAnswers } from './measure.js';
import { mixedClusterCases } from './mixed-cluster.js';
import { moduleCases } from './modules.js';
import { noticeCases } from './notices.js';
import { adviceCases } from './projects/advice.js';
import { debeziumCases } from './projects/debezium.js';
import { printFirstRecords } from './projects/first-record.js';
import { CURRENT_COMPOSE, installCompose, prepareProjects } from './projects/project.js';
import { realDataCases } from './projects/real-data.js';
import { recordCases } from './projects/records.js';
import { mountCases } from './projects/shared-mounts.js';
import { upgradeCases } from './projects/upgrades.js';
import { wholeProjectCases } from './projects/whole-projects.js';
import { replacedImageCases } from './replaced-images.js';
import { serviceCases } from './services.js';
import { sizeCases } from './size.js';

const options = parseOptions({
  release: { type: 'string' },
  time: { type: 'boolean', default: false },
  'first-record': { type: 'boolean', default: false },
});

const withFlags = (flags, cases) =>
  cases.map((each) => ({ ...flags, ...each, run: () => each.run() }));
const cases = [
  ...withFlags({}, [
    ...contractCases,
    ...behaviourCases,
    ...actionCases,
    ...sizeCases,
    ...noticeCases,
  ]),
  // The cases with several containers or a JVM run one at a time, so that a small machine has enough resources.
  ...withFlags({ isExclusive: true }, [...composeCases, ...serviceCases, ...replacedImageCases]),
  ...withFlags({ isExclusive: true }, [...wholeProjectCases(options.release), ...realDataCases]),
  ...withFlags({ isExclusive: true, isLong: true }, [
    ...adviceCases,
    ...recordCases,
    ...upgradeCases,
    ...mountCases,
    ...debeziumCases,
  ]),
  ...withFlags({ isExclusive: true, isLong: true }, [...moduleCases, ...mixedClusterCases]),
];
let daemon;

async function buildImage() {
  daemon = await startDaemon();
  await buildBaseImage();
  const packed = await npmPackage(options.release);
  await prepareProjects(packed);
  const args = ['--package', packed, '--tag', image];
  await run('npm', ['run', 'image', '--', ...args], {
    cwd: root,
    env: { DOCKER_BUILDKIT: '0' },
  });
}

const measurements = [
  ...(options.time ? [{ name: 'time to the first response', run: () => printFirstAnswers() }] : []),
  ...(options['first-record']
    ? [{ name: 'time to the first record', run: () => printFirstRecords() }]
    : []),
];

await runSuite(
  {
    cases: measurements.length > 0 ? measurements : selectByPattern(cases, options),
    jobs: 2,
    prepare: () => installDocker().then(() => installCompose(CURRENT_COMPOSE)),
    setUp: buildImage,
    tearDown: () => daemon?.stop(),
  },
  options,
);
