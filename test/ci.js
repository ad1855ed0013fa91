// The stages of `.ci/run`. It needs Node, Python, Go, a JDK with Maven, openssl, micromamba and Debian's apt, and with `--all`
// also Cargo and a C++ compiler. Everything else comes from package registries.
//
//   .ci/run                  the checks, `npm test`, and the short form of the suites that are not marked as long
//   .ci/run --all            every test and every suite in full
//   .ci/run --stage NAME     one stage; the option can be repeated
//   .ci/run --list           list the stages
//
// Whichever Node runs this file, the build and `npm test` run on the oldest supported Node, and the suites on that of the
// image. A stage puts its Node first on the PATH, so that scripts and `process.execPath` agree.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SUITES } from './suites/table.js';
import { environmentOf, NEWEST_NODE, OLDEST_NODE, SHIPPED_NODE } from './support/kept-packages.js';
import { releaseDirectory } from './support/release.js';
import { countVitest, root, run } from './support/run.js';
import { addTotalsLine, parseOptions, runSuite, selectByName } from './support/suite.js';

const ACTIONLINT = 'github.com/rhysd/actionlint/cmd/actionlint@v1.7.12';
/** The timeout only catches hangs. */
const STAGE_TIMEOUT_MS = 90 * 60_000;
const REPEATED_LINES_MAX = 200;
const JOBS = 2;

const options = parseOptions({ stage: { type: 'string', multiple: true } });
const tier = options.all ? ['--all'] : [];
/** The lines that report a failure. They are repeated at the end, where they are easy to find in a long log. */
const failureLines = [];
/** The background installation of each suite, by stage name. */
const installations = new Map();
/** The tests have the shortest timeouts, and packing a release changes package.json for a moment. */
const FIRST_STAGES = ['check', 'test'];
const CLIENTS = SUITES.find(({ name }) => name === 'clients').main;
const EMULATED_PLATFORMS = { windows: 'windows-x64', arm: 'linux-arm64' };
let release;

const suites = SUITES.flatMap(stagesOf);
const firstWithRelease = suites.findIndex(({ needsRelease }) => needsRelease);
/** The longest stages start first. */
const STAGES = [
  { name: 'check', run: check },
  { name: 'test', run: test, isExclusive: options.all },
  ...suites.slice(0, firstWithRelease),
  { name: 'release', run: buildReleaseOnce, isLong: true },
  ...suites.slice(firstWithRelease),
  // Each of these stages runs what the stages above leave untested on its Node.
  nodeStage('node-20', OLDEST_NODE, { clients: tier }),
  nodeStage('node-24', SHIPPED_NODE, { runsTests: true }),
  nodeStage('node-newest', NEWEST_NODE, { runsTests: true, clients: [] }),
  { name: 'site', run: buildSite, isLong: true },
].map((stage) => (FIRST_STAGES.includes(stage.name) ? stage : { ...stage, after: FIRST_STAGES }));

async function check(totals) {
  const workflows = readdirSync(join(root, '.github/workflows'));
  // The compiler is written in Go, and most of its heap stays live.
  await show('check', totals, 'npm', ['run', '--silent', 'check'], { GOGC: '400' });
  await show('check', totals, 'go', [
    'run',
    ACTIONLINT,
    ...workflows.map((name) => `.github/workflows/${name}`),
  ]);
}

async function test(totals) {
  const env = await useNode('test', OLDEST_NODE);
  await runTests('test', totals, options.all ? 'test:all' : 'test', env);
}

function runTests(stage, totals, script, env) {
  return countVitest(totals, (reporters) =>
    show(stage, totals, 'npm', ['run', '--silent', script, '--', ...reporters], env),
  );
}

/** Defines a stage that runs `npm test` if `runsTests`, and the client suite if `clients` has its options. */
function nodeStage(name, major, { runsTests = false, clients }) {
  const runStage = async (totals) => {
    const env = await useNode(name, major);
    if (runsTests) await runTests(name, totals, 'test', env);
    if (clients !== undefined) await show(name, totals, 'node', [CLIENTS, ...clients], env);
  };
  return { name, run: runStage, isLong: true, isExclusive: true };
}

