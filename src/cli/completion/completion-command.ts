/** Defines `odradek completion`, and the hidden command that its scripts call. */
import { Argument, type Command } from 'commander';

export function addCompletion(program: Command): void {
  program
    .command('completion')
    .description('Print a script that completes commands, options and names in a shell.')
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish', 'powershell']))
    .addHelpText(
      'after',
      [
        '\nAdd the line for your shell to its startup file:\n',
        '  bash        eval "$(odradek completion bash)"',
        '  zsh         eval "$(odradek completion zsh)"',
        '  fish        odradek completion fish | source',
        '  PowerShell  odradek completion powershell | Out-String | Invoke-Expression',
      ].join('\n'),
    )
    .action(async (shell: string) => {
      const { SCRIPTS } = await import('./scripts.ts');
      process.stdout.write(SCRIPTS[shell]!);
    });
  program.command('__complete', { hidden: true }).action(async () => {
    const { complete } = await import('./complete.ts');
    const candidates = await complete(program, process.env['ODRADEK_COMPLETION_LINE'] ?? '');
    process.stdout.write(candidates.map((candidate) => `${candidate}\n`).join(''));
  });
}
