/**
 * The `Tape` implementation for a replay. It returns the recorded results of the broker's I/O calls, and detects when
 * the broker makes a different call or produces different output.
 */
import { type ChunkDifference, compareSamples } from './chunk-sample.ts';
import { type EventReader, RecordingCutError } from './event-reader.ts';
import { errorFrom } from './recording-tape.ts';
import {
  Action,
  type ActionCode,
  codeName,
  Entry,
  type PortResultCode,
  type Tape,
  THREW,
} from './tape.ts';

/** A difference between the bytes sent on a connection in the replay and in the recording. */
export type SentDifference = ChunkDifference & {
  readonly connectionId: number;
  readonly chunks: readonly Uint8Array[];
};

/** The replay differs from the recording, because the version differs or the broker is not deterministic. */
export class DivergenceError extends Error {
  readonly sent: SentDifference | null;

  constructor(message: string, sent: SentDifference | null = null) {
    super(message);
    this.sent = sent;
  }
}

export class ReplayTape implements Tape {
  isInside = false;
  /**
   * The error that ended the replay, or null. It is stored because the broker may catch the thrown error and treat it
   * as a disk failure.
   */
  problem: Error | null = null;
  private readonly reader: EventReader;
  private closeFile: () => boolean = () => false;

  constructor(reader: EventReader) {
    this.reader = reader;
  }

  /** Reads a frame that `RecordingTape` wrote with `copyFrame` or `lendFrame`. */
  takeFrame(): Buffer {
    const { reader } = this;
    const headers: { readonly positionBytes: number; readonly bytes: Buffer }[] = [];
    for (let count = reader.number(); count > 0; count--) {
      headers.push({ positionBytes: reader.number(), bytes: reader.bytes() });
    }
    const frame = reader.bytes();
    for (const { positionBytes, bytes } of headers) frame.set(bytes, positionBytes);
    return frame;
  }

  release(_frame: Buffer, free: () => void): void {
    free();
  }

  output(action: ActionCode, what: number | string): void {
    if (!this.isInside) return;
    this.trying(() => {
      const text = this.compare(action, what);
      if (text !== null) throw new DivergenceError(`${codeName(action)} ${what}: ${text}`);
    });
  }

  outputWithBytes(action: ActionCode, what: number | string, chunks: readonly Uint8Array[]): void {
    if (!this.isInside) return;
    this.trying(() => {
      const text = this.compare(action, what);
      const difference =
        text === null ? compareSamples(this.reader, chunks) : { positionBytes: 0, text };
      if (difference === null) return;
      const sent =
        action === Action.send ? { ...difference, connectionId: Number(what), chunks } : null;
      throw new DivergenceError(`${codeName(action)} ${what}: ${difference.text}`, sent);
    });
  }

  number(answer: PortResultCode, ask: () => number): number {
    if (!this.isInside) return ask();
    return this.answered(answer, () => this.reader.number());
  }

  flag(answer: PortResultCode, ask: () => boolean): boolean {
    if (!this.isInside) return ask();
    const code = this.trying(() => this.reader.peek());
    return (code & ~THREW) === answer && this.number(answer, () => 1) === 1;
  }

  value<Value>(answer: PortResultCode, ask: () => Value): Value {
    if (!this.isInside) return ask();
    return this.answered(answer, () => this.reader.value<Value>());
  }

  read(answer: PortResultCode, target: Uint8Array, ask: () => number | null): number | null {
    if (!this.isInside) return ask();
    return this.answered(answer, () => {
      const sizeBytes = this.reader.number();
      if (sizeBytes < 0) return null;
      if (sizeBytes > target.length) {
        throw new DivergenceError(
          `the replay reads ${target.length} bytes, but the recording has ${sizeBytes}`,
        );
      }
      target.set(this.reader.take(sizeBytes));
      return sizeBytes;
    });
  }

  closingFiles(close: () => boolean): () => boolean {
    this.closeFile = close;
    return close;
  }

  /**
   * Compares an action with the next recorded event. Returns a description of the difference, or null if they match.
   */
  private compare(action: ActionCode, what: number | string): string | null {
    const { reader } = this;
    const code = reader.byte();
    if (code === Entry.none) throw new RecordingCutError();
    if (code !== action) return `the recording continues with ${codeName(code)}`;
    const then = typeof what === 'number' ? reader.number() : reader.bytes().toString();
    return Object.is(then, what) ? null : `the recording has ${codeName(action)} ${then}`;
  }

  private answered<Value>(answer: PortResultCode, read: () => Value): Value {
    const { reader } = this;
    const failure = this.trying(() => {
      let code = reader.byte();
      while (code === Entry.closeFile) {
        this.closeFile();
        code = reader.byte();
      }
      if (code === answer) return { value: read() };
      if (code === Entry.none) throw new RecordingCutError();
      if (code === answer + THREW) return errorFrom(reader.value());
      throw new DivergenceError(
        `${codeName(answer)}: the recording continues with ${codeName(code)}`,
      );
    });
    if (failure instanceof Error) throw failure;
    return failure.value;
  }

  private trying<Result>(work: () => Result): Result {
    if (this.problem !== null) throw this.problem;
    try {
      return work();
    } catch (error) {
      this.problem ??= error as Error;
      throw error;
    }
  }
}
