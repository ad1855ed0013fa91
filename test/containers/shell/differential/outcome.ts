/** Runs a script in the interpreter, and compares the result with that of the real programs. */
import { isDeepStrictEqual } from 'node:util';
import type { MemoryFiles } from '../../../../src/containers/image/memory-files.ts';
import type { realSystemOf } from '../../../../src/containers/shell/image-files.ts';
import type { Machine } from '../../../../src/containers/shell/machine.ts';
import type { runProgram } from '../../../../src/containers/shell/shell.ts';

/** The working directory in the interpreter. It replaces the real one in the real output. */
export const DIRECTORY = '/work';
export const ENVIRONMENT: Readonly<Record<string, string>> = { LANG: 'C.UTF-8', HOME: '/nowhere' };
const RUN_MS_MAX = 20_000;

/** The texts are decoded as Latin-1, so that every byte is compared. */
export type Answer = {
  readonly status: number;
  readonly stdout: string;
  readonly files: Readonly<Record<string, string>>;
};
export type Outcome = Answer | { readonly refusal: string } | { readonly crash: string };
export type Verdict = 'identical' | 'refused' | 'different';

/** The modules of an interpreter, which may be those of another build. */
export type Interpreter = {
  readonly runProgram: typeof runProgram;
  /** Older builds do without it. */
  readonly realSystemOf?: typeof realSystemOf;
  readonly MemoryFiles: typeof MemoryFiles;
  readonly RefusalError: new (message: string) => Error;
};

export async function interpret(script: string, interpreter: Interpreter): Promise<Outcome> {
  const files = new interpreter.MemoryFiles();
  files.write(`${DIRECTORY}/.`, Buffer.alloc(0));
  const machine = {
    files,
    user: '',
    image: { name: '', vendor: '' },
    tools: { kafkaToolNames: [] },
  } as unknown as Machine;
  const chunks: Buffer[] = [];
  const life = new AbortController();
  const timer = setTimeout(() => life.abort(new Error('the script does not end')), RUN_MS_MAX);
  try {
    const status = await interpreter.runProgram(['bash', '-c', script, 'bash'], {
      machine: Object.assign(machine, { system: interpreter.realSystemOf?.(machine) }),
      startup: null,
      signal: life.signal,
      directory: DIRECTORY,
      environment: new Map(Object.entries(ENVIRONMENT)),
      input: () => Buffer.alloc(0),
      out: (data) => chunks.push(Buffer.from(data)),
      err: () => {},
      depth: 0,
    });
    const written = files.paths
      .filter((it) => it.startsWith(`${DIRECTORY}/`) && !it.endsWith('/.'))
      .map((it) => [it.slice(DIRECTORY.length + 1), files.read(it).toString('latin1')]);
    const stdout = Buffer.concat(chunks).toString('latin1');
    return { status, stdout, files: Object.fromEntries(written) };
  } catch (error) {
    return error instanceof interpreter.RefusalError
      ? { refusal: error.message }
      : { crash: String(error) };
  } finally {
    clearTimeout(timer);
    life.abort();
  }
}

export function verdictOf(outcome: Outcome, real: Answer): Verdict {
  if ('refusal' in outcome) return 'refused';
  return isDeepStrictEqual(outcome, real) ? 'identical' : 'different';
}
