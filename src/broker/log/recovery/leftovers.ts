/**
 * Completes or undoes the deletions and swaps of segments that a crash has interrupted. `.deleted` and `.cleaned` files are
 * removed, as are the `.swap` files of an incomplete split (KAFKA-6264). Other `.swap` files replace their old segments.
 */

import type { FileInfo } from '../disk.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  isPartitionFile,
  LOG_SUFFIX,
  offsetName,
  offsetOfName,
  REMOVED_TOMBSTONES_FILE,
  SWAP_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { LogFile } from '../file-pool.ts';
import { plainBounds } from '../scan/batch-order.ts';
import { refuseOldFormat } from '../scan/legacy-message-format.ts';
import { SegmentScan } from '../scan/segment-scan.ts';
import type { LogStore } from '../state/log-store.ts';
import { runBlocking } from '../tasks/task.ts';

/** The unfinished copy of a linked segment or index (`runtime/disk/linked-files.ts`). Its link is still in place. */
const LINK_COPY = /(?:\.log|index)\.tmp$/;

/** Returns whether the directory has changed. */
export function removeLeftovers(
  store: LogStore,
  directory: string,
  files: readonly FileInfo[],
): boolean {
  const { disk } = store;
  const pathOf = (name: string): string => `${directory}/${name}`;
  const isOurs = (name: string): boolean => offsetOfName(name) >= 0 && isPartitionFile(name);
  const names = new Set(files.map((file) => file.name));
  let cleanedMin = Infinity;
  let hasLeftovers = false;
  for (const { name } of files) {
    if (name === REMOVED_TOMBSTONES_FILE) continue;
    if (
      name.endsWith(DELETED_SUFFIX) &&
      isPartitionFile(name) &&
      !name.endsWith(`.checkpoint${DELETED_SUFFIX}`)
    ) {
      if (isHalfDeleted(name, names)) {
        disk.rename(pathOf(name), pathOf(name.slice(0, -DELETED_SUFFIX.length)));
      } else {
        disk.remove(pathOf(name));
      }
      hasLeftovers = true;
    } else if (name.endsWith(CLEANED_SUFFIX) && isOurs(name)) {
      cleanedMin = Math.min(cleanedMin, offsetOfName(name));
      disk.remove(pathOf(name));
      hasLeftovers = true;
    } else if (LINK_COPY.test(name) && isOurs(name)) {
      disk.remove(pathOf(name));
      hasLeftovers = true;
    }
  }
  const swaps = files.filter((file) => file.name.endsWith(SWAP_SUFFIX) && isOurs(file.name));
  if (swaps.length > 0) finishSwaps(store, directory, swaps, cleanedMin);
  return hasLeftovers || swaps.length > 0;
}

function finishSwaps(
  store: LogStore,
  directory: string,
  swaps: readonly FileInfo[],
  cleanedMin: number,
): void {
  const { disk } = store;
  let from = Infinity;
  let end = -1;
  const good = swaps.filter((swap) => {
    if (offsetOfName(swap.name) < cleanedMin) return true;
    disk.remove(`${directory}/${swap.name}`);
    return false;
  });
  for (const swap of good) {
    if (!swap.name.endsWith(LOG_SUFFIX + SWAP_SUFFIX)) continue;
    const base = offsetOfName(swap.name);
    const file = new LogFile(`${directory}/${swap.name}`);
    const scan = new SegmentScan(file, plainBounds(base, swap.sizeBytes, Infinity), () => {});
    const holes = runBlocking(store, scan.run());
    store.files.close(file);
    refuseOldFormat(file.path, holes);
    from = Math.min(from, base);
    end = Math.max(end, scan.order.nextOffset);
  }
  // Remove the segments that the `.swap` files replace. Also remove every index file with the base offset of a
  // `.swap` file, because such an index could describe either the old or the new `.log` file.
  const bases = new Set(good.map((swap) => offsetOfName(swap.name)));
  for (const { name } of disk.list(directory)) {
    if (!isPartitionFile(name)) continue;
    const base = offsetOfName(name);
    const isReplaced = base >= from && base < end && !name.endsWith(SWAP_SUFFIX);
    const isIndex = bases.has(base) && name.includes('index');
    if (isIndex || (isReplaced && name !== offsetName(from) + LOG_SUFFIX)) {
      if (!name.includes('.checkpoint')) disk.remove(`${directory}/${name}`);
    }
  }
  disk.flushDirectorySync(directory);
  for (const { name } of good) {
    if (!name.endsWith(LOG_SUFFIX + SWAP_SUFFIX)) continue;
    disk.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -SWAP_SUFFIX.length)}`);
  }
}

/**
 * Returns whether `name` is a `.txnindex.deleted` file whose `.log` file still has its normal name, because a power
 * loss undid part of the segment's deletion. The loader must rename such an index back. It rebuilds missing offset and
 * time indexes, but cannot tell that a transaction index is missing.
 */
function isHalfDeleted(name: string, names: ReadonlySet<string>): boolean {
  if (!name.endsWith(TXN_INDEX_SUFFIX + DELETED_SUFFIX)) return false;
  if (names.has(name.slice(0, -DELETED_SUFFIX.length))) return false;
  const log = offsetName(offsetOfName(name)) + LOG_SUFFIX;
  return names.has(log) && !names.has(log + DELETED_SUFFIX);
}
