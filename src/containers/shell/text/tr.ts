/** GNU `tr`, which works on bytes: translation, `-d` and `-s`. */
import { CLASSES } from './charset.ts';
import { bytesOf, type Call, ExitError, type Work } from './tool.ts';

type ByteSet = {
  readonly bytes: readonly number[];
  readonly classes: readonly {
    readonly name: string;
    readonly start: number;
    readonly end: number;
  }[];
};

const SET_CHARS_MAX = 4096;
const CONTROLS: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 };
const BYTE = String.raw`\\[0-3][0-7]{2}|\\[0-7]{1,2}|\\.|.`;
/** A class, a repeat or an equivalence class, a range, or one byte. */
const ELEMENT = new RegExp(
  String.raw`\[:(.*?):\]|(\[=.*?=\]|\[(?:${BYTE})\*[^\]\\]*\])|(${BYTE})(?:-(${BYTE}))?`,
  'gs',
);

export function* tr(call: Call): Work<number> {
  const [first = '', second = ''] = call.args;
  if (call.args.length !== 2 || /^-(?![ds]?$)/.test(first)) call.refuse();
  if (/^-[ds]$/.test(first) && /^-./s.test(second)) call.refuse();
  const { bytes } = parseSet(second, call);
  const isListed = Array.from({ length: 256 }, (_, byte) => bytes.includes(byte));
  let previous = -1;
  const isKept = (byte: number): boolean => {
    const isRepeated = byte === previous;
    previous = byte;
    return !isListed[byte] || (first === '-s' && !isRepeated);
  };
  const table = /^-./.test(first) ? null : tableOf(parseSet(first, call), parseSet(second, call));
  yield* call.copy(call.process.input(), (chunk) =>
    Buffer.from(table === null ? chunk.filter(isKept) : chunk.map((byte) => table[byte]!)),
  );
  return 0;
}

function tableOf(from: ByteSet, to: ByteSet): number[] {
  const isCase = (name: string): boolean => name === 'upper' || name === 'lower';
  for (const { name, start } of to.classes) {
    const isAligned = from.classes.some((it) => it.start === start && isCase(it.name));
    if (!isCase(name) || (!isAligned && start <= from.bytes.length))
      throw new ExitError(`misplaced [:${name}:] in the second set`, 1);
  }
  const canExtend = to.bytes.length > (to.classes.at(-1)?.end ?? 0);
  if (from.bytes.length > to.bytes.length && !canExtend)
    throw new ExitError('the second set is too short', 1);
  const table = Array.from({ length: 256 }, (_, byte) => byte);
  for (const [at, byte] of from.bytes.entries()) table[byte] = to.bytes[at] ?? to.bytes.at(-1)!;
  return table;
}

function parseSet(text: string, call: Call): ByteSet {
  if (text.length > SET_CHARS_MAX) call.refuse();
  const bytes: number[] = [];
  const classes: ByteSet['classes'][number][] = [];
  for (const [, name, other, low = '', high = low] of bytesOf(text).matchAll(ELEMENT)) {
    if (other !== undefined) call.refuse();
    const start = bytes.length;
    if (name !== undefined) {
      const members = CLASSES.get(name) ?? call.refuse();
      bytes.push(...range(0, 127).filter((it) => members.test(String.fromCharCode(it))));
      classes.push({ name, start, end: bytes.length });
    } else if (byteOf(low) <= byteOf(high)) bytes.push(...range(byteOf(low), byteOf(high)));
    else throw new ExitError(`the range ${low}-${high} is in reverse order`, 1);
  }
  return { bytes, classes };
}

function byteOf(text: string): number {
  if (/^\\[0-7]/.test(text)) return Number.parseInt(text.slice(1), 8);
  return CONTROLS[text.slice(1)] ?? text.charCodeAt(text.length - 1);
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}
