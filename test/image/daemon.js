// Starts a private Docker daemon that does not touch an existing one. Its data, socket and process are removed
// afterwards.
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram, installDebianPackages, run } from '../support/run.js';
import { until } from '../support/until.js';

export const BASE_IMAGE = 'node:24-bookworm-slim';
const START_TIMEOUT_MS = 30_000;
const LINK = 'docker0';
const CONTROL_GROUPS = '/sys/fs/cgroup';
const CONTROL_GROUP = 'odradek-containers';

export async function startDaemon() {
  const kept = process.env['CONTAINERS'];
  const directory = kept ?? mkdtempSync(join(tmpdir(), 'odradek-containers-'));
  mkdirSync(join(directory, 'run'), { recursive: true });
  const socket = `unix://${join(directory, 'run', 'docker.sock')}`;
  process.env['DOCKER_HOST'] = socket;
  const hadLink = hasLink();
  const logFile = join(directory, 'run', 'dockerd.log');
  const log = openSync(logFile, 'w');
  const args = [
    `--data-root=${join(directory, 'data')}`,
    `--exec-root=${join(directory, 'run', 'exec')}`,
    `--pidfile=${join(directory, 'run', 'dockerd.pid')}`,
    `--host=${socket}`,
    // The userland proxy publishes ports, on loopback only.
    '--iptables=false',
    '--ip-forward=false',
    '--ip=127.0.0.1',
    `--cgroup-parent=${CONTROL_GROUP}`,
  ];
  // The proxy does not exist, so that a missing image is never pulled.
  const nowhere = 'http://127.0.0.1:9';
  const environment = { ...process.env, HTTP_PROXY: nowhere, HTTPS_PROXY: nowhere };
  const daemon = spawn('dockerd', args, { stdio: ['ignore', log, log], env: environment });
  const ended = new Promise((resolve) => daemon.once('exit', resolve));
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
  process.once('exit', () => daemon.kill());
  const stop = async () => {
    daemon.kill();
    await ended;
    if (!hadLink && hasLink()) await run('ip', ['link', 'delete', LINK]);
    removeControlGroups();
    if (kept === undefined) rmSync(directory, { recursive: true, force: true });
  };
  try {
    await until('the Docker daemon', START_TIMEOUT_MS, async () => {
      if (daemon.exitCode !== null) throw new Error('dockerd ended');
      return run('docker', ['version']).then(
        () => true,
        () => false,
      );
    });
  } catch (error) {
    const said = readFileSync(logFile, 'utf8').slice(-3000);
    await stop();
    throw new Error(`${error.message}\n${said}`);
  }
  return { stop };
}

export async function buildBaseImage() {
  const found = await run('docker', ['images', '--quiet', BASE_IMAGE]);
  if (found.trim() === '') await run(join(import.meta.dirname, 'base-image.sh'), [BASE_IMAGE]);
}

function hasLink() {
  return existsSync(`/sys/class/net/${LINK}`);
}

/**
 * Removes the daemon's cgroups: one with cgroup v2, or one per controller with v1. A group that another run still uses
 * stays.
 */
function removeControlGroups() {
  for (const parent of ['.', ...readdirSync(CONTROL_GROUPS)]) {
    const group = join(CONTROL_GROUPS, parent, CONTROL_GROUP);
    try {
      if (existsSync(group)) rmdirSync(group);
    } catch (error) {
      if (error.code !== 'EBUSY') throw error;
    }
  }
}

/** Installs Debian's Docker packages if they are missing. Compose is a separate program there. */
export async function installDocker() {
  const packages = Object.entries({ dockerd: 'docker.io', 'docker-compose': 'docker-compose' });
  await installDebianPackages(
    ...packages.filter(([program]) => findProgram(program) === undefined).map(([, name]) => name),
  );
}
