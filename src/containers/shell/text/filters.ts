/** The utilities that filter lines of text, each in its common forms. Other forms are refused. */
import { resolve } from 'node:path/posix';
import { literalSource, withRanges } from '../patterns.ts';
import { type Process, type Program, readFile, unsupported } from '../process.ts';
import { linesOf, matchArgs, print, unescaped } from '../utilities.ts';
import { jq } from './jq.ts';
import { posixSource } from './patterns.ts';

type Args = readonly string[];

export const FILTERS: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    grep,
    jq,
    sed,
    tr,
    egrep: (args, process) => grep(['-E', ...args], process),
    awk: (args, process) => {
      const [mark, field, path = '-'] = matchArgs(
        'awk',
        /^(?:-F ?(\S) )?\{ ?print \$([1-9]) ?\}(?: (\S+))?$/,
        args,
      );
      const pick = (line: string): string =>
        (mark ? line.split(mark) : line.trim().split(/\s+/))[Number(field) - 1] ?? '';
      return print(linesOf(readFile(path, process)).map(pick), process);
    },
    cut: (args, process) => {
      const [mark = '', field, toEnd] = matchArgs('cut', /^-d ?(.) -f ?([1-9])(-)?$/, args);
      const range = [Number(field) - 1, toEnd ? Infinity : Number(field)] as const;
      const pick = (line: string): string =>
        line.includes(mark)
          ? line
              .split(mark)
              .slice(...range)
              .join(mark)
          : line;
      return print(linesOf(process.input()).map(pick), process);
    },
    wc: (args, process) => {
      matchArgs('wc', /^-l$/, args);
      return print([String(process.input().toString().split('\n').length - 1)], process);
    },
    sort: (args, process) => {
      const [isUnique] = matchArgs('sort', /^(-u)?$/, args);
      const lines = linesOf(process.input()).sort();
      return print(isUnique ? [...new Set(lines)] : lines, process);
    },
    head: (args, process) => {
      const [count = 10, path = '-'] = matchArgs(
        'head',
        /^(?:-(?:n ?)?(-?\d+) ?)?([^-\s]\S*)?$/,
        args,
      );
      return print(linesOf(readFile(path, process)).slice(0, Number(count)), process);
    },
    tail: (args, process) => {
      const [plus, count = 10, path = '-'] = matchArgs(
        'tail',
        /^(?:-(?:n ?)?(\+)?([1-9]\d*) ?)?([^-\s]\S*)?$/,
        args,
      );
      return print(
        linesOf(readFile(path, process)).slice(plus ? Number(count) - 1 : -count),
        process,
      );
    },
  }),
);

function grep(args: Args, process: Process): number {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const isFlag = (word: string, at: number): boolean => at <= end && word.startsWith('-');
  const flags = args.filter(isFlag).join('');
  const [text, path = '-', other] = args.filter((it, at) => !isFlag(it, at));
  if (/[^-EFcioqvwx]/.test(flags) || other !== undefined || text === undefined)
    throw unsupported(`grep ${args.join(' ')}`);
  const pattern = new RegExp(grepSource(text, flags), flags.includes('i') ? 'gi' : 'g');
  // Redpanda's start script polls a file that the real image already has.
  const isPolled = flags.includes('q') && path.startsWith('/etc/redpanda/');
  if (isPolled && !process.machine.files.has(path)) return 1;
  const found = linesOf(readFile(path, process)).filter(
    (it) => it.search(pattern) < 0 === flags.includes('v'),
  );
  const shown = flags.includes('o')
    ? found.flatMap((it) => it.match(pattern)?.filter(Boolean) ?? [])
    : found;
  if (!flags.includes('q')) print(flags.includes('c') ? [String(found.length)] : shown, process);
  return Number(found.length === 0);
}

function grepSource(text: string, flags: string): string {
  const source = flags.includes('F') ? literalSource(text) : posixSource(text, flags.includes('E'));
  if (flags.includes('x')) return `^(?:${source})$`;
  return flags.includes('w') ? `(?<!\\w)(?:${source})(?!\\w)` : source;
}

