// Tests the real Testcontainers modules. A program in each language starts containers with them and prints each
// address, which the Odradek CLI then produces to and consumes from.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { root, run } from '../../support/run.js';
import { until } from '../../support/until.js';
import { checkClient, image } from './container.js';
import { BASE_IMAGE } from './daemon.js';

const programs = fileURLToPath(new URL('./modules/', import.meta.url));
const cache = process.env['IMAGE_CACHE'] ?? join(homedir(), '.cache', 'odradek-image');
/** The Node and Java modules derive the image's capabilities from its tag. */
const TAG = '8.0.0';
const CLIENT_TIMEOUT_MS = 60_000;

export const ENVIRONMENT = {
  // Ryuk, which removes leftover containers, would need to pull its own image.
  TESTCONTAINERS_RYUK_DISABLED: 'true',
  // Ports are published on loopback, regardless of the host that a module detects.
  TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.1',
  TC_HOST: '127.0.0.1',
  TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
};

/**
 * Each function installs a language's program and returns its command. The program takes the images for Confluent's,
 * Redpanda's and Apache's containers as arguments.
 */
export const MODULE_PROGRAMS = {
  Java: javaProgram,
  Go: () => goProgram('go'),
  'Node.js': () => nodeProgram(join(programs, 'node', 'main.mjs')),
  Python: pythonProgram,
};
export const UNDER_ODRADEK = [
  process.execPath,
  join(root, 'bin', 'odradek.js'),
  'run',
  '--testcontainers',
  '--',
];

export const moduleCases = [
  ...Object.entries(MODULE_PROGRAMS).map(([language, install]) => ({
    name: `modules of Testcontainers: ${language}`,
    run: async () => {
      const tagged = `${image}:${TAG}`;
      await run('docker', ['tag', image, tagged]);
      await play([...(await install()), tagged, tagged, tagged], ENVIRONMENT);
    },
  })),
  { name: 'run --testcontainers beside real containers', run: playBesideDocker },
];

/** Our image stands in for Confluent's when a Kafka container goes to the daemon. */
async function playBesideDocker() {
  const confluent = `confluentinc/cp-kafka:${TAG}`;
  await run('docker', ['tag', image, confluent]);
  const program = await nodeProgram(join(programs, 'node', 'beside-docker.mjs'));
  await play([...UNDER_ODRADEK, ...program, confluent, BASE_IMAGE], ENVIRONMENT);
}

/** Runs `install` unless its result is already cached, and returns the cache directory. */
async function keep(name, install) {
  const directory = join(cache, name);
  const mark = join(directory, '.installed');
  if (!existsSync(mark)) {
    mkdirSync(directory, { recursive: true });
    await install(directory);
    writeFileSync(mark, '');
  }
  return directory;
}

async function javaProgram() {
  const source = join(programs, 'java');
  const libraries = await keep('java', (directory) =>
    run('mvn', [
      '--quiet',
      '--file',
      join(source, 'pom.xml'),
      'dependency:copy-dependencies',
      `-DoutputDirectory=${directory}`,
    ]),
  );
  const flags = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
  return ['java', ...flags, '-cp', join(libraries, '*'), join(source, 'Modules.java')];
}

export async function goProgram(folder) {
  const program = join(cache, `${folder}-modules`);
  mkdirSync(cache, { recursive: true });
  await run('go', ['build', '-C', join(programs, folder), '-o', program, '.']);
  return [program];
}

export async function nodeProgram(source) {
  const packages = ['@testcontainers/kafka@12.2.0', '@testcontainers/redpanda@12.1.0'];
  // These packages need a newer Node than some machines have.
  const node = `node-linux-${process.arch}`;
  const directory = await keep('node', (prefix) => {
    // The install scripts only compile optional speedups. The packages run on a different Node than npm does.
    const options = ['--ignore-scripts', '--engine-strict=false', '--prefix', prefix];
    return run('npm', ['install', ...options, `${node}@24`, ...packages]);
  });
  // The program is copied next to the packages that it imports.
  const program = join(directory, basename(source));
  await run('cp', [source, program]);
  return [join(directory, 'node_modules', node, 'bin', 'node'), program];
}

async function pythonProgram() {
  const directory = await keep('python', async (prefix) => {
    await run('python3', ['-m', 'venv', prefix]);
    // testcontainers needs `packaging`, but does not declare it.
    await run(join(prefix, 'bin', 'pip'), [
      'install',
      '--quiet',
      'testcontainers==4.15.0',
      'packaging',
    ]);
  });
  return [join(directory, 'bin', 'python'), join(programs, 'python', 'main.py')];
}

/** Runs a program, checks each broker that it announces, and returns its output. */
export async function play([command, ...args], env) {
  const child = spawn(command, args, {
    env: { ...process.env, ...env },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (chunk) => {
    said += chunk;
  });
  const ended = new Promise((resolve) => child.once('close', resolve));
  try {
    let count = 0;
    for await (const line of createInterface({ input: child.stdout })) {
      said += `${line}\n`;
      const [, name, address] = /^started (.*): (?:PLAINTEXT:\/\/)?(\S+)$/.exec(line) ?? [];
      if (name === undefined) continue;
      await checkPatiently(name, address);
      count++;
      child.stdin.write('\n');
    }
    const code = await ended;
    if (code !== 0 || count === 0) throw new Error(`exit code ${code}\n${said.slice(-3000)}`);
    return said;
  } finally {
    child.kill();
  }
}

/** Checks the broker with retries, like any client, because Node's Kafka module does not wait for the broker. */
async function checkPatiently(name, address) {
  let reason;
  const isServed = () =>
    checkClient(address).then(
      () => true,
      (error) => {
        reason = error;
        return false;
      },
    );
  await until(`${name} to serve`, CLIENT_TIMEOUT_MS, isServed, 500).catch((error) => {
    throw new Error(`${error.message}: ${reason.message}`);
  });
}
