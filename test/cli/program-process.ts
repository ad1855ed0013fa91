/** Runs `odradek` as a child process, as users do. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../support/free-port.js';
import { running } from '../support/process/child.js';
import { Odradek } from '../support/process/odradek.js';
import { root } from '../support/run.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

export { Odradek as Program };

/** Returns a `NODE_OPTIONS` that preloads this file, after the options of the test run itself. */
export function preloading(path: string): string {
  return `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(path)}`.trimStart();
}

/**
 * Returns the variables that give a program's servers on port 0 reserved ports. A program needs them if it binds such a port
 * again after a restart, because the OS can meanwhile assign an ephemeral port to any other socket.
 */
export async function reservingPorts(): Promise<NodeJS.ProcessEnv> {
  const directory = temporaryDirectory();
  for (const port of await freePorts(8)) writeFileSync(join(directory, String(port)), '');
  const preload = `${root}/test/fixtures/private-ports.cjs`;
  return { RESERVED_PORTS: directory, NODE_OPTIONS: preloading(preload) };
}

/** The environment of a program that finds itself in a container with 512 MB. Nothing enforces that limit. */
export const IN_512_MEGABYTES: NodeJS.ProcessEnv = {
  ...process.env,
  NODE_OPTIONS: preloading(`${root}/test/fixtures/connect/container-memory.cjs`),
};

/**
 * Builds dist/ if it is out of date. It does not install dependencies, because other tests have already loaded them.
 */
export function buildProgram(): void {
  // The build was current when this run started, and another build would delete modules that other tests are loading.
  if (process.env['TEST_MODULES'] === 'compiled') return;
  const { status } = spawnSync(process.execPath, ['config/build/build.js'], {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 0) throw new Error('the build failed');
}

/** Kills every `Program`, but no other server of the test. */
export async function killAll(): Promise<void> {
  for (const child of running) if (child instanceof Odradek) await child.kill();
}
