/** The operator `=~` of Bash's `[[`. */
import { type Process, unsupported } from '../process.ts';
import { decoderFor } from './charset.ts';
import { InvalidPatternError, parsePattern, type Syntax } from './pattern-parser.ts';
import { Pattern, Search } from './patterns.ts';
import { bytesOf, runInterruptibly } from './tool.ts';

const SYNTAX: Syntax = { kind: 'extended', program: 'bash', matcher: 'library', isMultibyte: true };

/** Escapes a quoted part of the expression. A backslash before any other character could make an operator, such as `\<`. */
export function escapePattern(text: string): string {
  return text.replace(/[!$()*+\-.?[\\\]^{|}]/g, '\\$&');
}

/** Returns the items of `BASH_REMATCH`, which are none without a match. */
export async function matchInBash(
  source: string,
  text: string,
  { environment, signal }: Process,
): Promise<readonly string[]> {
  // The shell's variables cannot hold a part of a character.
  if ([source, text].some((it) => decoderFor(environment)(bytesOf(it)) !== it))
    throw unsupported('=~ with other characters than ASCII in the locale C');
  try {
    const pattern = new Pattern(parsePattern(source, SYNTAX), 'groups');
    const match = await runInterruptibly(new Search(pattern, text).next(), signal);
    return match?.groups ?? [];
  } catch (error) {
    throw error instanceof InvalidPatternError ? unsupported(`=~ ${source}`) : error;
  }
}
