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
  if (other !== undefined) call.refuse();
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
  let count = 0;
  for (const { bytes, ending } of linesOf(data)) {
    // In binary data, a NUL ends a line too.
    for (const part of (ending ? bytes : bytes.replace(/\0$/, '')).split('\0')) {
      const line = decode(part);
      if ((yield* pattern.test(line)) === isInverted) continue;
      if (isQuiet) return 0;
      count++;
      if (isCounting) continue;
      if (isBinary) throw binaryOutput();
      // With these options, GNU's program prints an empty line after each match.
      if (showsParts && !isInverted && options.has('w') && options.has('x')) call.refuse();
      if (!showsParts) show(line, call);
      else if (!isInverted) yield* showMatches(new Search(pattern, line), call);
    }
  }
  if (isCounting && !isQuiet) call.write(`${count}\n`);
  return Number(count === 0);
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
