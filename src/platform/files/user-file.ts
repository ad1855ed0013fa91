/** Reads a file that the user has named. An unreadable file is a `UserError`, because the user can fix it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { decodeText, type LegacyEncoding } from '../../base/text/decode-text.ts';
import { UserError } from '../../base/user-error.ts';

export function readUserFile(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${(error as Error).message}`);
  }
}

/** Reads a text file that the user has named, in any encoding that `decodeText` detects. */
export function readUserText(path: string, legacy?: LegacyEncoding): string {
  const text = decodeText(readUserFile(path), legacy);
  if (!text.includes('\0')) return text;
  throw new UserError(
    `${path} is binary, or UTF-16 without a byte-order mark: save it as UTF-8 text`,
  );
}

/** Returns the file names in a directory, or none if it does not exist. */
export function listUserDirectory(path: string): string[] {
  if (!existsSync(path)) return [];
  try {
    return readdirSync(path);
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${(error as Error).message}`, { cause: error });
  }
}
