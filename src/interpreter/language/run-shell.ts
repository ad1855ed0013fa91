/** Starts a shell. `unbash` parses its script, and the files beside this one run it. */
import { basename } from 'node:path/posix';
import { type Process, unsupported } from '../process.ts';
import { takeOptions } from './builtins.ts';
import { isCommand, type Programs, runCommand } from './commands.ts';
import { parseScript, runScript, runToExit } from './control-flow.ts';
import { type Context, newShell } from './shell-state.ts';
import { initializeVariables } from './variables.ts';

/** Runs `bash` or `sh` with these arguments, and resolves to its exit code. */
export async function runShell(
  program: string,
  words: readonly string[],
  process: Process,
  programs: Programs,
): Promise<number> {
  // Under any other name, a shell follows POSIX and keeps `set -e` in a command substitution.
  const options = new Set(basename(program) === 'bash' ? [] : ['posix', 'inherit_errexit']);
  const args = takeOptions(words, options, ['c', 'l']);
  const [first] = args;
  if (first === undefined && options.has('c')) throw unsupported(`${program} -c`);
  const text = options.has('c')
    ? first!
    : first === undefined
      ? process.input().toString()
      : programs.findScript(first, process);
  if (text === null) return programs.run(args, process);
  return new Promise((succeed, fail) => {
    const [name = program, ...rest] = args.slice(options.has('c') ? 1 : 0);
    const shell = newShell([name, ...rest], process, fail);
    initializeVariables(shell, process);
    shell.runsString = options.has('c');
    shell.unwindsAtExit = shell.runsString;
    for (const option of options) shell.options.add(option);
    const context: Context = {
      ...process,
      ...{
        shell,
        commands: commandsOf(programs),
        isTested: false,
        ignoresErrexit: false,
        isForked: false,
        forkedCommand: undefined,
        loopCount: 0,
        canReturn: false,
        isInExitTrap: false,
      },
    };
    runToExit(context, () => runScript(parseScript(text), context)).then(succeed, fail);
  });
}

function commandsOf(programs: Programs): Context['commands'] {
  return {
    run: (node, context) => runCommand(node, context, programs),
    has: (name, context) => isCommand(name, context, programs),
    findScript: programs.findScript,
  };
}

/** Returns the shell and the options of a script's `#!` line, and refuses an interpreter that is not a shell. */
export function interpreterOf(script: string): [string, ...string[]] {
  const [line] = /^#!.{0,255}/.exec(script) ?? ['bash'];
  const [, shell, flags] = /\b((?:ba|d?a)?sh)(?:\s+(-\w*))?\s*$/.exec(line) ?? [];
  if (shell === undefined) throw unsupported(line);
  return flags === undefined ? [shell] : [shell, flags];
}
