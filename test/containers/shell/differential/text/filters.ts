/** Generates the commands of the small text tools. */
import { type Generator, quoted, type Random } from '../random.ts';
import { character, fed } from './input.ts';

const COUNTS = [
  '0',
  '1',
  '1',
  '2',
  '2',
  '3',
  '03',
  '10',
  '4294967297',
  '9223372036854775808',
  '99999999999999999999',
];
const SET_PARTS =
  String.raw`a-c a-z A-Z 0-9 c-a - \n \r \t \\ \ \- \101 \0 \400 \q [ ] [a-c] [:lower:] [:upper:] [:space:]
  [:digit:] [:punct:] [:alpha:] [:alnum:] [:blank:] [:cntrl:] [:print:] [:graph:] [:xdigit:] [:no:] [a*] [=a=] [b*2] [b*010] [c*0] [=ab=]`.split(
    /\s+/,
  );
const AWK_PARTS =
  String.raw`a b . [ab] [^a] [a-c] [c-a] a* b+ c? \. \t [\t] \/ \$ \[ : - (a|b) a{2} [[:digit:]] \w`.split(
    ' ',
  );

function tr(random: Random): string {
  const part = (): string => (random.below(2) ? character(random) : random.pick(SET_PARTS));
  const set = (): string => quoted(random.repeat(random.below(12) ? 1 : 0, 3, part));
  const cases = (): string =>
    quoted(random.pick(['', '', 'a', '_']) + random.pick(['[:lower:]', '[:upper:]', 'A-Z']));
  return random.oneOf(
    () => `tr ${set()} ${set()}`,
    () => `tr ${cases()} ${cases()}`,
    () => `tr ${random.pick(['-d', '-s'])} ${set()}`,
  );
}

function cut(random: Random): string {
  const mark = quoted(
    random.below(2) ? character(random) : random.pick([' ', 'a', '', 'ab', '\n']),
  );
  const fields = random.pick([
    '1',
    '2',
    '2',
    '3',
    '2-',
    '1-',
    '2-3',
    '3-2',
    '10',
    '0',
    '1,3',
    COUNTS.at(-1),
  ]);
  const gap = (): string => random.pick(['', ' ']);
  const options = [`-d${gap()}${mark}`, `-f${gap()}${fields}`];
  return `cut ${random.pick([options, options, options.toReversed(), options.slice(1)]).join(' ')}`;
}

function awk(random: Random): string {
  const mark = random.below(2) ? character(random) : random.pick([' ', 'a', '\\t', '', 'ab']);
  const option = random.pick(['', `-F${quoted(mark)}`, `-F ${quoted(mark)}`]);
  const parts = random.repeat(1, 2, () => random.pick(AWK_PARTS));
  const condition = random.pick(['', '', '', `/${parts}/`, `/^${parts}/ `, `/${parts}$/`]);
  const gap = random.pick(['', ' ']);
  const field = random.pick(['1', '1', '2', '2', '3', '0', '10', 'NF', '9999']);
  return `awk ${option} ${quoted(`${condition}{${gap}print $${field}${random.pick(['', '', ';'])}${gap}}`)}`;
}

function headOrTail(random: Random): string {
  const count = random.pick(['', '', '', '+', '-']) + random.pick(COUNTS);
  return `${random.pick(['head', 'tail'])} ${random.pick(['', `-${count}`, `-n${count}`, `-n ${count}`, `-n ${count}`])}`;
}

export const FILTERS: Generator = {
  generate(random) {
    const counting = (): string => random.pick(['sort', 'sort -u', 'wc -l']);
    return fed(random, random.pick([tr, tr, cut, awk, headOrTail, counting])(random));
  },
  examples: [
    String.raw`printf '0.0.0.0 172.17.0.1 0.0.0.0 UG 0\n172.17.0.0 0.0.0.0 255.255.0.0 U 0\n' | awk '/UG[ \t]/{print $2}'`,
    String.raw`printf 'a\nb' | head -n 5; printf 'a\nb' | tail -n 1`,
    `echo abcd | tr '[=a=]b-d' 'x[y*]z'; echo abc | tr abc '[x*2]y'; echo a | tr -d '[a*]'`,
    'seq 3000 | sort | sed -n 1000,1030p',
  ],
};
