/**
 * Looks up other processes: in `/proc` on Linux, with PowerShell on Windows and with `ps` elsewhere.
 * The `ps-list` package lists all processes, ships executables, and returns no command lines on Windows.
 */

import { readFileSync } from 'node:fs';
import { orElse } from '../../base/or-else.ts';
import { outputOf, runProcessSync } from './child-process.ts';

export type ProcessInfo = { readonly parentId: number; readonly commandLine: string };

const LOOKUP_TIMEOUT_MS = 10_000;

/** Resolves to a process's parent id and command line, or to null if it has exited or cannot be looked up. */
export async function describeProcess(id: number): Promise<ProcessInfo | null> {
  try {
    if (process.platform === 'linux') {
      const commandLine = readFileSync(`/proc/${id}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
      return { parentId: readLinuxStatus(id, 'PPid'), commandLine };
    }
    const output =
      process.platform === 'win32' ? await queryPowerShell(id) : queryPs(id, ['ppid', 'command']);
    const [, parentId, commandLine] = /^(\d+) +(.*)$/s.exec(output.trim()) ?? [];
    return commandLine === undefined ? null : { parentId: Number(parentId), commandLine };
  } catch {
    return null;
  }
}

/**
 * Returns whether process `id` is still a child of process `parentId`. Returns false once either process has exited.
 */
export function isChildOf(id: number, parentId: number): boolean {
  // For the current process, check `ppid` and also that the parent is running. On POSIX, `ppid` changes as soon as the
  // parent exits, but Windows keeps the old id.
  if (id === process.pid) return process.ppid === parentId && isRunning(parentId);
  try {
    if (process.platform === 'linux') return readLinuxStatus(id, 'PPid') === parentId;
  } catch {
    // `/proc` could not be read (the process has exited, or no descriptor is free), so use the check below.
  }
  return isRunning(id) && isRunning(parentId);
}

/** Returns a process's resident memory that no file backs, or null if Linux's `/proc` does not report it. */
export function anonymousMemoryBytes(id: number): number | null {
  return orElse(() => readLinuxStatus(id, 'RssAnon') * 1024, null);
}

/**
 * Returns how long ago a process started, to the second, according to `ps`. Returns null if the process has exited,
 * even if it is still a zombie, or if the system has no `ps`.
 */
export function processAgeMs(id: number): number | null {
  if (process.platform === 'win32') return null;
  // The elapsed time has the form [[days-]hours:]minutes:seconds in every locale.
  const match = /^\s*[^Z\s]\S*\s+(?:(?:(\d+)-)?(\d+):)?(\d+):(\d+)\s*$/.exec(
    queryPs(id, ['stat', 'etime']),
  );
  if (match === null) return null;
  const [days, hours, minutes, seconds] = match.slice(1).map((it) => Number(it ?? 0));
  return (((days! * 24 + hours!) * 60 + minutes!) * 60 + seconds!) * 1000;
}

/** Returns a numeric field of a process's status. Throws if the process or the field does not exist. */
function readLinuxStatus(id: number, field: 'PPid' | 'RssAnon'): number {
  const status = readFileSync(`/proc/${id}/status`, 'latin1');
  return Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(status)![1]);
}

/**
 * Returns the given columns of `ps`, or '' if it fails. The call blocks, so that a broker knows its ancestors before it
 * announces that it is ready. An ancestor that exited right after the announcement could no longer be found.
 */
function queryPs(id: number, columns: readonly string[]): string {
  const args = ['-ww', ...columns.flatMap((it) => ['-o', `${it}=`]), '-p', String(id)];
  return runProcessSync('ps', args, { timeout: LOOKUP_TIMEOUT_MS }).stdout;
}

async function queryPowerShell(id: number): Promise<string> {
  const script = `Get-CimInstance Win32_Process -Filter 'ProcessId=${id}' | % { $_.ParentProcessId,$_.CommandLine -join ' ' }`;
  const args = ['-NoProfile', '-NonInteractive', '-Command', script];
  return outputOf('powershell.exe', args, { timeout: LOOKUP_TIMEOUT_MS });
}

function isRunning(id: number): boolean {
  try {
    process.kill(id, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
