/**
 * The `Tape` implementation that writes a recording: it stores the results of the broker's I/O calls and samples of its
 * output. Calls made while the broker's state machine is not executing, such as for inspection, are not recorded.
 */
import { assert } from '../../base/assert.ts';
import { writeSamples } from './chunk-sample.ts';
import type { EventWriter } from './event-writer.ts';
import { type ActionCode, Entry, type PortResultCode, type Tape, THREW } from './tape.ts';
import { ZeroCopyFrames } from './zero-copy-frames.ts';

/** A serializable error. It loses its class but keeps Node's properties, such as `code` and `path`. */
export type PlainError = { readonly message: string };

export class RecordingTape implements Tape {
  readonly writer: EventWriter;
  /** Whether the broker's state machine is executing. */
  private isInside = false;
  private readonly lentFrames: ZeroCopyFrames;

  /**
   * Creates the recorder of one broker instance's events. `lentFrames` tracks the request buffers that are still being
   * written to the recording. All instances of a process share it, because a new instance takes over the requests of
   * the previous one.
   */
  constructor(writer: EventWriter, lentFrames: ZeroCopyFrames = new ZeroCopyFrames()) {
    this.writer = writer;
    this.lentFrames = lentFrames;
  }

  /**
   * Runs `work`, a call into the broker, and records the I/O that the call does and any error that it throws. The
   * caller has already recorded the call's `Entry` code and arguments.
   */
  enter<Result>(work: () => Result): Result {
    assert(!this.isInside, 'the state machine was re-entered');
    this.isInside = true;
    try {
      return work();
    } catch (error) {
      this.writer.byte(Entry.failed);
      this.writer.value(plainError(error as Error));
      throw error;
    } finally {
      this.isInside = false;
      this.writer.flushSoon();
    }
  }

  copyFrame(frame: Buffer): void {
    this.writer.number(0);
    this.writer.bytes(frame);
  }

  /**
   * Records a Produce request without copying its buffer. Only `headers`, its record batch headers, are copied, because
   * the broker modifies them in place before the asynchronous write completes.
   */
  lendFrame(frame: Buffer, headers: readonly Buffer[]): void {
    const { writer, lentFrames } = this;
    writer.number(headers.length);
    for (const header of headers) {
      writer.number(header.byteOffset - frame.byteOffset);
      writer.bytes(header);
    }
    writer.number(frame.length);
    lentFrames.lend(frame);
    writer.lend(frame, () => lentFrames.comesBack(frame));
  }

  release(frame: Buffer, free: () => void): void {
    this.lentFrames.release(frame, free);
  }

  output(action: ActionCode, what: number | string): void {
    if (!this.isInside) return;
    const { writer } = this;
    writer.byte(action);
    if (typeof what === 'number') writer.number(what);
    else writer.bytes(Buffer.from(what));
  }

  outputWithBytes(action: ActionCode, what: number | string, chunks: readonly Uint8Array[]): void {
    if (!this.isInside) return;
    this.output(action, what);
    writeSamples(this.writer, chunks);
  }

  number(answer: PortResultCode, ask: () => number): number {
    if (!this.isInside) return ask();
    const value = this.asked(answer, ask);
    this.writer.byte(answer);
    this.writer.number(value);
    return value;
  }

  flag(answer: PortResultCode, ask: () => boolean): boolean {
    if (!this.isInside) return ask();
    if (!this.asked(answer, ask)) return false;
    this.number(answer, () => 1);
    return true;
  }

  value<Value>(answer: PortResultCode, ask: () => Value, hide?: (value: Value) => Value): Value {
    if (!this.isInside) return ask();
    const value = this.asked(answer, ask);
    this.writer.byte(answer);
    this.writer.value(hide === undefined ? value : hide(value));
    return value;
  }

  read(
    answer: PortResultCode,
    target: Uint8Array,
    ask: () => number | null,
    hide?: (bytes: Uint8Array) => Uint8Array,
  ): number | null {
    if (!this.isInside) return ask();
    const sizeBytes = this.asked(answer, ask);
    this.writer.byte(answer);
    this.writer.number(sizeBytes ?? -1);
    if (sizeBytes === null) return null;
    const bytes = target.subarray(0, sizeBytes);
    this.writer.copy(hide === undefined ? bytes : hide(bytes));
    return sizeBytes;
  }

  closingFiles(close: () => boolean): () => boolean {
    return () => {
      if (this.isInside) this.writer.byte(Entry.closeFile);
      return close();
    };
  }

  private asked<Value>(answer: PortResultCode, ask: () => Value): Value {
    try {
      return ask();
    } catch (error) {
      this.writer.byte(answer + THREW);
      this.writer.value(plainError(error as Error));
      throw error;
    }
  }
}

export function plainError(error: Error): PlainError {
  return { ...error, message: error.message };
}

export function errorFrom(plain: PlainError): Error {
  return Object.assign(new Error(plain.message), plain);
}
