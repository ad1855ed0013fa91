/** Generates the input of a text tool, and the ways to pass it. */
import { quoted, type Random } from '../random.ts';

const COMMON = [...'aaabbbcAB  1_-.'];
const RARE = [
  ...'\t\r\v,:/\\*+?|^$()[]{}"\'&<=#0tdnéÉßя٣€😀\u00a0\u2003\u2028',
  'ab',
  'orders.v1',
  `\${T}`,
];

export function character(random: Random): string {
  return random.pick(random.below(4) === 0 ? RARE : COMMON);
}

export function lines(random: Random): string {
  const ending = random.pick(['\n', '\n', '\n', '\r\n']);
  const line = (): string => random.repeat(0, 9, () => character(random));
  return random.repeat(0, 6, line, ending) + random.pick([ending, ending, '']);
}

/** Returns a script that gives a text to a command: through a pipe, as a file, or with a NUL and an invalid byte. */
export function fed(random: Random, command: string, text: string = lines(random)): string {
  const source = `printf %s ${quoted(text)}`;
  if (random.below(4) > 0) return `${source} | ${command}`;
  return random.oneOf(
    () => `${source} > f; ${command} f`,
    () => `${source} > f; ${command} ${random.pick(['f', '-', 'missing', '/dev/null', 'f f'])} < f`,
    () =>
      `${source} | tr ${random.pick(['c', '_', 'c_'])} '${random.pick(['\\000\\377', '\\303'])}' | ${command}`,
    () => `${source} | ${random.pick(['LC_ALL=C', 'LANG=POSIX'])} ${command}`,
  );
}
