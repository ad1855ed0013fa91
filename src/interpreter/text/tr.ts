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
const ONE_BYTE = new RegExp(`^(?:${BYTE})$`, 's');
/** A class, an equivalence class, a repeat, a range, or one byte. */
const ELEMENT = new RegExp(
  String.raw`\[:(.*?):\]|\[=(.*?)=\]|\[(${BYTE})\*([^\]\\]*)\]|(${BYTE})(?:-(${BYTE}))?`,
  'gs',
);

export function* tr(call: Call): Work<number> {
  const [first = '', second = ''] = call.args;
  if (call.args.length !== 2 || /^-(?![ds]?$)/.test(first)) call.refuse();
  if (/^-[ds]$/.test(first) && /^-./s.test(second)) call.refuse();
  const from = /^-./.test(first) ? null : parseSet(first, call);
  const to = parseSet(second, call, from?.bytes.length);
  const { bytes } = to;
  const isListed = Array.from({ length: 256 }, (_, byte) => bytes.includes(byte));
  let previous = -1;
  const isKept = (byte: number): boolean => {
    const isRepeated = byte === previous;
    previous = byte;
    return !isListed[byte] || (first === '-s' && !isRepeated);
  };
  const table = from && tableOf(from, to);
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

/** `firstLength` is given for the second set of a translation, which `[c*]` fills up to the length of the first. */
function parseSet(text: string, call: Call, firstLength?: number): ByteSet {
  if (text.length > SET_CHARS_MAX) call.refuse();
  const elements = [...bytesOf(text).matchAll(ELEMENT)];
  const fillerCount = elements.filter((it) => /^0*$/.test(it[4] ?? '1')).length;
  if (fillerCount > Number(firstLength !== undefined))
    throw new ExitError('[c*] may appear only once, in the second set of a translation', 1);
  if (firstLength !== undefined && elements.some((it) => it[2] !== undefined))
    throw new ExitError('[=c=] may not appear in the second set of a translation', 1);
  const unfilled = expand(elements, 0, call);
  return expand(elements, Math.max((firstLength ?? 0) - unfilled.bytes.length, 0), call);
}

function expand(elements: readonly RegExpExecArray[], fillLength: number, call: Call): ByteSet {
  const bytes: number[] = [];
  const classes: ByteSet['classes'][number][] = [];
  for (const [, name, equivalent, repeated, count = '', low = '', high = low] of elements) {
    const start = bytes.length;
    if (equivalent !== undefined) {
      if (!ONE_BYTE.test(equivalent)) call.refuse();
      bytes.push(byteOf(equivalent));
    } else if (repeated !== undefined) {
      if (!/^(?:0[0-7]{0,3}|[1-9]\d{0,2})?$/.test(count)) call.refuse();
      bytes.length += Number.parseInt(count, count.startsWith('0') ? 8 : 10) || fillLength;
      bytes.fill(byteOf(repeated), start);
    } else if (name !== undefined) {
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
