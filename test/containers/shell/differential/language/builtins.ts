// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.
/** Generates the builtins, the redirections and the utilities. Every path that a script writes is a fixed relative one. */
import { type Generator, quoted, type Random } from '../random.ts';

function withStatus(random: Random, max: number, statement: () => string): string {
  return random.repeat(1, max, () => `${statement()}\necho "=$?"`, '\n');
}

function declaration(random: Random, depth: number = 0): string {
  const name = (): string => random.pick(['a', 'b', 'l', 'm']);
  const value = (): string => random.pick(['1', '"p q"', '$a', '$b', '', '"${l[*]}"', '$(false)']);
  const assignment = (): string =>
    `${random.pick(['a', 'b'])}${random.pick(['=', '=', '+='])}${value()}`;
  return random.oneOf(
    assignment,
    () =>
      `${assignment()} ${assignment()}${random.pick(['', ` bash -c 'echo "$a|$b"'`, ' echo "$a"', ' show'])}`,
    () =>
      `${random.pick(['export', 'declare', 'local', 'declare -x', 'local -r', 'readonly'])} ${random.repeat(1, 2, () => random.pick([assignment(), assignment(), 'a', 'b', '1x']), ' ')}`,
    () =>
      `l${random.pick(['=', '+='])}(${random.repeat(0, 3, () => random.pick([value(), '[5]=f', '[1+1]=g']), ' ')})`,
    () =>
      `l[${random.pick(['0', '3', '10', '1+1', '${#l[@]}'])}]${random.pick(['=', '+='])}${value()}`,
    () => `m[${random.pick(['k', 'orders', '"p q"', '1', 'x.y', 'z$a'])}]=${value()}`,
    () =>
      `unset ${random.pick(['a', 'b', 'l', '-v a', "'l[0]'", "'l[3]'", "'m[k]'", '-f f0', 'f0'])}`,
    () =>
      `f${depth}() { ${random.repeat(1, 3, () => declaration(random, depth + 1), '; ')}; show; }; f${depth}`,
    () =>
      random.pick([
        'set -a',
        'set +a',
        'declare -a l',
        `echo "\${#${name()}[@]} \${l[@]:1:2} \${${name()}-unset}"`,
      ]),
    () => `command -v ${random.pick(['show', 'f0', 'cd', 'echo', 'missing-tool', 'docker'])}`,
    () =>
      `${random.pick(['command -v', 'which'])} ${random.pick(['grep', 'missing-tool'])} >/dev/null`,
  );
}

export const VARIABLES: Generator = {
  generate: (random) =>
    [
      `declare -A m=([k]=v); show() { echo "$a|\${b-unset}|\${!l[*]}|\${l[*]}|\${!m[*]}|\${m[*]}${random.pick(['', '|$FUNCNAME'])}"; }`,
      withStatus(random, 6, () => declaration(random)),
      `show; bash -c 'echo "$a|$b|$l"'`,
    ].join('\n'),
  examples: [
    'command -v missing-tool || echo no; command -v grep >/dev/null && command echo yes',
    'readonly a=1\na=2; echo late\necho $? $a; a=3 echo runs; for a in 4; do :; done; echo $?',
    'readonly a=1; f() { local b=1; a=2; echo late; }; (f; echo late); echo $?; f\necho $? $b',
    'mkdir d && cd $_ && pwd; a=1; echo "<$_>"; f() { :; }; f x y; echo $_; : p | : q; (: r); echo $_',
    'f() { local a=1 b=$a; echo "$b"; }; a=0; f',
  ],
};

function reading(random: Random): string {
  const text = random.repeat(0, 7, () =>
    random.pick(['a', 'bc', ' ', '  ', '\t', ',', ':', '\\', '\\ ', '\n', 'é', '*']),
  );
  const ifs = random.pick(['', '', 'IFS= ', 'IFS=, ', "IFS=', ' ", 'IFS=,: ']);
  const read = `${ifs}read ${random.pick(['', '-r '])}${random.pick(['', 'a', 'a b', 'a b c', '-a l'])}`;
  const show = 'printf "<%s>" "$REPLY" "$a" "$b" "$c" "${l[@]}"';
  return random.oneOf(
    () => `${read} <<< ${quoted(text)}; echo $?; ${show}`,
    () => `printf %s ${quoted(text)} | { while ${read}; do ${show}; done; ${show}; }`,
  );
}

