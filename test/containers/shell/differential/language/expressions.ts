// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.
/** Generates arithmetic, and the conditions of `test` and `[[`. */
import type { Generator, Random } from '../random.ts';

const NUMBERS = '0 1 2 3 7 10 010 0x1f 10#08 2#101 9223372036854775807'.split(' ');
const READS = 'i j s u $i ${j} $s "$i" l[1] l[i] ${l[0]} ${#l[@]} $(echo 2) $((i+1))'.split(
  / (?!2)/,
);
const OPERATORS = '+ - * + - * / % ** < <= > >= == != && || & | ^ << >> ,'.split(' ');

function expression(random: Random, depth: number = 0): string {
  const inner = (): string => expression(random, depth + 1);
  const space = random.pick(['', ' ']);
  if (depth > 2 || random.chance(0.25)) return random.pick(random.chance(0.5) ? NUMBERS : READS);
  return random.oneOf(
    () => [inner(), random.pick(OPERATORS), inner()].join(space),
    () => [inner(), random.pick(OPERATORS), inner()].join(' '),
    () => `(${inner()})`,
    () => random.pick(['-', '+', '! ', '~']) + inner(),
    () => `${inner()} ? ${inner()} : ${inner()}`,
    () => random.pick(['i++', 'j--', '++i', '--j', 'l[0]++', 'u++']),
    () =>
      `(${random.pick(['i', 'j', 'l[2]'])} ${random.pick(['=', '+=', '-=', '*=', '|='])} ${inner()})`,
  );
}

export const ARITHMETIC: Generator = {
  generate: (random) => {
    const statement = (): string =>
      random.oneOf(
        () => `echo $(( ${expression(random)} ))`,
        () => `(( ${expression(random)} )); echo $?`,
        () =>
          `for ((k = ${random.pick(['0', '$j', '-(1)'])}; k < 3 && m++ < 9; ${random.pick(['k++', 'k += 2', '++k, i--'])})); do echo $k; done`,
        () =>
          `expr ${random.pick(['1', '-7', '08', '0', '9223372036854775807'])} '${random.pick('+ - * / % < <= = == != >= >'.split(' '))}' ${random.pick(['2', '-7', '8'])}; echo $?`,
      );
    const values = ['0', '1', '2', '-3', '', ' 5 ', '010'];
    return [
      `i='${random.pick(values)}' j='${random.pick(values)}' s='${random.pick(['1+2', 'i', '4'])}' l=(4 5)`,
      random.repeat(1, 4, statement, '\n'),
      'echo "$i $j $u ${l[*]}"',
    ].join('\n');
  },
  examples: ['s=1+2; echo $(($s * 3)) $((s * 3)) $((010 + 10#09))'],
};

function comparison(random: Random, isExtended: boolean): string {
  const text = (): string =>
    random.pick(['a', 'B', '""', '"$x"', '$x', '$e', '"$e"', '"a b"', '"!"', '"-n"', '"="']);
  const number = (): string =>
    random.pick([
      '0',
      '1',
      '-1',
      '010',
      '8',
      '" 1"',
      '+1',
      '"$e"',
      '$n',
      'n',
      '99999999999999999999',
    ]);
  const path = (): string =>
    random.pick(['f', 'empty', 'run', 'd', 'd/', 'f/', 'no', '""', '.', '/dev/null']);
  return random.oneOf(
    text,
    () => `${random.pick(['-n', '-z'])} ${text()}`,
    () =>
      `${text()} ${random.pick(['=', '==', '!=', ...(isExtended ? ['<', '>'] : ['\\<', '\\>'])])} ${text()}`,
    () => `${number()} -${random.pick(['eq', 'ne', 'lt', 'le', 'gt', 'ge'])} ${number()}`,
    () => `-${random.pick([...'defrsx'])} ${path()}`,
  );
}

function condition(random: Random, isExtended: boolean, depth: number = 0): string {
  const inner = (): string => condition(random, isExtended, depth + 1);
  if (depth > 1 || random.chance(0.5)) return comparison(random, isExtended);
  return random.oneOf(
    () => `! ${inner()}`,
    () => (isExtended ? `( ${inner()} )` : `\\( ${inner()} \\)`),
    () => `${inner()} ${isExtended ? '&&' : '-a'} ${inner()}`,
    () => `${inner()} ${isExtended ? '||' : '-o'} ${inner()}`,
  );
}

export const CONDITIONS: Generator = {
  generate: (random) => {
    const statement = (): string =>
      random.oneOf(
        () => `[ ${condition(random, false)} ${random.chance(0.97) ? ']' : ''}`,
        () => `test ${condition(random, false)}`,
        () => `[[ ${condition(random, true)} ]]`,
      );
    return [
      `echo a >f; : >empty >run; chmod +x run; mkdir d; x='${random.pick(['a', 'a b', '-z', '('])}' e= n=1`,
      random.repeat(1, 5, () => `${statement()}; echo $?`, '\n'),
    ].join('\n');
  },
  examples: ['x=1; [ -n "$x" -a "$x" -eq 1 ] && [ a = b -o ! -f no ]'],
};
