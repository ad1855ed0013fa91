/** Generates POSIX regular expressions, valid or not, and the commands of `grep` and `sed` that use them. */
import { type Generator, quoted, type Random } from '../random.ts';
import { character, fed, lines } from './input.ts';

const CLASSES = 'alnum alpha blank cntrl digit graph lower print punct space upper xdigit'.split(
  ' ',
);
const MEMBERS = [...'abcA1_. ]^\\/*[é-', 'a-c', 'A-Z', '0-9', 'a-z0-9', '\\t', '\\n'];
const ODD_MEMBERS = ['c-a', 'A-z', ' -~', 'a-é', '[:word:]', ':space:', '[.a.]', '[=a=]', '[:'];
const ESCAPES = [...'wWsSbB<>`\'.*[]\\/^$tdn-"12', 'x61', 'x2e'].map((it) => `\\${it}`);
const ODD = [...'(){}[]|*+?^$\\', '\\(', '\\)', '\\{', '\\}', '\\|', '\\+', '\\?', '{"'];
const BOUNDS = ['2', '0', '1,', '0,1', '1,2', ',2', '2,3'];
const ODD_BOUNDS = ['', ',', '2,1', 'a', '1,2,3', '99999', '99999999999999999999'];

export function pattern(random: Random, isExtended: boolean, depth: number = 0): string {
  const operator = (text: string): string => (isExtended ? text : `\\${text}`);
  const mostly = (common: readonly string[], odd: readonly string[]): string =>
    random.pick(random.below(12) === 0 ? odd : common);
  const member = (): string =>
    random.below(4) === 0 ? `[:${random.pick(CLASSES)}:]` : mostly(MEMBERS, ODD_MEMBERS);
  const atom = (): string =>
    random.oneOf(
      () => character(random),
      () => random.pick(['a', 'b']),
      () => random.pick(['a', 'b', '.', '.']),
      () => mostly(['a', '.', ' ', ...ESCAPES.slice(0, 8)], ODD),
      () => random.pick(random.below(2) ? ESCAPES : ['a', 'b']),
      () => `[${random.pick(['', '', '^'])}${random.repeat(1, 3, member)}]`,
      () =>
        depth > 1 ? 'a' : operator('(') + pattern(random, isExtended, depth + 1) + operator(')'),
    );
  const repeat = (): string =>
    random.oneOf(
      () => '*',
      () => random.pick(['*', operator('+'), operator('?')]),
      () => operator('+'),
      () => operator('{') + mostly(BOUNDS, ODD_BOUNDS) + operator('}'),
    );
  const piece = (): string =>
    atom() + (random.below(3) ? '' : random.repeat(1, random.below(15) ? 1 : 2, repeat));
  const branch = (): string =>
    (random.below(8) ? '' : '^') +
    random.repeat(random.below(15) ? 1 : 0, 3, piece) +
    (random.below(8) ? '' : '$');
  return random.repeat(1, random.below(3) ? 1 : 3, branch, operator('|'));
}

export const GREP: Generator = {
  generate(random) {
    const name = random.pick(['grep', 'grep', 'grep', 'grep -E', 'grep -E', 'egrep', 'grep -F']);
    const source = (): string =>
      quoted(
        name === 'grep -F'
          ? random.repeat(0, 2, () => character(random))
          : pattern(random, name !== 'grep'),
      );
    const flags = random.repeat(
      0,
      2,
      () => ` -${random.repeat(1, 2, () => random.pick([...'ccioooqvwwxi']))}`,
    );
    const patterns = random.oneOf(
      source,
      source,
      () => `-- ${source()}`,
      () => `${source()} ${random.pick(['-i', '-F', '-E'])}`,
      () => `${source()}'\n'${source()}`,
      () => random.repeat(1, 3, () => `-e ${source()}`, ' '),
    );
    return fed(random, `${name}${flags} ${patterns}`);
  },
  examples: [
    String.raw`printf 'a\n-b\nc\n' | grep -e a -e -b`,
    `echo orders.payments.settlement.completed.europe.v1: | grep -E '^([a-z0-9]+[.-]?)+$'`,
    String.raw`printf 'a b\nab\n' | grep -E '(\b.)+'; echo 'a b' | grep -oE '(\b.)+'`,
    `echo abcd | grep -oE 'a|ab|abc'`,
    `echo '{"state":"RUNNING"}' | grep -E '{"state":"(RUNNING|PAUSED)"}'`,
    String.raw`printf 'aa\nab\n' | grep '\(.\)\1'; echo ab | grep -oE '(x?)b\1+'`,
    `echo a | grep 'a\\('; echo $?; grep a missing`,
    `for r in '[[=a=]-z]' '[a-[=z=]]' '[[=a=]-[.a.]]' '[[=a=]-]' '[[.a.]-[.z.]]' '[=-a]' '[Z-[]=]'; do
      echo a | grep -e "$r"; echo $?; echo a | grep -iE "$r"; echo $?; echo a | sed "s/$r/x/"; echo $?; done`,
  ],
};

