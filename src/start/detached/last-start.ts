/**
 * What `odradek restart` needs to start a detached broker that has crashed. The broker stores it beside its log, and
 * removes it in a clean shutdown. It has no password and no variable's value: if the start needed one, only its name is stored.
 */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { orElse } from '../../base/or-else.ts';
import { hasUrlWithPassword, holdsSecret } from '../../base/text/patterns/secrets.ts';
import { isPrivate, keepTemporaryFile } from '../../platform/files/temporary-files.ts';
import { readBrokerEntries, removeBrokerEntry } from '../project/broker-entries.ts';
import { privatePath } from '../project/private-directory.ts';
import { ofNearestDirectory } from '../project/project-directories.ts';
import {
  controlDirectory,
  type DetachedStatus,
  type Invocation,
  portsOf,
} from './control-files.ts';

export type LastStart = {
  readonly status: DetachedStatus;
  /** Names the passwords and variables that the start needed. */
  readonly needs: readonly string[];
  /** Absent if the start needed a password or a variable. */
  readonly invocation?: Omit<Invocation, 'env'> | undefined;
};

/** Matches `${env:NAME}`, whatever the provider is called. */
const VARIABLE_REFERENCE = /\$\{[\w.-]+::?(\w+)\}/g;
const FILE_OPTIONS = ['config', 'connectWorker', 'connect'];

function pathOf(pid: number): string {
  return join(controlDirectory(), `${pid}.start`);
}

/** Stores the start of this process until it has shut down cleanly. */
export function keepLastStart(
  status: DetachedStatus,
  { settings, options, env }: Invocation,
): void {
  const needs = [...passwordsOf(settings, options), ...variablesOf(status, options, env)];
  const { fresh: _fresh, yes: _yes, ...kept } = options;
  const start: LastStart = {
    // Warnings and announced lines can quote a config.
    status: { ...status, lines: [], startupLines: [], warnings: [] },
    needs,
    invocation: needs.length === 0 ? { settings, options: kept } : undefined,
  };
  const write = (): void => writeFileSync(pathOf(status.pid), JSON.stringify(start));
  write();
  keepTemporaryFile(pathOf(status.pid), write);
  process.once('exit', (code) => code === 0 && forgetLastStart(status.pid));
}

export function forgetLastStart(pid: number): void {
  rmSync(pathOf(pid), { force: true });
  removeBrokerEntry(pid);
}

/**
 * Returns the crashed brokers that had `port`, or without a port those of this project, newest first.
 *
 * @param livePids The detached brokers that are running or suspended.
 */
export function findCrashed(livePids: readonly number[], port: number | undefined): LastStart[] {
  const directory = privatePath('detached');
  const crashed = (isPrivate(directory) ? readdirSync(directory) : [])
    .flatMap((name) => /^(\d+)\.start$/.exec(name)?.[1] ?? [])
    .map(Number)
    .filter((pid) => !livePids.includes(pid))
    .flatMap(readLastStart)
    .sort((a, b) => b.status.startedAt.localeCompare(a.status.startedAt));
  if (port !== undefined) return crashed.filter(({ status }) => portsOf(status).includes(port));
  const statuses = crashed.map(({ status }) => status);
  const chosen = ofNearestDirectory(statuses, [...statuses, ...readBrokerEntries()]);
  return crashed.filter(({ status }) => chosen.includes(status));
}

/** Returns the start of a process, or nothing if it is not stored. */
export function readLastStart(pid: number): LastStart[] {
  // The read fails while the broker is writing or removing its file.
  return orElse(() => [JSON.parse(readFileSync(pathOf(pid), 'utf8'))], []);
}

function passwordsOf(settings: readonly string[], options: Invocation['options']): string[] {
  const configs = [...settings, ...(options['override'] as string[])];
  const withUrl = Object.keys(options).filter((name) =>
    hasUrlWithPassword(JSON.stringify(options[name]) ?? ''),
  );
  const names = [
    ...((options['user'] as string[]).length > 0 ? ['--user'] : []),
    ...configs.filter(holdsSecret).map((it) => it.split('=', 1)[0]!),
    ...withUrl.map((name) => `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`),
  ];
  return names.map((name) => `the password of ${name}`);
}

function variablesOf(
  { neededVariables = [] }: DetachedStatus,
  options: Invocation['options'],
  env: NodeJS.ProcessEnv,
): string[] {
  const files = FILE_OPTIONS.flatMap((name) => options[name]).filter(
    (it) => typeof it === 'string',
  );
  const text = [...files.map(textOf), ...(options['override'] as string[])].join('\n');
  const referenced = Array.from(text.matchAll(VARIABLE_REFERENCE), ([, name]) => name!);
  const usesS3 = /s3:\/\/|S3Sink/.test(`${options['tier']} ${text}`);
  const ofS3 = usesS3 ? Object.keys(env).filter((name) => name.startsWith('AWS_')) : [];
  return [...new Set([...neededVariables, ...referenced, ...ofS3])]
    .filter((name) => env[name] !== undefined)
    .map((name) => `the variable ${name}`);
}

function textOf(path: string): string {
  try {
    // A pipe cannot be read a second time.
    return statSync(path).isFile() ? readFileSync(path, 'latin1') : '';
  } catch {
    // The file has been removed since the start, which a restart reports.
    return '';
  }
}
