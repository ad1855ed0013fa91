/** Runs `odradek` as a child process, as users do. */
import { spawnSync } from 'node:child_process';
import { running } from '../support/process/child.js';
import { Odradek } from '../support/process/odradek.js';
import { root } from '../support/run.js';

export { Odradek };

/** Returns a `NODE_OPTIONS` that preloads this file, after the options of the test run itself. */
export function preloading(path: string): string {
  return `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(path)}`.trimStart();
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

/** Kills every `Odradek`, but no other server of the test. */
export async function killAll(): Promise<void> {
  for (const child of running) if (child instanceof Odradek) await child.kill();
}