function sedCommand(random: Random, isExtended: boolean): string {
  const address = (): string =>
    random.oneOf(
      () => random.pick(['1', '2', '3', '4', '$', '$']),
      () => random.pick(['1', '2', '3', '0', '99999999999999999999']),
      () => `/${random.pick(['a', 'b', '^$'])}/`,
      () => `/${pattern(random, isExtended)}/`,
    );
  const lineRange = (): string =>
    random.repeat(1, 2, address, ',') + random.pick(['', '', '', ' ', '!', ' ! ']);
  const substitution = (): string => {
    const mark = random.pick([...'//////|#,@&:.']);
    const parts = [
      'x',
      '<&>',
      '&',
      '\\&',
      '\\n',
      '\\t',
      '\\\\',
      '$',
      '$&',
      'é',
      `\\${mark}`,
      '\\"',
    ];
    const oddParts = ['\\0', '\\2', '\\U', '\\e', '\\x26', '\\x41', '/', '\\\n', ';'];
    const group = (body: string): string => (isExtended ? `(${body})` : `\\(${body}\\)`);
    const groups = random.repeat(
      0,
      3,
      () => `${group(pattern(random, isExtended, 1))}${random.pick(['', '', '', '*'])}`,
    );
    const replacement = groups
      ? `<\\1${random.pick(['', '=\\2', '=\\2', '=\\2=\\3'])}>`
      : random.repeat(0, 3, () => random.pick(random.below(8) ? parts : oddParts));
    const flags = random.pick([
      '',
      '',
      '',
      'g',
      'g',
      'g',
      'g',
      'p',
      'gp',
      '2',
      '2g',
      'I',
      'gi',
      'gg',
    ]);
    return ['s', groups || pattern(random, isExtended), replacement, flags].join(mark);
  };
  return random.oneOf(
    substitution,
    substitution,
    () => lineRange() + substitution(),
    () => (random.below(6) ? lineRange() : '') + random.pick([...'ddppq']),
  );
}

export const SED: Generator = {
  generate(random) {
    const flags = random.pick(['', '', '', '-n', '-E', '-E', '-r', '-nE']);
    const command = (): string => sedCommand(random, /[Er]/.test(flags));
    const script = random.oneOf(
      () => quoted(command()),
      () => quoted(command()),
      () => quoted(random.repeat(0, 3, command, random.pick([';', ' ; ', '\n']))),
      () => random.repeat(1, 2, () => `-e ${quoted(command())}`, ' '),
    );
    if (random.below(8) > 0) return fed(random, `sed ${flags} ${script}`);
    const inPlace = random.pick(['-i', '-i', '-i.bak', '-ie', '-ni']);
    return `printf %s ${quoted(lines(random))} > f; sed ${flags} ${inPlace} ${script} f`;
  },
  examples: [
    `echo 'name=\${TOPIC}' | sed 's/\${TOPIC}/orders/g'`,
    `echo '["a","b"]' | sed 's/[]["]//g'`,
    String.raw`echo t | sed 's/\(.*\)/\1-value/g'`,
    String.raw`printf 'a=1\nb=2\nc=3' | sed -n -e 's/^b=//p' -e '$p' -e 1p`,
    `seq 9 | sed -n '2,4p;/6/,/7/p'; seq 9 | sed '2d;2,3p;5q'`,
    String.raw`printf '\033[1mbold\n' | sed 's/\x1b\[[0-9;]*m//g'`,
    String.raw`sed 's/[:digit:]/\1/'; echo $?; sed 's/[:digit:]//'; echo $?; sed '/[:digit:]\(/d'`,
    `echo a > f; sed -i 's/a/http://b/' f`,
    String.raw`echo 'a-b d' | sed 's/a\x2eb/\d065\o102/ # comment
      s/\d/x/ g'; echo é | sed 's/[0-9]*/-/g'; seq 2 | sed '99999999999999999999d;\,1,Id'`,
    String.raw`for s in 0p 1,p k 'p x' s/a/b/0 's/\(/\U/' 's//a/I' 's/[a-é]//'; do sed "$s"; echo $?; done`,
  ],
};

