/**
 * The part of jq 1.6 with which scripts wrap a schema into a request and read a response. A WebAssembly build of jq would
 * add a megabyte to every installation, and could not be interrupted.
 */

import { isUtf8 } from 'node:buffer';
import { withoutByteOrderMark } from '../../base/json/byte-order-mark.ts';
import { unsupported } from '../process.ts';
import { compileFilter, FilterError } from './jq-filter.ts';
import {
  type Emit,
  InvalidJsonError,
  isTrue,
  JSON_CHARS_MAX,
  type Json,
  jsonText,
  readDocuments,
} from './jq-values.ts';
import { bytesOf, type Call, ExitError, linesOf, type Options, type Work } from './tool.ts';

const EXIT_CODES = { false: 1, usage: 2, noResult: 4, invalidInput: 4, error: 5 } as const;
const LONG_FLAGS: ReadonlyMap<string, string> = new Map([
  ['--compact-output', '-c'],
  ['--exit-status', '-e'],
  ['--null-input', '-n'],
  ['--raw-input', '-R'],
  ['--raw-output', '-r'],
  ['--slurp', '-s'],
]);

export function* jq(call: Call): Work<number> {
  const { variables, rest } = yield* takeVariables(call);
  const options = call.options('MRcenrs', 2, rest);
  const [isCompact, isChecked, isRaw] = [...'cer'].map(options.has);
  if (options.has('s') && !options.has('R')) call.refuse();
  const filter = compileFilter(options.operands[0] ?? '.', variables);
  // jq 1.6 exits with 0 if `-e` gets no input, which would end a loop that waits for a server. Later versions do not.
  const initial = isChecked ? EXIT_CODES.noResult : 0;
  let status: number = initial;
  const print: Emit = function* (value) {
    const text =
      isRaw && typeof value === 'string' ? value : yield* jsonText(value, isCompact ? '' : '\n');
    call.write(`${bytesOf(text)}\n`);
    if (isChecked) status = isTrue(value) ? 0 : EXIT_CODES.false;
    yield;
  };
  // The last input determines the exit code.
  yield* readInputs(options, call, function* (input) {
    status = initial;
    try {
      yield* filter(input, print);
    } catch (error) {
      if (!(error instanceof FilterError)) throw error;
      call.warn(`error: ${error.message}`);
      status = EXIT_CODES.error;
    }
  });
  return status;
}

/** Removes the options that define a variable. The first definition of a name counts. */
function* takeVariables(call: Call): Work<{ variables: Map<string, Json>; rest: string[] }> {
  const words = [...call.args];
  const variables = new Map<string, Json>();
  const rest: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (!/^--(?:arg|argjson|rawfile)$/.test(word)) {
      rest.push(LONG_FLAGS.get(word) ?? word);
      continue;
    }
    const [name, given = call.refuse()] = words.splice(0, 2);
    if (rest.includes('--') || (word === '--rawfile' && given === '-')) call.refuse();
    if (variables.has(`$${name}`)) continue;
    const text = word === '--rawfile' ? textOf(call.read(given, EXIT_CODES.usage)) : given;
    variables.set(`$${name}`, word === '--argjson' ? yield* parseArgument(text) : text);
  }
  return { variables, rest };
}

function* parseArgument(text: string): Work<Json> {
  const values: Json[] = [];
  try {
    yield* readDocuments(text, function* (value) {
      values.push(value);
      yield;
    });
    if (values.length === 1) return values[0]!;
  } catch (error) {
    if (!(error instanceof InvalidJsonError)) throw error;
  }
  throw new ExitError('invalid JSON text passed to --argjson', EXIT_CODES.usage);
}

function* readInputs({ has, operands }: Options, call: Call, emit: Emit): Work<void> {
  if (has('n')) return yield* emit(null);
  let data: Buffer;
  try {
    data = call.read(operands[1], EXIT_CODES.usage);
  } catch (error) {
    // With `-s`, the filter runs even if the file is missing.
    if (error instanceof ExitError && has('s')) yield* emit('');
    throw error;
  }
  const text = textOf(data);
  if (has('s')) return yield* emit(text);
  if (has('R')) {
    for (const { bytes } of linesOf(data)) {
      yield* emit(Buffer.from(bytes, 'latin1').toString());
      yield;
    }
    return;
  }
  try {
    yield* readDocuments(withoutByteOrderMark(text), emit);
  } catch (error) {
    if (!(error instanceof InvalidJsonError)) throw error;
    throw new ExitError(`parse error: ${error.message}`, EXIT_CODES.invalidInput);
  }
}

function textOf(data: Buffer): string {
  if (data.length > JSON_CHARS_MAX)
    throw unsupported(`jq with more than ${JSON_CHARS_MAX / 2 ** 20} MiB`);
  // The versions of jq replace invalid bytes in different ways, and may cut a line at a NUL.
  if (!isUtf8(data) || data.includes(0)) throw unsupported('jq with binary input');
  return data.toString();
}
