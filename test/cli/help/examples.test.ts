/** The text of `--help`. examples-process.test.ts runs the examples; this file only parses them. */
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { EXAMPLES } from '../../../src/cli/help/examples.ts';
import { newProgram } from '../../../src/cli/program.ts';

/** Returns each command that `--help` lists, by its words. */
function commandsBelow(parent: Command, path = ''): [string, Command][] {
  const visible = parent.createHelp().visibleCommands(parent);
  const children = parent.commands.filter((it) => visible.includes(it));
  return [
    [path, parent],
    ...children.flatMap((it) => commandsBelow(it, `${path} ${it.name()}`.trim())),
  ];
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  return text;
}

it('lists the commands by task, with the first steps at the top', () => {
  const help = helpOf(newProgram());
  expect(help).toMatch(/\nRun a broker:\n {2}start .*\nWrite and read records:\n {2}produce /s);
  expect(help).toMatch(/\nWork with data directories:\n {2}format /);
  expect(help).not.toContain('Commands:');
});

it('shows examples and no empty default in the help of every command', () => {
  for (const [path, command] of commandsBelow(newProgram())) {
    const help = helpOf(command);
    expect(help, path).toContain(`\nExamples:\n  odradek ${path}`);
    expect(help, path).not.toMatch(/default:\s+\[\]/);
  }
});

it('the help of odradek run begins with what most runs need, and names no port 0 as a default', () => {
  const help = helpOf(newProgram().commands.find((it) => it.name() === 'run')!);
  const options = [...help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, name]) => name);
  const named = ['--port', '--compose', '--topic', '--check'];
  expect(options.filter((it) => named.includes(it!))).toEqual(named);
  expect(help).not.toMatch(/preset:|default(?:\s+port)?:\s+0\)/);
  expect(help).toContain('go test -count=1');
});

it('has only examples that parse, and that run the command whose help shows them', async () => {
  for (const [path, examples] of Object.entries(EXAMPLES)) {
    for (const example of examples) {
      const program = newProgram();
      let ran: string | null = null;
      for (const [name, command] of commandsBelow(program).slice(1)) {
        command.action(() => {
          ran = name;
        });
      }
      const words = example.replace(/ [<>] .*/, '').match(/'[^']*'|"[^"]*"|\S+/g)!;
      await program.parseAsync(words.slice(1), { from: 'user' });
      expect(ran, example).toBe(path || words[1]);
    }
  }
});
