/**
 * Stores the files of a Kafka partition in HDFS, each record exactly once.
 *
 * Files are uploaded to a temporary directory. A rotation is committed by one atomic rename, that of a manifest which
 * lists its files and the next offset; the files are moved to their places afterwards. A task that takes over finishes
 * the moves of the last manifest, and resumes at its offset.
 *
 * Each owner of the partition prepares its manifests in a lease directory of its own. A new owner first deletes the
 * other leases, which fences a previous owner that is still running.
 */
import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { tryParseJson } from '../../../base/json/try-parse.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import type { Rotation } from '../storage/partition-writer.ts';
import type { PendingFile } from '../storage/pending-file.ts';
import type { PartitionStore } from '../storage/storage-task.ts';
import { NotFoundError, type WebHdfsClient } from './webhdfs-client.ts';

/** The absolute paths of one Kafka partition. */
export type HdfsLayout = {
  readonly logDirectory: string;
  readonly temporaryDirectory: string;
  readonly topicDirectory: string;
  pathOf(file: PendingFile): string;
  /** Returns the last offset in the name of a committed file of this partition, or null for any other name. */
  lastOffsetOf(name: string): number | null;
};

type Manifest = {
  readonly nextOffset: number;
  readonly lastTimestamp?: number | null;
  readonly moves: readonly (readonly [from: string, to: string])[];
};
/** `isComplete`: the last part has been uploaded, and the parts may or may not have been concatenated. */
type Upload = { readonly path: string; partCount: number; isComplete: boolean };

const MANIFEST = 'manifest.json';
const LEASE_PREFIX = 'lease-';

export class HdfsStore implements PartitionStore {
  nextOffset: number | null = null;
  lastTimestamp: number | undefined;
  readonly #client: WebHdfsClient;
  readonly #layout: HdfsLayout;
  readonly #lease: string;
  readonly #temporary: string;
  readonly #uploads = new WeakMap<PendingFile, Upload>();

  private constructor(client: WebHdfsClient, layout: HdfsLayout) {
    const owner = randomUUID();
    this.#client = client;
    this.#layout = layout;
    this.#lease = `${layout.logDirectory}/${LEASE_PREFIX}${owner}`;
    this.#temporary = `${layout.temporaryDirectory}/${owner}`;
  }

  /** Takes over a partition. */
  static async open(client: WebHdfsClient, layout: HdfsLayout): Promise<HdfsStore> {
    const store = new HdfsStore(client, layout);
    await store.#recover();
    return store;
  }

  /** Parts are files of their own, because a repeated append could write its bytes twice. */
  async upload(file: PendingFile, bytes: Buffer, isLast: boolean): Promise<void> {
    const upload = this.#uploads.get(file) ?? {
      path: `${this.#temporary}/${file.firstOffset}`,
      partCount: 0,
      isComplete: false,
    };
    this.#uploads.set(file, upload);
    if (!upload.isComplete && bytes.length > 0) {
      await this.#asOwner(this.#client.write(`${upload.path}.${upload.partCount}`, bytes));
      upload.partCount++;
    }
    upload.isComplete = isLast;
    if (!isLast || upload.partCount < 2) return;
    for (let part = 1; part < upload.partCount; part++) {
      const path = `${upload.path}.${part}`;
      if (await this.#client.exists(path))
        await this.#asOwner(this.#client.concat(`${upload.path}.0`, [path]));
    }
  }

