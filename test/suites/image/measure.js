// Measures the time from `docker run` to the first response. For comparison, it also measures the same Node and broker
// outside a container, and an empty container, which shows Docker's own overhead.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../support/free-port.js';
import { Child } from '../../support/process/child.js';
import { run } from '../../support/run.js';
import { until } from '../../support/until.js';
import { image, variables } from './container.js';

/** The two packages that are started outside a container: this checkout, and the files copied from the image. */
const packages = {
  outside: () => fileURLToPath(new URL('../../..', import.meta.url)),
  "outside, with the image's files": (directory) =>
    join(directory, 'local', 'lib', 'node_modules', 'odradek'),
};
/** Matches the compile cache file of the image's Node version. */
const COMPILED = /^v24\..*start.broker-[^.]+\.cjs$/;
const RUNS = 10;
const TIMEOUT_MS = 60_000;
/** An ApiVersions v0 request without a client id, the shortest possible request. */
const API_VERSIONS = Buffer.from('0000000a00120000000000010000', 'hex').fill(0xff, 12);

export async function printFirstAnswers() {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-measure-'));
  try {
    const id = /^[0-9a-f]{64}$/m.exec(await run('docker', ['create', image]))[0];
    await run('docker', ['cp', `${id}:/usr/local`, directory]);
    await run('docker', ['rm', '--volumes', id]);
    const ways = Object.entries(packages).map(([where, find]) => {
      return [where, () => timeOutside(directory, find(directory))];
    });
    ways.push(['container', timeContainer], ['a container that does nothing', timeNothing]);
    const times = Object.fromEntries(ways.map(([where]) => [where, []]));
    // The first run is discarded, because it fills the compile cache and the page cache.
    for (let i = 0; i <= RUNS; i++) {
      for (const [where, time] of ways) {
        const seconds = await time();
        if (i > 0) times[where].push(seconds);
      }
    }
    for (const [where, seconds] of Object.entries(times)) {
      seconds.sort((a, b) => a - b);
      const shown = [seconds[0], seconds[RUNS / 2], seconds.at(-1)].map((one) => one.toFixed(2));
      console.log(`${where}: ${shown.join(' ')} s (minimum, median, maximum of ${RUNS})`);
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function timeOutside(directory, installed) {
  const port = await freePort();
  const data = join(directory, `data-${port}`);
  const launcher = join(installed, 'bin', 'odradek.js');
  const args = [launcher, 'start', '--port', String(port), '--data-dir', data];
  // Node reads extra CA certificates at every startup, and the container has none.
  const { NODE_EXTRA_CA_CERTS, ...environment } = process.env;
  const startMs = performance.now();
  const child = new Child(join(directory, 'local', 'bin', 'node'), args, {
    stdio: 'ignore',
    env: environment,
  });
  const seconds = await untilAnswer(port, startMs);
  // The first run must write the compile cache for the later runs.
  await until('compiled code', TIMEOUT_MS, () =>
    readdirSync(join(installed, 'dist', 'compiled'), { recursive: true }).some((name) =>
      COMPILED.test(name),
    ),
  );
  await child.stop();
  return seconds;
}

async function timeContainer() {
  const port = await freePort();
  const options = variables({ KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://127.0.0.1:${port}` });
  options.push('--publish', `127.0.0.1:${port}:${port}`);
  const startMs = performance.now();
  // Polling starts after `docker run`: if the container's network is not up yet, the kernel retries only after a
  // second.
  const id = /^[0-9a-f]{64}$/m.exec(await run('docker', ['run', '--detach', ...options, image]))[0];
  const seconds = await untilAnswer(port, startMs);
  await run('docker', ['rm', '--force', '--volumes', id]);
  return seconds;
}

async function timeNothing() {
  const startMs = performance.now();
  const options = ['--publish', '127.0.0.1::9092', '--entrypoint', 'true'];
  const text = await run('docker', ['run', '--detach', ...options, image]);
  const seconds = (performance.now() - startMs) / 1000;
  await run('docker', ['rm', '--force', '--volumes', /^[0-9a-f]{64}$/m.exec(text)[0]]);
  return seconds;
}

async function untilAnswer(port, startMs) {
  await until('an answer', TIMEOUT_MS, () => answers(port), 5);
  return (performance.now() - startMs) / 1000;
}

/** Returns whether a request gets a response. Docker's proxy accepts connections before the broker listens. */
function answers(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(API_VERSIONS));
    const end = (isAnswered) => {
      socket.destroy();
      resolve(isAnswered);
    };
    socket.once('data', () => end(true));
    socket.once('close', () => end(false));
    socket.once('error', () => end(false));
  });
}
