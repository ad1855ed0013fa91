/**
 * Finds the paths that a service's scripts read and write, without running them. The result is an estimate: it decides only
 * which files beside Kafka's data a service gets, and never whether a service can reach that data.
 */
import { posix } from 'node:path';
import { matchesGlob } from '../../base/text/patterns/glob.ts';
import type { ComposeService } from '../compose/file/service.ts';
import { type ScriptCommand, scriptCommands } from '../compose/script-commands.ts';

/** Each path is absolute, and may be a pattern with `*`, `?` or `{a,b}`. */
export type ScriptPaths = {
  /** The trees that get another owner or mode, as by `chown -R`. */
  readonly changedTrees: string[];
  /** The single paths that get another owner, mode, time or text. */
  readonly changed: string[];
  /** The files that are written from their beginning, as by `cp` or `>`. */
  readonly written: string[];
  /** The trees that are deleted or moved. */
  readonly removed: string[];
  /** The arguments of `mkdir`. */
  readonly created: string[];
  /** The arguments of `test`, on which a write may depend. */
  readonly tested: string[];
  /** Every other word, except the arguments of commands that only report on a path. */
  readonly read: string[];
  /** Whether every command only prepares files, as `mkdir` and `chown` do, or reports on them. */
  onlyPrepares: boolean;
};

/** These commands only report on a path, or change the state of the shell. */
const REPORTS =
  /^(?:ls|echo|printf|stat|du|df|id|whoami|date|pwd|sleep|sync|umask|set|true|:|exit|cd|export|)$/;
const RECURSIVE = /^-(?:[a-z]*R|-recursive)/;
const PATH_MAX = 4096;

export function scriptPaths(service: ComposeService): ScriptPaths {
  const paths: ScriptPaths = {
    changedTrees: [],
    changed: [],
    written: [],
    removed: [],
    created: [],
    tested: [],
    read: [],
    onlyPrepares: true,
  };
  for (const command of scriptCommands(service)) addPaths(command, paths);
  return paths;
}

function addPaths(command: ScriptCommand, paths: ScriptPaths): void {
  const { changedTrees, changed, written, removed, created, tested, read } = paths;
  const add = (list: string[], words: readonly string[]): void => {
    for (const it of words)
      if (it !== '' && it.length < PATH_MAX) list.push(posix.resolve(command.directory, it));
  };
  for (const { operator, target } of command.redirects)
    add(operator.startsWith('<') ? read : operator.endsWith('>>') ? changed : written, [target]);
  const [program = '', ...args] = command.words;
  const name = posix.basename(program);
  const operands = args.filter((it) => !it.startsWith('-'));
  const has = (pattern: RegExp): boolean => args.some((it) => pattern.test(it));
  if (/^ch(?:own|mod|grp)$/.test(name)) add(has(RECURSIVE) ? changedTrees : changed, operands);
  else if (name === 'touch' || name === 'tee') add(changed, operands);
  else if (name === 'sed' && has(/^-i/)) add(changed, operands);
  else if (name === 'mkdir' || (name === 'install' && has(/^-\w*d/))) add(created, operands);
  else if (name === 'rm' || name === 'rmdir') add(removed, operands);
  else if (name === 'test' || name === '[') add(tested, operands);
  else if (name === 'cp' && has(/^-(?:[a-z]*n|-no-clobber)/)) add(read, operands);
  else if (name === 'cp' || name === 'mv') {
    const [sources, target = ''] = [operands.slice(0, -1), operands.at(-1)];
    add(read, sources);
    if (name === 'mv') add(removed, sources);
    add(written, [target, ...sources.map((it) => posix.join(target, posix.basename(it)))]);
  } else if (name === 'find' && has(/^(?:-delete|rm)$/)) add(removed, args.slice(0, 1));
  else if (name === 'find' && has(/^ch(?:own|mod|grp)$/)) add(changedTrees, args.slice(0, 1));
  else if (!REPORTS.test(name)) {
    // A here-document that a shell reads is judged by its own commands.
    const texts = [...command.words, command.isFollowed ? '' : command.input];
    const mentioned = texts.flatMap((it) => [it, ...it.split(/[\s"']+/)]);
    add(
      read,
      mentioned.map((it) => it.replace(/^(?:[\w.-]+=|@)+/, '')),
    );
    if (!command.isFollowed) paths.onlyPrepares = false;
  }
}

/** Returns where the paths that match `pattern` lie in relation to `path`, or null if they are unrelated. */
export function relationOf(pattern: string, path: string): 'above' | 'same' | 'below' | null {
  const [patterns, names] = [segmentsOf(pattern), segmentsOf(path)];
  if (!patterns.every((it, at) => at >= names.length || matchesGlob(it, names[at]!))) return null;
  if (patterns.length === names.length) return 'same';
  return patterns.length < names.length ? 'above' : 'below';
}

export function isPattern(path: string): boolean {
  return /[*?{]/.test(path);
}

function segmentsOf(path: string): string[] {
  return path.split('/').filter((it) => it !== '');
}
