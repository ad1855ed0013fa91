/** GNU `grep`, for one input. */
import { RefusalError } from '../errors.ts';
import { type Decoder, decoderFor, encode, hasInvalidBytes } from './charset.ts';
import { type Matcher, matcherFor } from './grep-matchers.ts';
import { InvalidPatternError } from './pattern-parser.ts';
import { bytesOf, type Call, ExitError, linesOf, type Options, type Work } from './tool.ts';

const EXIT_CODE_TROUBLE = 2;
const PATTERNS_CHARS_MAX = 100_000;

export function* grep(call: Call, args: readonly string[] = call.args): Work<number> {
  const options = call.options('EFce:ioqvwx', 2, args);
  const operands = [...options.operands];
  const sources = options.has('e') ? options.all('e') : [operands.shift() ?? call.refuse()];
  const [path, other] = operands;
  if (other !== undefined || sources.join().length > PATTERNS_CHARS_MAX) call.refuse();
  const decode = decoderFor(call.process.environment);
  const matcher = compile(sources, options, decode);
  const [isQuiet, isCounting, isInverted, showsParts] = [...'qcvo'].map(options.has);
  const { machine } = call.process;
  if (isQuiet && path && machine.system.hasPlaceholder(path) && !machine.files.has(path)) return 1;
  // GNU's shortcut for a search that cannot succeed reads nothing, and prints no count.
  if (isInverted && /^\n*$/.test(sources.join('')) && !options.has('x') && !options.has('w'))
    return 1;
  const data = call.read(path, EXIT_CODE_TROUBLE);
  const isBinary = data.includes(0);
  let count = 0;
  for (const { bytes, ending, end } of linesOf(data)) {
    // In binary data, a NUL ends a line too.
    for (const part of (ending ? bytes : bytes.replace(/\0$/, '')).split('\0')) {
      const line = decode(part);
      if ((yield* matcher.selects(line)) === isInverted) continue;
      if (isQuiet) {
        call.stopReading(path, data, end, false);
        return 0;
      }
      count++;
      if (isCounting) continue;
      if (isBinary) throw binaryOutput();
      if (!showsParts) show(line, call);
      else if (!isInverted) yield* matcher.showParts(line, (it) => show(it, call));
    }
  }
  if (isCounting && !isQuiet) call.write(`${count}\n`);
  return Number(count === 0);
}

function compile(sources: readonly string[], options: Options, decode: Decoder): Matcher {
  if (options.has('E') && options.has('F'))
    throw new ExitError('conflicting matchers specified', EXIT_CODE_TROUBLE);
  try {
    return matcherFor(decode(bytesOf(sources.join('\n'))).split('\n'), options, decode);
  } catch (error) {
    throw error instanceof InvalidPatternError
      ? new ExitError(error.message, EXIT_CODE_TROUBLE)
      : error;
  }
}

function show(text: string, call: Call): void {
  if (hasInvalidBytes(text)) throw binaryOutput();
  call.write(`${encode(text)}\n`);
}

/** The real program prints a notice in place of the line, which differs between its versions. */
function binaryOutput(): RefusalError {
  return new RefusalError('it prints binary data with `grep`');
}
