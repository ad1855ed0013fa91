/** `odradek start --detach`: the process that waits for the broker. */

import { existsSync, readFileSync } from 'node:fs';
import type { OptionValues } from 'commander';
import { logPath } from '../../start/detached/control-files.ts';
import { spawnDetached } from '../../start/detached/spawn-detached.ts';
import { printNote } from '../output.ts';
import { printAnnouncement } from '../start/announce.ts';
import { problemsIn } from '../start/log-lines.ts';
import { startupError } from '../start/startup-error.ts';
import { noteStoredSchemas } from '../start/stored-schemas.ts';
import { parseUser } from '../user-argument.ts';

/** Starts the broker in the background, and prints its addresses when it is ready. */
export async function startDetached(
  settings: readonly string[],
  options: OptionValues,
  env: NodeJS.ProcessEnv = process.env,
): Promise<void> {
  const announcement = await spawnDetached({ settings, options, env });
  if ('exit' in announcement) throw startupError(options, announcement.exit, announcement.log);
  const { pid, warnings, connectUrl, caFile } = announcement;
  if (connectUrl !== undefined) {
    const { awaitConnectors } = await import('../../start/detached/connector-startup.ts');
    const [login] = (options['user'] as string[]).map((it) => parseUser(it, env));
    if (!(await awaitConnectors(connectUrl, login, caFile)))
      printNote(
        'odradek: some connectors may still be starting: check them with odradek connectors list',
      );
  }
  const logged = existsSync(logPath(pid)) ? readFileSync(logPath(pid), 'utf8') : '';
  for (const line of problemsIn(logged, warnings)) printNote(line);
  noteStoredSchemas(announcement, options);
  const hint = `odradek: process ${pid} logs to ${logPath(pid)}; shut it down with odradek stop`;
  printAnnouncement(
    { ...announcement, lines: [...announcement.lines, hint] },
    options['json'] === true,
  );
}
