/**
 * One file for each running `odradek start`, with its directory and addresses. Client commands read these files instead of
 * asking the brokers, so that a suspended broker of another project cannot delay them. The file of a broker that has crashed
 * stays until the next `start` or `stop` in its project.
 */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { orElse } from '../../base/or-else.ts';
import { isPrivate, keepTemporaryFile } from '../../platform/files/temporary-files.ts';
import { type Announcement, bootstrapServersOf } from '../addresses.ts';
import { privateDirectory, privatePath } from './private-directory.ts';
import { ofNearestDirectory } from './project-directories.ts';

export type BrokerEntry = {
  readonly pid: number;
  readonly directory: string;
  readonly bootstrapServers: string;
  readonly adminUrl: string | null;
  readonly schemaRegistryUrl?: string | undefined;
  readonly connectUrl?: string | undefined;
  readonly caFile?: string | undefined;
  readonly loopbackPorts?: Announcement['loopbackPorts'];
  readonly dockerBootstrapServers?: string | undefined;
};

/** Makes this process the broker of its working directory until it exits. */
export function addBrokerEntry({
  pid,
  brokers,
  adminUrl,
  schemaRegistryUrl,
  connectUrl,
  caFile,
  loopbackPorts,
  dockerBootstrapServers,
}: Announcement): void {
  try {
    const entry: BrokerEntry = {
      pid,
      directory: process.cwd(),
      bootstrapServers: bootstrapServersOf(brokers),
      adminUrl,
      schemaRegistryUrl,
      connectUrl,
      caFile,
      loopbackPorts,
      dockerBootstrapServers,
    };
    for (const other of readEntries()) {
      // A killed broker counts as running until its process is reaped, which a container without an init never does.
      const isReplaced = other.bootstrapServers === entry.bootstrapServers || !isRunning(other);
      if (other.directory === entry.directory && isReplaced) removeBrokerEntry(other.pid);
    }
    const path = join(privateDirectory('brokers'), `${pid}.json`);
    const write = (): void => writeFileSync(path, JSON.stringify(entry));
    write();
    keepTemporaryFile(path, write);
    // A broker that has failed exits with 1.
    process.once('exit', (code) => code !== 1 && removeBrokerEntry(pid));
  } catch {
    // A broker also runs without a usable temporary directory. Client commands then need its address.
  }
}

export function removeBrokerEntry(pid: number): void {
  const directory = privatePath('brokers');
  if (isPrivate(directory)) rmSync(join(directory, `${pid}.json`), { force: true });
}

/** Returns the entries of the processes that are running. */
export function readBrokerEntries(): BrokerEntry[] {
  return readEntries().filter(isRunning);
}

/** Returns the entries of this project's brokers that have failed or were killed. */
export function readCrashedEntries(): BrokerEntry[] {
  return ofNearestDirectory(readEntries()).filter((it) => !isRunning(it));
}

/** Returns the entries of running and crashed brokers. It removes those of crashed brokers whose directories are gone. */
export function readEntries(): BrokerEntry[] {
  const directory = privatePath('brokers');
  if (!isPrivate(directory)) return [];
  return readdirSync(directory).flatMap((name) => {
    try {
      const entry: BrokerEntry = JSON.parse(readFileSync(join(directory, name), 'utf8'));
      if (isRunning(entry) || existsSync(entry.directory)) return [entry];
      rmSync(join(directory, name), { force: true });
    } catch {
      // The broker is just writing or removing its file.
    }
    return [];
  });
}

/** A process that cannot be signalled belongs to another user, so it has only inherited the broker's id. */
function isRunning({ pid }: BrokerEntry): boolean {
  return orElse(() => process.kill(pid, 0), false);
}
