/** GNU `grep`, for one input. */
import { NeedsDockerError } from '../../errors.ts';
import { type Decoder, decoderFor, encode, hasInvalidBytes, isWordCharacter } from './charset.ts';
import {
  AT_END,
  AT_START,
  assertion,
  InvalidPatternError,
  type Node,
  parsePattern,
  type Syntax,
} from './pattern-parser.ts';
import { Pattern, Search } from './patterns.ts';
import { bytesOf, type Call, ExitError, linesOf, type Options, type Work } from './tool.ts';

const EXIT_CODE_TROUBLE = 2;
const PATTERNS_CHARS_MAX = 100_000;
const LEADING_BRACE = /(?:^|(?<!\\)[(|^\n])\{/;
const WIDE_SYMBOL = /[^\p{ASCII}\p{Alphabetic}\p{Nd}]/u;
const WHOLE_LINE = [AT_START, AT_END] as const;
const WHOLE_WORD = [
  assertion((before) => !isWordCharacter(before)),
  assertion((_, after) => !isWordCharacter(after)),
] as const;

export function* grep(call: Call, args: readonly string[] = call.args): Work<number> {
  const options = call.options('EFce:ioqvwx', 2, args);
  const operands = [...options.operands];
  const sources = options.has('e') ? options.all('e') : [operands.shift() ?? call.refuse()];
  const [path, other] = operands;
  if (other !== undefined || sources.join().length > PATTERNS_CHARS_MAX) call.refuse();
  const decode = decoderFor(call.process.environment);
  const pattern = compile(sources, options, decode);
  const [isQuiet, isCounting, isInverted, showsParts] = [...'qcvo'].map(options.has);
  // Redpanda's start script polls a file that the real image already has.
  if (isQuiet && path?.startsWith('/etc/redpanda/') && !call.process.machine.files.has(path))
    return 1;
  // GNU's shortcut for a search that cannot succeed reads nothing, and prints no count.
  if (isInverted && /^\n*$/.test(sources.join('')) && !options.has('x') && !options.has('w'))
    return 1;
  const data = call.read(path, EXIT_CODE_TROUBLE);
  const isBinary = data.includes(0);
  const allowsEmptyWord = options.has('w') && !options.has('x') && (yield* pattern.test(''));
  const bare = allowsEmptyWord
    ? compile(sources, { ...options, has: (it) => it !== 'w' && options.has(it) }, decode)
    : null;
  const isOdd = showsParts && !isInverted && hasOddParts(sources, options);
  let count = 0;
  for (const { bytes, ending, end } of linesOf(data)) {
    // In binary data, a NUL ends a line too.
    for (const part of (ending ? bytes : bytes.replace(/\0$/, '')).split('\0')) {
      const line = decode(part);
      const isMatch = yield* pattern.test(line);
      if (bare !== null && (yield* hasOddEmptyWord(bare, line, isMatch))) call.refuse();
      if (isMatch === isInverted) continue;
      if (isQuiet) {
        call.stopReading(path, data, end, false);
        return 0;
      }
      count++;
      if (isCounting) continue;
      if (isBinary) throw binaryOutput();
      if (isOdd) call.refuse();
      if (!showsParts) show(line, call);
      else if (!isInverted) yield* showMatches(new Search(pattern, line), call);
    }
  }
  if (isCounting && !isQuiet) call.write(`${count}\n`);
  return Number(count === 0);
}

/** With `-o`, GNU's program omits a leading brace of an extended pattern, and adds an empty line for `-wx`. */
function hasOddParts(sources: readonly string[], { has }: Options): boolean {
  return (has('w') && has('x')) || (has('E') && sources.some((it) => LEADING_BRACE.test(it)));
}

/**
 * With `-w`, GNU's program finds an empty word between the bytes of a character, and misses one at the start of a longer
 * match. `bare` is the pattern without `-w`.
 */
function* hasOddEmptyWord(bare: Pattern, line: string, isMatch: boolean): Work<boolean> {
  if (!isMatch) return WIDE_SYMBOL.test(line);
  const search = new Search(bare, line);
  for (let match = yield* search.next(); match !== null; match = yield* search.next()) {
    const [first] = match.groups[0]!;
    if (first !== undefined && !isWordCharacter(first)) return true;
  }
  return false;
}

function compile(sources: readonly string[], { has }: Options, decode: Decoder): Pattern {
  if (has('E') && has('F'))
    throw new ExitError('conflicting matchers specified', EXIT_CODE_TROUBLE);
  const kind = has('F') ? 'fixed' : has('E') ? 'extended' : 'basic';
  const syntax: Syntax = {
    kind,
    program: 'grep',
    ignoresCase: has('i'),
    isWrapped: has('w') || has('x'),
  };
  const lines = decode(bytesOf(sources.join('\n'))).split('\n');
  try {
    const all = lines.map((it) => parsePattern(it, syntax));
    const choice: Node = { type: 'choice', items: all.map(({ root }) => root) };
    const ends = has('x') ? WHOLE_LINE : has('w') ? WHOLE_WORD : null;
    return new Pattern({
      root: ends === null ? choice : { type: 'sequence', items: [ends[0], choice, ends[1]] },
      groupCount: all.reduce((most, { groupCount }) => Math.max(most, groupCount), 0),
    });
  } catch (error) {
    throw error instanceof InvalidPatternError
      ? new ExitError(error.message, EXIT_CODE_TROUBLE)
      : error;
  }
}

function* showMatches(search: Search, call: Call): Work<void> {
  for (let match = yield* search.next(); match !== null; match = yield* search.next())
    if (match.end > match.start) show(match.groups[0]!, call);
}

function show(text: string, call: Call): void {
  if (hasInvalidBytes(text)) throw binaryOutput();
  call.write(`${encode(text)}\n`);
}

/** The real program prints a notice in place of the line, which differs between its versions. */
function binaryOutput(): NeedsDockerError {
  return new NeedsDockerError('it prints binary data with `grep`');
}
