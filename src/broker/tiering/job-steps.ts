/**
 * The steps that upload a segment or delete segments. Each step can be repeated, and starts only when the previous one
 * has succeeded. The metadata topic therefore lists every object that may exist, and calls a segment readable only while
 * all of its objects do.
 */
import { randomUuid } from '../../base/uuid.ts';
import { epochsBetween } from '../core/tiering/lineage.ts';
import {
  formatSegmentObjects,
  type KeyScheme,
  type ObjectSuffix,
  objectKeyOf,
} from '../core/tiering/object-layout.ts';
import {
  type RemoteSegment,
  type SegmentEvent,
  SegmentState,
} from '../core/tiering/segment-event.ts';
import type { TierSettings } from '../core/tiering/tier-settings.ts';
import { formatEpochs } from '../log/checkpoints.ts';
import type { Log } from '../log/log.ts';
import { limitOf } from '../log/manager/retention.ts';
import type { IndexEntries } from '../log/segments/index-entries.ts';
import type { Segment } from '../log/segments/segment.ts';
import { producerSnapshotAt } from '../log/state/producer-rebuild.ts';
import type { ObjectRequest, ObjectSource } from './object-store.ts';
import type { RemoteLog } from './remote-log.ts';
import type { TierHost } from './remote-tier.ts';

export type JobStep =
  | ObjectRequest
  /** Checks the local segment again, because the store has read the file later than the first check did. */
  | { readonly kind: 'verify' }
  | { readonly kind: 'publish'; readonly events: readonly SegmentEvent[] };

/** A local segment whose records are committed, decided and fsynced. */
export type UploadSource = {
  readonly log: Log;
  readonly local: Segment;
  readonly endOffset: number;
  /** The log's `layoutVersion`, which a truncation changes. */
  readonly layoutVersion: number;
};

export type Upload = {
  readonly source: UploadSource;
  readonly segment: RemoteSegment;
  readonly steps: JobStep[];
};

/** Returns the oldest segment that the leader should upload, or null. */
export function findUploadSource(log: Log, wallMs: number): UploadSource | null {
  const index = log.segments.floorIndex(Math.max(log.uploadedEndOffset, log.localLogStartOffset));
  const endOffset = log.segments.at(index + 1)?.baseOffset;
  if (endOffset === undefined || endOffset > log.lastStableOffset) return null;
  if (!hasLagged(log, index, wallMs)) return null;
  // After a power loss the log could otherwise end before its remote part does.
  if (endOffset > log.flushedEndOffset) {
    log.flush.request(endOffset);
    return null;
  }
  return { log, local: log.segments.at(index)!, endOffset, layoutVersion: log.layoutVersion };
}

/**
 * Returns whether the segment at `index` is as old as `remote.copy.lag.ms`, or is followed by `remote.copy.lag.bytes` of
 * newer segments (KIP-1241). As in Kafka, a timestamp in the future does not delay the upload.
 */
function hasLagged(log: Log, index: number, wallMs: number): boolean {
  const { config, segments, store } = log;
  const { remoteCopyLagMs: ms, remoteCopyLagBytes: bytes } = config;
  const lagMs = ms === -1 ? limitOf(log, config.retentionMs, config.localRetentionMs) : ms;
  const lagBytes =
    bytes === -1 ? limitOf(log, config.retentionBytes, config.localRetentionBytes) : bytes;
  if (lagMs === 0 || lagBytes === 0) return true;
  let isOld = false;
  // Reading a segment's timestamp may load its time index.
  store.attempt(log.logDirectory, `reading ${log.directory}`, () => {
    const age = log.ageMs(segments.at(index)!, wallMs);
    isOld = lagMs > 0 && (age < 0 || age >= lagMs);
  });
  if (isOld || lagBytes < 0) return isOld;
  return segments.all.slice(index + 1).reduce((sum, it) => sum + it.sizeBytes, 0) >= lagBytes;
}

/** Returns whether the file that an upload reads still has the records that it had when the upload began. */
export function isUnchanged({ log, local, layoutVersion }: UploadSource): boolean {
  const isInLog = log.segments.at(log.segments.floorIndex(local.baseOffset)) === local;
  const isSound = local.soundness.damage.length === 0 && !log.lacksStartSnapshot;
  return isInLog && isSound && !log.isOffline && log.layoutVersion === layoutVersion;
}

export function isBeingChecked({ log, local }: UploadSource): boolean {
  return log.store.wantedChecks.has(local);
}

/** Reads the segment's indexes. Throws on an I/O error. */
export function planUpload(
  { node, prng }: TierHost,
  { keyScheme, chunkBytes }: TierSettings,
  { owner }: RemoteLog,
  source: UploadSource,
): Upload {
  const { log, local, endOffset } = source;
  const { baseOffset: startOffset, sizeBytes } = local;
  const epochs = epochsBetween(log.epochs.list(), startOffset, endOffset);
  const segment = {
    owner,
    id: randomUuid(prng),
    startOffset,
    endOffset,
    maxTimestamp: local.retentionTimestamp,
    sizeBytes,
    // Records that were written before leader epochs existed have none.
    epochs: epochs.length > 0 ? epochs : [{ leaderEpoch: 0, startOffset }],
    isTxnIndexEmpty: local.txnIndex.count === 0,
    startedAtMs: node.wallMs,
    customMetadata: null,
    state: SegmentState.COPY_STARTED,
  };
  const indexes = {
    offset: bytesOf(local.offsetIndex.entries),
    timestamp: bytesOf(local.timeIndex.entries),
    producerSnapshot: producerSnapshotAt(log, endOffset, node.wallMs),
    leaderEpoch: formatEpochs(epochsBetween(log.epochs.list(), 0, endOffset)),
    transaction: bytesOf(local.txnIndex.entries),
  };
  const objects = formatSegmentObjects(segment, indexes, chunkBytes, node.nodeId);
  const put = (suffix: ObjectSuffix, content: ObjectSource): JobStep => {
    return { kind: 'put', key: objectKeyOf(segment, keyScheme, suffix), source: content };
  };
  const steps: JobStep[] = [
    { kind: 'publish', events: [segment] },
    put('log', { path: local.file.path, sizeBytes }),
    ...(log.isVerified ? [{ kind: 'verify' } as const] : []),
    put('indexes', objects.indexes),
    put('rsm-manifest', objects.manifest),
    changeState([segment], SegmentState.COPY_FINISHED),
  ];
  return { source, segment, steps };
}

export function planDeletion(segments: readonly RemoteSegment[], keyScheme: KeyScheme): JobStep[] {
  const suffixes: readonly ObjectSuffix[] = ['rsm-manifest', 'indexes', 'log'];
  const keys = segments.flatMap((segment) =>
    suffixes.map((suffix) => objectKeyOf(segment, keyScheme, suffix)),
  );
  return [
    changeState(segments, SegmentState.DELETE_STARTED),
    ...keys.map((key): JobStep => ({ kind: 'delete', key })),
    changeState(segments, SegmentState.DELETE_FINISHED),
  ];
}

function changeState(
  segments: readonly RemoteSegment[],
  state: Exclude<SegmentState, typeof SegmentState.COPY_STARTED>,
): JobStep {
  const events = segments.map(({ owner, id, customMetadata }) => ({
    owner,
    id,
    customMetadata,
    state,
  }));
  return { kind: 'publish', events };
}

function bytesOf({ buffer, sizeBytes }: IndexEntries): Buffer {
  return buffer.subarray(0, sizeBytes);
}
