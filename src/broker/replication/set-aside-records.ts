/**
 * Reports the records that truncations have set aside, and bounds their space and age in each log directory.
 *
 * Committed records raise a finding, which lasts until their files are gone, also across restarts. They are deleted for
 * space only when no other file is left.
 */
import { takeAll } from '../../base/collections/take-all.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import {
  PARTIAL_SUFFIX,
  type SetAsideFile,
  type SetAsideOrigin,
  setAsidePath,
} from '../log/set-aside-file.ts';
import type { LogStore } from '../log/state/log-store.ts';
import type { PreservingTruncation } from '../log/truncation/preserving-truncation.ts';
import type { NodeView } from '../node/node-view.ts';

const BYTES_CONFIG = 'odradek.set.aside.bytes';
const MS_CONFIG = 'odradek.set.aside.ms';
const CHECK_INTERVAL_MS = 10_000;
/** Bounds the memory, and the listing of a log directory at startup. */
const FILES_MAX = 10_000;
/** A file found at startup stays at least this long, because the wall clock that says its age may be wrong. */
const STARTUP_GRACE_MS = 24 * 3600 * 1000;

/** What remains of one truncation. */
type Entry = {
  readonly origin: SetAsideOrigin;
  /** Monotonic time. */
  readonly expiresAtMs: number;
  files: SetAsideFile[];
  /** Whether the space limit has cost some of the records. */
  isIncomplete: boolean;
};

export class SetAsideRecords {
  nextDeadlineMs: number;
  private readonly node: NodeView;
  private readonly store: LogStore;
  /** The truncations by the pattern of their paths, oldest first. */
  private readonly entries: Map<string, Entry> = new Map();

  constructor(node: NodeView, store: LogStore) {
    this.node = node;
    this.store = store;
    this.nextDeadlineMs = store.foundSetAside.length > 0 ? 0 : Infinity;
  }

  get bytesMax(): number {
    return this.limit(BYTES_CONFIG);
  }

  get sizeBytes(): number {
    return sizeOf([...this.entries.values()].flatMap(({ files }) => files));
  }

  add({ origin, files, droppedBytes, startOffset, endOffset }: PreservingTruncation): void {
    const { logger, nowMs } = this.node;
    const { topic, partition, isCommitted } = origin;
    const what = `offsets ${startOffset} to ${endOffset - 1} of ${topic}-${partition}`;
    const pattern = setAsidePath(origin, '*');
    if (files.length > 0) logger.info(`Set aside ${what} in ${pattern}.`);
    if (droppedBytes > 0) {
      logger[isCommitted ? 'error' : 'warn'](
        `Truncated ${what} without setting aside ${droppedBytes} bytes that exceed ${BYTES_CONFIG}.`,
      );
    }
    const expiresAtMs = nowMs + this.limit(MS_CONFIG);
    this.entries.set(pattern, { origin, files, expiresAtMs, isIncomplete: droppedBytes > 0 });
    this.nextDeadlineMs = 0;
  }

  onTopicDeleted(topicId: Uuid): void {
    for (const entry of this.entries.values()) {
      if (entry.origin.topicId === topicId) this.remove(entry, 'the topic was deleted');
    }
  }

