/** The utilities that run another program. */
import { waitAtMost } from '../platform/timers.ts';
import { checkSize } from './limits.ts';
import { inputOf, type Process, type Program, unsupported } from './process.ts';
import { durationMsOf, linesOf, matchArgs, print } from './utilities.ts';

type Wrapper = (args: readonly string[], process: Process, run: Program) => ReturnType<Program>;

const EXIT_CODE_XARGS = 123;
const EXIT_CODE_TIMEOUT = 124;
/** A command with this exit code stops `xargs`, which then exits with the code of a timeout. */
const EXIT_CODE_ABORT = 255;
/** A longer timeout is no step of a set-up, but the lifetime of a generator. */
const STEP_MS_MAX = 60_000;

export const WRAPPERS: ReadonlyMap<string, Wrapper> = new Map(
  Object.entries<Wrapper>({
    nohup: (args, process, run) => run(args, process),
    socat: async (args, process, run) => {
      const form =
        /^(?:-d+ )*TCP4?-L(?:ISTEN)?:(\d+)(?:,reuseaddr)?,fork(?:,reuseaddr)? TCP4?(?:-CONNECT)?:([\w.-]+):(\d+)$/i;
      const [own, host = '', port] = matchArgs('socat', form, args);
      if (process.startup === null) throw unsupported('socat outside of the start script');
      await process.startup.forward(Number(own), { host, port: Number(port) }, process.signal);
      return run(['sleep', 'infinity'], process);
    },
    env: (args, process, run) => {
      const environment = new Map(process.environment);
      const words = [...args];
      while (/^[^-][^=]*=/.test(words[0] ?? '')) {
        const [name = '', value = ''] = words.shift()!.split(/=(.*)/s);
        environment.set(name, value);
      }
      if (words.length > 0) return run(words, { ...process, environment });
      return print(
        [...environment].map((it) => it.join('=')),
        process,
      );
    },
    timeout: async ([duration = '', ...words], process, run) => {
      const timeoutMs = durationMsOf('timeout', [duration]) || Infinity;
      const expiry = new AbortController();
      const signal = AbortSignal.any([process.signal, expiry.signal]);
      const isCutShort = process.isCutShort === true || timeoutMs <= STEP_MS_MAX;
      const work = Promise.resolve(run(words, { ...process, signal, isCutShort }));
      if (await waitAtMost(work, timeoutMs)) return work;
      expiry.abort();
      return EXIT_CODE_TIMEOUT;
    },
    xargs: async (args, process, run) => {
      let status = 0;
      for (const words of xargsCommands(args, process.input())) {
        const code = await run(words, { ...process, input: inputOf('') });
        if (code === EXIT_CODE_ABORT) return EXIT_CODE_TIMEOUT;
        if (code !== 0) status = EXIT_CODE_XARGS;
      }
      return status;
    },
  }),
);

function xargsCommands(args: readonly string[], input: Buffer): string[][] {
  const words = [...args];
  const options = new Map<string, string | undefined>();
  while (/^-[InP]/.test(words[0] ?? '')) {
    const word = words.shift()!;
    options.set(word[1]!, word.slice(2) || words.shift());
  }
  if (
    words[0]?.startsWith('-') ||
    (options.get('n') ?? '1') !== '1' ||
    /["'\\]/.test(input.toString())
  )
    throw unsupported(['xargs', ...args].join(' '));
  checkSize(input.length * 4);
  if (words.length === 0) words.push('echo');
  const mark = options.get('I');
  const lines = linesOf(input)
    .map((it) => it.replace(/^[ \t-\r]+/, ''))
    .filter(Boolean);
  if (mark !== undefined)
    return lines.map((line) => words.map((it, at) => (at === 0 ? it : it.split(mark).join(line))));
  const items = input.toString().match(/[^ \t\n]+/g) ?? [];
  checkSize(0, items.length);
  return options.has('n') && items.length > 0
    ? items.map((it) => [...words, it])
    : [[...words, ...items]];
}
