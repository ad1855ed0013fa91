/**
 * What the text tools share: their options, their input and output, and their scheduling. A tool is a generator that
 * yields after each short piece of work, because the servers and the handler of Ctrl-C share its event loop.
 */
import { resolve } from 'node:path/posix';
import { UserError } from '../../base/user-error.ts';
import { RefusalError } from '../errors.ts';
import { isSliceOver, pace } from '../limits.ts';
import { type Output, type Process, type Program, readFile, unsupported } from '../process.ts';

export type Work<Result> = Generator<void, Result, void>;

export type Options = {
  readonly operands: readonly string[];
  has(letter: string): boolean;
  /** Returns the values of an option in their order. */
  all(letter: string): string[];
};

const CHUNK_BYTES = 64 * 1024;
/** The least that a real tool reads at a time. */
const BUFFER_BYTES = 4096;
/** A tool may handle one line without yielding. */
const LINE_BYTES_MAX = 8 * 2 ** 20;

/** Ends a tool as the real one ends. */
export class ExitError extends UserError {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

export async function runInterruptibly<Result>(
  work: Work<Result>,
  signal: AbortSignal,
): Promise<Result> {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (isSliceOver()) await pace(signal);
  }
}

export function programOf(name: string, tool: (call: Call) => Work<number>): Program {
  return async (args, process) => {
    const call = new Call(name, args, process);
    try {
      const status = await runInterruptibly(tool(call), process.signal);
      call.flush();
      return status;
    } catch (error) {
      if (!(error instanceof ExitError)) throw error;
      call.warn(error.message);
      return error.status;
    }
  };
}

/** One run of a tool. Its text has one character for each byte, as in Latin-1, until a `Charset` decodes it. */
export class Call {
  readonly args: readonly string[];
  readonly process: Process;
  private readonly name: string;
  private unwritten: string = '';

  constructor(name: string, args: readonly string[], process: Process) {
    this.name = name;
    this.args = args;
    this.process = process;
  }

  refuse(): never {
    throw unsupported([this.name, ...this.args].join(' '));
  }

  /**
   * Parses arguments as GNU's `getopt` does, and refuses unknown options. In `letters`, a colon marks an option with a
   * value, and two colons mark one whose value is optional and attached.
   */
  options(letters: string, operandsMax: number, args: readonly string[] = this.args): Options {
    const words = [...args];
    const operands: string[] = [];
    const given: (readonly [letter: string, value: string])[] = [];
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      if (word === '--') operands.push(...words.splice(0));
      else if (!/^-./s.test(word)) operands.push(word);
      else
        for (let rest = word.slice(1); rest !== ''; ) {
          const letter = /^[a-z]/i.exec(rest)?.[0] ?? this.refuse();
          const colons = new RegExp(`${letter}(:*)`).exec(letters)?.[1] ?? this.refuse();
          const attached = colons === '' ? '' : rest.slice(1);
          const isSeparate = colons === ':' && attached === '';
          given.push([letter, isSeparate ? (words.shift() ?? this.refuse()) : attached]);
          rest = rest.slice(1 + attached.length);
        }
    }
    if (operands.length > operandsMax) this.refuse();
    const all = (letter: string): string[] =>
      given.flatMap((it) => (it[0] === letter ? it[1] : []));
    return { operands, all, has: (letter) => all(letter).length > 0 };
  }

  /** Reads a file, or the standard input. A missing file ends the tool with `missingStatus`. */
  read(path: string | undefined, missingStatus: number): Buffer {
    try {
      return readFile(path ?? '-', this.process);
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof RefusalError) throw error;
      const { machine, directory } = this.process;
      if (machine.files.has(`${resolve(directory, path ?? '-')}/.`)) this.refuse();
      throw new ExitError(error.message, missingStatus);
    }
  }

  /**
   * Ends the tool's reading of `data` at `end`. Some real tools seek back to there in a file, so that the next command
   * gets the rest. Otherwise their buffer swallows a short input, and an unknown part of a long one.
   */
  stopReading(path: string | undefined, data: Buffer, end: number, seeksBack: boolean): void {
    const { input } = this.process;
    const isShared = (path ?? '-') === '-' || (path === '/dev/stdin' && input.file === undefined);
    if (!isShared || end === data.length) return;
    if (seeksBack && input.file !== undefined) input.file.seekBack(data.length - end);
    else if (data.length > BUFFER_BYTES) input.abandonedBy = this.name;
  }

  writingTo(out: Output): Call {
    return new Call(this.name, this.args, { ...this.process, out });
  }

  write(bytes: string): void {
    this.unwritten += bytes;
    if (this.unwritten.length >= CHUNK_BYTES) this.flush();
  }

  /** Writes data of any size, after converting each chunk of it. */
  *copy(data: Buffer, convert: (chunk: Buffer) => Buffer = (it) => it): Work<void> {
    for (let at = 0; at < data.length; at += CHUNK_BYTES) {
      this.process.out(convert(data.subarray(at, at + CHUNK_BYTES)));
      yield;
    }
  }

  warn(message: string): void {
    this.flush();
    this.process.err(`${this.name}: ${message}\n`);
  }

  flush(): void {
    if (this.unwritten !== '') this.process.out(Buffer.from(this.unwritten, 'latin1'));
    this.unwritten = '';
  }
}

export type Line = {
  readonly bytes: string;
  /** Empty for a last line without a line break. */
  readonly ending: '\n' | '';
  /** The position after the line and its line break. */
  readonly end: number;
  readonly isLast: boolean;
};

export function* linesOf(data: Buffer): Generator<Line> {
  for (let start = 0; start < data.length; ) {
    const found = data.indexOf('\n', start);
    const end = found < 0 ? data.length : found;
    if (end - start > LINE_BYTES_MAX)
      throw new RefusalError(`it filters a line of more than ${LINE_BYTES_MAX / 2 ** 20} MiB`);
    const bytes = data.toString('latin1', start, end);
    start = Math.min(end + 1, data.length);
    yield { bytes, ending: found < 0 ? '' : '\n', end: start, isLast: start === data.length };
  }
}

/** Returns the UTF-8 of a text, with one character for each byte. */
export function bytesOf(text: string): string {
  return Buffer.from(text).toString('latin1');
}