  async commit({ files, firstOffset, nextOffset, lastTimestamp }: Rotation): Promise<void> {
    if (firstOffset < (this.nextOffset ?? 0)) {
      throw new ConnectError(
        `${this.#layout.topicDirectory} has files beyond offset ${firstOffset} already, so the topic was recreated, ` +
          "truncated or restored. Move the sink's data of that topic away, or write to another place",
      );
    }
    const moves = files.map(
      (file) => [`${this.#uploads.get(file)!.path}.0`, this.#layout.pathOf(file)] as const,
    );
    const manifest: Manifest = { nextOffset, lastTimestamp, moves };
    const draft = `${this.#lease}/${MANIFEST}`;
    await this.#asOwner(this.#client.write(draft, Buffer.from(JSON.stringify(manifest))));
    for (const [from, to] of moves) {
      if ((await this.#client.exists(from)) || (await this.#client.exists(to))) continue;
      throw new ConnectError(
        `${from} was deleted before its commit: restart the task to write it again`,
      );
    }
    await this.#asOwner(this.#client.rename(draft, `${this.#layout.logDirectory}/${MANIFEST}`));
    await this.#move(manifest);
    this.nextOffset = nextOffset;
  }

  /** The next owner removes the temporary files, after it has moved those that a manifest lists. */
  async discard(): Promise<void> {}

  async #recover(): Promise<void> {
    const client = this.#client;
    const { logDirectory, temporaryDirectory, topicDirectory } = this.#layout;
    // The lease exists before the others are deleted, so that of two concurrent new owners at most one keeps its lease.
    await client.makeDirectories(this.#lease);
    for await (const { pathSuffix } of client.list(logDirectory)) {
      const path = `${logDirectory}/${pathSuffix}`;
      if (pathSuffix.startsWith(LEASE_PREFIX) && path !== this.#lease) await client.remove(path);
    }
    const leftovers: string[] = [];
    for await (const { pathSuffix } of client.list(temporaryDirectory))
      leftovers.push(`${temporaryDirectory}/${pathSuffix}`);
    if (!(await client.exists(this.#lease)))
      throw new RetriableError('another task is taking over the partition');
    const bytes = await client.read(`${logDirectory}/${MANIFEST}`);
    const manifest = bytes && parseManifest(bytes, logDirectory);
    if (manifest !== null) await this.#move(manifest);
    // Without a manifest, files may exist that Confluent's connector wrote.
    this.nextOffset = manifest?.nextOffset ?? (await this.#findNextOffset(topicDirectory));
    this.lastTimestamp = manifest?.lastTimestamp ?? undefined;
    for (const path of leftovers) await client.remove(path);
    await client.makeDirectories(this.#temporary);
  }

  async #move({ moves }: Manifest): Promise<void> {
    for (const [from, to] of moves) {
      // A missing source has been moved already. Its directory is not created again, because a user may have deleted it.
      if (!(await this.#client.exists(from))) continue;
      await this.#client.makeDirectories(posix.dirname(to));
      await this.#client.rename(from, to).catch(async (error) => {
        if (!(error instanceof NotFoundError && (await this.#client.exists(to)))) throw error;
      });
    }
  }

  async #findNextOffset(directory: string): Promise<number | null> {
    let next = -1;
    for await (const { pathSuffix, type } of this.#client.list(directory)) {
      const last = type === 'FILE' ? this.#layout.lastOffsetOf(pathSuffix) : null;
      const found =
        type === 'FILE'
          ? (last ?? -2) + 1
          : await this.#findNextOffset(`${directory}/${pathSuffix}`);
      next = Math.max(next, found ?? -1);
    }
    return next < 0 ? null : next;
  }

  /** A fenced task retries until the rebalance reaches it. */
  async #asOwner(request: Promise<void>): Promise<void> {
    try {
      await request;
    } catch (cause) {
      if (!(cause instanceof NotFoundError)) throw cause;
      throw new RetriableError(
        `another task has taken over ${this.#layout.logDirectory}, or the directory was deleted`,
        { cause },
      );
    }
  }
}

function parseManifest(bytes: Buffer, directory: string): Manifest {
  const manifest = tryParseJson(bytes.toString()) as Manifest | null;
  if (Number.isSafeInteger(manifest?.nextOffset) && Array.isArray(manifest?.moves)) return manifest;
  throw new ConnectError(
    `${directory}/${MANIFEST} is corrupt: delete it to resume after the last committed file`,
  );
}
