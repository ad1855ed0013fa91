/**
 * `globalSetup: 'odradek/hosted/setup'` starts the hosts of `odradek/hosted`, for Vitest and Jest. They keep running between
 * runs in watch mode, and end with the runner's process.
 */

import type { Socket } from 'node:net';
import { availableParallelism } from 'node:os';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { startProcess } from '../../platform/process/child-process.ts';
import { HOSTS_VARIABLE } from './hosts-variable.ts';

/** A host has one thread. The tests and their clients need the other processors. */
const PROCESSORS_PER_HOST = 2;
const HOSTS_MAX = 8;

/** The URL of each host that is starting or running. */
const hosts: Set<Promise<string>> = new Set();

async function setup(): Promise<void> {
  const count = Math.min(HOSTS_MAX, Math.ceil(availableParallelism() / PROCESSORS_PER_HOST));
  while (hosts.size < count) {
    const host: Promise<string> = startHost(() => hosts.delete(host));
    hosts.add(host);
  }
  process.env[HOSTS_VARIABLE] = (await Promise.all(hosts)).join(',');
}

function startHost(onEnd: () => void): Promise<string> {
  const url = import.meta.url;
  const root = /\/hosted\/setup\.[jt]s$/.test(url) ? '../../..' : '../..';
  const program = fileURLToPath(new URL(`${root}/bin/odradek.js`, url));
  // `KAFKA_*` variables belong to the application under test.
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('KAFKA_'));
  const child = startProcess(process.execPath, [program, 'host', '--with-stdin'], {
    env: Object.fromEntries(variables),
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject).on('close', (code, signal) => {
      onEnd();
      const message = `odradek host has ended with ${signal ?? `code ${code}`}`;
      if (code !== 0) process.emitWarning(message, 'OdradekWarning');
      reject(new Error(message));
    });
    createInterface({ input: child.stdout! }).on('line', (line) => {
      // A module that NODE_OPTIONS preloads may print first, and Connect's plug-ins may print later.
      if (!line.startsWith('{"hostUrl"')) return void process.stderr.write(`${line}\n`);
      for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref();
      resolve(JSON.parse(line).hostUrl);
    });
  });
}

export default setup;
