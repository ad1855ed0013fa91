// Runs `odradek compose` from the packed file, with Compose's plug-in from conda-forge, in projects of the tests.
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root, run, temporaryDirectory } from '../../../support/run.js';
import { installFromCondaForge } from '../../connect/servers/install.js';
import { extract } from '../../released/releases.js';
import { BASE_IMAGE } from '../daemon.js';

export const CURRENT_COMPOSE = '5.5.1';
/** The oldest release that the manual names. */
export const OLDEST_COMPOSE = '2.26.0';
export const CLIENT_IMAGE = 'odradek-test-client';

/** The releases whose containers and volumes today's `odradek compose` must take over. */
export const COMPOSE_RELEASES = ['c30f6d4', 'c2acb79'];

const releaseLaunchers = new Map();
let launcher;
let cache;
let projectCount = 0;

export function installCompose(version) {
  return join(installFromCondaForge(`docker-compose=${version}`), 'bin', 'docker-compose');
}

/** Unpacks the npm package, without its dependencies, and builds the application's image. */
export async function prepareProjects(packedFile) {
  const directory = temporaryDirectory('package');
  await run('tar', ['xzf', packedFile], { cwd: directory });
  launcher = join(directory, 'package', 'bin', 'odradek.js');
  cache = temporaryDirectory('cache');
  await buildImage(
    CLIENT_IMAGE,
    {
      'app/client.cjs': join(import.meta.dirname, 'client.cjs'),
      'app/node_modules/kafkajs': join(root, 'node_modules/kafkajs'),
    },
    'ENTRYPOINT ["node", "/app/client.cjs"]',
  );
}

/** Builds a released commit, once, and resolves to its launcher. */
function launcherOf(commit) {
  const build = async () => {
    const directory = temporaryDirectory(commit);
    await extract(commit, directory);
    await run(process.execPath, ['config/build/set-up.js'], { cwd: directory });
    return join(directory, 'bin', 'odradek.js');
  };
  if (!releaseLaunchers.has(commit)) releaseLaunchers.set(commit, build());
  return releaseLaunchers.get(commit);
}

/** Builds an image from the base image. `files` has the host's path for each path in the image. */
export async function buildImage(name, files, instructions) {
  const context = temporaryDirectory('context');
  for (const [target, source] of Object.entries(files))
    cpSync(source, join(context, 'root', target), { recursive: true, dereference: true });
  writeFileSync(join(context, 'Dockerfile'), `FROM ${BASE_IMAGE}\nCOPY root /\n${instructions}\n`);
  await run('docker', ['build', '--network=none', `--tag=${name}`, context], {
    env: { DOCKER_BUILDKIT: '0' },
  });
}

export class Project {
  /** Each of `files` is a text, or the content of a Compose file. */
  constructor(files, composeVersion = CURRENT_COMPOSE) {
    this.name = `project-${process.pid}-${++projectCount}`;
    this.directory = join(temporaryDirectory('project'), this.name);
    this.write(files);
    const config = temporaryDirectory('docker-config');
    mkdirSync(join(config, 'cli-plugins'));
    this.env = { DOCKER_CONFIG: config, DOCKER_BUILDKIT: '0', ODRADEK_CACHE: cache };
    this.switchCompose(composeVersion);
  }

  write(files) {
    for (const [path, it] of Object.entries(files)) {
      mkdirSync(dirname(join(this.directory, path)), { recursive: true });
      writeFileSync(join(this.directory, path), typeof it === 'string' ? it : JSON.stringify(it));
    }
  }

  switchCompose(version) {
    this.composeVersion = version;
    const plugin = join(this.env.DOCKER_CONFIG, 'cli-plugins', 'docker-compose');
    rmSync(plugin, { force: true });
    symlinkSync(installCompose(version), plugin);
  }

  /** Runs `odradek compose` of a released commit, or today's if `commit` is undefined. */
  async released(commit, line, options) {
    const args = [commit ? await launcherOf(commit) : launcher, 'compose', ...wordsOf(line)];
    return run(process.execPath, args, this.optionsWith(options));
  }

  /** Makes `odradek` run the single executable instead of the npm package. */
  withExecutable(path) {
    this.executable = path;
    return this;
  }

  /** Returns the arguments for Node that run `odradek compose`. */
  argumentsOf(line) {
    return [launcher, 'compose', ...wordsOf(line)];
  }

  /** `line` is a list of words, or a text that is split at spaces. `options` are those of `run`. */
  odradek(line, options) {
    const [program, ...args] = this.executable
      ? [this.executable, 'compose', ...wordsOf(line)]
      : [process.execPath, ...this.argumentsOf(line)];
    return run(program, args, this.optionsWith(options));
  }

  docker(line, options) {
    return run('docker', ['compose', ...wordsOf(line)], this.optionsWith(options));
  }

  /** Runs a line as the user would type it, in a shell that finds `odradek`. */
  type(line, options) {
    const definition = 'odradek() { "$NODE" "$LAUNCHER" "$@"; }';
    const env = { NODE: process.execPath, LAUNCHER: launcher, ...options?.env };
    return run('sh', ['-c', `${definition}; ${line}`], this.optionsWith({ ...options, env }));
  }

  optionsWith(options = {}) {
    return { cwd: this.directory, ...options, env: { ...this.env, ...options.env } };
  }

  /** Calls `work`, adds the containers' logs to its error, and then removes all that has the project's label. */
  async use(work) {
    const byName = ['--project-name', this.name];
    const outside = { cwd: dirname(this.directory) };
    try {
      return await work(this);
    } catch (error) {
      const logs = await this.docker([...byName, 'logs', '--tail=15'], outside);
      throw new Error(`${error.message}\n${logs.slice(-4000)}`, { cause: error });
    } finally {
      await this.docker(
        [...byName, 'down', '--volumes', '--remove-orphans', '--timeout=0'],
        outside,
      );
    }
  }
}

function wordsOf(line) {
  return typeof line === 'string' ? line.split(' ') : line;
}
