/**
 * Replays a recording one entry at a time, and compares the broker's output with the recorded output. An entry is one
 * call into the broker, such as a tick or a received request. Between two entries the broker is paused and can be
 * inspected like a live one.
 */

import { VERSION } from '../../base/version.ts';
import { Broker } from '../../broker/broker.ts';
import { RecentRequests } from '../../broker/inspect/recent-requests.ts';
import type { HandoverClient } from '../connection-handover.ts';
import { EventReader, RecordingCutError, RecordingDamagedError } from './event-reader.ts';
import type { RecordedStart } from './recorder.ts';
import type { PlainError } from './recording-tape.ts';
import type { ReplayEnding } from './replay-ending.ts';
import { DivergenceError, ReplayTape } from './replay-tape.ts';
import { replayedOptions } from './replayed-options.ts';
import { Action, codeName, Entry, type EntryCode } from './tape.ts';
import { TempFileStore } from './temp-file-store.ts';
import { UnreplayedRequests } from './unreplayed-requests.ts';
import type { ReplayWatcher } from './watched-fault-port.ts';

export class Replay {
  /** The current broker instance, or null before the first start entry. */
  broker: Broker | null;
  start: RecordedStart | null;
  /** Number of ticks replayed, across all broker instances in the recording. */
  tickCount: number;
  /** Monotonic time of the last startup or tick. */
  nowMs: number;
  wallMs: number;
  /** The outcome, or null while the replay can continue. */
  ending: ReplayEnding | null;
  /** The requests that the watcher's `onRequest` has not seen. */
  readonly unreplayed: UnreplayedRequests;
  private readonly reader: EventReader;
  private readonly watcher: ReplayWatcher;
  private readonly written: TempFileStore;
  private readonly requests: RecentRequests;
  private tape: ReplayTape;
  private startCount = 0;
  /**
   * The fatal error of the current instance, if the replay reproduced it. A test may have continued with a new
   * instance.
   */
  private failure: Error | null;

  /** Opens a recording for replay. Throws a `UserError` if the file cannot be read or is not a recording. */
  constructor(path: string, watcher: ReplayWatcher = {}) {
    this.reader = new EventReader(path);
    this.unreplayed = new UnreplayedRequests(path);
    const onRequest: ReplayWatcher['onRequest'] = (taken) => {
      this.unreplayed.onTaken(taken.context.requester.connectionId, taken.frame);
      watcher.onRequest!(taken);
    };
    this.watcher = watcher.onRequest === undefined ? watcher : { ...watcher, onRequest };
    this.written = new TempFileStore();
    this.requests = new RecentRequests();
    this.tape = new ReplayTape(this.reader);
    this.broker = null;
    this.failure = null;
    this.start = null;
    this.tickCount = 0;
    this.nowMs = 0;
    this.wallMs = 0;
    this.ending = null;
  }

  /** Whether another version of Odradek made the recording, so that a divergence is expected. */
  get isOfOtherVersion(): boolean {
    return this.start !== null && this.start.version !== VERSION;
  }

  /**
   * Replays the next recorded call into the broker. Returns false when the replay has ended; `ending` then has the
   * outcome.
   */
  step(): boolean {
    if (this.ending !== null) return false;
    try {
      this.take(this.reader.byte() as EntryCode);
    } catch (error) {
      this.ending = this.endingBy(error as Error);
    }
    if (this.ending !== null) this.closeFiles();
    return this.ending === null;
  }

  /** Abandons the replay and closes its files. */
  close(): void {
    if (this.ending !== null) return;
    this.ending = { kind: 'cut' };
    this.closeFiles();
  }

  private closeFiles(): void {
    this.reader.close();
    this.written.close();
  }

  private take(entry: EntryCode): void {
    const { reader } = this;
    switch (entry) {
      case Entry.none:
        this.ending = this.endingOf('cut');
        return;
      case Entry.start:
        this.startBroker(reader.value());
        return;
      case Entry.tick:
        this.tick(reader.number(), reader.number());
        return;
      case Entry.end:
        this.ending = this.endingOf('end');
        return;
      default:
        if (this.broker === null) throw unexpected(entry);
        this.enter(() => this.call(entry, this.broker!));
    }
  }