/** Resolves to the variables that select a major version of Node, and prints the version that they select. */
async function useNode(stage, major) {
  const env = await environmentOf(major);
  const version = (await run('node', ['--version'], { env })).trim();
  if (!version.startsWith(`v${major}.`))
    throw new Error(`expected Node ${major} on the PATH, but found ${version}`);
  console.log(`[${stage}] Node ${version}`);
  return env;
}

/** Builds the manual's web site, which fails on a dead link. */
function buildSite(totals) {
  return show('site', totals, process.execPath, ['config/site/main.js']);
}

/** Defines the stages that run a suite of suites/table.js. */
function stagesOf({ parts = [undefined], ...suite }) {
  const { main, needsRelease, runsInTurn, isExclusiveInFull, isLong } = suite;
  return parts.map((part, index) => {
    const name = index === 0 ? suite.name : `${suite.name}-${part}`;
    const command = [main, ...tier, ...(part === undefined ? [] : ['--part', part])];
    const runStage = async (totals) => {
      const given = needsRelease ? ['--release', await buildReleaseOnce()] : [];
      await installations.get(name);
      await show(name, totals, 'node', [...command, ...given], await useNode(name, SHIPPED_NODE));
    };
    const lock = runsInTurn ? 'network' : suite.name;
    return {
      name,
      command,
      lock,
      run: runStage,
      needsRelease,
      isLong,
      isExclusive: isExclusiveInFull && options.all,
    };
  });
}

/** Builds the release files that all stages share: for this machine, and for Windows and Arm if their suites run. */
function buildReleaseOnce() {
  const others = stages.flatMap(({ name }) => EMULATED_PLATFORMS[name] ?? []);
  release ??= import('../config/release/platforms.js').then(({ hostPlatform }) =>
    releaseDirectory(undefined, '--platform', [hostPlatform().name, ...others].join()),
  );
  return release;
}

/** Installs the project and builds it, once. Then starts the suites' installations, one at a time and at low priority. */
async function setUp(stages) {
  await show(
    'build',
    null,
    'node',
    ['config/build/set-up.js'],
    await useNode('build', OLDEST_NODE),
  );
  let previous = Promise.resolve();
  for (const { name, command } of stages.filter((stage) => stage.command !== undefined)) {
    const install = async () =>
      show(
        name,
        null,
        'nice',
        ['node', ...command, '--prepare'],
        await environmentOf(SHIPPED_NODE),
      );
    // The suite repeats an installation that failed, and then reports the error itself.
    previous = previous.then(install).catch(() => {});
    installations.set(name, previous);
  }
}

/** Runs a command, and prints its output behind the stage's name. A suite's last line is added to `totals` instead. */
function show(stage, totals, command, args, env = {}) {
  let isCauseNext = false;
  const onLine = (line) => {
    if (totals !== null && addTotalsLine(totals, line)) return;
    console.log(`[${stage}] ${line}`);
    if (isCauseNext || /^\s*FAIL(ED)? /.test(line)) failureLines.push(`[${stage}] ${line}`);
    // Vitest prints the error on the line after the test's name.
    isCauseNext = /^\s*FAIL /.test(line);
  };
  return run(command, args, {
    cwd: root,
    env: { NO_COLOR: '1', ...env },
    timeoutMs: STAGE_TIMEOUT_MS,
    onLine,
  });
}

function printSummary(results) {
  for (const line of failureLines.slice(0, REPEATED_LINES_MAX)) console.log(line);
  const row = (name, seconds, rest) =>
    console.log(`${name.padEnd(18)} ${seconds.toFixed(0).padStart(5)} s  ${rest}`);
  for (const { name, seconds, passed, failed } of results)
    row(name, seconds, `passed: ${passed}, failed: ${failed}`);
  row('total', process.uptime(), `with the build, and up to ${JOBS} stages at a time`);
}

const stages = selectByName(STAGES, options.stage, options);
await runSuite(
  { cases: stages, jobs: JOBS, setUp: () => setUp(stages), tearDown: printSummary },
  options,
);