  onDeadlines(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs) return;
    const isPeriodic = this.nextDeadlineMs > 0;
    this.adoptFound();
    for (const entry of this.entries.values()) {
      if (entry.expiresAtMs <= nowMs) this.remove(entry, `${MS_CONFIG} has passed`);
      else if (isPeriodic && entry.origin.isCommitted) this.forgetMissing(entry);
    }
    for (const directory of this.store.options.directories) this.makeRoom(directory);
    for (const entry of this.entries.values()) {
      if (entry.origin.isCommitted) this.report(entry);
      else if (entry.files.length === 0) this.forget(entry);
    }
    this.nextDeadlineMs = this.entries.size > 0 ? nowMs + CHECK_INTERVAL_MS : Infinity;
  }

  private limit(name: typeof BYTES_CONFIG | typeof MS_CONFIG): number {
    const value = this.node.config.long(name);
    return value < 0 ? Infinity : value;
  }

  private adoptFound(): void {
    const { nowMs, wallMs } = this.node;
    const keptMs = this.limit(MS_CONFIG);
    const found = [...takeAll(this.store.foundSetAside)];
    for (const file of found.sort((a, b) => a.origin.atMs - b.origin.atMs)) {
      const { origin, path } = file;
      if (path.endsWith(PARTIAL_SUFFIX)) {
        this.store.deleteLater(origin.logDirectory, path, false, 0);
        continue;
      }
      const leftMs = Math.max(origin.atMs + keptMs - wallMs, STARTUP_GRACE_MS);
      const expiresAtMs = nowMs + Math.min(leftMs, keptMs);
      const pattern = setAsidePath(origin, '*');
      const entry = this.entries.get(pattern);
      if (entry !== undefined) entry.files.push(file);
      else this.entries.set(pattern, { origin, expiresAtMs, files: [file], isIncomplete: false });
    }
  }

  /** The operator ends a finding by moving its files away. */
  private forgetMissing(entry: Entry): void {
    const { store } = this;
    if (entry.files.length === 0) return;
    store.attempt(entry.origin.logDirectory, 'checking the records that were set aside', () => {
      entry.files = entry.files.filter(({ path }) => store.disk.exists(path));
    });
    if (entry.files.length === 0) this.forget(entry);
  }

  private makeRoom(directory: LogDirectory): void {
    const entries = [...this.entries.values()].filter((it) => it.origin.logDirectory === directory);
    const files = entries.flatMap((entry) => entry.files);
    let excessBytes = sizeOf(files) - this.bytesMax;
    let excessFiles = files.length - FILES_MAX;
    entries.sort((a, b) => Number(a.origin.isCommitted) - Number(b.origin.isCommitted));
    for (const entry of entries) {
      if (excessBytes <= 0 && excessFiles <= 0) return;
      entry.files.sort((a, b) => (a.path < b.path ? -1 : 1));
      while (entry.files.length > 0 && (excessBytes > 0 || excessFiles > 0)) {
        const file = entry.files.shift()!;
        const limit = excessBytes > 0 ? BYTES_CONFIG : `the limit of ${FILES_MAX} files`;
        this.delete(file, `${limit} is exceeded`);
        entry.isIncomplete = true;
        excessBytes -= file.sizeBytes;
        excessFiles--;
      }
    }
  }

  private remove(entry: Entry, reason: string): void {
    for (const file of entry.files) this.delete(file, reason);
    this.forget(entry);
  }

  private delete({ origin, path }: SetAsideFile, reason: string): void {
    const level = origin.isCommitted ? 'warn' : 'info';
    this.node.logger[level](`Deleting the records set aside in ${path}: ${reason}.`);
    this.store.deleteLater(origin.logDirectory, path, false, 0);
  }

  private forget({ origin }: Entry): void {
    const pattern = setAsidePath(origin, '*');
    this.entries.delete(pattern);
    this.node.findings.clear(pattern, 'recordsSetAside');
  }

  private report({ origin, files, isIncomplete }: Entry): void {
    const { findings, image, nodeId } = this.node;
    const topic = image.topicsById.get(origin.topicId)?.name ?? origin.topic;
    const pattern = setAsidePath(origin, '*');
    const which = isIncomplete ? `Only those that fit ${BYTES_CONFIG}` : 'They';
    const remedy =
      files.length === 0
        ? `None is kept, because they do not fit ${BYTES_CONFIG}: look for them on the other replicas.`
        : `${which} are set aside in ${pattern}: read them with odradek dump-log, and then move the files away.`;
    const sentence =
      `Broker ${nodeId} truncated committed records of ${topic}-${origin.partition} ` +
      `that its leader does not have. ${remedy}`;
    const records = { partition: `${topic}-${origin.partition}`, path: pattern };
    findings.raise(pattern, { cause: 'recordsSetAside', sentence, topic, records }, 'error');
  }
}

function sizeOf(files: readonly SetAsideFile[]): number {
  return files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}
