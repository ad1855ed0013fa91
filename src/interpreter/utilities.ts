/** The Unix utilities that start scripts and wait strategies use, each in its common forms. Other forms are refused. */
import { basename } from 'node:path/posix';
import { sleep } from '../platform/timers.ts';
import { sequence } from './limits.ts';
import { echo, printf } from './printf.ts';
import { type Process, type Program, unsupported } from './process.ts';
import { bracket, test } from './test-command.ts';

type Args = readonly string[];

/** The forms are regular expressions, which may take quadratic time. */
const FORM_CHARS_MAX = 8192;

export const UTILITIES: ReadonlyMap<string, Program> = new Map(
  Object.entries<Program>({
    ':': () => 0,
    true: () => 0,
    false: () => 1,
    '[': bracket,
    test,
    echo,
    printf,
    date,
    sleep: pause,
    hostname: (args, process) => {
      const [flag] = matchArgs('hostname', /^(-[if])?$/, args);
      return print([flag === '-i' ? process.machine.address : process.machine.hostName], process);
    },
    pwd: (_, process) => print([process.directory], process),
    dirname: (args, process) => print(operandsOf('dirname', args).map(parentOf), process),
    basename: (args, process) => {
      const [path = '', suffix = '', other] = operandsOf('basename', args);
      if (other !== undefined) throw unsupported(['basename', ...args].join(' '));
      const name = basename(path) || path.slice(0, 1);
      const hasSuffix = suffix !== name && name.endsWith(suffix);
      return print([hasSuffix ? name.slice(0, name.length - suffix.length) : name], process);
    },
    seq: (args, process) => {
      const form = /^(?:(-?\d{1,18}) (?:(-?0*[1-9]\d{0,17}) )?)?(-?\d{1,18})$/;
      const [first = 1, step = 1, last] = matchArgs('seq', form, args);
      return print(sequence(BigInt(first), BigInt(step), BigInt(last!)).map(String), process);
    },
    expr,
  }),
);

/** Returns the groups of `form` in the joined arguments, and refuses arguments of any other form. */
export function matchArgs(name: string, form: RegExp, args: Args): (string | undefined)[] {
  const line = args.join(' ');
  const match = line.length > FORM_CHARS_MAX ? null : form.exec(line);
  if (match === null) throw unsupported([name, ...args].join(' '));
  return match.slice(1);
}

export function linesOf(data: Buffer): string[] {
  return data.length === 0 ? [] : data.toString().replace(/\n$/, '').split('\n');
}

export function print(lines: readonly string[], { out }: Process): number {
  out(lines.map((line) => `${line}\n`).join(''));
  return 0;
}

export function unescaped(text: string): string {
  return text.replace(/\\(033|x1[bB]|.)/g, (all, code: string) => {
    if (code.length > 1 || code === 'e') return '\x1b';
    const character = { n: '\n', t: '\t', r: '\r', '\\': '\\' }[code];
    if (character === undefined && /\w/.test(code)) throw unsupported(all);
    return character ?? all;
  });
}

function operandsOf(name: string, args: Args): Args {
  matchArgs(name, /^(?:-- |(?!-\S))/, args);
  if (args.length === 0) throw unsupported(name);
  return args.slice(Number(args[0] === '--'));
}

function parentOf(path: string): string {
  const names = path.split('/');
  const last = names.findLastIndex(Boolean);
  const parent = names.slice(0, last).findLastIndex(Boolean);
  if (last >= 0 && parent >= 0) return names.slice(0, parent + 1).join('/');
  return path.startsWith('/') ? '/' : '.';
}

/** Unlike the shell's integers, those of `expr` do not overflow. */
function expr(args: Args, process: Process): number {
  const form = /^(-?\d{1,99}) ([-+*/%]|[<>=!]?=|[<>]) (-?\d{1,99})$/;
  const [left, operator = '', right] = matchArgs('expr', form, args);
  const [a, b] = [BigInt(left!), BigInt(right!)];
  if (args.length !== 3 || (b === 0n && /[/%]/.test(operator)))
    throw unsupported(['expr', ...args].join(' '));
  const holding = a === b ? /^[<>=]?=$/ : a < b ? /[<!]/ : /[>!]/;
  const results: Record<string, bigint> = {
    '+': a + b,
    '-': a - b,
    '*': a * b,
    '/': b && a / b,
    '%': b && a % b,
  };
  const result = results[operator] ?? BigInt(holding.test(operator));
  return print([String(result)], process) || Number(result === 0n);
}

/** A container's time zone is UTC. */
function date(args: Args, process: Process): number {
  const [format = '%a %b %e %T UTC %Y', iso] = matchArgs(
    'date',
    /^(?:-u ?)?(?:\+(.*)|(-Is(?:econds)?))?$/,
    args,
  );
  const now = new Date();
  const [F = '', T = '', ms] = now.toISOString().split(/[T.Z]/);
  const [Y, m, d, H, M, S] = `${F}-${T}`.split(/\D/);
  const [a, , b] = now.toUTCString().split(/,? /);
  const [s, e] = [String(Math.floor(now.getTime() / 1000)), d!.replace(/^0/, ' ')];
  const fields: Record<string, string | undefined> = {
    F,
    T,
    Y,
    m,
    d,
    e,
    H,
    M,
    S,
    a,
    b,
    s,
    z: '+0000',
    '3N': ms,
  };
  const text = (iso ? '%FT%T+00:00' : format).replace(/%(3N|.)/g, (all, key: string) => {
    if (fields[key] === undefined) throw unsupported(`date +${all}`);
    return fields[key];
  });
  return print([text], process);
}

/** Parses the duration of `sleep` or `timeout`. */
export function durationMsOf(name: string, args: Args): number {
  const [count = Infinity, unit = ''] = matchArgs(
    name,
    /^(?:(\d*\.?\d+)([smhd])?|inf(?:inity)?)$/,
    args,
  );
  return Number(count) * ({ m: 60, h: 3600, d: 86_400 }[unit] ?? 1) * 1000;
}

async function pause(args: Args, { startup, signal }: Process): Promise<number> {
  const durationMs = durationMsOf('sleep', args);
  await (startup?.idle(durationMs) ?? sleep(durationMs, signal));
  return 0;
}
