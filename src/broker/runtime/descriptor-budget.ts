/**
 * The file descriptors of this process, which the sockets and log files of all its brokers share. Sockets have priority:
 * when the budget is exceeded, each broker closes idle log files, down to the reserve that it needs to go on writing.
 *
 * Another thread can take a reserved descriptor while the broker swaps it for a file. If the whole reserve is lost that
 * way, the broker blocks for up to 2 s, and then takes the log directory offline.
 */
import { readFileSync } from 'node:fs';
import { orElse } from '../../base/or-else.ts';

/** File descriptors left free for Node itself, for connections to other nodes, and for clients about to connect. */
const HEADROOM = 64;
/**
 * How long the descriptor count at an EMFILE error is used as the limit. That limit expires because other code in this
 * process may close its descriptors.
 */
const INFERRED_LIMIT_MS = 60_000;

export class DescriptorBudget {
  /** RLIMIT_NOFILE, or null where it cannot be read without a child process. */
  readonly limit: number | null;
  /** Number of file descriptors in use for accepted sockets and open log files. */
  usedCount = 0;
  /** Number of log files that must stay open until a socket has sent their ranges. They are no part of a log's reserve. */
  sendingCount = 0;
  private inferredLimit = Infinity;
  private inferredAtMs = -Infinity;

  constructor(limit: number | null) {
    this.limit = limit;
  }

  /** Records an EMFILE error: the current usage is taken as the limit. */
  onExhausted(nowMs: number): void {
    this.inferredLimit = this.usedCount;
    this.inferredAtMs = nowMs;
  }

  isExceeded(nowMs: () => number): boolean {
    const needed = this.usedCount + HEADROOM;
    if (needed > (this.limit ?? Infinity)) return true;
    return needed > this.inferredLimit && nowMs() - this.inferredAtMs < INFERRED_LIMIT_MS;
  }
}

let budget: DescriptorBudget | null = null;

export function processDescriptors(): DescriptorBudget {
  budget ??= new DescriptorBudget(readLimit());
  return budget;
}

/**
 * Returns the soft limit on open files, or null if it is unknown. Node has already raised it to the hard limit at
 * startup.
 */
function readLimit(): number | null {
  if (process.platform !== 'linux') return null;
  const limits = orElse(() => readFileSync('/proc/self/limits', 'latin1'), '');
  const soft = /^Max open files\s+(\d+|unlimited)/m.exec(limits)?.[1];
  if (soft === undefined) return null;
  return soft === 'unlimited' ? Infinity : Number(soft);
}
