/** `test` and `[`. Up to four arguments, POSIX decides by their number which are operators. More are parsed. */
import { resolve } from 'node:path/posix';
import { isDirectory } from './files.ts';
import { type Process, readFile, unsupported } from './process.ts';

type Args = readonly string[];

export const INTEGER_OPERATOR: RegExp = /^-(?:eq|ne|lt|le|gt|ge)$/;
const BINARY_OPERATOR = /^(?:[!=]?=|[<>]|-(?:eq|ne|lt|le|gt|ge|nt|ot|ef))$/;
const UNARY_OPERATOR = /^-[a-hknopr-xzGLNORS]$/;
const EXIT_CODE_USAGE = 2;
const ARGS_MAX = 1000;

class UsageError extends Error {}

export function test(args: Args, process: Process): number {
  if (args.length > ARGS_MAX) throw unsupported(`test ${args[0]} …`);
  try {
    return Number(!holds(args, process));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    process.err(`test: ${error.message}\n`);
    return EXIT_CODE_USAGE;
  }
}

export function bracket(args: Args, process: Process): number {
  if (args.at(-1) === ']') return test(args.slice(0, -1), process);
  process.err("[: missing `]'\n");
  return EXIT_CODE_USAGE;
}

function holds(args: Args, process: Process): boolean {
  const [first = '', second = '', third = ''] = args;
  const { length } = args;
  if (length < 2) return first !== '';
  if (length === 3 && BINARY_OPERATOR.test(second)) return holdsBinary(first, second, third);
  if (length === 3 && second === '-a') return first !== '' && third !== '';
  if (length === 3 && second === '-o') return first !== '' || third !== '';
  if (length <= 4 && first === '!') return !holds(args.slice(1), process);
  if (length === 2 && UNARY_OPERATOR.test(first)) return holdsUnary(first, second, process);
  if (length > 2 && length <= 4 && first === '(' && args.at(-1) === ')')
    return holds(args.slice(1, -1), process);
  if (length < 4) throw new UsageError('operator expected');
  const rest = [...args];
  const result = takeAlternatives(rest, process);
  if (rest.length > 0) throw new UsageError('too many arguments');
  return result;
}

/** Unlike `[[`, `test` evaluates both operands of `-o` and `-a`. */
function takeAlternatives(rest: string[], process: Process): boolean {
  let anyHolds = false;
  let allHold = takeTerm(rest, process);
  while (rest[0] === '-a' || rest[0] === '-o') {
    if (rest.shift() === '-o') [anyHolds, allHold] = [anyHolds || allHold, true];
    allHold = takeTerm(rest, process) && allHold;
  }
  return anyHolds || allHold;
}

function takeTerm(rest: string[], process: Process): boolean {
  const first = rest.shift();
  if (first === undefined) throw new UsageError('argument expected');
  if (first === '!') return !takeTerm(rest, process);
  if (first === '(') {
    const result = takeAlternatives(rest, process);
    if (rest.shift() !== ')') throw new UsageError("`)' expected");
    return result;
  }
  if (rest.length > 1 && BINARY_OPERATOR.test(rest[0]!))
    return holdsBinary(first, rest.shift()!, rest.shift()!);
  if (rest.length > 0 && UNARY_OPERATOR.test(first))
    return holdsUnary(first, rest.shift()!, process);
  return first !== '';
}

function holdsBinary(left: string, operator: string, right: string): boolean {
  if (operator.endsWith('=')) return (left === right) !== (operator === '!=');
  if (operator === '<' || operator === '>') return compareTexts(left, operator, right);
  if (!INTEGER_OPERATOR.test(operator)) throw unsupported(`test ${left} ${operator} ${right}`);
  return compareIntegers(integerOf(left), operator, integerOf(right));
}

function integerOf(text: string): bigint {
  const value = /^\s*[-+]?\d{1,99}[ \t]*$/.test(text) ? BigInt(text) : null;
  if (value === null || BigInt.asIntN(64, value) !== value)
    throw new UsageError(`${text}: integer expression expected`);
  return value;
}

export function compareTexts(left: string, operator: '<' | '>', right: string): boolean {
  return Buffer.from(left).compare(Buffer.from(right)) === (operator === '<' ? -1 : 1);
}

export function compareIntegers(left: bigint, operator: string, right: bigint): boolean {
  const holding = left === right ? /eq|le|ge/ : left < right ? /ne|lt|le/ : /ne|gt|ge/;
  return holding.test(operator);
}

export function holdsUnary(operator: string, operand: string, process: Process): boolean {
  if (operator === '-n' || operator === '-z') return (operand === '') === (operator === '-z');
  if (!/^-[adefrsx]$/.test(operator)) throw unsupported(`test ${operator} ${operand}`);
  const path = resolve(process.directory, operand);
  const { files, system } = process.machine;
  if (operand === '') return false;
  if (files.has(path)) {
    if (operand.endsWith('/') || operator === '-d') return false;
    if (operator === '-x') return files.modeOf(path) === 'executable';
    return operator !== '-s' || readFile(path, process).length > 0;
  }
  if (path === '/dev/null') return /[aer]/.test(operator);
  if (isDirectory(path, process)) return operator !== '-f';
  process.startup?.onStep({ kind: 'image-path', command: `test ${operator}`, path });
  return system.holdsFileTest(operator, path);
}
