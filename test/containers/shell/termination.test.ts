// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.
/** What the differential test cannot show: which loops count as endless, and that every script can be interrupted. */
import { expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import type { Machine } from '../../../src/containers/shell/machine.ts';
import type { Process } from '../../../src/containers/shell/process.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { inputOf } from '../../../src/interpreter/process.ts';

function run(script: string, more: Partial<Process>): Promise<number> {
  const machine = { files: new MemoryFiles(), user: '', image: { name: '' } } as unknown as Machine;
  return runProgram(['bash', '-c', script], {
    ...{ input: inputOf(''), out: () => {}, err: () => {} },
    ...{ startup: null, directory: '/', environment: new Map(), depth: 0 },
    machine: { ...machine, system: realSystemOf(machine) },
    signal: new AbortController().signal,
    ...more,
  });
}

/** Returns whether a set-up that reaches the script's `client` would be complete. */
async function idlesAtClient(script: string): Promise<boolean> {
  const idles = await run(script, {
    supervisor: (words, process, execute) =>
      words[0] === 'client'
        ? Promise.reject(process.loop === 'endless' && process.isCutShort !== true)
        : Promise.resolve(execute(words, process)),
  }).catch((reason: unknown) => reason);
  expect(idles).toBeTypeOf('boolean');
  return idles as boolean;
}

it.each([
  'create() { client && exit 0; }; while true; do create; sleep 5; done',
  'finish() { exit; }; create() { client && finish; }; while :; do create; done',
  'create() { client && exit 0; }; step=create; while true; do $step; done',
  'create() { client && exit 0; }; while true; do for it in create; do "$it"; done; done',
  'while true; do client && eval "exit 0"; done',
  'echo "client && exit" >s; while true; do . ./s; done',
  'while true; do client && exec true; done',
  'while true; do client && "break"; done',
  'while true; do for it in a; do client && break 2; done; done',
  'while true; ! client; do :; done',
  'f() { while true; do client && return; done; }; f',
  'timeout 30 bash -c "while true; do client; done"',
  'while true; do client; done | head -1',
])('a set-up must finish the loop of %s', async (script) => {
  expect(await idlesAtClient(script)).toBe(false);
});

it.each([
  'while true; do client; echo exit; sleep 1; done',
  'die() { exit 1; }; while sleep 0; do client || die; done',
  'send() { client; return 0; }; while :; do send; done',
  'stop() { exit 0; }; trap stop TERM; tool=client; while true; do $tool; done',
  'while true; do for it in a b; do client && break; done; done',
  'until false; do client; done',
  'while [ 1 ]; do client; done',
  'for ((;;)); do client; done',
])('a set-up is complete when it reaches the loop of %s', async (script) => {
  expect(await idlesAtClient(script)).toBe(true);
});

it.each([
  'f() { if (($1)); then f $(($1 - 1)); f $(($1 - 1)); fi; }; f 30',
  'seq 99999 | xargs -n1 bash -c "seq 99999 | xargs -n1 true"',
  'for it in {1..500}; do while :; do :; done & done; wait',
])('a signal interrupts %s', async (script) => {
  const stop = new AbortController();
  const reason = new Error('Ctrl-C');
  setImmediate(() => setImmediate(() => stop.abort(reason)));
  await expect(run(script, { signal: stop.signal })).rejects.toBe(reason);
});

it('a pattern with many stars does not backtrack', async () => {
  const script = `x=${'a'.repeat(2000)}; p=${'*a'.repeat(30)}b; [[ $x != $p && \${x//$p}\${x%$p} == $x$x ]]`;
  expect(await run(script, {})).toBe(0);
});

it.each([
  ['a=1; for it in {1..60}; do declare v$it="$a+$a"; a=v$it; done; echo $((a))', 'too many steps'],
  ['echo {1..999}{1..999}', 'too large'],
  ['x="a "; for it in {1..20}; do x=$x$x; done; echo $x', 'too large'],
])('the interpreter refuses a step that it could not interrupt: %s', async (script, reason) => {
  await expect(run(script, {})).rejects.toThrow(reason);
});
