// What a bench is given: the kinds to measure, the number of rounds, directories, and a report to fill. The kinds take turns
// within every round, so that whatever else the machine does meets both.
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startBroker } from './broker.js';
import { Report, TICK_GOAL_MS } from './report.js';
import { measureBareWrites } from './touch-memory.js';

const TMPFS_MAGIC = 0x01021994;

const directories = new Set();
process.on('exit', () => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});

export class BenchRun {
  /** `isOnDisk`: of a bench that is about disks. `--dir` is always heeded. */
  constructor(options, { isOnDisk = false } = {}) {
    this.options = options;
    this.kinds = options.kinds;
    this.isQuick = options.isQuick;
    this.isFull = options.isFull;
    const parent = options.directory ?? (isOnDisk ? findDisk() : findMemory());
    this.directory = mkdtempSync(join(parent, 'odradek-bench-'));
    this.storage = isTmpfs(parent) ? 'tmpfs' : 'disk';
    this.nextDirectory = 0;
    this.brokers = [];
    directories.add(this.directory);
  }

  /** Its data goes; also at exit, when something fails. */
  end() {
    rmSync(this.directory, { recursive: true, force: true });
    directories.delete(this.directory);
  }

  report(name, title, kinds = this.kinds) {
    return new Report(name, title, kinds);
  }

  newDirectory(kind) {
    return join(this.directory, `${kind}-${this.nextDirectory++}`);
  }

  /** On a directory of its own unless one is named. */
  async start(kind, { directory = this.newDirectory(kind), ...options } = {}) {
    const launcher = kind === 'other' ? this.options.other.launcher : undefined;
    const broker = await startBroker(kind, directory, { launcher, ...options });
    this.brokers.push(broker);
    return broker;
  }

  /** Of all of our brokers that have stopped cleanly: how long their ticks kept others waiting. */
  addTickTimes(report) {
    const all = this.brokers.map(({ tickTimes }) => tickTimes).filter((times) => times !== null);
    if (all.length === 0) return;
    const sum = (field) => all.reduce((total, times) => total + times[field], 0);
    const longest = (field) => Math.max(...all.map((times) => times[field]));
    report.ticks = {
      longestMs: longest('longestMs'),
      busyMs: longest('longestBusyMs'),
      longCount: sum('busyAbove20Ms'),
      count: sum('count'),
      // To tell the machine's part in long ticks from the broker's.
      bare: this.storage === 'tmpfs' ? measureBareWrites(this.directory, TICK_GOAL_MS) : undefined,
    };
  }

  /** `--rounds`, or else what suits the bench. */
  rounds(usual, quick = 1) {
    return this.options.rounds ?? (this.isQuick ? quick : usual);
  }

  /** A B, A B. Two builds differ so little that who goes first would count: A B, B A. */
  kindsOf(round) {
    const isTurned = round % 2 === 1 && this.kinds.includes('other');
    return isTurned ? this.kinds.toReversed() : this.kinds;
  }

  /** Each kind in turn, round by round. */
  async alternate(rounds, measure) {
    for (let round = 0; round < rounds; round++) {
      for (const kind of this.kindsOf(round)) {
        this.progress(`${kind}, round ${round + 1} of ${rounds}`);
        await measure(kind, round);
      }
    }
  }

  /** The same with a fresh broker each, whose directory goes afterwards. */
  async alternateFresh(rounds, measure, startOptions = {}) {
    await this.alternate(rounds, async (kind, round) => {
      const broker = await this.start(kind, startOptions);
      try {
        await measure(broker, round);
      } finally {
        await broker.discard();
      }
    });
  }

  progress(text) {
    if (!this.options.isSilent) process.stderr.write(`  ${text}\n`);
  }
}

function findMemory() {
  return isTmpfs('/dev/shm') ? '/dev/shm' : tmpdir();
}

/** Where temporary files are in memory, beside this file. */
function findDisk() {
  return isTmpfs(tmpdir()) ? fileURLToPath(new URL('.', import.meta.url)) : tmpdir();
}

function isTmpfs(path) {
  try {
    return statfsSync(path).type === TMPFS_MAGIC;
  } catch {
    return false;
  }
}
