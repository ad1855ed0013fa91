/** `openRecording`: replays a recorded broker run inside a test. */
import { types } from 'node:util';
import { Replay } from '../../broker/recorder/replay.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import { pendingRequestsOf, reportText } from '../faults/failure-report.ts';
import { TestFaults } from '../faults/faults.ts';
import type { Recording, RunOptions } from './recording-types.ts';

const RUN_OPTION_TYPES: OptionTypes<RunOptions> = { until: 'any' };

/**
 * Opens a recording for replay, positioned at its start. A replay needs neither a network nor a data directory.
 *
 * @param path A file written by the `record` option or by `odradek start --record`.
 * @throws {Error} If the file cannot be read or is not a recording.
 * @example
 * ```ts
 * const recording = openRecording('run.odr');
 * recording.run({ until: new Date('2026-11-20T12:00:05Z') });
 * console.log(recording.report());
 * recording.close();
 * ```
 */
export function openRecording(path: string): Recording {
  // No faults are added here: `TestFaults` serves only to log the replayed requests.
  const seen = new TestFaults();
  const port = seen.newPort();
  const replay: Replay = new Replay(path, {
    onRequest: (taken) => port.onRequest(taken),
    onAnswer: (slot, answer) => {
      if (answer !== null) port.onAnswer(slot, answer, replay.nowMs);
    },
  });
  let listedCount = 0;
  const listUnreplayed = (until: RunOptions['until']): void => {
    const { properties } = replay.start!;
    const nodeId = Number(properties.get('node.id') ?? properties.get('broker.id') ?? 1);
    let count = 0;
    for (const request of replay.unreplayed) {
      if (isThere(request, until)) return;
      if (++count <= listedCount) continue;
      listedCount = count;
      seen.sent.recordUnreplayed(request, nodeId);
    }
  };
  return {
    run: (options = {}) => {
      checkOptions('run', options, RUN_OPTION_TYPES);
      const { until } = options;
      checkUntil(until);
      while (!isThere(replay, until) && replay.step());
      if (replay.ending?.kind === 'diverged' && replay.isOfOtherVersion) listUnreplayed(until);
      return replay.ending;
    },
    get ticks() {
      return replay.tickCount;
    },
    get time() {
      return new Date(replay.wallMs);
    },
    get ending() {
      return replay.ending;
    },
    requests: (filter) => seen.requests(filter),
    report: () => {
      const { broker, nowMs } = replay;
      return reportText(
        seen.sent.listReported(),
        broker === null ? [] : pendingRequestsOf(broker, nowMs),
      );
    },
    close: () => replay.close(),
  };
}

/** Rejects an invalid `until`, which would otherwise silently replay to the end. */
function checkUntil(until: unknown): void {
  const isDate = types.isDate(until) && !Number.isNaN(until.getTime());
  if (until === undefined || isDate || (typeof until === 'number' && until >= 0)) return;
  throw new TypeError(`until must be a number of ticks or a Date, not ${String(until)}`);
}

function isThere(
  { tickCount, wallMs }: Pick<Replay, 'tickCount' | 'wallMs'>,
  until: number | Date | undefined,
): boolean {
  if (until === undefined) return false;
  return typeof until === 'number' ? tickCount >= until : wallMs >= until.getTime();
}
