/** Finds the copies of each partition in the files of all nodes and in the object store. */
import { type Batch, readAround, readBatches, type StoredRecord } from './batches.ts';

/** The content of one node's files, by path. */
export type Files = ReadonlyMap<string, Buffer>;

/** The size of each file when a fault damaged it, by node id and path. Damage before the log start offset stays. */
export type DamagedSizes = ReadonlyMap<string, number>;

/** The segments in one directory of a partition. */
export class Copy {
  readonly nodeId: number;
  readonly directory: string;
  /** In the order of their offsets. */
  readonly batches: readonly Batch[];
  readonly records: ReadonlyMap<number, StoredRecord>;
  private readonly offsets: Set<number> = new Set();

  constructor(nodeId: number, directory: string, batches: readonly Batch[]) {
    this.nodeId = nodeId;
    this.directory = directory;
    // A cleaned segment overlaps its originals until it has replaced them.
    const distinct = new Map(batches.map((batch) => [batch.baseOffset, batch]));
    this.batches = [...distinct.values()].sort((a, b) => a.baseOffset - b.baseOffset);
    this.records = new Map(batches.flatMap(({ records }) => records.map((it) => [it.offset, it])));
    for (const { baseOffset } of batches) this.offsets.add(baseOffset);
  }

  get endOffset(): number {
    return (this.batches.at(-1)?.lastOffset ?? -1) + 1;
  }

  isSameAs({ nodeId, directory }: Copy): boolean {
    return nodeId === this.nodeId && directory === this.directory;
  }

  hasBatchAt(baseOffset: number): boolean {
    return this.offsets.has(baseOffset);
  }

  holds(offset: number, id: string): boolean {
    return this.records.get(offset)?.id === id;
  }
}

/** Everything that is stored under one partition name. */
export type Stored = {
  readonly copies: Copy[];
  /** The ids of the records in set-aside files, and in stray or future directories. */
  readonly aside: Set<string>;
  /** The directories without a topic id, also once they are renamed as stray. */
  readonly unidentified: Copy[];
  readonly tier: Batch[];
  /** The topic id in each copy's `partition.metadata`. */
  readonly topicIds: Map<Copy, string>;
  /** The offsets in each node's checkpoint files. */
  readonly highWatermarks: Map<number, number>;
  readonly recoveryPoints: Map<number, number>;
  readonly logStartOffsets: Map<number, number>;
};

const SEGMENT = /^(\/[^/]+\/([^/]+-\d+))\/\d+\.log(?:\.swap)?$/;
const SET_ASIDE = /^\/[^/]+\/\d+\.([^/]+?-\d+)\.[^/]+\.log$/;
const OTHER_DIRECTORY = /^\/[^/]+\/([^/]+-\d+)\.\w+-(?:stray|future)\/\d+\.log$/;
const LOG_OR_STRAY = /^(\/[^/]+\/([^/]+-\d+)(?:\.\w+-stray)?)\/\d+\.log$/;
const CHECKPOINT = /^\/[^/]+\/(replication|recovery-point|log-start)-offset-checkpoint$/;
const FIELDS = {
  replication: 'highWatermarks',
  'recovery-point': 'recoveryPoints',
  'log-start': 'logStartOffsets',
} as const;
const OBJECT = /(?:^|\/)([^/]+)-[\w-]{22}\/(\d+)\/[^/]+\.log$/;

export class Disks {
  private readonly byName: Map<string, Stored> = new Map();
  /** The formatted log directories of each node, such as `/data/`. */
  private readonly logDirectories: Map<number, string[]> = new Map();

  constructor(
    filesByNode: ReadonlyMap<number, Files>,
    objects: Files,
    damaged: DamagedSizes = new Map(),
  ) {
    for (const [nodeId, files] of filesByNode) {
      this.addNode(nodeId, files, damaged);
      this.addUnidentified(nodeId, files);
      this.addCheckpoints(nodeId, files);
      const roots = [...files.keys()].flatMap((it) => it.match(/^.*(?=meta\.properties$)/) ?? []);
      this.logDirectories.set(nodeId, roots);
    }
    for (const [key, bytes] of objects) {
      const [, topic, index] = OBJECT.exec(key) ?? [];
      // The manifest is uploaded last.
      const manifest = objects.get(key.replace(/\.log$/, '.rsm-manifest'));
      if (topic === undefined || !manifest?.toString().startsWith('{')) continue;
      this.of(`${topic}-${index}`).tier.push(...readBatches(bytes).batches);
    }
  }

