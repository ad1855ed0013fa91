// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.
/** Generates words: quotes, braces, tildes, parameters with their operators, field splitting and globs. */
import { type Generator, quoted, type Random } from '../random.ts';

/** No word starts with a slash before a wildcard, which would list the host's files. */
const VALUES: readonly string[] = [
  ...['', 'a', 'ab', 'abab', 'a b', ' a  b ', 'a,b,,c,', ',a', 'a:b: c', 'a.json', 'A-b_1', '12'],
  ...['*', '*.json', 'a?', '[ab]*', 'a\\b', '\\*', '"q"', "it's", 'a\nb', '\t', '&', 'x\\&y'],
  ...['é', 'aé😀b', 'ß', '$x', '{a,b}', '~', '-n', '[', ']', '#a', '%'],
];
const LITERALS: readonly string[] = [
  ...['a', 'b', 'ab', '1', '.', '-', '_', ':', ',', '=', '%', '+', '@', 'é', '.json', 'x='],
  ...['\\ ', '\\*', '\\\\', '\\$', '\\"', "\\'", '\\a', '\\,', '\\[', '\\\n'],
];
const WILDCARDS: readonly string[] = [
  ...['*', '*', '?', '[ab]', '[!a]', '[^a]', '[a-c]', '[c-a]', '[]a]', '[!]]', '[a-]', '[', ']'],
  ...['[[:alpha:]]', '[[:digit:][:upper:]]', '[![:space:]]', '[[:punct:]]', '[\\]]', '[a"-"c]'],
  ...['[$x]', '["$y"]', '[.,]'],
];
const SCALARS: readonly string[] = ['x', 'x', 'y', 'y', 'e', 'u', '1', '2', 'l', 'l[1]', 'l[-1]'];
const LISTS: readonly string[] = ['@', '*', 'l[@]', 'l[*]', 'u[@]'];
const SHOW = 'show() { printf %s $#; printf "<%s>" "$@"; echo; }';

function parameter(random: Random, depth: number): string {
  const name = random.pick(random.chance(0.25) ? LISTS : SCALARS);
  const operand = (): string => random.repeat(0, 2, () => part(random, depth + 1));
  const number = (): string => random.pick(['0', '1', '2', '9', ' -1', ' -2', ' -9', 'n', '$n+1']);
  const operation = random.oneOf(
    () => '',
    () => random.pick([':-', '-', ':+', '+']) + operand() + random.pick(['', '', ' a', ' ']),
    () => (/^[a-z]$/.test(name) ? random.pick([':=', '=']) + operand() : ''),
    () => random.pick(['#', '##', '%', '%%']) + pattern(random),
    () => `${random.pick(['/', '//', '//', '/#', '/%'])}${pattern(random)}/${replacement(random)}`,
    () => random.pick(['/', '//']) + pattern(random),
    () => `:${number()}${random.pick(['', `:${random.pick(['0', '1', '2', '9', '-1', ''])}`])}`,
    () => random.pick(['^', '^^', ',', ',,']),
  );
  if (random.chance(0.08)) return random.pick([`\${#${name}}`, '${!r}', '${!l[@]}', '${!r:-d}']);
  return `\${${name}${operation}}`;
}

function replacement(random: Random): string {
  const parts = ['z', ' ', '&', '\\&', '"&"', '$y', '"$y"', '\\\\', '\\"', "'q'", '\\n'];
  return random.repeat(0, 2, () => random.pick(parts));
}

function pattern(random: Random): string {
  return random.repeat(1, 3, () =>
    random.oneOf(
      () => random.pick(['a', 'b', 'a', ',', '.', ':', 'é', '\\*', '\\\\', '\\ ', '\\"']),
      () => random.pick(WILDCARDS),
      () => '*',
      () => random.pick(['$x', '"$x"', '$y', '"$y"', '$e', "'*'", '"?"', '""', "$'\\n'"]),
    ),
  );
}

function expansion(random: Random, depth: number): string {
  if (depth > 1) return random.pick(['$x', '$y', '$e', '$1']);
  return random.oneOf(
    () => random.pick(['$x', '$y', '${x}', '${e}', '${u}', '$1', '$@', '$*', '$#', '$?', '${10}']),
    () => parameter(random, depth),
    () => parameter(random, depth),
    () => random.pick(['$(echo "$x")', '`echo $y`', '$(printf "a b\\n\\n")', '$((n + 1))', '$()']),
  );
}

function part(random: Random, depth: number): string {
  const inQuotes = (): string =>
    random.chance(0.6)
      ? expansion(random, depth)
      : random.pick(['a', ' ', '*', '\\$', '\\"', '\\\\', '\\a', ',', '~', '\\\n', '$ ']);
  return random.oneOf(
    () => random.pick(LITERALS),
    () => (depth === 0 ? quoted(random.pick(VALUES)) : "'a b'"),
    () => `"${random.repeat(0, 2, inQuotes)}"`,
    () => `"${expansion(random, depth)}"`,
    () => expansion(random, depth),
    () => expansion(random, depth),
    () => random.pick([...WILDCARDS, '~', "$'a\\tb'", "$'\\x41\\n'", "$'\\''"]),
  );
}

function braces(random: Random): string {
  const item = (): string =>
    random.pick(['', 'a', 'b.c', '"b c"', '$x', '"$y"', '\\,', "'}'", '{1,2}', '{a}', '*', '${e}']);
  return random.oneOf(
    () => `{${random.repeat(1, 3, item, ',')}}`,
    () => `{${random.repeat(2, 3, item, ',')}}`,
    () =>
      random.pick(['{1..3}', '{3..1}', '{08..10}', '{-1..1}', '{1..7..3}', '{a..c}', '{1..$n}']),
    () => random.pick(['{', '}', '{}', '{a,', '%{http_code}', '{"a":1,"b":2}', '{1..}', '{,6}']),
  );
}

