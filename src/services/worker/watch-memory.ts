/** Watches the resident memory of a service's process in a container, because buffers count towards no heap limit. */
import { anonymousMemoryBytes } from '../../platform/process/process-table.ts';
import { setTimeout } from '../../platform/real-time.ts';
import type { RunnerFailure } from './messages.ts';

/** The share of the container's memory that the process may take. */
const RESIDENT_SHARE = 2 / 3;
/** Resident memory includes Node's executable, which the processes share, so a smaller limit would end an idle service. */
const RESIDENT_MEGABYTES_MIN = 192;
const CHECK_INTERVAL_MS = 50;
/** A process can fill a megabyte per millisecond, so it is checked more often when it is near its limit. */
const NEAR_LIMIT_INTERVAL_MS = 5;
const NEAR_LIMIT_MEGABYTES = 96;

/** Calls `onExceeded` once, when the process takes more than its share or more than the broker leaves. */
export function watchMemory(
  containerMegabytes: number,
  onExceeded: (failure: RunnerFailure) => void,
): void {
  // While the broker's memory is unknown, only the share limits the process.
  const broker = (anonymousMemoryBytes(process.ppid) ?? 0) / 2 ** 20;
  const allowed = Math.min(containerMegabytes * RESIDENT_SHARE, containerMegabytes - broker);
  const limit = Math.max(RESIDENT_MEGABYTES_MIN, Math.floor(allowed));
  // The resident size includes about 45 MB of the executable, which the kernel can reclaim. That is the margin for late checks.
  const residentBytes = process.memoryUsage.rss();
  const left = limit - residentBytes / 2 ** 20;
  if (left < 0) {
    const beside = broker > 0 ? ` while the broker holds ${Math.round(broker)} MB` : '';
    onExceeded({
      cause: `out of memory: it needs more than the ${limit} MB that the container's limit allows it${beside}`,
      residentBytes,
    });
    return;
  }
  const delayMs = left < NEAR_LIMIT_MEGABYTES ? NEAR_LIMIT_INTERVAL_MS : CHECK_INTERVAL_MS;
  setTimeout(() => watchMemory(containerMegabytes, onExceeded), delayMs);
}
