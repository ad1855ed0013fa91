/**
 * The source offsets of a standalone worker whose settings name no file. Offsets say what one cluster has received, so
 * each cluster has a file of its own, which one worker locks. The first source opens it, so that workers with only sinks
 * can share a directory.
 */
import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { Client, type ClientOptions } from '../../../client/client.ts';
import { withRetries } from '../../../client/retries.ts';
import {
  DirectoryInUseError,
  type DirectoryLocks,
  lockDirectories,
} from '../../../platform/files/directory-lock.ts';
import { FileOffsetStore, readClusterId, unusableFile } from './file-offset-store.ts';
import { type OffsetEntry, type OffsetStore, OffsetTable } from './offset-store.ts';

type LockedFile = { readonly store: FileOffsetStore; readonly locks: DirectoryLocks };

export class DefaultOffsetStore implements OffsetStore {
  readonly table: OffsetTable = new OffsetTable();
  private readonly firstPath: string;
  private readonly client: ClientOptions;
  private readonly logger: BrokerLogger;
  private opening: Promise<LockedFile> | null = null;
  /** Why the file must no longer be written. */
  private failure: Error | null = null;

  /** `firstPath` is the file of the first cluster. It adopts a file that names no cluster. */
  constructor(firstPath: string, client: ClientOptions, logger: BrokerLogger) {
    this.firstPath = firstPath;
    this.client = client;
    this.logger = logger;
  }

  /** @throws {UserError} If another worker uses the file, or it is unusable. */
  async refresh(): Promise<void> {
    await this.open();
  }

  async write(entries: readonly OffsetEntry[]): Promise<void> {
    await (await this.open()).store.write(entries);
  }

  async close(): Promise<void> {
    this.failure = new Error('the offset store is closed');
    const file = await this.opening?.catch(() => null);
    await file?.store.close();
    file?.locks.release();
  }

  private async open(): Promise<LockedFile> {
    if (this.failure !== null) throw this.failure;
    this.opening ??= this.openFile().catch((error: unknown) => {
      this.opening = null;
      throw error;
    });
    return this.opening;
  }

  private async openFile(): Promise<LockedFile> {
    const clusterId = await this.fetchClusterId();
    const path = await this.pathFor(clusterId);
    const locks = await lockFile(path);
    try {
      // The worker of another cluster may have taken the first file just before the lock.
      if ((await this.pathFor(clusterId)) === path) {
        const store = await FileOffsetStore.open(path, { clusterId, table: this.table });
        locks.keep(() => {
          this.failure = new UserError(`another worker has taken over the offsets file ${path}`);
        });
        this.logger.info(`the source offsets for the cluster ${clusterId} are in ${path}`);
        return { store, locks };
      }
    } catch (error) {
      locks.release();
      throw error;
    }
    locks.release();
    return this.openFile();
  }

  private async pathFor(clusterId: string): Promise<string> {
    const { firstPath } = this;
    const own = firstPath.replace(/\.json$/, () => `-${encodeURIComponent(clusterId)}.json`);
    if (existsSync(own)) return own;
    return ((await readClusterId(firstPath)) ?? clusterId) === clusterId ? firstPath : own;
  }

  private async fetchClusterId(): Promise<string> {
    const client = new Client(this.client);
    try {
      return (await withRetries(client, () => client.fetchMetadata([]))).clusterId ?? 'unknown';
    } finally {
      await client.close();
    }
  }
}

async function lockFile(path: string): Promise<DirectoryLocks> {
  try {
    return await lockDirectories([dirname(path)], { fileName: `${basename(path)}.lock` });
  } catch (error) {
    if (!(error instanceof DirectoryInUseError)) throw unusableFile(path, error);
    throw new UserError(
      `the offsets file ${path} is in use by another worker: run both sources in one worker, ` +
        'start this one in another directory, or give it its own offset.storage.file.filename',
    );
  }
}
