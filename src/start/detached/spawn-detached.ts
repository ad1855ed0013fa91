import { once } from 'node:events';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { exitText } from '../../platform/process/exit-text.ts';
import type { Announcement } from '../addresses.ts';
import type { DryRun } from '../check-launch.ts';
import { announcementOf, spawnStart } from '../children/spawn-start.ts';
import { type Invocation, startupLogPath } from './control-files.ts';

type FailedStartup = { readonly exit: string; readonly log: string };

/** Starts a broker in the background, and resolves when it is ready or has exited. */
export async function spawnDetached({
  settings,
  options,
  env,
}: Invocation): Promise<Announcement | FailedStartup> {
  const startupLog = startupLogPath(process.pid);
  const log = openSync(startupLog, 'a');
  const child = spawnStart({
    options: { ...options, startupLog },
    args: ['--detach', '--', ...settings],
    env,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  const announcement = await announcementOf(child);
  if (announcement === null) {
    const logged = readFileSync(startupLog, 'utf8');
    rmSync(startupLog, { force: true });
    return { exit: exitText(child.exitCode, child.signalCode), log: logged };
  }
  if (child.connected) child.disconnect();
  child.unref();
  return announcement;
}

/** Returns why the startup would fail, or null. The check has a process of its own, because it needs the broker's variables. */
export async function findStartupError(
  { settings, options, env }: Invocation,
  dryRun: DryRun,
): Promise<string | null> {
  const child = spawnStart({
    options: { ...options, dryRun },
    args: ['--', ...settings],
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [output, [code, signal]] = await Promise.all([text(child.stderr!), once(child, 'close')]);
  return code === 0 ? null : output.trimEnd() || exitText(code, signal);
}
