// Checks that every command, argument and option of the first release is still accepted with the same spelling.
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';

/** One command per line, with tab-separated fields: the command, its argument count, and its options. */
const lines = readFileSync(new URL('../../fixtures/cli/first-options.tsv', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n');

function findCommand(words: readonly string[]): Command {
  return words.reduce((parent, word) => {
    const found = parent.commands.find(
      (one) => one.name() === word || one.aliases().includes(word),
    );
    if (found === undefined) throw new Error(`there is no ${words.join(' ')}`);
    return found;
  }, newProgram());
}

/** The fixture writes `--key <key>` as `-k --key 1`. The digit says whether the option requires a value. */
for (const line of lines) {
  const [words = '', takes = '', ...options] = line.split('\t');
  it(`odradek ${words} accepts its released arguments and options`, () => {
    const command = findCommand(words.split(' ').filter((word) => word !== ''));
    const { registeredArguments } = command;
    const required = registeredArguments.filter((one) => one.required).length;
    const takesMany = registeredArguments.some((one) => one.variadic);
    const [fewest = 0, most = 0] = takes.split('-').map(Number);
    expect(required).toBeLessThanOrEqual(fewest);
    expect(takesMany ? Infinity : registeredArguments.length).toBeGreaterThanOrEqual(most);
    const known = command.options.map((one) => {
      return `${one.short ?? ''} ${one.long} ${one.required ? 1 : 0}`.trim();
    });
    expect(known).toEqual(expect.arrayContaining(options));
  });
}
