/** Reads a container's text file for a program that Odradek imitates. */
import { decodeText, InvalidTextError } from '../../base/text/decode-text.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { type Process, readFile } from '../../interpreter/process.ts';

/** Refuses invalid bytes. The real program would pass them on, which the imitation cannot. */
export function readTextFile(path: string, process: Process): string {
  try {
    return decodeText(readFile(path, process));
  } catch (error) {
    if (!(error instanceof InvalidTextError)) throw error;
    throw new RefusalError(`it reads ${path}, whose ${error.message}`);
  }
}
