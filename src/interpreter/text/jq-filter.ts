/** Compiles a jq program: paths, literals, arrays and objects, `|`, `,`, `//`, `==`, `!=`, `and`, `or` and a few functions. */
import { unsupported } from '../process.ts';
import {
  type Emit,
  equals,
  InvalidJsonError,
  isArray,
  isObject,
  isTrue,
  type Json,
  jsonText,
  scalarOf,
  stringOf,
  typeOf,
} from './jq-values.ts';
import type { Work } from './tool.ts';

/** Emits each result at once, because jq prints the results before an error. */
export type Filter = (input: Json, emit: Emit) => Work<void>;

/** Ends the program for the current input. */
export class FilterError extends Error {}

const TOKEN = /"(?:[^"\\]|\\.)*"?|[.$@]?[A-Za-z_]\w*|\.?\d[\w.]*|\.\.|\/\/|[!=]=|[^ \t\n]/gs;
const PROGRAM_CHARS_MAX = 2 ** 20;
const TOKENS_MAX = 1000;
const ITEMS_MAX = 2 ** 24;

const identity: Filter = (input, emit) => emit(input);
const toJson: Filter = function* (input, emit) {
  yield* emit(yield* jsonText(input));
};
const FUNCTIONS: ReadonlyMap<string, Filter> = new Map(
  Object.entries<Filter>({
    tojson: toJson,
    '@json': toJson,
    tostring: (input, emit) => (typeof input === 'string' ? emit(input) : toJson(input, emit)),
    length: (input, emit) => emit(lengthOf(input)),
    not: (input, emit) => emit(!isTrue(input)),
    *empty() {},
  }),
);

export function compileFilter(program: string, variables: ReadonlyMap<string, Json>): Filter {
  const parser = new Parser(program, variables);
  try {
    return parser.whole();
  } catch (error) {
    if (error instanceof InvalidJsonError) parser.refuse();
    throw error;
  }
}

class Parser {
  private readonly program: string;
  private readonly variables: ReadonlyMap<string, Json>;
  private tokens: string[] = [];

  constructor(program: string, variables: ReadonlyMap<string, Json>) {
    this.program = program;
    this.variables = variables;
  }

  whole(): Filter {
    if (this.program.length > PROGRAM_CHARS_MAX) this.refuse();
    this.tokens = this.program.match(TOKEN) ?? ['.'];
    if (this.tokens.length > TOKENS_MAX) this.refuse();
    const filter = this.pipe();
    return this.tokens.length === 0 ? filter : this.refuse();
  }

  refuse(): never {
    throw unsupported(`jq ${this.program}`);
  }

  private pipe(): Filter {
    const left = this.comma();
    return this.take('|') ? piped(left, this.pipe()) : left;
  }

  private comma(): Filter {
    const parts = [this.alternative()];
    while (this.take(',')) parts.push(this.alternative());
    if (parts.length === 1) return parts[0]!;
    return function* (input, emit) {
      for (const part of parts) {
        yield;
        yield* part(input, emit);
      }
    };
  }

  private alternative(): Filter {
    const left = this.logical('or');
    if (!this.take('//')) return left;
    const right = this.alternative();
    return function* (input, emit) {
      let isFound = false;
      yield* left(input, function* (value) {
        isFound ||= isTrue(value);
        if (isTrue(value)) yield* emit(value);
      });
      if (!isFound) yield* right(input, emit);
    };
  }

  private logical(operator: 'or' | 'and'): Filter {
    const deciding = operator === 'or';
    const left = deciding ? this.logical('and') : this.comparison();
    if (!this.take(operator)) return left;
    const right = this.logical(operator);
    return (input, emit) =>
      left(input, (a) =>
        isTrue(a) === deciding ? emit(deciding) : right(input, (b) => emit(isTrue(b))),
      );
  }

  private comparison(): Filter {
    const left = this.path();
    const wantsEqual = this.take('==');
    if (!wantsEqual && !this.take('!=')) return left;
    const right = this.path();
    return (input, emit) =>
      right(input, (b) =>
        left(input, function* (a) {
          yield* emit((yield* equals(a, b)) === wantsEqual);
        }),
      );
  }

  private path(): Filter {
    let filter = this.tokens[0]?.match(/^\.(?!\d)/) ? (this.step() ?? this.dot()) : this.term();
    for (let step = this.step(); step !== null; step = this.step()) filter = piped(filter, step);
    return filter;
  }