/** Short patterns and texts over a few characters, so that GNU's quirks with assertions and `-w` decide the result. */
export const ASSERTIONS: Generator = {
  generate(random) {
    const atom = (): string =>
      random.pick(String.raw`a a b . - \w [a-b] a* .? \b \b \B \< \> ^ $ \' \b* ^? {1}`.split(' '));
    const branch = (): string => random.repeat(random.below(12) ? 1 : 0, 3, atom);
    const repeat = random.pick(['', '+', '+', '*', '{2}', '{1,2}', '{0,2}']);
    const extended = `${random.repeat(0, 1, atom)}(${random.repeat(1, 2, branch, '|')})${repeat}${random.repeat(0, 1, atom)}`;
    const [flag, source] = random.below(3)
      ? ['-E', extended]
      : ['', extended.replace(/[(){}|+?]/g, '\\$&')];
    const line = (): string => random.repeat(0, 6, () => random.pick([...'aaaabb  --*é€']));
    const command = random.oneOf(
      () => `grep ${flag} ${random.pick(['', '-o', '-x'])} -- ${quoted(source)}`,
      () => `grep ${flag} ${random.pick(['-w', '-wo'])} -- ${quoted(source)}`,
      () => `sed ${flag} ${quoted(random.pick([`s/${source}/<&=\\1>/g`, `/${source}/d`]))}`,
    );
    return `echo ${quoted(random.repeat(1, 4, line, '\n'))} | ${random.pick(['', '', 'LC_ALL=C '])}${command}`;
  },
  examples: [
    String.raw`echo abc | sed -E 's/(\b.)+//'; echo ' aa' | grep -E '(\<a)+'; echo aa | grep -oE '(^a|a)+'`,
    String.raw`printf 'aa\na*\n' >f; grep 'a\B*' f; LANG=C grep 'a\B*' f; grep -c '\B\{,2\}$' f`,
    `echo .a | grep -w -e '^.' -e '^'; echo a€b | grep -w 'x*'; echo a€b | grep -w '[0-9]*'`,
    String.raw`echo 'a a-bc' | grep -ow 'a\|a-b'; echo a | grep -owx a; echo a | grep -Fowx a`,
    `for r in '(a*){1,2}' '(a*){0,2}' '(a)$|(a)' '(b*|a)*(a*)'; do echo aa | sed -E "s/$r/<\\1>/"; done`,
    `echo '{"a' | grep -oE '{"a'; echo 'a{1,2,3}' | grep -E 'a{1,2,3}'`,
  ],
};

export const BASH_MATCH: Generator = {
  generate: (random) =>
    `re=${quoted(pattern(random, true))}; [[ ${quoted(lines(random).split('\n')[0]!)} =~ $re ]]; echo "$? \${#BASH_REMATCH[@]}"; printf '<%s>' "\${BASH_REMATCH[@]}"`,
  examples: [
    `[[ orders.payments.settlement.completed.europe.v1: =~ ^([a-z0-9]+[.-]?)+$ ]]`,
    `[[ 'a<b>.' =~ "<b>." ]] && [[ abc =~ (a|ab)(c|bcd)? ]] && echo "\${BASH_REMATCH[@]}"`,
  ],
};
