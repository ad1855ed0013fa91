/**
 * Interprets the start scripts and `exec` commands of a replaced container. `interpreter` runs them,
 * and no text reaches a shell of the host. Syntax or a program that is not imitated ends the whole script, so that no step
 * is skipped silently. This file finds a command's program.
 */

import { basename, resolve } from 'node:path/posix';
import type { Programs } from '../../interpreter/language/commands.ts';
import { interpreterOf, runShell } from '../../interpreter/language/run-shell.ts';
import { pace } from '../../interpreter/limits.ts';
import { reportingErrors, unsupported } from '../../interpreter/process.ts';
import { FILTERS } from '../../interpreter/text/filters.ts';
import { UTILITIES } from '../../interpreter/utilities.ts';
import { WRAPPERS } from '../../interpreter/wrappers.ts';
import { findApacheScript } from './apache-image.ts';
import { FILE_UTILITIES } from './file-utilities.ts';
import { mayReplaceImageProgram } from './image-files.ts';
import { findImageProgram } from './image-programs.ts';
import { IMAGE_SCRIPTS } from './image-scripts.ts';
import { NETWORK_PROGRAMS } from './network.ts';
import type { Process, Program } from './process.ts';
import { readTextFile } from './text-file.ts';

const EXIT_CODE_NOT_EXECUTABLE = 126;
const SHELL = /^(?:ba|d?a)?sh$/;
const PROGRAMS: ReadonlyMap<string, Program> = new Map<string, Program>([
  ...UTILITIES,
  ...FILE_UTILITIES,
  ...FILTERS,
  ...NETWORK_PROGRAMS,
]);
/** The interpreter derives each process from the one that it was given, so all of them have the container's fields. */
const CONTAINER: Programs = {
  run: (words, process) => runProgram(words, process as Process),
  has: (name, process) => SHELL.test(name) || findProgram(name, process as Process) !== undefined,
  findScript: (name, process) => findScript(name, process as Process),
};

/** Runs a program of the container, and returns its exit code. */
export async function runProgram(words: readonly string[], process: Process): Promise<number> {
  const [name = '', ...args] = words;
  await pace(process.signal);
  if (SHELL.test(basename(name))) return runShell(name, args, process, CONTAINER);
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
      return runShell(shell, [...flags, path, ...args], process, CONTAINER);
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
  if (wrapper !== undefined) return (args, inner) => wrapper(args, inner, CONTAINER.run);
  return PROGRAMS.get(basename(name)) ?? findImageProgram(name, process);
}

function findScript(name: string, process: Process): string | null {
  const path = resolve(process.directory, name);
  if (process.machine.files.has(path)) return readTextFile(path, process).replaceAll('\r\n', '\n');
  return IMAGE_SCRIPTS.get(path) ?? findApacheScript(path, process);
}
