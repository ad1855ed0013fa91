/**
 * The part of `jq` with which scripts wrap a schema into a request and read a response: paths, pipes, objects and
 * `tojson`. A WebAssembly build of jq would add a megabyte to every installation.
 */
import { UserError } from '../../../base/user-error.ts';
import { type Process, readFile, unsupported } from '../process.ts';
import { print } from '../utilities.ts';

type Filter = (input: unknown) => unknown[];

const FUNCTIONS: ReadonlyMap<string, Filter> = new Map(
  Object.entries<Filter>({
    tojson: (it) => [JSON.stringify(it)],
    '@json': (it) => [JSON.stringify(it)],
    tostring: (it) => [typeof it === 'string' ? it : JSON.stringify(it)],
  }),
);

export function jq(args: readonly string[], process: Process): number {
  const words = [...args];
  const variables = new Map<string, unknown>();
  const operands: string[] = [];
  let flags = '';
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (/^--(?:arg|argjson|rawfile)$/.test(word)) {
      const [name, given = ''] = words.splice(0, 2);
      const text = word === '--rawfile' ? readFile(given, process).toString() : given;
      variables.set(`$${name}`, word === '--argjson' ? parseJson(text) : text);
    } else if (word.startsWith('-')) flags += word;
    else operands.push(word);
  }
  const [program = '.', path = '-', other] = operands;
  if (/[^-MRcnrs]|^[^R]*s[^R]*$/.test(flags) || other !== undefined)
    throw unsupported(`jq ${flags}`);
  const filter = compile(program, variables);
  const inputs = flags.includes('n') ? [null] : inputsOf(readFile(path, process).toString(), flags);
  const show = (it: unknown): string =>
    typeof it === 'string' && flags.includes('r')
      ? it
      : JSON.stringify(it, null, flags.includes('c') ? 0 : 2);
  return print(inputs.flatMap(filter).map(show), process);
}

function inputsOf(text: string, flags: string): unknown[] {
  if (flags.includes('s')) return [text];
  if (text === '') return [];
  return flags.includes('R') ? text.replace(/\n$/, '').split('\n') : [parseJson(text)];
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text, (_, it) => {
      if (Number.isInteger(it) && !Number.isSafeInteger(it))
        throw unsupported('jq with an integer above 2^53');
      return it;
    });
  } catch (error) {
    throw error instanceof SyntaxError ? new UserError(`jq: ${error.message}`) : error;
  }
}

function compile(program: string, variables: ReadonlyMap<string, unknown>): Filter {
  const tokens: string[] = program.match(/"[^"\\]*"|(?:\.\w*(?:\[\d*\])*)+|[$@]?\w+|\S/g) ?? [];
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() === token;
  const refuse = (): never => {
    throw unsupported(`jq ${program}`);
  };
  const pipe = (): Filter => {
    const first = term(tokens.shift() ?? '');
    if (!take('|')) return first;
    const rest = pipe();
    return (it) => first(it).flatMap(rest);
  };
  const fields = (): Filter => {
    const key = /^"?([\w.-]+)"?$/.exec(tokens.shift() ?? '')?.[1] ?? refuse();
    const value = take(':') ? pipe() : refuse();
    const rest: Filter = take(',') ? fields() : () => [{}];
    return (it) =>
      value(it).flatMap((own) => rest(it).map((more) => Object.assign({ [key]: own }, more)));
  };
  const closed = (inner: Filter, mark: string): Filter => (take(mark) ? inner : refuse());
  const term = (token: string): Filter => {
    if (token === '(') return closed(pipe(), ')');
    if (token === '{') return closed(fields(), '}');
    if (variables.has(token)) return () => [variables.get(token)];
    if (/^(?:".*"|\d+|true|false|null)$/.test(token)) return () => [parseJson(token)];
    if (!/^\.(?!\.)/.test(token)) return FUNCTIONS.get(token) ?? refuse();
    return (it) => [...(token.match(/\w+|\[\]/g) ?? [])].reduce(step, [it]);
  };
  const filter = pipe();
  return tokens.length === 0 ? filter : refuse();
}

function step(values: unknown[], key: string): unknown[] {
  return values.flatMap((value) => {
    if (typeof value !== 'object')
      throw new UserError(`jq: cannot index a ${typeof value} with ${key}`);
    const entries = new Map<string, unknown>(Object.entries(value ?? {}));
    return key === '[]' ? [...entries.values()] : [entries.get(key) ?? null];
  });
}