  private dot(): Filter {
    return this.take('.') ? identity : this.refuse();
  }

  /** Parses `.key`, `."key"`, `["key"]`, `[0]` or `[]`. */
  private step(): Filter | null {
    const [first = '', second = ''] = this.tokens;
    if (/^\.[A-Za-z_]/.test(first)) return indexed(this.next().slice(1));
    if (first === '.' && /^["[]/.test(second)) {
      this.next();
      if (second !== '[') return indexed(stringOf(this.next()));
    }
    if (!this.take('[')) return null;
    if (this.take(']')) return iterate;
    const key = this.take('-') ? -Number(this.number(this.next())) : this.constant(this.next());
    if (typeof key !== 'string' && !Number.isInteger(key)) this.refuse();
    return this.closed(indexed(key as string | number), ']');
  }

  private term(): Filter {
    const token = this.next();
    if (token === '(') return this.closed(this.pipe(), ')');
    if (token === '[')
      return this.take(']') ? (_, emit) => emit([]) : collected(this.closed(this.pipe(), ']'));
    if (token === '{') return this.object();
    if (token === 'select' && this.take('(')) return selected(this.closed(this.pipe(), ')'));
    const known = FUNCTIONS.get(token);
    if (known !== undefined) return known;
    const value = this.constant(token);
    return (_, emit) => emit(value);
  }

  private constant(token: string): Json {
    if (this.variables.has(token)) return this.variables.get(token)!;
    return token.startsWith('"') ? stringOf(token) : scalarOf(token);
  }

  private number(token: string): Json {
    return /^\d+$/.test(token) ? scalarOf(token) : this.refuse();
  }

  private object(): Filter {
    const fields: (readonly [key: string, value: Filter])[] = [];
    while (!this.take('}')) {
      const token = this.next();
      if (!/^["A-Za-z_]/.test(token)) this.refuse();
      const key = token.startsWith('"') ? stringOf(token) : token;
      // The value of a field is a pipe of paths. Other operators need parentheses.
      let value = this.take(':') ? this.path() : this.refuse();
      while (this.take('|')) value = piped(value, this.path());
      fields.push([key, value]);
      if (!this.take(',') && this.tokens[0] !== '}') this.refuse();
    }
    const build = (input: Json, emit: Emit, done: readonly [string, Json][]): Work<void> => {
      const [key, filter] = fields[done.length] ?? [];
      if (filter === undefined) return emit(new Map(done));
      return filter(input, (value) => build(input, emit, [...done, [key!, value]]));
    };
    return (input, emit) => build(input, emit, []);
  }

  private closed(inner: Filter, mark: string): Filter {
    return this.take(mark) ? inner : this.refuse();
  }

  private next(): string {
    return this.tokens.shift() ?? this.refuse();
  }

  private take(token: string): boolean {
    return this.tokens[0] === token && this.next() === token;
  }
}

function piped(left: Filter, right: Filter): Filter {
  return (input, emit) =>
    left(input, function* (value) {
      yield;
      yield* right(value, emit);
    });
}

function collected(filter: Filter): Filter {
  return function* (input, emit) {
    const items: Json[] = [];
    yield* filter(input, function* (value) {
      if (items.push(value) > ITEMS_MAX) throw unsupported(`jq with more than ${ITEMS_MAX} items`);
      yield;
    });
    yield* emit(items);
  };
}

function selected(condition: Filter): Filter {
  return (input, emit) =>
    condition(input, function* (value) {
      if (isTrue(value)) yield* emit(input);
    });
}

function indexed(key: string | number): Filter {
  return (input, emit) => {
    if (input === null) return emit(null);
    if (typeof key === 'string' && isObject(input)) return emit(input.get(key) ?? null);
    if (typeof key === 'number' && isArray(input)) return emit(input.at(key) ?? null);
    throw new FilterError(`Cannot index ${typeOf(input)} with ${JSON.stringify(key)}`);
  };
}

function* iterate(input: Json, emit: Emit): Work<void> {
  if (!isArray(input) && !isObject(input))
    throw new FilterError(`Cannot iterate over ${typeOf(input)}`);
  for (const item of input.values()) {
    yield;
    yield* emit(item);
  }
}

function lengthOf(value: Json): number {
  if (typeof value === 'boolean') throw new FilterError('boolean has no length');
  if (typeof value === 'string') return value.replace(/[\udc00-\udfff]/g, '').length;
  if (isObject(value)) return value.size;
  return isArray(value) ? value.length : Math.abs(value ?? 0);
}