function printing(random: Random): string {
  const escapes =
    String.raw`\n \t \\ \" \a \e \033 \0101 \101 \x41 \xe9 \u00e9 \c \q \' \0 \x`.split(' ');
  const text = (): string =>
    random.repeat(0, 3, () => random.pick(['a', ' ', 'é', '-', ...escapes]));
  const number = (): string => random.pick(['0', '7', '-42', '010', '0x1f', '+3', "''", '" 5"']);
  const conversion = (kinds: string): string =>
    `%${random.pick(['', '', '-', '0', '+'])}${random.pick(['', '', '4'])}${random.pick([...kinds])}`;
  const format = (kinds: string): string =>
    quoted(
      random.repeat(1, 3, () => random.pick([`|${text()}|`, conversion(kinds), '%%', '%.2s'])),
    );
  return random.oneOf(
    () =>
      `echo ${random.pick(['', '-n', '-e', '-e', '-ne', '-E', '-e -E', '-x', '--', '-'])} ${quoted(text())} ${quoted(text())}`,
    () =>
      `printf ${random.pick(['', '-- '])}${format('sb')} ${random.repeat(0, 3, () => quoted(text()), ' ')}`,
    () => `printf ${format('dis')} ${random.repeat(0, 3, number, ' ')}`,
  );
}

function utility(random: Random): string {
  const path = (): string =>
    quoted(random.repeat(0, 4, () => random.pick(['/', '/', 'a', '.', 'b.json'])));
  const input = (): string =>
    quoted(random.repeat(0, 5, () => random.pick(['a', 'b c', ' ', '\n', '\n', '\t'])));
  return random.oneOf(
    () => `dirname ${path()}`,
    () => `basename ${path()} ${random.pick(['', '.json', 'a', 'b.json'])}`,
    () =>
      `seq ${random.pick(['3', '0', '2 4', '4 2', '1 2 6', '5 -2 1', '-1 1', '08 10', '1 -1 3'])}`,
    () =>
      `printf %s ${input()} | xargs ${random.pick(['', 'echo x', '-n 1', '-n1 echo x', '-I{} echo "<{}>" {}', '-I % echo %', 'false', '-n1 bash -c "echo; exit 255"'])}`,
    () =>
      `${random.pick(['env v=1', 'env', 'timeout 9', 'nohup', 'command', 'v=2'])} bash -c 'echo "$v $0 $1"; exit 3' ${random.pick(['', 'n', 'n p'])}`,
    () =>
      `printf %s ${quoted(`${random.pick(['', '#!/bin/bash -e\n'])}false; echo $0 $# $BASH_SOURCE`)} >s; chmod +x s; ${random.pick(['./s a', 'bash s', '. ./s'])}`,
  );
}

export const BUILTINS: Generator = {
  generate: (random) =>
    withStatus(random, 4, () => random.pick([reading, printing, utility])(random)),
  examples: [String.raw`printf '%-4s|%03d|\101\n' é -7; echo -e 'a\0101\cb'`],
};

/** `descriptors` says whether the script has opened 3 and 4. */
function redirection(random: Random, descriptors: boolean): string {
  const file = (): string => random.pick(['f', 'g', '"h i"', '$v', 'd/f']);
  const text = random.oneOf(
    () => `${random.pick(['>', '>', '>>', '2>', '2>>', '&>', '&>>', '>|', '3>', '>&'])}${file()}`,
    () => random.pick(['2>&1', '>&2', '1>&2', '>/dev/null', '2>/dev/null', '3>&1', '>&3', '2>&3']),
    () =>
      // Only one of the two commands writes. With two writes, what `sed 1q` leaves for the next reader would depend on timing.
      random.pick(['<in', '<in', '</dev/null', '<<< here', '< <(n=2; seq $n)', '4<in', '<&4']),
  );
  return descriptors || !/[34]/.test(text) ? text : '';
}

