/** A detached broker's side of its control socket. */

import { renameSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { keepTemporaryFile } from '../../platform/files/temporary-files.ts';
import type { Announcement } from '../addresses.ts';
import { announceToParent } from '../children/spawn-start.ts';
import { addBrokerEntry } from '../project/broker-entries.ts';
import {
  type DetachedStatus,
  INVOCATION_REQUEST,
  type Invocation,
  logPath,
  STOP_REQUEST,
  socketPath,
} from './control-files.ts';
import { keepLastStart } from './last-start.ts';
import { keepLog, keepOpenLog } from './log-files.ts';

/**
 * Prepares the detached broker's process, and returns the function to call when the broker is ready. If the waiting
 * process is interrupted before that, the broker shuts down, because no one would know that it runs.
 */
export function detachedAnnouncer(
  settings: readonly string[],
  options: Invocation['options'],
): (announcement: Announcement) => void {
  const startupLog = options['startupLog'] as string;
  const invocation = { settings, options, env: { ...process.env } };
  const abandon = (): void => {
    rmSync(startupLog, { force: true });
    shutDown();
  };
  if (!process.connected) abandon();
  process.once('disconnect', abandon);
  // The channel must not keep the process alive after a failed startup.
  process.channel?.unref();
  return (announcement) => {
    if (!process.connected) return;
    const startedAt = new Date().toISOString();
    const directory = process.cwd();
    const status = { ...announcement, directory, startedAt };
    serveControl(status, invocation, () => {
      process.off('disconnect', abandon);
      const log = logPath(process.pid);
      renameSync(startupLog, log);
      keepLog(log, directory);
      keepOpenLog(log, directory);
      keepLastStart(status, invocation);
      addBrokerEntry(announcement);
      // The log of a failed broker stays, and `odradek status` points to it.
      process.once('exit', (code) => code === 0 && removeOpenFile(log));
      announceToParent(announcement, shutDown);
    });
  };
}

function serveControl(
  status: DetachedStatus,
  invocation: Invocation,
  onListening: () => void,
): void {
  const path = socketPath(process.pid);
  const serve = (socket: Socket): void => {
    socket.unref().on('error', () => {});
    socket.write(`${JSON.stringify(status)}\n`);
    socket.on('data', (request) => {
      if (String(request) === STOP_REQUEST) shutDown();
      if (String(request) === INVOCATION_REQUEST) socket.write(`${JSON.stringify(invocation)}\n`);
    });
  };
  const hasFile = process.platform !== 'win32';
  // A killed broker with the same process id may have left its socket behind.
  if (hasFile) rmSync(path, { force: true });
  let server = createServer(serve).listen(path, onListening).unref();
  if (!hasFile) return;
  process.once('exit', () => rmSync(path, { force: true }));
  keepTemporaryFile(path, () => {
    server.close();
    // After an error, the file is still missing, so the next check tries again.
    server = createServer(serve)
      .on('error', () => {})
      .listen(path)
      .unref();
  });
}

/** Renames the file first, because some Windows file systems keep the name of a removed file while it is open. */
function removeOpenFile(path: string): void {
  try {
    renameSync(path, `${path}.removed`);
    rmSync(`${path}.removed`);
  } catch {
    // A cleaning tool has removed the file, or a viewer has locked it. Neither should fail the shutdown.
  }
}

let isShuttingDown = false;

/** Starts the same shutdown as SIGTERM, also on Windows. It acts only once, because a second signal would abort that. */
function shutDown(): void {
  if (isShuttingDown) return;
  isShuttingDown = true;
  const hasListener = process.emit('SIGTERM', 'SIGTERM');
  // Without a listener, startup has not opened anything yet.
  if (!hasListener) process.exit(1);
}
