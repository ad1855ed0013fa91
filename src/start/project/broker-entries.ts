/**
 * One file for each running `odradek start`, with its directory and addresses. Client commands read these files instead of
 * asking the brokers, so that a suspended broker of another project cannot delay them.
 */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isPrivate, keepTemporaryFile } from '../../platform/files/temporary-files.ts';
import { type Announcement, bootstrapServersOf } from '../addresses.ts';
import { privateDirectory, privatePath } from './private-directory.ts';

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
    const pathOf = (id: number): string => join(privateDirectory('brokers'), `${id}.json`);
    // A killed broker counts as running until its process is reaped, which a container without an init never does.
    for (const other of readBrokerEntries()) {
      if (other.directory === entry.directory && other.bootstrapServers === entry.bootstrapServers)
        rmSync(pathOf(other.pid), { force: true });
    }
    const path = pathOf(pid);
    const write = (): void => writeFileSync(path, JSON.stringify(entry));
    write();
    keepTemporaryFile(path, write);
    process.once('exit', () => rmSync(path, { force: true }));
  } catch {
    // A broker also runs without a usable temporary directory. Client commands then need its address.
  }
}

/** Returns the entries of the processes that are running, and removes the others. */
export function readBrokerEntries(): BrokerEntry[] {
  const directory = privatePath('brokers');
  if (!isPrivate(directory)) return [];
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    try {
      const entry: BrokerEntry = JSON.parse(readFileSync(path, 'utf8'));
      process.kill(entry.pid, 0);
      return [entry];
    } catch (error) {
      // Any other error means that the broker is just writing or removing its file.
      if ((error as NodeJS.ErrnoException).code === 'ESRCH') rmSync(path, { force: true });
      return [];
    }
  });
}
