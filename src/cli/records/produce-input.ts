/** Produces the lines of standard input. The lines before an invalid one are produced, and none after it. */
import { UserError } from '../../base/user-error.ts';
import type { Producer } from '../../client/producer/producer.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { Progress } from '../progress.ts';
import { InputError, LineSplitter, splitAtCarriageReturns } from './input-lines.ts';

/** Parses a line into a record. Returns null for a line that should be skipped. */
export type LineParser = (line: Buffer, lineNumber: number) => ProducerRecord | null;

/** A parser that may have to ask a server. Only a promise is awaited, which keeps the other parsers fast. */
export type WaitingLineParser = (
  line: Buffer,
  lineNumber: number,
) => ProducerRecord | null | Promise<ProducerRecord>;

/**
 * After an input chunk below this size, the producer is flushed at once, because the input is probably interactive.
 * Larger chunks come from a file and are batched.
 */
const FLUSH_BELOW_BYTES = 32 * 1024;

/** Produces each line of standard input as a record. For an invalid line, it calls `onRefusal` and then throws. */
export async function produceInput(
  producer: Producer,
  topic: string,
  parse: WaitingLineParser,
  isJson: boolean,
  onRefusal: () => void,
): Promise<void> {
  const splitter = new LineSplitter();
  const progress = new Progress(process.stdin.isTTY === true);
  let lineCount = 0;
  let hasCarriageReturns = false;
  const addLines = async (lines: readonly Buffer[]): Promise<void> => {
    for (const line of hasCarriageReturns ? lines.flatMap(splitAtCarriageReturns) : lines) {
      lineCount++;
      try {
        const parsed = parse(line, lineCount);
        const record = parsed instanceof Promise ? await parsed : parsed;
        if (record !== null) producer.append(topic, record);
      } catch (error) {
        if (!(error instanceof UserError) || error instanceof InputError) throw error;
        throw new InputError(`line ${lineCount}: ${error.message}`);
      }
      if (producer.isFull) await producer.waitForBufferSpace();
    }
  };
  try {
    for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
      hasCarriageReturns ||= isJson && chunk.includes('\r');
      await addLines(splitter.push(chunk));
      if (chunk.length < FLUSH_BELOW_BYTES) await producer.flush();
      progress.update(() => `${lineCount} lines`);
    }
    await addLines(splitter.end());
  } catch (error) {
    progress.clear();
    if (error instanceof InputError) {
      await producer.flush();
      onRefusal();
    }
    throw error;
  }
  progress.clear();
}
