// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.
/** Generates control flow: lists, loops, functions, subshells and other scripts, with `set -e` and traps. */
import { type Generator, quoted, type Random } from '../random.ts';

/** A function calls only those before it, so that every script ends. */
type Place = { readonly depth: number; readonly functions: readonly string[] };

function simple(random: Random, { functions }: Place): string {
  return random.oneOf(
    () => `echo ${random.below(100)} $? $v`,
    () => `echo ${random.below(100)} $? $# $1`,
    () => random.pick(['true', 'false', 'false', '(exit 3)', '[[ a == b ]]', '((0))', 'cat <no']),
    () =>
      functions.length > 0 ? `${random.pick(['', '', 'v=t '])}${random.pick(functions)} p q` : ':',
    () =>
      random.pick([
        'v=1',
        'v=2$v',
        'local v=l',
        'local v',
        'unset v',
        'shift',
        'set -- r',
        'export v',
      ]),
    () =>
      random.pick([
        'break',
        'continue',
        'break 2',
        'continue 2',
        'return',
        'return 4',
        'exit',
        'exit 5',
        ':',
        ':',
      ]),
    () =>
      random.pick([
        ...['set -e', 'set +e', 'set -o pipefail', 'set -E', 'trap - ERR', 'trap - EXIT'],
        ...["trap 'echo bye $? $v' EXIT", "trap 'echo err $?' ERR", "trap 'exit 6' ERR"],
        ...["trap 'false; exit' EXIT", "trap 'exit 7' 0"],
      ]),
  );
}

function command(random: Random, place: Place): string {
  if (place.depth > 2 || random.chance(0.45)) return simple(random, place);
  const inner = { ...place, depth: place.depth + 1 };
  const body = (): string => list(random, inner);
  const one = (): string => command(random, inner);
  const counter = `n${random.below(1000)}`;
  return random.oneOf(
    () =>
      `{ ${one()} ${random.pick(['&&', '||'])} ${one()}${random.pick(['', ` || ${simple(random, place)}`])}; }`,
    () => `${simple(random, place)} ${random.pick(['&&', '||'])} ${simple(random, place)}`,
    () => `{ ! { ${body()}; }; }`,
    () => `{ ! ${simple(random, place)}; }`,
    () => `{ ${body()}; }${random.pick(['', '', ` >>${counter}.log`, ' <no'])}`,
    () => `( ${body()} )`,
    () =>
      `if ${one()}; then ${body()};${random.pick(['', ` else ${one()};`, ` elif ${one()}; then ${one()};`])} fi`,
    () => `for i${random.pick([' in a b', ' in a b', ' in', ''])}; do ${body()}; done`,
    () =>
      `while [ $((${counter} += 1)) -lt 3 ]${random.pick(['', ` && ${simple(random, place)}`])}; do ${body()}; done`,
    () => `until ((${counter}++ > 1)); do ${body()}; done`,
    () => `case $v in 1) ${one()};; 2*) ;; *) ${body()};; esac`,
    () => `${random.pick(['v=', 'echo ', 'local v=', 'export v='])}"$( ${body()} )"`,
    // The reader takes all input, so that the writer gets no SIGPIPE.
    () =>
      `${random.pick([`{ ${body()}; }`, simple(random, place)])} | ${random.pick(['cat', `{ cat; ${one()}; }`, '(cat; exit 2)'])}`,
    () => `eval ${quoted(body())}`,
    () => `{ echo ${quoted(body())} >${counter}; . ./${counter}${random.pick(['', ' s'])}; }`,
    () =>
      `bash ${random.pick(['-c', '-ec'])} ${quoted(list(random, { ...inner, functions: [] }))} name c`,
    () => `{ { ${body()}; } & wait${random.pick(['', ' $!'])}; }`,
  );
}

function list(random: Random, place: Place): string {
  return random.repeat(1, 3, () => command(random, place), '; ');
}

export const CONTROL: Generator = {
  generate: (random) =>
    [
      random.pick([
        ':',
        'set -e',
        'set -e',
        'set -eo pipefail',
        'set -eE',
        'set -e; shopt -s inherit_errexit',
      ]),
      random.pick([':', ':', "trap 'echo err $?' ERR", "trap 'echo bye $? $v' EXIT"]),
      `f() { ${list(random, { depth: 2, functions: [] })}; }`,
      `function g { ${list(random, { depth: 1, functions: ['f'] })}; }`,
      random.repeat(1, 3, () => list(random, { depth: 1, functions: ['f', 'g'] }), '\n'),
      'echo end $? $v',
    ].join('\n'),
  examples: [
    `f() { trap 'echo $v $w $#' EXIT; local w=l; }; v=t f a | cat; v=t f a & wait; { v=t f a; } | cat`,
    `set -e; f() { trap 'echo $v' EXIT; local v=l; false; }; f | cat; { f; } | cat`,
    `for i in 1; do { break; echo a; } | cat; eval 'break; echo b' | cat; done`,
    `set -E; trap 'echo err' ERR; ( (exit 3) ); ( false )`,
    `f() { :; }; for s in 'set -- r' 'set -- r; f' shift; do echo "$s" >s; set -- a; . ./s b c; echo $*; done`,
    `set -e; f() { local v=l; false; }; t='echo $v $#'; trap "$t" EXIT; (trap "$t" EXIT; f a) | cat; f a b`,
    'set -e; f() { false; echo $?; }; echo "$(f)"',
    `sh -ec 'x=$(false; echo a); echo late'; echo $?`,
    'trap "exit 1" ERR; false; echo late',
    '(trap "echo bye" EXIT); echo "$(echo a &)"',
  ],
};