  names(): string[] {
    return [...this.byName.keys()];
  }

  /** Returns what is stored of a partition such as `orders-0`. */
  of(name: string): Stored {
    let stored = this.byName.get(name);
    if (stored === undefined) {
      stored = {
        copies: [],
        aside: new Set(),
        unidentified: [],
        tier: [],
        topicIds: new Map(),
        highWatermarks: new Map(),
        recoveryPoints: new Map(),
        logStartOffsets: new Map(),
      };
      this.byName.set(name, stored);
    }
    return stored;
  }

  nodesWithoutPartitions(): number[] {
    const copies = [...this.byName.values()].flatMap((it) => it.copies);
    return [...this.logDirectories.keys()].filter((id) => copies.every((it) => it.nodeId !== id));
  }

  hasLogDirectoryOf({ nodeId, directory }: Copy): boolean {
    return this.logDirectories.get(nodeId)!.some((it) => directory.startsWith(it));
  }

  private addCheckpoints(nodeId: number, files: Files): void {
    for (const [path, bytes] of files) {
      const [, kind] = CHECKPOINT.exec(path) ?? [];
      if (kind === undefined) continue;
      for (const [, topic, index, offset] of String(bytes).matchAll(/^(\S+) (\d+) (\d+)/gm)) {
        const offsets = this.of(`${topic}-${index}`)[FIELDS[kind as keyof typeof FIELDS]];
        offsets.set(nodeId, Math.max(Number(offset), offsets.get(nodeId) ?? 0));
      }
    }
  }

  private addUnidentified(nodeId: number, files: Files): void {
    const directories = new Map<string, { name: string; batches: Batch[] }>();
    for (const [path, bytes] of files) {
      const [, directory, name] = LOG_OR_STRAY.exec(path) ?? [];
      if (name === undefined || name.startsWith('__cluster_metadata')) continue;
      if (files.get(`${directory}/partition.metadata`)?.includes('topic_id')) continue;
      if (!directories.has(directory!)) directories.set(directory!, { name, batches: [] });
      directories.get(directory!)!.batches.push(...readAround(bytes, bytes.length));
    }
    for (const [directory, { name, batches }] of directories)
      this.of(name).unidentified.push(new Copy(nodeId, directory, batches));
  }

  private addNode(nodeId: number, files: Files, damaged: DamagedSizes): void {
    const directories = new Map<string, { name: string; batches: Batch[] }>();
    for (const [path, bytes] of files) {
      const [, directory, name] = SEGMENT.exec(path) ?? [];
      if (name?.startsWith('__cluster_metadata')) continue;
      // "Any other directory with records but no topic id becomes stray."
      if (
        directory !== undefined &&
        name !== undefined &&
        files.has(`${directory}/partition.metadata`)
      ) {
        if (!directories.has(directory)) directories.set(directory, { name, batches: [] });
        const batches = readAround(bytes, damaged.get(`${nodeId} ${path}`) ?? 0);
        directories.get(directory)!.batches.push(...batches);
        continue;
      }
      const [, asideName = name] = SET_ASIDE.exec(path) ?? OTHER_DIRECTORY.exec(path) ?? [];
      if (asideName === undefined) continue;
      for (const { records } of readBatches(bytes).batches)
        for (const { id } of records) this.of(asideName).aside.add(id);
    }
    for (const [directory, { name, batches }] of directories) {
      const copy = new Copy(nodeId, directory, batches);
      const [, topicId = ''] =
        /topic_id: (.*)/.exec(String(files.get(`${directory}/partition.metadata`))) ?? [];
      this.of(name).copies.push(copy);
      this.of(name).topicIds.set(copy, topicId);
    }
  }
}
