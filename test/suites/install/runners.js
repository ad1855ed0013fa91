// Runs the examples in docs/examples, each with its test runner.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  NEWEST_NODE,
  nodeOf,
  OLDEST_NODE,
  ownNode,
  SHIPPED_NODE,
} from '../../support/kept-packages.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { copyOf, examples, here, once, packedFile, run } from './project.js';

/** package.json has Vitest 4, the last version that runs on Node 20. */
const VITEST_5 = 'vitest@5.1.2';

const bin = (name, ...path) => join(here, 'node_modules', name, ...path);
const ODRADEK = bin('odradek', 'bin', 'odradek.js');
const jest = (directory) => [bin('jest', 'bin', 'jest.js'), '--rootDir', directory];
/** The first test waits while its host loads code, which takes seconds on a busy machine. */
const LONG_TIMEOUT = '--testTimeout=60000';

/** The expected report lines: one from a per-test broker, and one from the shared broker. */
const REPORTS = [
  /from kafkajs: orders\(0\), 1 record\n/,
  /from kafkajs: orders-\w{8}\(0\), 1 record\n/,
];

/** The runs of each Vitest version. `args` follow `vitest run`. */
const vitestRuns = [
  { name: 'forks', example: 'vitest', args: ['--pool', 'forks'] },
  { name: 'threads', example: 'vitest', args: ['--pool', 'threads'] },
  { name: 'one broker for all', example: 'vitest-shared', args: [] },
  {
    name: 'tests that fail',
    example: '..',
    args: ['failing', '--root', '.', '--config', 'examples/vitest-shared/vitest.config.ts'],
    exitCode: 1,
    prints: [...REPORTS, /2 failed \| 4 passed/],
  },
  { name: 'hosted brokers', example: 'vitest-hosted', args: [LONG_TIMEOUT] },
];

const runners = [
  { name: 'node --test', example: 'node-test', args: ['--test'] },
  { name: 'a test that fails', example: '..', args: ['unstopped.test.js'], exitCode: 1 },
  {
    name: 'odradek run',
    example: '..',
    args: [ODRADEK, 'run', '--topic', 'orders', '--', 'node', ODRADEK, 'topics', 'list'],
    prints: [/orders/],
  },
  { name: 'mocha', example: 'mocha', args: [bin('mocha', 'bin', 'mocha.js'), '*.test.js'] },
  ...vitestRuns.map(({ name, args, ...rest }) => {
    return {
      ...rest,
      name: `vitest 4, ${name}`,
      args: [bin('vitest', 'vitest.mjs'), 'run', ...args],
    };
  }),
  { name: 'jest', example: 'jest', args: jest('.') },
  { name: 'jest, one broker for all', example: 'jest-shared', args: jest('.') },
  {
    name: 'jest, tests that fail',
    example: '..',
    args: [
      ...jest('.'),
      '--testMatch',
      '**/reporting.test.cjs',
      '--config',
      'examples/jest-shared/jest.config.js',
    ],
    exitCode: 1,
    prints: REPORTS,
  },
  {
    name: 'jest, without globals',
    example: '..',
    args: [
      ...jest('.'),
      '--injectGlobals=false',
      '--testMatch',
      '**/without-globals.test.cjs',
      '--config',
      'examples/jest-shared/jest.config.js',
      LONG_TIMEOUT,
    ],
  },
  { name: 'jest, hosted brokers', example: 'jest-hosted', args: [...jest('.'), LONG_TIMEOUT] },
  { name: 'ts-jest', example: 'ts-jest', args: jest('.') },
];

/** Installs a project with the layout of this folder, because `odradek/vitest` imports the Vitest that is beside it. */
const vitest5Project = once(async () => {
  const cwd = temporaryDirectory('project');
  writeFileSync(join(cwd, 'package.json'), '{ "private": true, "type": "module" }\n');
  cpSync(join(root, 'docs/examples'), join(cwd, 'examples'), { recursive: true });
  cpSync(join(here, 'failing.test.js'), join(cwd, 'failing.test.js'));
  const packages = [await packedFile(), VITEST_5, 'kafkajs@2.2.4'];
  await run('npm', ['install', '--prefer-offline', ...packages], {
    cwd,
    node: await nodeOf(SHIPPED_NODE),
  });
  return cwd;
});

async function check({ example, args, exitCode, prints = [] }, directory, major) {
  const node = await nodeOf(major);
  const text = await run(node, args, { cwd: join(directory, example), node, exitCode });
  for (const pattern of prints) {
    if (!pattern.test(text)) throw new Error(`${pattern} is not in what it prints:\n${text}`);
  }
}

/** Defines a case for each Node version. The short form has the first one. */
function casesOf(row, majors, runOn) {
  return [...new Set(majors)].map((major, index) => {
    const column = `Node ${major}`;
    return { table: 'Testing', row, column, isQuick: index === 0, run: () => runOn(major) };
  });
}

/** This example names its own dependencies, whose client needs Node 22. */
async function checkOrderService(major) {
  const cwd = copyOf('docs/examples/order-service');
  const node = await nodeOf(major);
  await run('npm', ['install', '--prefer-offline', await packedFile(), VITEST_5], { cwd, node });
  const args = [join(cwd, 'node_modules/vitest/vitest.mjs'), 'run', LONG_TIMEOUT];
  await check({ example: '.', args, prints: [/3 passed/] }, cwd, major);
}

export const runnerCases = [
  ...casesOf('an order service', [SHIPPED_NODE], checkOrderService),
  ...runners.flatMap((runner) =>
    casesOf(runner.name, [ownNode, OLDEST_NODE, NEWEST_NODE], async (major) =>
      check(runner, await examples(), major),
    ),
  ),
  ...vitestRuns.flatMap((runner) =>
    casesOf(`vitest 5, ${runner.name}`, [SHIPPED_NODE, NEWEST_NODE], async (major) => {
      const project = await vitest5Project();
      const args = [join(project, 'node_modules/vitest/vitest.mjs'), 'run', ...runner.args];
      const prints = [/RUN +v5\./, ...(runner.prints ?? [])];
      await check({ ...runner, args, prints }, join(project, 'examples'), major);
    }),
  ),
];
