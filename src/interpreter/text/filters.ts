/** The programs that filter text, and the small ones among them. Each form gives the result of GNU's program, or is refused. */
import type { Program } from '../process.ts';
import { decodeSingleBytes } from './charset.ts';
import { grep } from './grep.ts';
import { jq } from './jq.ts';
import { InvalidPatternError, parsePattern, type Syntax } from './pattern-parser.ts';
import { Pattern } from './patterns.ts';
import { sed } from './sed.ts';
import { bytesOf, type Call, ExitError, linesOf, programOf, type Work } from './tool.ts';
import { tr } from './tr.ts';

const NEWLINE = 10;
const COUNT_MAX = 2n ** 64n - 1n;
const STEPS_PER_YIELD = 1024;
const AWK_PROGRAM = /^ *(?:\/((?:\\.|[^\\/\n])+)\/ *)?\{ *print +\$(\d{1,4}|NF) *(?:; *)?\} *$/;
/** The implementations of `awk` agree on the patterns without intervals, classes, empty alternatives and most escapes. */
const AWK_PATTERN =
  /^\^?(?:(?:[\w :=,@"'.-]|\\[t./*+?$[\]]|\[\^?(?:\\t|\w-\w|[\w :.,])+\])[*+?]?)+\$?$/;
const AWK_PATTERN_CHARS_MAX = 200;
const AWK_SYNTAX: Syntax = {
  kind: 'extended',
  program: 'sed',
  matcher: 'library',
  isMultibyte: false,
};

export const FILTERS: ReadonlyMap<string, Program> = new Map(
  Object.entries({ awk, cut, egrep, grep, head, jq, sed, sort, tail, tr, wc }).map(
    ([name, tool]) => [name, programOf(name, tool)],
  ),
);

function egrep(call: Call): Work<number> {
  return grep(call, ['-E', ...call.args]);
}

/** Supports `/PATTERN/ { print $N }`, where the pattern is optional. */
function* awk(call: Call): Work<number> {
  const { operands, all } = call.options('F:', 2);
  const [program = '', path] = operands;
  const [, source, field] = AWK_PROGRAM.exec(program) ?? call.refuse();
  const separator = bytesOf(all('F').at(-1) ?? ' ').replace(/^\\t$/, '\t');
  const isAssignment = /^\w+=/.test(path ?? '');
  // The options of `awk` end at its program.
  if (call.args.at(-operands.length) !== program || isAssignment) call.refuse();
  if (!/^(?:.|[\xc2-\xf4][\x80-\xbf]+)$/.test(separator)) call.refuse();
  const pattern = source === undefined ? null : awkPattern(source, call);
  for (const { bytes } of linesOf(call.read(path, 2))) {
    yield;
    if (pattern !== null && !(yield* pattern.test(decodeSingleBytes(bytes)))) continue;
    const fields = separator === ' ' ? (bytes.match(/[^ \t]+/g) ?? []) : bytes.split(separator);
    const number = field === 'NF' ? fields.length : Number(field);
    call.write(`${number === 0 ? bytes : (fields[number - 1] ?? '')}\n`);
  }
  return 0;
}

function awkPattern(source: string, call: Call): Pattern {
  if (source.length > AWK_PATTERN_CHARS_MAX || !AWK_PATTERN.test(source)) call.refuse();
  try {
    return new Pattern(parsePattern(source.replaceAll('\\t', '\t'), AWK_SYNTAX), 'test');
  } catch (error) {
    if (error instanceof InvalidPatternError) call.refuse();
    throw error;
  }
}

/** Supports `-f` with one field or range. */
function* cut(call: Call): Work<number> {
  const { operands, all } = call.options('d:f:', 1);
  const delimiter = bytesOf(all('d').at(-1) ?? '\t') || '\0';
  const [, first, dash, last] =
    /^([1-9]\d{0,14})(?:(-)([1-9]\d{0,14})?)?$/.exec(all('f').join()) ?? call.refuse();
  const [start, end] = [Number(first) - 1, Number(last ?? (dash ? Infinity : first))];
  if (delimiter === '\n' || all('d').length > 1) call.refuse();
  if (delimiter.length > 1) throw new ExitError('the delimiter must be a single character', 1);
  if (end <= start) throw new ExitError('invalid decreasing range', 1);
  for (const { bytes } of linesOf(call.read(operands[0], 1))) {
    const fields = bytes.split(delimiter);
    call.write(`${fields.length === 1 ? bytes : fields.slice(start, end).join(delimiter)}\n`);
    yield;
  }
  return 0;
}

function* wc(call: Call): Work<number> {
  if (!call.options('l', 0).has('l')) call.refuse();
  const data = call.process.input();
  call.write(`${(yield* skipLines(data, Infinity)).count}\n`);
  return 0;
}

function* head(call: Call): Work<number> {
  const { sign, count, path } = lineCountOf(call);
  if (count === 0 && sign !== '-' && (path ?? '-') === '-') return 0;
  const data = call.read(path, 1);
  const end = sign === '-' ? yield* startOfLast(data, count) : (yield* skipLines(data, count)).end;
  // To omit the last lines of a pipe, `head` reads all of it.
  if (sign !== '-' || call.process.input.file) call.stopReading(path, data, end, true);
  yield* call.copy(data.subarray(0, end));
  return 0;
}

function* tail(call: Call): Work<number> {
  const { sign, count, path } = lineCountOf(call);
  if (count === 0 && sign !== '+') return 0;
  const data = call.read(path, 1);
  const start =
    sign === '+' ? (yield* skipLines(data, count - 1)).end : yield* startOfLast(data, count);
  yield* call.copy(data.subarray(start));
  return 0;
}

/** Parses `-n COUNT`, or its older form `-COUNT`. */
function lineCountOf(call: Call): { sign: string; count: number; path: string | undefined } {
  const args = call.args.map((it, at) => (at === 0 ? it.replace(/^-(?=\d+$)/, '-n') : it));
  const { operands, all } = call.options('n:', 1, args);
  const [, sign = '', digits = ''] =
    /^([-+]?)(\d{1,99})$/.exec(all('n').join() || '10') ?? call.refuse();
  if (all('n').includes('')) call.refuse();
  if (BigInt(digits) > COUNT_MAX) throw new ExitError(`invalid number of lines: ${digits}`, 1);
  return { sign, count: Number(digits), path: operands[0] };
}

/** Returns the position after the first lines, and the number of line breaks before it. */
function* skipLines(data: Buffer, countMax: number): Work<{ end: number; count: number }> {
  let [end, count] = [0, 0];
  for (; count < countMax; count++) {
    end = data.indexOf(NEWLINE, end) + 1;
    if (end === 0) return { end: data.length, count };
    if (count % STEPS_PER_YIELD === 0) yield;
  }
  return { end, count };
}

/** Returns the position at which the last `count` lines start. */
function* startOfLast(data: Buffer, count: number): Work<number> {
  const breakCount = (yield* skipLines(data, Infinity)).count;
  const lineCount = breakCount + Number(data.at(-1) !== NEWLINE);
  return (yield* skipLines(data, lineCount - count)).end;
}

/** Sorts by bytes, as the locales `C` and `C.UTF-8` do. */
function* sort(call: Call): Work<number> {
  const { operands, has } = call.options('u', 1);
  const lines: string[] = [];
  for (const { bytes } of linesOf(call.read(operands[0], 2))) {
    lines.push(bytes);
    yield;
  }
  const isUnique = has('u');
  let previous: string | undefined;
  for (const line of yield* sorted(lines)) {
    if (!isUnique || line !== previous) call.write(`${line}\n`);
    previous = line;
    yield;
  }
  return 0;
}

/** A merge sort, because nothing can interrupt `Array.sort`. */
function* sorted(lines: string[]): Work<string[]> {
  if (lines.length <= STEPS_PER_YIELD) return lines.sort();
  const left = yield* sorted(lines.slice(0, lines.length >> 1));
  const right = yield* sorted(lines.slice(left.length));
  for (let [at, a, b] = [0, 0, 0]; at < lines.length; at++) {
    const takesLeft = b === right.length || (a < left.length && left[a]! <= right[b]!);
    lines[at] = takesLeft ? left[a++]! : right[b++]!;
    if (at % STEPS_PER_YIELD === 0) yield;
  }
  return lines;
}
