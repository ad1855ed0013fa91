/**
 * The work in one tick of a serving broker is bounded, and an fsync blocks it only where docs/internals/long-work.md gives
 * the reason. The file operations are counted at the disk, so work that bypasses the budget is noticed too.
 */
import { readFileSync } from 'node:fs';
import type { Disk } from '../../../src/broker/log/disk.ts';
import type { SimBroker } from '../sim-broker.ts';

export type TickWork = { fileOperations: number; blockingFsyncs: number };

const FILE_OPERATIONS_MAX = 400;
/** Each kind of work may finish the step that it has begun. */
const LAST_STEPS_MICROS = 10_000;
const FILE_OPERATIONS = ['rename', 'remove', 'makeDirectory', 'writeFileAtomic'] as const;
const FSYNCS = ['flushSync', 'flushDirectorySync'] as const;

/** The functions and files in the first column of the page's table of blocking fsyncs. */
const EXCUSED: readonly string[] = readFileSync(
  new URL('../../../docs/internals/long-work.md', import.meta.url),
  'utf8',
)
  .split('## Blocking fsyncs')[1]!
  .split('\n## ')[0]!
  .split('\n')
  .flatMap((line) => line.split('|')[1]?.match(/(?<=`)[\w./-]+(?=`)/g) ?? []);

const watched: WeakSet<Disk> = new WeakSet();
let running: (TickWork & { unexcused: string[] }) | null = null;

/** Runs one tick of the broker, and throws if it has done too much. */
export function checkTickWork<Result>(
  { broker, disk }: SimBroker,
  tick: () => Result,
): TickWork & { result: Result } {
  if (!watched.has(disk)) watch(disk);
  const work = { fileOperations: 0, blockingFsyncs: 0, unexcused: [] };
  running = broker.isReady && broker.takesRequests ? work : null;
  let result: Result;
  try {
    result = tick();
  } finally {
    running = null;
  }
  const fail = (problem: string): never => {
    throw new Error(`a tick of node ${broker.nodeId} ${problem}`);
  };
  if (work.unexcused.length > 0) fail(`blocked on an fsync in ${work.unexcused[0]}`);
  if (work.fileOperations > FILE_OPERATIONS_MAX) fail(`did ${work.fileOperations} file operations`);
  const { spentMicros, limitMicros } = broker.budget;
  // A roll that a full segment forces cannot wait. The bytes that a tick takes from producers bound those.
  const jobMicros = spentMicros - broker.logs.store.rolls.spentMicros;
  if (jobMicros > 2 * limitMicros + LAST_STEPS_MICROS) fail(`spent ${jobMicros} us of its budget`);
  return { result, ...work };
}

function watch(disk: Disk): void {
  watched.add(disk);
  for (const name of [...FILE_OPERATIONS, ...FSYNCS]) {
    const original = disk[name] as (...args: unknown[]) => void;
    const isFsync = (FSYNCS as readonly string[]).includes(name);
    disk[name] = (...args: unknown[]): void => {
      if (running !== null && !isFsync) running.fileOperations++;
      if (isFsync || (name === 'writeFileAtomic' && args[2] === true)) noteFsync();
      // A disk in memory may implement one operation with several others.
      const work = running;
      running = null;
      try {
        original.apply(disk, args);
      } finally {
        running = work;
      }
    };
  }
}

function noteFsync(): void {
  if (running === null) return;
  running.blockingFsyncs++;
  const callers = findCallers().filter(({ file }) => /\/(src|dist)\/broker\//.test(file));
  const isExcused = callers.some(({ file, name }) =>
    EXCUSED.some((it) => it === name || file.endsWith(`/${it}`)),
  );
  if (isExcused) return;
  const names = callers.map(({ file, name }) => `${name} (${file.split('/').at(-1)})`);
  running.unexcused.push(names.join(' < '));
}

function findCallers(): { file: string; name: string }[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = 30;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites.map((site) => ({
    // The tests run on the compiled modules if the build is current.
    file: site.getFileName()?.replaceAll('\\', '/').replace(/\.js$/, '.ts') ?? '',
    name: site.getFunctionName() ?? '',
  }));
}
