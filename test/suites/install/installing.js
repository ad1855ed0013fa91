// Installs the package with each package manager, from the tarball and from a git URL. Each case then starts a broker
// and uses the native codecs, also from a script of a Compose stack.
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keptPackages, nodeOf, OLDEST_NODE, ownNode } from '../../support/kept-packages.js';
import { temporaryDirectory } from '../../support/run.js';
import { checkSeededStack } from '../../support/seeded-stack.js';
import { BUILD_TIMEOUT_MS, here, nodes, packedFile, repository, run } from './project.js';

/** The error of each package manager that builds a git dependency only after the project has approved it. */
const REFUSALS = { pnpm: /allowBuilds/ };
/** Yarn 4 cannot read `file://` repositories, and this test has no other kind. */
const isWithoutFiles = (name) => name.startsWith('yarn 4');

const managersKept = () =>
  keptPackages('managers', ['pnpm@12.29.0', 'yarn@1.22.22', '@yarnpkg/cli-dist@4.18.1']);
const registry = async () => (await run('npm', ['config', 'get', 'registry'])).trim();

const yarn4 = {
  path: ['@yarnpkg', 'cli-dist', 'bin', 'yarn.js'],
  add: (spec) => ['add', `odradek@${spec}`],
  environment: async () => ({
    YARN_NPM_REGISTRY_SERVER: (await registry()).replace(/\/$/, ''),
    YARN_ENABLE_TELEMETRY: '0',
    YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
  }),
};

const managers = {
  npm: {
    path: null,
    add: (spec) => ['install', spec],
    environment: () => ({ npm_config_allow_git: 'root' }),
  },
  pnpm: {
    path: ['pnpm', 'bin', 'pnpm.mjs'],
    add: (spec) => ['add', spec],
  },
  'yarn 1': {
    path: ['yarn', 'bin', 'yarn.js'],
    add: (spec) => ['add', spec],
    // Unlike `--network-timeout`, the variable also applies while Yarn prepares a Git dependency.
    environment: async () => ({
      npm_config_registry: await registry(),
      YARN_NETWORK_TIMEOUT: '600000',
    }),
  },
  'yarn 4': { ...yarn4, start: ['node'] },
  'yarn 4, node-modules': {
    ...yarn4,
    environment: async () => ({ ...(await yarn4.environment()), YARN_NODE_LINKER: 'node-modules' }),
  },
};

async function install({ path, add, start, environment }, isGit, major) {
  const node = await nodeOf(major);
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'package.json'), '{ "name": "project", "private": true }\n');
  copyFileSync(join(here, 'smoke.cjs'), join(directory, 'smoke.cjs'));
  const timeoutMs = isGit ? BUILD_TIMEOUT_MS : undefined;
  const options = { cwd: directory, node, env: (await environment?.()) ?? {}, timeoutMs };
  const manager = path === null ? [] : [join(await managersKept(), ...path)];
  const manage = (args) => {
    return path === null ? run('npm', args, options) : run(node, [...manager, ...args], options);
  };
  const spec = isGit ? `git+file://${await repository()}` : await packedFile();
  const said = await manage(add(spec));
  // A git install runs the `prepare` script, but npm must not mention that script for the tarball.
  if (!isGit && /odradek@.*\(prepare/.test(said)) throw new Error(said);
  if (start === undefined) await run(node, ['smoke.cjs'], options);
  else await manage([...start, 'smoke.cjs']);
  const odradek = (args) =>
    start === undefined
      ? run('npx', ['--no', '--', 'odradek', ...args], options)
      : manage(['odradek', ...args]);
  await checkSeededStack(directory, odradek, ['odradek']);
  if (isGit && path === null) {
    const commit = await run('git', ['rev-parse', 'HEAD'], { cwd: await repository() });
    const output = await run(node, ['node_modules/odradek/bin/odradek.js', '--version'], options);
    if (!output.includes(`commit ${commit}`)) throw new Error(`expected ${commit}, got ${output}`);
  }
}

/** Expects the refusal. The test does not grant the approval; docs/installing.md names the setting for users. */
async function refuse(manager, refusal, major) {
  const problem = await install(manager, true, major).then(
    () => 'it is taken now: docs/installing.md says otherwise',
    (error) => error.message,
  );
  if (!refusal.test(problem)) throw new Error(problem);
}

export const installingCases = [false, true].flatMap((isGit) =>
  Object.entries(managers).flatMap(([name, manager]) => {
    if (isGit && isWithoutFiles(name)) return [];
    const refusal = isGit ? REFUSALS[name] : undefined;
    // npm's installation runs on every Node version. The other managers install the same files, so the oldest is
    // enough: a dependency may refuse it.
    const majors = name === 'npm' && !isGit ? nodes : [OLDEST_NODE];
    return majors.map((major) => ({
      table: 'Installing',
      row: `${isGit ? 'git URL' : 'packed file'}, ${name}`,
      column: `Node ${major}`,
      // A git install builds the package, which takes minutes on a small machine.
      isQuick: name === 'npm' && [OLDEST_NODE, ownNode].includes(major) && !isGit,
      run: () =>
        refusal === undefined ? install(manager, isGit, major) : refuse(manager, refusal, major),
    }));
  }),
);
