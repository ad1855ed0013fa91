/** The snapshot of one in-memory broker. When saved, it is an Apache Kafka data directory. */
import { readdir, readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { SnapshotPeriod } from '../../base/data-age.ts';
import { UserError } from '../../base/user-error.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { isLiveLogName, parseLogDirectoryName } from '../../broker/log/file-names.ts';
import { brokenLinkError } from '../../broker/log/foreign-entries.ts';
import { withPendingChanges } from '../../broker/runtime/disk/deferring-disk.ts';
import { MemoryDisk } from '../../broker/runtime/disk/memory-disk.ts';
import { ReadOnlyDisk } from '../../broker/runtime/disk/read-only-disk.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import {
  describeIncompleteSnapshot,
  findShortFile,
  listFiles,
  MANIFEST_FILE,
  type SnapshotFile,
} from '../../broker/storage/saved-snapshot.ts';
import { readMetaProperties } from '../../broker/storage/storage-format.ts';
import {
  manifestFile,
  readManifest,
  type SavedFile,
  type SnapshotAge,
  UNKNOWN_AGE,
} from './snapshot-manifest.ts';
import type { Snapshot } from './snapshot-type.ts';
import { writeSnapshot } from './snapshot-writer.ts';

/** Files that belong to the directory itself and not to the broker's state. */
const NOT_COPIED: readonly string[] = ['.lock', MANIFEST_FILE];
const PIECE_BYTES = 1024 * 1024;
/**
 * The minimum time between taking and restoring a snapshot that is subtracted from the age of the data. A shorter time
 * is ignored: it is too short to matter for retention, and most tests restore sooner than this.
 */
const SHORT_MS = 1000;

export class MemorySnapshot implements Snapshot {
  private readonly disk: MemoryDisk;
  private readonly logDir: string;
  readonly age: SnapshotAge;

  /** Creates a snapshot that takes ownership of `disk`: the caller must not use the disk afterwards. */
  constructor(disk: MemoryDisk, logDir: string, age: SnapshotAge) {
    this.disk = disk;
    this.logDir = logDir;
    this.age = age;
  }

  /**
   * Returns the time ranges that the data has spent stored in snapshots, including the one from taking this snapshot
   * until its restore at `wallMs`. The broker subtracts them from the age of records and committed offsets, so that
   * retention does not expire data while it is in a snapshot.
   */
  pausesUntil(wallMs: number): readonly SnapshotPeriod[] {
    const { takenAtMs, standstills } = this.age;
    if (wallMs - takenAtMs < SHORT_MS) return standstills;
    return [...standstills, { fromMs: takenAtMs, toMs: wallMs }];
  }

  get clusterId(): string {
    return readMetaProperties(this.disk, this.logDir)!.clusterId;
  }

  /**
   * Returns a writable copy of the disk for one broker. Throws if the snapshot belongs to another broker or cluster.
   */
  diskFor(config: KafkaConfig): MemoryDisk {
    const disk = this.disk.fork();
    const logDir = onlyLogDir(config);
    if (logDir !== this.logDir) disk.rename(this.logDir, logDir);
    checkOwner(disk, logDir, config);
    return disk;
  }

  /**
   * Replaces the broker's log directory with the snapshot's directory in a startup error, because the user knows only
   * the snapshot's path.
   */
  explain(error: unknown, config: KafkaConfig): unknown {
    if (!(error instanceof Error)) return error;
    const [start, ...rests] = error.message.split(onlyLogDir(config));
    // The log layer joins names with a slash, also on Windows.
    const native = (rest: string): string =>
      rest.replace(/^(\/[\w.-]+)+/, (path) => path.replaceAll('/', sep));
    error.message = [start, ...rests.map(native)].join(this.logDir);
    return error;
  }

  files(): SnapshotFile[] {
    return listFiles(this.disk, this.logDir);
  }

