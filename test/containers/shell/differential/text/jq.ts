/** Generates JSON, valid or not, and the commands of `jq` that read it. */
import { type Generator, quoted, type Random } from '../random.ts';
import { fed, lines } from './input.ts';

const KEYS = ['"a"', '"a"', '"b"', '"b"', '"1"', '"0"', '"a b"', '"length"', '"__proto__"'];
const SCALARS = ['null', 'true', 'false', '0', '1', '2', '"a"', '""', '"x y"'];
const ODD_SCALARS =
  String.raw`-1 -0 1.0 1.50 1e3 1E-7 0.00001 0.0001 123456789012345.678 1e15 9007199254740991 9007199254740993 1e999 1e-999
  01 1. .5 +1 nan "é😀" "\u00e9\ud83d\ude00" "\u0000\u001f\u007f\u2028" "\"\\\/\b\f\n\r\t" "\ud83d" "\x" "\(1)" tru 'a'`.split(
    /\s+/,
  );
const STEPS = [
  '.a',
  '.a',
  '.b',
  '.length',
  '."a b"',
  '."1"',
  '["a"]',
  '[]',
  '[]',
  '[0]',
  '[1]',
  '[-1]',
  '[4294967296]',
];

function scalar(random: Random): string {
  return random.pick(random.below(6) ? SCALARS : ODD_SCALARS);
}

function json(random: Random, depth: number = 0): string {
  const comma = random.pick([',', ', ', ',\r\n\t']);
  const inner = (): string => json(random, depth + 1);
  if (random.below(5) < 1 + 1.5 * depth) return scalar(random);
  return random.below(3)
    ? `{${random.repeat(0, 4, () => `${random.pick(KEYS)}: ${inner()}`, comma)}}`
    : `[${random.repeat(0, 3, inner, comma)}]`;
}

function documents(random: Random): string {
  const text = random.repeat(1, 3, () => json(random), random.pick(['\n', '\n', '\r\n', ' ', '']));
  if (random.below(8) > 0) return text + random.pick(['\n', '']);
  const at = random.below(text.length + 1);
  const [before, after] = [text.slice(0, at), text.slice(at + random.below(2))];
  return Buffer.from(`0 ${before}${random.pick([...',:]}["\t\n', ''])}${after}`).toString();
}

function filter(random: Random, depth: number = 0): string {
  const inner = (): string => filter(random, depth + 1);
  const steps = (): string => random.repeat(1, random.below(3) ? 1 : 3, () => random.pick(STEPS));
  const path = (): string => steps().replace(/^\.?/, '.');
  const field = (): string => `${random.pick([...KEYS, 'schema', 'if'])}: ${inner()}`;
  if (random.below(4) < 1 + depth)
    return random.oneOf(
      path,
      path,
      () => '.',
      () => scalar(random),
      () =>
        random.pick(['tojson', '@json', 'tostring', 'length', 'not', 'empty', '$v', '$v', '..']),
    );
  return random.oneOf(
    () => `${inner()} | ${inner()}`,
    () => `${inner()} // ${inner()}`,
    () => `${inner()}${random.pick([', ', ' == ', '!=', ' and ', ' or '])}${inner()}`,
    () => `${random.pick(['select', '', ''])}(${inner()})${random.below(3) ? '' : steps()}`,
    () => `[${random.repeat(0, 2, inner, ', ')}]`,
    () => `{${random.repeat(0, 3, field, ', ')}${random.below(9) ? '' : ','}}`,
  );
}

export const JQ: Generator = {
  generate(random) {
    const flags = ['-c', '-c', '-r', '-r', '-e', '-e', '-M', '-n', '-R', '-Rs', '-rc', '-s'];
    const longFlags = [
      '--compact-output',
      '--raw-output',
      '--exit-status',
      '--null-input',
      '--raw-input --slurp',
    ];
    const options = random.repeat(
      0,
      2,
      () => random.pick(random.below(6) ? flags : longFlags),
      ' ',
    );
    const variable = random.oneOf(
      () => `--arg v ${quoted(lines(random))}`,
      () => `--argjson v ${quoted(json(random, 1))}`,
      () => `--rawfile v ${random.below(9) ? 'raw' : 'missing'}`,
    );
    const program = random.below(30) ? filter(random) : '';
    const isRaw = /-R|raw-input/.test(options);
    const command = `jq ${options} ${program.includes('$v') ? variable : ''} ${quoted(program)}`;
    const script = `echo é > raw; ${fed(random, command, isRaw ? lines(random) : documents(random))}`;
    // The versions of jq disagree about `-e` without input. `text-tools.test.ts` covers that case.
    const isEmpty = /%s '' |\/dev\/null/.test(script);
    return isEmpty ? script.replace(/ (?:-e|--exit-status)(?= )/g, '') : script;
  },
  examples: [
    `jq -Rs '{schema: .}' missing; echo $?; jq -Rs .a missing`,
    String.raw`printf '{"id": 1}\n{"id": 2}\n' > rows.jsonl; jq -c . rows.jsonl | while read -r row; do echo "row $row"; done`,
    `echo '{"state": "FAILED"}' | jq -e '.state == "RUNNING"'`,
    `echo '{"a": null}' | jq -r '.a // "none", .b // empty'`,
    `echo '{"b": 1, "2": 2, "1": 3}' | jq '{schema: tojson}'`,
    `printf '' | jq .`,
  ],
};