  /** Makes the recorded call. Its arguments are read first, because the broker reads further events during the call. */
  private call(entry: EntryCode, broker: Broker): unknown {
    const { reader } = this;
    switch (entry) {
      case Entry.connected:
        return broker.onConnected(reader.value());
      case Entry.frame:
        return this.takeFrame(broker, reader.number(), this.tape.takeFrame());
      case Entry.closed:
        return this.takeClosed(broker, reader.number(), reader.value());
      case Entry.drained:
        return broker.onDrained(reader.number());
      case Entry.turnedAway:
        return broker.onTurnedAway(...reader.value<[string, string, string]>());
      case Entry.closeExcess:
        return broker.closeExcess(reader.number());
      case Entry.beginControlledShutdown:
        return broker.beginControlledShutdown(reader.number() === 1);
      case Entry.beginStop:
        return broker.beginStop();
      case Entry.beginClose:
        return broker.beginClose();
      case Entry.askShutDown:
        return broker.hasShutDown;
      case Entry.close:
        return broker.close();
      case Entry.intervene:
        return broker.intervene(reader.value());
      case Entry.takeClients:
        return this.takeClients(broker, reader.value());
      default:
        throw unexpected(entry);
    }
  }

  private takeClients(broker: Broker, clients: HandoverClient[]): void {
    // A later instance inherits frames that have already arrived at its predecessor.
    for (const { requester, frames } of this.startCount === 1 ? clients : []) {
      for (const frame of frames) this.noteArrival(requester.connectionId, frame);
    }
    broker.takeClients(clients);
  }

  private noteArrival(connectionId: number, frame: Buffer): void {
    if (this.watcher.onRequest !== undefined) this.unreplayed.onArrived(connectionId, frame);
  }

  private takeFrame(broker: Broker, connectionId: number, frame: Buffer): void {
    this.noteArrival(connectionId, frame);
    this.requests.onFrame(connectionId, frame);
    broker.onFrame(connectionId, frame);
  }

  private takeClosed(broker: Broker, connectionId: number, problem: string | null): void {
    this.requests.onClosed(connectionId);
    broker.onClosed(connectionId, problem);
  }

  private startBroker(start: RecordedStart): void {
    this.start = start;
    this.nowMs = start.nowMs;
    this.wallMs = start.wallMs;
    this.tape = new ReplayTape(this.reader);
    const options = replayedOptions(this.tape, start, this.written, this.watcher);
    this.startCount++;
    this.failure = null;
    this.broker = this.enter(() => new Broker(options, start.nowMs, start.wallMs));
  }

  private tick(nowMs: number, wallMs: number): void {
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    const { broker } = this;
    if (broker === null) throw unexpected(Entry.tick);
    this.enter(() => this.tape.output(Action.sleep, broker.tick(nowMs, wallMs)));
    this.tickCount++;
  }

  private enter<Result>(work: () => Result): Result {
    const { tape } = this;
    tape.isInside = true;
    let result: Result;
    try {
      result = work();
    } catch (error) {
      throw tape.problem ?? error;
    } finally {
      tape.isInside = false;
    }
    // Throw a divergence even if the call returned: the broker may have caught it as a disk failure and continued.
    if (tape.problem !== null) throw tape.problem;
    return result;
  }

  private endingOf(kind: 'end' | 'cut'): ReplayEnding {
    return this.failure === null ? { kind } : { kind: 'failed', error: this.failure };
  }

  /** Maps an error to the outcome of the replay. Returns null if the replay can continue. */
  private endingBy(error: Error): ReplayEnding | null {
    if (error instanceof RecordingCutError) return this.endingOf('cut');
    if (error instanceof RecordingDamagedError) return { kind: 'damaged', error };
    if (error instanceof DivergenceError) return this.divergence(this.explained(error));
    // The broker itself threw the error, so check that the recording has the same failure.
    const code = this.reader.byte();
    if (code === Entry.none) return { kind: 'cut' };
    const isSame =
      code === Entry.failed && this.reader.value<PlainError>().message === error.message;
    if (!isSame) return this.divergence(error);
    this.failure = error;
    return null;
  }

  /** Names the versions of Odradek and Node if they differ from the recorded ones, which may explain the divergence. */
  private divergence(error: Error): ReplayEnding {
    const { version = VERSION, nodeVersion = process.version } = this.start ?? {};
    const before = `odradek ${version} on Node ${nodeVersion}`;
    const now = `odradek ${VERSION} on Node ${process.version}`;
    if (before !== now) error.message += ` (recorded with ${before}, replayed with ${now})`;
    return { kind: 'diverged', error };
  }

  private explained(error: DivergenceError): Error {
    const { sent } = error;
    if (sent === null) return error;
    const { connectionId, chunks, positionBytes, text } = sent;
    const name = this.requests.nameOf(connectionId, chunks, positionBytes);
    return new DivergenceError(`${name}: ${text}`, sent);
  }
}

function unexpected(code: number): DivergenceError {
  return new DivergenceError(
    `the replay finished the event, but the recording continues with ${codeName(code)}`,
  );
}
