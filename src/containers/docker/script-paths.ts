/**
 * Finds the paths that a service's scripts read and write, without running them. The result is an estimate: it decides only
 * which files beside Kafka's data a service gets, and never whether a service can reach that data.
 */
import { posix } from 'node:path';
import type { ComposeService } from '../compose/file/service.ts';
import { scriptText } from '../compose/script-text.ts';
import { isBelow } from './kafka-data.ts';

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

type Words = readonly string[];

/** The words in front of a command's name. Compose's own words are unquoted, as in `sh -c mkdir /a`. */
const PREFIX =
  /^(?:(?:\S*\/)?(?:ba|da|a)?sh|-.*|sudo|exec|env|busybox|export|if|then|else|elif|do|!|\{|\w+=.*)$/;
const REPORTS =
  /^(?:ls|echo|printf|stat|du|df|id|whoami|date|pwd|sleep|sync|umask|set|true|:|exit|fi|done|\})$/;
const REDIRECTION = /\d?(>>?|<)\s*([^\s<>]+)/g;
const QUOTED = /(-\w*c\s+)?(?:"[^"\n]*"|'[^'\n]*')/g;
const RECURSIVE = /^-(?:[a-z]*R|-recursive)/;

export function scriptPaths(service: ComposeService): ScriptPaths {
  const reader = new ScriptReader(service);
  const text = withoutSubstitutions(scriptText(service))
    .replace(/\\\r?\n|\d?>&\d/g, ' ')
    // The operators of a string are text, unless it is the script of another shell.
    .replace(QUOTED, (it, option) => (option ? it : it.replace(/[<>;&|]/g, ' ')))
    .replace(/["']/g, '');
  for (const command of text.split(/[;&|\n()`]/)) reader.read(command);
  return reader.paths;
}

/** Moves each command substitution in front of its line, so that it does not end the command that contains it. */
function withoutSubstitutions(script: string): string {
  return script.replace(/.+/g, (line) => {
    const inner: string[] = [];
    let rest = line.replace(/\$\(pwd\)|`pwd`|\$PWD\b/g, '.');
    for (let before = ''; before !== rest; ) {
      before = rest;
      rest = rest.replace(/\$\(([^()]*)\)|`([^`]*)`/g, (_, text = '', other = '') => {
        inner.push(text + other);
        return '_';
      });
    }
    return [...inner, rest].join('\n');
  });
}

/** Returns where the paths that match `pattern` lie in relation to `path`, or null if they are unrelated. */
export function relationOf(pattern: string, path: string): 'above' | 'same' | 'below' | null {
  const [patterns, names] = [segmentsOf(pattern), segmentsOf(path)];
  if (!patterns.every((it, at) => at >= names.length || matches(it, names[at]!))) return null;
  if (patterns.length === names.length) return 'same';
  return patterns.length < names.length ? 'above' : 'below';
}

export function isPattern(path: string): boolean {
  return /[*?{]/.test(path);
}

function segmentsOf(path: string): string[] {
  return path.split('/').filter((it) => it !== '');
}

function matches(pattern: string, name: string): boolean {
  if (!isPattern(pattern)) return pattern === name;
  const source = pattern.replace(/\{([\w.,-]*)\}|\*+|\W/g, (it, choices?: string) => {
    if (choices !== undefined) return `(?:${choices.replaceAll('.', '\\.').replaceAll(',', '|')})`;
    return it.startsWith('*') ? '.*' : it === '?' ? '.' : `\\${it}`;
  });
  return new RegExp(`^${source}$`, 's').test(name);
}

class ScriptReader {
  readonly paths: ScriptPaths = {
    changedTrees: [],
    changed: [],
    written: [],
    removed: [],
    created: [],
    tested: [],
    read: [],
    onlyPrepares: true,
  };
  private readonly mountPoints: Words;
  /** The values that the container, assignments and `for` loops have given to variables. */
  private readonly variables: Map<string, Words>;
  private directory: string;

  constructor({ workingDir, mounts, environment }: ComposeService) {
    this.variables = new Map(
      [...environment].map(([name, it]) => [name, it.match(/\S+/g) ?? ['']]),
    );
    this.directory = posix.resolve('/', workingDir);
    this.mountPoints = [...mounts.keys()];
  }

  read(command: string): void {
    const { read, written, changed } = this.paths;
    for (const [, operator, path] of command.matchAll(REDIRECTION))
      this.add(operator === '<' ? read : operator === '>' ? written : changed, this.expand(path!));
    const words = (command.replace(REDIRECTION, ' ').match(/\S+/g) ?? []).flatMap((it) =>
      this.expand(it),
    );
    const start = words.findIndex((it) => !PREFIX.test(it));
    for (const word of start < 0 ? words : words.slice(0, start)) {
      const [, name, value] = /^(\w+)=(.*)/.exec(word) ?? [];
      if (name !== undefined) this.variables.set(name, [value!]);
    }
    if (start >= 0) this.readCall(words[start]!, words.slice(start + 1));
  }

  private readCall(program: string, args: Words): void {
    const { changedTrees, changed, removed, created, read } = this.paths;
    const name = posix.basename(program);
    const operands = args.filter((it) => !it.startsWith('-'));
    const has = (pattern: RegExp): boolean => args.some((it) => pattern.test(it));
    if (name === 'cd') this.directory = posix.resolve(this.directory, operands[0] ?? '.');
    else if (name === 'for') this.variables.set(args[0] ?? '', args.slice(2));
    else if (/^ch(?:own|mod|grp)$/.test(name))
      this.add(has(RECURSIVE) ? changedTrees : changed, operands);
    else if (name === 'touch' || name === 'tee') this.add(changed, operands);
    else if (name === 'sed' && has(/^-i/)) this.add(changed, operands);
    else if (name === 'mkdir' || (name === 'install' && has(/^-\w*d/))) this.add(created, operands);
    else if (name === 'rm' || name === 'rmdir') this.add(removed, operands);
    else if (/^(?:test|\[\[?)$/.test(name)) this.add(this.paths.tested, operands);
    else if (name === 'cp' && has(/^-(?:[a-z]*n|-no-clobber)/)) this.add(read, operands);
    else if (name === 'cp' || name === 'mv') this.readCopy(operands, name === 'mv');
    else if (name === 'find' && has(/^(?:-delete|rm)$/)) this.add(removed, args.slice(0, 1));
    else if (name === 'find' && has(/^ch(?:own|mod|grp)$/))
      this.add(changedTrees, args.slice(0, 1));
    else if (!REPORTS.test(name)) {
      this.add(read, [program, ...args.map((it) => it.replace(/^(?:[\w.-]+=|@)+/, ''))]);
      // The text of a mounted script is part of the input, so its commands are judged themselves.
      const path = posix.resolve(this.directory, program);
      const isMounted = this.mountPoints.some((it) => isBelow(path, it));
      if (!isMounted || !name.endsWith('.sh')) this.paths.onlyPrepares = false;
    }
  }

  private readCopy(operands: Words, isMove: boolean): void {
    const { read, written, removed } = this.paths;
    const [sources, target = ''] = [operands.slice(0, -1), operands.at(-1)];
    this.add(read, sources);
    if (isMove) this.add(removed, sources);
    this.add(written, [target, ...sources.map((it) => posix.join(target, posix.basename(it)))]);
  }

  /** Returns a word once for each value of its first variable, which may have a default. */
  private expand(word: string): Words {
    const found = /\$(\w+)|\$\{(\w+)(?::?-([^{}]*))?\}/.exec(word);
    if (found === null) return [word];
    const [all, bare, braced, fallback = all] = found;
    const values = this.variables.get(bare ?? braced!) ?? [fallback];
    return values.map((it) => word.replace(all, () => it));
  }

  private add(list: string[], words: Words): void {
    for (const it of words) if (it !== '') list.push(posix.resolve(this.directory, it));
  }
}
