/** What the differential test cannot show about the text tools: interruption, limits, and where the versions of jq differ. */
import { expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import type { Process } from '../../../src/containers/shell/process.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { RefusalError } from '../../../src/interpreter/errors.ts';
import { inputOf } from '../../../src/interpreter/process.ts';
import { FILTERS } from '../../../src/interpreter/text/filters.ts';
import { interpret } from './differential/outcome.ts';

const INTERPRETER = { runProgram, realSystemOf, MemoryFiles, RefusalError };
const MANY_LINES = Buffer.alloc(2 ** 25, '1\n');
const LONG_LINE = Buffer.alloc(2 ** 20, 'a');

it.each([
  ['grep', ['-c', '1'], MANY_LINES],
  ['grep', ['-E', '(a|aa){1,200}b'], LONG_LINE.subarray(0, 2 ** 18)],
  ['sed', ['-E', 's/a{1000}b//'], LONG_LINE],
  ['sed', ['p'], MANY_LINES],
  ['awk', ['{print $1}'], MANY_LINES],
  ['cut', ['-f1'], MANY_LINES],
  ['tr', ['-d', '1'], MANY_LINES],
  ['sort', [], MANY_LINES],
  ['tail', [], MANY_LINES],
  ['wc', ['-l'], MANY_LINES],
  ['jq', ['empty'], MANY_LINES],
  ['jq', ['-n', `${'(1, 1) | '.repeat(40)}empty`], ''],
])('a signal interrupts %s %j', async (name, args, input) => {
  const stop = new AbortController();
  const reason = new Error('Ctrl-C');
  setImmediate(() => stop.abort(reason));
  const process = { signal: stop.signal, environment: new Map(), input: inputOf(input), out() {} };
  await expect(FILTERS.get(name)!(args, process as unknown as Process)).rejects.toBe(reason);
});

it.each([
  [
    String.raw`echo ${'a'.repeat(99)} | grep '\(a*\)\(a*\)\(a*\)\(a*\)\(a*\)\(a*\)\1b'`,
    'too much time',
  ],
  [`echo a | grep -E '((a{999}){999}){999}'`, 'too much time or memory'],
  [
    `echo a | sed '${'s/.*/&&&&&&&&&&&&&&&&/;'.repeat(3)}s/.*/${'&'.repeat(5000)}/'`,
    'too long a line',
  ],
  ['echo 9007199254740993 | jq .', 'above 2^53'],
  [`echo € | sed 's/a*/-/g'`, 'between the bytes of a character'],
  [String.raw`echo aaa | grep -E '(^a)+\1'`, 'a back-reference and a repeated anchor'],
  [String.raw`echo a€ | sed -E "s/(\\'\\w){0,2}./\\1/"`, 'a repeated anchor on text outside ASCII'],
  [String.raw`echo a | sed 's/a/\U&/'`, String.raw`sed s/a/\U&/`],
])('the interpreter refuses the costly or inexact script %#', async (script, reason) => {
  expect(await interpret(script, INTERPRETER)).toEqual({
    refusal: expect.stringContaining(reason),
  });
});

// These are the results of jq 1.8. jq 1.6 exits with 0 for the first script, and cannot parse the second.
it.each([
  [`printf '' | jq -e .state`, 4, ''],
  [`echo '{"a": [7]}' | jq '.a.[0]'`, 0, '7\n'],
])('%s gives the result of a current jq', async (script, status, stdout) => {
  expect(await interpret(script, INTERPRETER)).toMatchObject({ status, stdout });
});