  /** Yields the content of a file in chunks, because a segment can be a gigabyte large. */
  *contentOf({ path, sizeBytes }: SnapshotFile): Generator<Buffer> {
    const file = this.disk.open(`${this.logDir}/${path}`, false);
    try {
      for (let at = 0; at < sizeBytes; at += PIECE_BYTES) {
        const piece = Buffer.alloc(Math.min(PIECE_BYTES, sizeBytes - at));
        this.disk.readSync(file, at, piece);
        yield piece;
      }
    } finally {
      this.disk.close(file);
    }
  }

  /** The manifest comes first, so that a client's interrupted download is detected as incomplete. */
  savedFiles(): SavedFile[] {
    const files = this.files();
    return [
      manifestFile({ ...this.age, files }),
      ...files.map((file) => ({ ...file, content: () => this.contentOf(file) })),
    ];
  }

  save(directory: string): Promise<void> {
    return writeSnapshot(directory, this.savedFiles());
  }
}

function checkOwner(disk: MemoryDisk, logDir: string, config: KafkaConfig): void {
  const owner = readMetaProperties(disk, logDir);
  if (owner === null) return;
  if (owner.nodeId !== config.nodeId) {
    throw new UserError(
      `the snapshot belongs to broker ${owner.nodeId}, not to broker ${config.nodeId}`,
    );
  }
  const clusterId = config.nullableString('odradek.cluster.id') ?? owner.clusterId;
  if (owner.clusterId !== clusterId) {
    throw new UserError(
      `the snapshot belongs to cluster ${owner.clusterId}, not to cluster ${clusterId}`,
    );
  }
}

/** Loads the data directory of a stopped Odradek or Apache Kafka broker into memory. The directory is not modified. */
export async function readSnapshot(directory: string): Promise<MemorySnapshot> {
  const disk = new MemoryDisk();
  const names: string[] = await readdir(directory).catch(() => []);
  if (!names.includes(META_PROPERTIES_FILE)) {
    throw new Error(
      describeIncompleteSnapshot(new ReadOnlyDisk(), directory) ??
        `${directory} is not a data directory: it has no ${META_PROPERTIES_FILE}`,
    );
  }
  await readBelow(disk, directory, directory, true);
  withPendingChanges(disk, [directory]).finish();
  if (!names.includes(MANIFEST_FILE)) return new MemorySnapshot(disk, directory, UNKNOWN_AGE);
  const { files, ...age } = await readManifest(directory);
  const short = findShortFile(disk, directory, files);
  if (short !== null) throw new Error(`${join(directory, short.path)} ${short.problem}`);
  return new MemorySnapshot(disk, directory, { ...UNKNOWN_AGE, ...age });
}

/** Like the log loader, follows a link to a directory only if it can be a log's. No loop is followed. */
async function readBelow(
  disk: MemoryDisk,
  from: string,
  to: string,
  isTop: boolean,
): Promise<void> {
  disk.makeDirectory(to);
  const entries = new ReadOnlyDisk().list(from);
  checkHasLog(
    from,
    entries.filter((it) => !it.isBrokenLink).map(({ name }) => name),
  );
  for (const { name, isDirectory, linksToDirectory, isBrokenLink } of entries) {
    if (isBrokenLink && isTop && isLiveLogName(name)) throw brokenLinkError(join(from, name));
    if (isDirectory || (linksToDirectory && isTop && parseLogDirectoryName(name) !== null))
      await readBelow(disk, join(from, name), `${to}/${name}`, false);
    else if (!isBrokenLink && !linksToDirectory && !NOT_COPIED.includes(name)) {
      disk.writeFileAtomic(`${to}/${name}`, await readFile(join(from, name)), false);
    }
  }
}

/** Throws if a partition has index files but no segment. A broker would silently treat it as empty. */
function checkHasLog(directory: string, names: readonly string[]): void {
  const isPartition = names.some((name) => name.endsWith('.timeindex'));
  if (!isPartition || names.some((name) => name.endsWith('.log'))) return;
  throw new Error(`${directory} has no .log files: check whether a .gitignore excludes *.log`);
}

export function onlyLogDir(config: KafkaConfig): string {
  const [logDir, ...others] = new Set([...config.logDirs, config.metadataLogDir]);
  if (others.length === 0) return logDir!;
  throw new UserError('snapshots require a broker with exactly one log directory');
}
