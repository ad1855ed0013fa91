/**
 * Extracts the received frames from a recording of any release. No broker is run, so the replay cannot diverge. The
 * length of each other event is derived from its code, and the event is skipped.
 */
import { AssertionError } from '../../base/assert.ts';
import type { HandoverClient } from '../connection-handover.ts';
import { skipSamples } from './chunk-sample.ts';
import { EventReader, RecordingCutError } from './event-reader.ts';
import type { RecordedStart } from './recorder.ts';
import { ReplayTape } from './replay-tape.ts';
import { Action, codeName, Entry, PortResult, THREW } from './tape.ts';

export type RecordedFrame = {
  /** The connection of the frame. A negative id means that the frame is a response from another node. */
  readonly connectionId: number;
  readonly frame: Buffer;
  /** Number of ticks before this frame, across all broker instances in the recording. */
  readonly tickCount: number;
  /** Wall-clock time of the last startup or tick. */
  readonly wallMs: number;
};

/** Skips the payload that follows an event code. */
type Skip = (reader: EventReader) => void;

const nothing: Skip = () => {};
const number: Skip = (reader) => {
  reader.number();
};
/** Skips length-prefixed bytes, which is also the encoding of a value. */
const bytes: Skip = (reader) => {
  reader.bytes();
};
const flagOrValue: Skip = (reader) => {
  const flagOrSize = reader.number();
  // A value of 0 or 1 is a boolean flag with no payload; a larger one is the length of a serialized value.
  if (flagOrSize > 1) reader.take(flagOrSize);
};
/**
 * Returns a function that skips a recorded number. If the number is greater than `max`, the recording continues with
 * the same event code and a serialized value, and the function skips those as well.
 */
const valueAbove =
  (max: number): Skip =>
  (reader) => {
    if (reader.number() <= max) return;
    reader.byte();
    reader.bytes();
  };
const numberAndSamples: Skip = (reader) => {
  reader.number();
  skipSamples(reader);
};
const textAndSamples: Skip = (reader) => {
  reader.bytes();
  skipSamples(reader);
};

const SKIP_BY_CODE: ReadonlyMap<number, Skip> = new Map<number, Skip>([
  [Entry.connected, bytes],
  [
    Entry.closed,
    (reader) => {
      reader.number();
      reader.bytes();
    },
  ],
  [Entry.drained, number],
  [Entry.closeExcess, number],
  [Entry.beginControlledShutdown, number],
  [Entry.beginStop, nothing],
  [Entry.beginClose, nothing],
  [Entry.close, nothing],
  [Entry.failed, bytes],
  [Entry.end, nothing],
  [Entry.intervene, bytes],
  [Entry.takeClientsOfLast, nothing],
  [Entry.closeFile, nothing],
  [Entry.askShutDown, nothing],
  [Entry.turnedAway, bytes],
  // The payload of an `PortResult` is a number, unless it is overridden below.
  ...Object.values(PortResult).map((code): [number, Skip] => [code, number]),
  [
    PortResult.diskRead,
    (reader) => {
      reader.take(Math.max(0, reader.number()));
    },
  ],
  [PortResult.diskList, bytes],
  [PortResult.diskReadFile, bytes],
  [PortResult.diskCompletions, valueAbove(0)],
  [PortResult.secret, bytes],
  [PortResult.loginsDone, flagOrValue],
  [PortResult.faultOnRequest, valueAbove(1)],
  [PortResult.faultOnAnswer, valueAbove(1)],
  [PortResult.faultsDue, valueAbove(0)],
  [Action.sleep, number],
  [Action.send, numberAndSamples],
  [Action.closeConnection, number],
  [Action.pause, number],
  [Action.resume, number],
  [Action.connect, bytes],
  [Action.sendSecret, number],
  [Action.openFile, bytes],
  [Action.write, textAndSamples],
  [Action.truncate, bytes],
  [Action.makeDirectory, bytes],
  [Action.rename, bytes],
  [Action.remove, bytes],
  [Action.replaceFile, textAndSamples],
  [Action.writeSecret, bytes],
]);

/** Yields all complete frames of a recording. Throws a `UserError` if the file is damaged, or is not a recording. */
export function* recordedFrames(path: string): Generator<RecordedFrame> {
  const reader = new EventReader(path);
  try {
    yield* framesOf(reader);
  } catch (error) {
    if (!(error instanceof RecordingCutError)) throw error;
  } finally {
    reader.close();
  }
}

function* framesOf(reader: EventReader): Generator<RecordedFrame> {
  const tape = new ReplayTape(reader);
  let machineCount = 0;
  let tickCount = 0;
  let wallMs = 0;
  for (;;) {
    const code = reader.byte();
    if (code === Entry.none) return;
    if (code === Entry.start) {
      wallMs = reader.value<RecordedStart>().wallMs;
      machineCount++;
    } else if (code === Entry.tick) {
      reader.number();
      wallMs = reader.number();
      tickCount++;
    } else if (code === Entry.frame) {
      yield { connectionId: reader.number(), frame: tape.takeFrame(), tickCount, wallMs };
    } else if (code === Entry.takeClients) {
      const clients = reader.value<readonly HandoverClient[]>();
      // Yield the requests that a broker instance inherited only for the first instance in the recording. For later
      // instances, the same frames were already yielded when they arrived.
      if (machineCount > 1) continue;
      for (const { requester, frames } of clients) {
        const { connectionId } = requester;
        for (const frame of frames) yield { connectionId, frame, tickCount, wallMs };
      }
    } else {
      const skip = (code & THREW) !== 0 ? bytes : SKIP_BY_CODE.get(code);
      if (skip === undefined)
        throw new AssertionError(`unexpected ${codeName(code)} in the recording`);
      skip(reader);
    }
  }
}
