/**
 * Interprets the start scripts and `exec` commands of a replaced container. `unbash` parses them, `language` runs them,
 * and no text reaches a shell of the host. Syntax or a program that is not imitated ends the whole script, so that no step
 * is skipped silently. This file finds a command's program, and starts shells.
 */
import { basename, resolve } from 'node:path/posix';
import { storedText } from '../../base/text/decode-text.ts';
import { findApacheScript } from './apache-image.ts';
import { FILE_UTILITIES } from './file-utilities.ts';
import { mayReplaceImageProgram } from './image-files.ts';
import { findImageProgram, IMAGE_SCRIPTS } from './image-programs.ts';
import { takeOptions } from './language/builtins.ts';
import { isCommand, type Programs, runCommand } from './language/commands.ts';
import { parseScript, runScript, runToExit } from './language/control-flow.ts';
import { type Context, newShell } from './language/shell-state.ts';
import { initializeVariables } from './language/variables.ts';
import { pace } from './limits.ts';
import { NETWORK_PROGRAMS } from './network.ts';
import { type Process, type Program, readFile, reportingErrors, unsupported } from './process.ts';
import { FILTERS } from './text/filters.ts';
import { UTILITIES } from './utilities.ts';
import { WRAPPERS } from './wrappers.ts';

const EXIT_CODE_NOT_EXECUTABLE = 126;
const SHELL = /^(?:ba|d?a)?sh$/;
const PROGRAMS: ReadonlyMap<string, Program> = new Map([
  ...UTILITIES,
  ...FILE_UTILITIES,
  ...FILTERS,
  ...NETWORK_PROGRAMS,
]);
const CONTAINER: Programs = {
  run: runProgram,
  has: (name, process) => SHELL.test(name) || findProgram(name, process) !== undefined,
  findScript,
};
const COMMANDS: Context['commands'] = {
  run: (node, context) => runCommand(node, context, CONTAINER),
  has: (name, context) => isCommand(name, context, CONTAINER),
  findScript,
};

/** Runs a program of the container, and returns its exit code. */
export async function runProgram(words: readonly string[], process: Process): Promise<number> {
  const [name = '', ...args] = words;
  await pace(process.signal);
  if (SHELL.test(basename(name))) return runShell(name, args, process);
  if (basename(name) === 'tail' && /^-[fF] \/dev\/null$/.test(args.join(' '))) {
    process.startup?.onStep({ kind: 'command', words });
    return runProgram(['sleep', 'infinity'], process);
  }
  return (process.supervisor ?? execute)(words, process, execute);
}

function execute(words: readonly string[], process: Process): Promise<number> {
  const [name = '', ...args] = words;
  return reportingErrors(process, async () => {
    const path = name.includes('/') ? name : `/usr/local/bin/${name}`;
    const script = findScript(path, process);
    if (script !== null) {
      if (!isExecutable(path, process)) {
        process.err(`${name}: Permission denied\n`);
        return EXIT_CODE_NOT_EXECUTABLE;
      }
      const [shell, ...flags] = interpreterOf(script);
      return runShell(shell, [...flags, path, ...args], process);
    }
    const program = findProgram(name, process);
    if (program === undefined) throw unsupported(name);
    process.startup?.onStep({ kind: 'command', words });
    return program(args, process);
  });
}

function isExecutable(name: string, { machine, directory }: Process): boolean {
  const path = resolve(directory, name);
  if (!machine.files.has(path)) return true;
  const mode = machine.files.modeOf(path);
  if (mode !== 'new') return mode === 'executable';
  return !machine.files.isOnHost(path) && (IMAGE_SCRIPTS.has(path) || mayReplaceImageProgram(path));
}

function findProgram(name: string, process: Process): Program | undefined {
  const wrapper = WRAPPERS.get(basename(name));
  if (wrapper !== undefined) return (args, inner) => wrapper(args, inner, runProgram);
  return PROGRAMS.get(basename(name)) ?? findImageProgram(name, process);
}

function findScript(name: string, process: Process): string | null {
  const path = resolve(process.directory, name);
  if (process.machine.files.has(path)) return storedText(readFile(path, process));
  return IMAGE_SCRIPTS.get(path) ?? findApacheScript(path, process);
}

/** Returns the shell and the options of a script's `#!` line, and refuses an interpreter that is not a shell. */
function interpreterOf(script: string): [string, ...string[]] {
  const [line] = /^#!.{0,255}/.exec(script) ?? ['bash'];
  const [, shell, flags] = /\b((?:ba|d?a)?sh)(?:\s+(-\w*))?\s*$/.exec(line) ?? [];
  if (shell === undefined) throw unsupported(line);
  return flags === undefined ? [shell] : [shell, flags];
}

async function runShell(
  program: string,
  words: readonly string[],
  process: Process,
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
      : findScript(first, process);
  if (text === null) return runProgram(args, process);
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
        commands: COMMANDS,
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