function redirected(random: Random, descriptors: boolean, depth: number = 0): string {
  const redirections = (): string =>
    random.repeat(0, 3, () => redirection(random, descriptors), ' ');
  const body = (): string =>
    random.repeat(1, 3, () => redirected(random, descriptors, depth + 1), '; ');
  const simple = (): string =>
    `${random.pick([`echo ${random.below(999)}`, 'both', 'both', 'cat', 'line', 'head -1', 'sed 1q', '', 'exec', "bash -c 'echo o; echo e >&2'"])} ${redirections().trim() || '2>&1'}`;
  if (depth > 1) return simple();
  return random.oneOf(
    simple,
    simple,
    () => `{ ${body()}; } ${redirections()}`,
    () => `( ${body()} ) ${redirections()}`,
    () => `{ ${body()}; } | cat >piped${random.below(1e6)}`,
    () => `echo "<$( ${body()} )>"`,
  );
}

/** No command fails, because the wording of an error would reach the output. */
export const REDIRECTIONS: Generator = {
  generate: (random) => {
    const descriptors = random.chance(0.4);
    return [
      'both() { echo out; echo error >&2; }; line() { read -r l; echo "<$l>"; }',
      `mkdir d; v=j; seq 3 >in${descriptors ? '; exec 3>three 4<in' : ''}`,
      random.repeat(1, 3, () => redirected(random, descriptors), '\n'),
    ].join('\n');
  },
  examples: [
    'exec 2>&1; echo a >&2',
    'exec >log; echo a; v="a b"; echo b >$v; echo $?',
    ...['head -1', 'head -n 0', 'head -n -1', 'sed 2q', 'grep -q 1', 'read l; cat /dev/stdin'].map(
      (it) => `f() { ${it}; echo -; cat; }; seq 3 >in; f <in; f <<<$'1\\n2\\n3'; cat in | f`,
    ),
    'seq 5000 >in; { head -2; sed 1q; tail -n +4996; } <in',
  ],
};

function fileCommand(random: Random): string {
  const path = (): string =>
    random.pick(['f', 'f', 'g', '"h i"', 'd', 'd/', 'd/f', 'd/g', 'e/f', 'e/k/f', 'f/g']);
  const file = (): string => random.pick(['f', 'g', '"h i"', 'd/f', 'd/g']);
  return random.oneOf(
    () => `echo ${random.below(99)} ${random.pick(['>', '>>'])}${path()}`,
    () => `${random.pick(['cp', 'cp -f', 'mv'])} ${file()} ${path()}`,
    () => `cat ${path()} ${random.pick(['', file(), '- <f'])}`,
    () => `echo "$(<${file()})"`,
    () => `rm ${random.pick(['-f', '-rf', '-f', ''])} ${random.pick([file(), 'e', 'e/k'])}`,
    () => `mkdir ${random.pick(['e', 'e/k', '-p f/k', '-p e/k', '-p d', 'd', 'f', '-m 700 e'])}`,
    () => `touch ${path()}`,
    () => `echo t | tee ${random.pick(['', '-a '])}${file()} ${random.pick(['', 'k'])}`,
    () => `ls ${random.pick(['', '-1', 'd', 'f', '*'])}`,
    () => `chmod ${random.pick(['+x', '755', '644', 'a-x'])} run; [ -x run ]`,
    () => `[ -${random.pick([...'defsx'])} ${random.pick([file(), 'e', 'e/k'])} ]`,
    () => '(cd d && echo * "$PWD" "$OLDPWD" >.here && pwd && cd - && pwd)',
  );
}

export const FILES: Generator = {
  generate: (random) =>
    `mkdir d; echo a >f; : >run\n${withStatus(random, 6, () => fileCommand(random))}`,
  examples: [
    'mkdir -p a/b; mkdir a; echo $? *; cat no <(echo a)',
    ': >f; echo a >no/f; echo $?; touch f/g; echo $?; cp f no/; echo $?; mkdir no/d; echo $?; mkdir -p f/d',
    'echo echo ran >s; ./s; echo $?; bash s; chmod u+x s; ./s',
  ],
};