/** Supports the commands `s/PATTERN/TEXT/g`, `/PATTERN/d` and `$d`. */
function sed(args: Args, process: Process): number {
  const flags = args.filter((it) => it.startsWith('-')).join('');
  const given = args.filter((_, at) => args[at - 1] === '-e');
  const operands = args.filter((it, at) => !it.startsWith('-') && args[at - 1] !== '-e');
  const script = given.join(';') || (operands.shift() ?? '');
  const [path = '-', other] = operands;
  // Scripts remove the checks for ZooKeeper from Confluent's scripts, which have none here.
  if (
    flags === '-i' &&
    /^\/etc\/confluent\/docker\/(?:configure|ensure)$/.test(path) &&
    /\/d$|zk-ready/.test(script)
  )
    return 0;
  if (/[^-Eeir]/.test(flags) || other !== undefined) throw unsupported(`sed ${args.join(' ')}`);
  const command =
    /\s*(?:s([^\w\s\\])((?:\\.|(?!\1)[^\\])+)\1((?:\\.|(?!\1)[^\\])*)\1(g?)|\/((?:\\.|[^\\/])+)\/d|^\$ ?d)\s*(?:;|$)/y;
  // Each line keeps its line break, because the last one may have none.
  let lines: Args =
    readFile(path, process)
      .toString()
      .match(/[^\n]*\n|[^\n]+/g) ?? [];
  while (command.lastIndex < script.length) {
    const [all, , search, replacement = '', global = '', deleted] = command.exec(script) ?? [];
    if (all === undefined) throw unsupported(`sed ${script}`);
    const pattern = new RegExp(
      posixSource(search ?? deleted ?? '', /[Er]/.test(flags)),
      `s${global}`,
    );
    const replace = (text: string): string => text.replace(pattern, templateOf(replacement));
    if (search !== undefined) lines = lines.map((it) => it.replace(/^.*?(?=\n?$)/s, replace));
    else if (deleted !== undefined)
      lines = lines.filter((it) => !pattern.test(it.replace(/\n$/, '')));
    else lines = lines.slice(0, -1);
  }
  if (flags.includes('i'))
    process.machine.files.write(resolve(process.directory, path), Buffer.from(lines.join('')));
  else process.out(lines.join(''));
  return 0;
}

/** Translates the replacement of `sed` to that of `String.replace`. */
function templateOf(replacement: string): string {
  return replacement.replace(/\\.|[$&]/g, (token) => {
    if (token === '&' || token.endsWith('$')) return `$${token.at(-1)}`;
    if (/[1-9]/.test(token)) return `$0${token[1]}`;
    return /\w/.test(token) ? unescaped(token) : token[1]!;
  });
}

function tr(args: Args, { input, out }: Process): number {
  const [first = '', second = ''] = args;
  if (args.length !== 2 || /^-(?![ds]?$)/.test(first)) throw unsupported(`tr ${args.join(' ')}`);
  const to = charactersOf(second);
  const text = input().toString();
  const listed = `[${literalSource(to.join(''))}]`;
  if (first === '-d') out(text.replace(new RegExp(listed, 'g'), ''));
  else if (first === '-s') out(text.replace(new RegExp(`(${listed})\\1+`, 'g'), '$1'));
  else {
    const table = new Map(charactersOf(first).map((it, at) => [it, to[at] ?? to.at(-1)]));
    out(text.replace(/./gs, (it) => table.get(it) ?? it));
  }
  return 0;
}

function charactersOf(set: string): string[] {
  return (withRanges(unescaped(set)).match(/.-.|./gs) ?? []).flatMap((range) => {
    const first = range.charCodeAt(0);
    const length = range.charCodeAt(range.length - 1) - first + 1;
    return Array.from({ length }, (_, at) => String.fromCharCode(first + at));
  });
}
