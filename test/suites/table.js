// The table of `npm run suite` (run.js) and of the stages of `.ci/run` (test/ci.js).

/**
 * @typedef {object} Entry
 * @property {string} name
 * @property {string} main The program, relative to the project's root. Its header describes its options.
 * @property {string} summary One line for `--list`.
 * @property {boolean} [runsOnSources] The program needs no build.
 * @property {boolean} [needsRelease] The suite takes `--release DIR`. CI builds one release for all such suites.
 * @property {string[]} [parts] CI runs the suite as one stage for each `--part`, one after the other. The first stage has the
 *   suite's name, and the others are called `NAME-PART`.
 * @property {boolean} [runsInTurn] CI runs only one such suite at a time: Docker adds and removes network interfaces, and
 *   Chromium then aborts its requests.
 * @property {boolean} [isExclusiveInFull] With `--all`, the suite uses every core, and its timeouts would expire beside
 *   another stage.
 * @property {boolean} [isLong] `.ci/run` runs the suite only with `--all`, or by name.
 */

/**
 * The suites, which take the options of support/suite.js. Each is a stage of CI, and needs an entry in the matrix of
 * .github/workflows/ci.yml. CI starts them in this order, so the longest come first.
 * @type {Entry[]}
 */
export const SUITES = [
  {
    name: 'connect',
    main: 'test/suites/connect/main.js',
    summary: 'connectors against real servers',
    parts: ['others', 'capture', 'faults', 'pipelines', 'java'],
    isLong: true,
  },
  {
    name: 'clients',
    main: 'test/suites/clients/main.js',
    summary: 'real clients, and Apache Kafka nodes',
  },
  {
    name: 'image',
    main: 'test/suites/image/main.js',
    summary: 'the container image',
    needsRelease: true,
    runsInTurn: true,
    isLong: true,
  },
  {
    name: 'sdk',
    main: 'test/suites/sdk/main.js',
    summary: 'the executable, and the Python, Java and Go packages',
    needsRelease: true,
    isLong: true,
  },
  {
    name: 'install',
    main: 'test/suites/install/main.js',
    summary: 'the installed npm package',
    needsRelease: true,
    isLong: true,
  },
  {
    name: 'console',
    main: 'test/suites/console/main.js',
    summary: 'the console in a browser',
    runsInTurn: true,
    isLong: true,
  },
  {
    name: 'kafka',
    main: 'test/suites/kafka/main.js',
    summary: "Apache Kafka's own integration tests",
    isExclusiveInFull: true,
    isLong: true,
  },
  {
    name: 'streams',
    main: 'test/suites/streams/main.js',
    summary: 'Streams applications while processes are killed',
    isLong: true,
  },
  {
    name: 'deploy',
    main: 'test/suites/deploy/main.js',
    summary: 'the files in config/deploy',
    isLong: true,
  },
  {
    name: 'testcontainers',
    main: 'test/suites/testcontainers/main.js',
    summary: 'the Testcontainers modules without Docker',
    isLong: true,
  },
  {
    name: 'shell',
    main: 'test/suites/shell/main.js',
    summary: "the interpreter of scripts against Bash, GNU's tools and jq",
    runsOnSources: true,
    isLong: true,
  },
  {
    name: 'upstream',
    main: 'test/suites/upstream/main.js',
    summary: 'the tests that four clients ship in their packages',
    isExclusiveInFull: true,
    isLong: true,
  },
  {
    name: 'differential',
    main: 'test/suites/differential/main.js',
    summary: "generated requests against Apache Kafka's responses",
    isExclusiveInFull: true,
    isLong: true,
  },
  {
    name: 'windows',
    main: 'test/suites/windows/main.js',
    summary: 'the package and the executable under Wine',
    isLong: true,
    needsRelease: true,
  },
  {
    name: 'arm',
    main: 'test/suites/arm/main.js',
    summary: 'the package and the executable for arm64 under QEMU',
    isLong: true,
    needsRelease: true,
  },
  {
    name: 'released',
    main: 'test/suites/released/main.js',
    summary: "what the last release's manual shows, against today's build",
    needsRelease: true,
    isExclusiveInFull: true,
    isLong: true,
  },
];

/**
 * The programs that `.ci/run` omits, because they search with fresh seeds, need outside files, or only measure.
 * @type {Entry[]}
 */
export const ON_DEMAND = [
  {
    name: 'simulate',
    main: 'test/simulator/cluster/main.ts',
    summary: 'fresh seeds of the cluster simulation',
  },
  { name: 'soak', main: 'test/tools/soak/main.js', summary: 'fresh seeds of every simulator' },
  {
    name: 'ordinary-day',
    main: 'test/suites/clients/ordinary-day/main.js',
    summary: 'five clients through a day without faults, beside Apache Kafka',
  },
  {
    name: 'windows-tests',
    main: 'test/suites/windows/npm-test.js',
    summary: '`npm test` with Node for Windows under Wine',
  },
  {
    name: 'coverage',
    main: 'test/tools/soak/coverage.js',
    summary: "the branches of the broker's cores that the simulators reach",
    runsOnSources: true,
  },
  {
    name: 'fuzz',
    main: 'test/protocol/fuzz.ts',
    summary: "the codec's fuzzer",
    runsOnSources: true,
  },
  {
    name: 'mutate',
    main: 'test/tools/mutation/main.ts',
    summary: 'mutation tests',
  },
  {
    name: 'recorded-codec',
    main: 'test/protocol/check-codec.ts',
    summary: "the codec against a file of Java's results",
    runsOnSources: true,
  },
  {
    name: 'recorded-connect',
    main: 'test/connect/data/main.js',
    summary: "converters and transforms against a file of Java's results",
  },
  {
    name: 'recorded-streams',
    main: 'test/streams/cases/main.js',
    summary: "topologies against a file of Java's results",
  },
  {
    name: 'json-schema',
    main: 'test/schema/core/json-schema-suite.js',
    summary: 'the validator against the official JSON Schema Test Suite',
  },
  {
    name: 'idle-connectors',
    main: 'test/connect/worker/idle-cost.js',
    summary: 'the CPU time of idle connectors',
  },
];
