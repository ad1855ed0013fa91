/** `echo` and `printf`. Their escapes and widths are in bytes, so they work on text with one character for each byte. */
import { checkSize, stepCounter } from './limits.ts';
import { type Process, unsupported } from './process.ts';

type Args = readonly string[];
/** `isCut` is set if `\c` has ended the output. */
type Decoded = { readonly text: string; readonly isCut: boolean };

const CHARACTERS: Readonly<Record<string, string>> = {
  ...{ a: '\x07', b: '\b', e: '\x1b', E: '\x1b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' },
};
const CODES = String.raw`x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{1,8}`;
const ESCAPES = {
  echo: new RegExp(String.raw`\\(0[0-7]{0,3}|${CODES}|[abceEfnrtv\\])`, 'g'),
  argument: new RegExp(String.raw`\\(0?[0-7]{1,3}|${CODES}|[abceEfnrtv\\])`, 'g'),
  format: new RegExp(String.raw`\\([0-7]{1,3}|${CODES}|[abeEfnrtv\\"'?])`, 'g'),
};
const CONVERSION = /%([-0+ ]*)(\d{0,5})(?:\.(\d{0,5}))?(.?)|[^%]+/gs;

export function echo(args: Args, { out }: Process): number {
  const start = args.findIndex((it) => !/^-[neE]+$/.test(it));
  const flags = (start < 0 ? args : args.slice(0, start)).join('');
  const line = start < 0 ? '' : args.slice(start).join(' ');
  const end = flags.includes('n') ? '' : '\n';
  if (!/e[^E]*$/.test(flags)) out(line + end);
  else {
    const { text, isCut } = decode(bytesOf(line), ESCAPES.echo, stepCounter('echo'));
    out(Buffer.from(isCut ? text : text + end, 'latin1'));
  }
  return 0;
}

export function printf(args: Args, process: Process): number {
  const [format, ...values] = args.slice(Number(args[0] === '--')).map(bytesOf);
  if (format === undefined || /^-(?!-$)./.test(args[0]!))
    throw unsupported(['printf', ...args.slice(0, 1)].join(' '));
  const count = stepCounter('printf');
  let output = '';
  let at = 0;
  rounds: do {
    for (const match of format.matchAll(CONVERSION)) {
      count(2);
      const [all] = match;
      const { text, isCut } = !all.startsWith('%')
        ? decode(all, ESCAPES.format, count)
        : all === '%%'
          ? { text: '%', isCut: false }
          : convert(match, values[at++] ?? '', count);
      output += text;
      checkSize(output.length);
      if (isCut) break rounds;
    }
  } while (at > 0 && at < values.length);
  process.out(Buffer.from(output, 'latin1'));
  return 0;
}

function convert(match: RegExpExecArray, value: string, count: () => void): Decoded {
  const [all, flags = '', digits, precision, kind = ''] = match;
  const width = Number(digits);
  const pad = (text: string): string =>
    flags.includes('-') ? text.padEnd(width) : text.padStart(width);
  if (kind === 's' || kind === 'b') {
    const { text, isCut } =
      kind === 'b' ? decode(value, ESCAPES.argument, count) : { text: value, isCut: false };
    return { text: pad(precision === undefined ? text : text.slice(0, Number(precision))), isCut };
  }
  const number = /^[di]$/.test(kind) && precision === undefined ? integerOf(value) : null;
  if (number === null) throw unsupported(`printf ${all}`);
  const sign = number < 0n ? '-' : (['+', ' '].find((it) => flags.includes(it)) ?? '');
  const zeros = flags.includes('0') && !flags.includes('-') ? width - sign.length : 0;
  return { text: pad(sign + String(number).replace('-', '').padStart(zeros, '0')), isCut: false };
}

function integerOf(text: string): bigint | null {
  const [, sign, digits] =
    /^\s*([-+]?)(0[xX][\da-fA-F]{1,16}|0[0-7]{0,30}|[1-9]\d{0,18})$/.exec(text || '0') ?? [];
  if (digits === undefined) return null;
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
  return BigInt.asIntN(64, value) === value ? value : null;
}

function bytesOf(text: string): string {
  return Buffer.from(text).toString('latin1');
}

function decode(source: string, escapes: RegExp, count: (steps: number) => void): Decoded {
  let text = '';
  let position = 0;
  for (const { 0: all, 1: code = '', index } of source.matchAll(escapes)) {
    count(2);
    text += source.slice(position, index);
    if (code === 'c') return { text, isCut: true };
    text += characterOf(code);
    position = index + all.length;
  }
  return { text: text + source.slice(position), isCut: false };
}

function characterOf(code: string): string {
  if (/^\d/.test(code)) return String.fromCharCode(Number.parseInt(code, 8) & 0xff);
  if (code.length === 1) return CHARACTERS[code] ?? code;
  const value = Number.parseInt(code.slice(1), 16);
  if (code.startsWith('x')) return String.fromCharCode(value);
  if (value > 0x10ffff || (value >= 0xd800 && value < 0xe000)) throw unsupported(`\\${code}`);
  return bytesOf(String.fromCodePoint(value));
}