function word(random: Random): string {
  return random.repeat(1, 3, () => part(random, 0));
}

/** Sets the variables and parameters that the words use. */
function variables(random: Random): string {
  const value = (): string => quoted(random.pick(VALUES));
  return [
    `x=${value()} y=${value()} e= n=1 r=${random.pick(['x', 'u', "'l[1]'", '1'])}`,
    `l=(${random.repeat(1, 3, value, ' ')}); set -- ${random.repeat(0, 3, value, ' ')}`,
  ].join('; ');
}

function use(random: Random): string {
  const words = (): string => random.repeat(1, 2, () => word(random), ' ');
  return random.oneOf(
    () => `show ${words()}`,
    () => `show ${words()}`,
    () =>
      `show ${random.repeat(1, 3, () =>
        random.oneOf(
          () => braces(random),
          () => random.pick(LITERALS),
          () => '$x',
        ),
      )}`,
    () => `show SCRAM=[password=${expansion(random, 0)}]`,
    () => `${random.pick(['v=', 'v+=', 'export v=', 'declare v='])}${word(random)}; show "$v"`,
    () => `v=(${words()}); show "\${v[@]}"`,
    () => `for v in ${words()}; do show "$v"; done`,
    () => `cat <<< ${word(random)}`,
    () =>
      `cat <<${random.pick(['E', 'E', '-E', "'E'"])}\n${random.repeat(1, 3, () => random.pick(['\t', ' ', '\n']) + part(random, 0))}.\nE`,
  );
}

export const WORDS: Generator = {
  generate: (random) =>
    [
      `${SHOW}; ${random.chance(0.5) ? ': >a >ab >a.json >b.json >.a >"a b"' : ':'}`,
      variables(random),
      random.pick([
        ':',
        ':',
        ':',
        ':',
        'IFS=,',
        'IFS=',
        "IFS=', '",
        "IFS=$'\\n'",
        'IFS=:a',
        'unset IFS',
      ]),
      random.repeat(1, 3, () => use(random), '\n'),
    ].join('\n'),
  examples: [
    ': >a; IFS=:; echo [[:alpha:]] $e[[:alpha:]]',
    'set -- a b; l=(a b); IFS=; export v=${*/x} w=$* x=${*:-x} y=${l[*]}; u=${*/x}; echo "$v|$w|$x|$y|$u"',
    `x='*.json'; echo "\${x//*'*'/Z}"; set -- a '' 'b  c'; cat <<E\n$* \${*^} $@ \${u:-$'\\t'"\\a"}\nE`,
    `set -- a b; for IFS in ' ' ', ' ,; do printf '<%s>' [\${1:+$@x }] [\${1:+ x$@}] [\${1:+"$@"x }] [\${u:-$@x,}]; done`,
    'PW=abc; echo SCRAM-SHA-256=[password=$PW]',
    'x="a b"; printf "[%s]" ${u:-"$x" c} ${x:+--name "$x"} ~/a {a,"b c"}{01..2}',
    'declare -A t=([orders]=3 [payments]=1 [a]=2 [é]=4); echo "${!t[@]}" "${t[@]}"',
  ],
};

export const GLOBS: Generator = {
  generate: (random) => {
    const path = (): string =>
      random.pick(['', '', 'd/', '*/', './', '"$PWD"/', 'd/../', '?/*/']) +
      random.pick([
        pattern(random).replace(/\$e|^\./g, 'a'),
        '*',
        '*.json',
        '.*',
        'a*',
        '*/',
        '*/a',
      ]);
    const regex = (): string =>
      random.repeat(1, 3, () =>
        random.pick([
          'a',
          'b*',
          '.',
          '(a|ab)',
          '(b)?',
          '[a-c]+',
          '"."',
          '"$x"',
          '\\.',
          '[[:space:]]',
          '(.*)',
        ]),
      );
    const statement = (): string =>
      random.oneOf(
        () => `show ${path()}`,
        () =>
          `p=${quoted(random.pick(['d/*.json', '*', 'a* b*', 'd/[ab]', 'no*', '\\a*']))}; show $p "$p"`,
        () =>
          `case $x in ${pattern(random)}) echo 1;; ${pattern(random)}|${pattern(random)}) echo 2;; esac`,
        () => `[[ $x ${random.pick(['==', '=', '!='])} ${pattern(random)} ]]; echo $?`,
        () =>
          `[[ $x =~ ${random.pick(['', '^'])}${regex()}${random.pick(['', '$'])} ]]; show $? "\${BASH_REMATCH[@]}"`,
        () =>
          `p=a/b.c/ab.json; show "\${p${random.pick(['#', '##', '%', '%%'])}${random.pick(['*/', '/*', '.*', '*.', 'a*b', '*b*'])}}"`,
      );
    // An empty or a dotted value could turn a path into one outside of the directory.
    const value = (): string => quoted(random.pick(VALUES.filter(Boolean)));
    return [
      `${SHOW}; mkdir -p d/e; : >a >ab >B >a.json >.a >"a b" >d/a >d/b.json >d/.c >d/e/a`,
      `x=${value()} y=${value()} e=${random.pick(['', '', '; shopt -s nullglob'])}`,
      random.repeat(1, 4, statement, '\n'),
    ].join('\n');
  },
  examples: ['mkdir s; : >s/a.json >s/b.json; F=$PWD/s/*.json; for f in $F; do echo $f; done'],
};
