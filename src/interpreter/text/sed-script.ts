/** Parses a script of GNU `sed`: the commands `s`, `d`, `p` and `q`, with addresses. */
import { unsupported } from '../process.ts';
import { InvalidPatternError, parsePattern, type Syntax } from './pattern-parser.ts';
import { Pattern } from './patterns.ts';
import { ExitError } from './tool.ts';

/** A line must pass the `automaton` before the `library` searches it (see `pattern-parser.ts`). */
export type Expression = { readonly automaton: Pattern; readonly library: Pattern };

export type Address = number | '$' | Expression;

export type Substitution = {
  readonly name: 's';
  readonly expression: Expression;
  /** Texts, and the numbers of groups. */
  readonly replacement: readonly (string | number)[];
  /** The number of the first match that is replaced. */
  readonly occurrence: number;
  readonly isGlobal: boolean;
  readonly prints: boolean;
};

export type Command = {
  readonly first: Address | null;
  readonly last: Address | null;
  readonly isNegated: boolean;
  readonly action: Substitution | { readonly name: 'd' | 'p' | 'q' };
};

type Dialect = Pick<Syntax, 'kind' | 'isMultibyte'>;

const CONTROLS: Readonly<Record<string, string>> = {
  a: '\x07',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
/** A script is compiled without yielding, so its size is limited. */
const SCRIPT_CHARS_MAX = 2 ** 20;
const INSTRUCTIONS_MAX = 200_000;
const COMMANDS_MAX = 1000;
const EXIT_CODE_PANIC = 4;
const ESCAPE = String.raw`\\(x[\da-fA-F]{1,2}|d\d{1,3}|o[0-7]{1,3}|.)`;
const RADIX_BY_LETTER: Readonly<Record<string, number>> = { d: 10, o: 8, x: 16 };

/** `parts` are the values of `-e`. */
export function parseScript(parts: readonly string[], dialect: Dialect): Command[] {
  return new Parser(dialect).parse(parts);
}

class Parser {
  private readonly dialect: Dialect;
  private readonly commands: Command[] = [];
  private script: string = '';
  private at: number = 0;
  private instructionCount: number = 0;
  /** Is set for a form that is not imitated. Parsing continues, because an error makes the real program run nothing. */
  private refusal: Error | undefined;

  constructor(dialect: Dialect) {
    this.dialect = dialect;
  }

  parse(parts: readonly string[]): Command[] {
    const whole = parts.join('\n');
    // `#n` in the first line stands for `-n`.
    if (whole.length > SCRIPT_CHARS_MAX || whole.startsWith('#n'))
      throw unsupported(`sed ${whole}`);
    for (const part of parts) {
      [this.script, this.at] = [part, 0];
      while (this.at < part.length) if (this.take(/[ \t-\r;]+|#[^\n]*/y) === null) this.command();
    }
    if (this.refusal !== undefined) throw this.refusal;
    return this.commands;
  }

  private command(): void {
    const first = this.address();
    const hasLast = first !== null && this.take(/[ \t]*,[ \t]*/y) !== null;
    if (hasLast && /[+~]/.test(this.script.charAt(this.at))) this.refuse();
    const last = hasLast ? (this.address() ?? this.fail('unexpected comma')) : null;
    const isNegated = this.take(/[ \t]*(?:![ \t]*)?/y)!.includes('!');
    if (/[{=:DFGHLNPQRTWabceghilnrtvwxyz~]/.test(this.script.charAt(this.at))) this.refuse();
    if (first === 0 && (last === null || typeof last !== 'object')) this.fail('invalid line 0');
    if (first === 0) this.refuseLater();
    const name = this.take(/[sdpq]/y) ?? this.fail('unknown or missing command');
    if (name === 'q' && last !== null) this.fail('q takes only one address');
    if (name === 'q' && this.take(/[ \t]*\d+/y) !== null) this.refuseLater();
    const action = name === 's' ? this.substitution() : { name: name as 'd' | 'p' | 'q' };
    if (this.take(/[ \t]*(?=[;#\n]|$)/y) === null) this.fail('extra characters after command');
    if (this.commands.push({ first, last, isNegated, action }) > COMMANDS_MAX) this.refuse();
  }

  private address(): Address | null {
    if (this.take(/\$/y)) return '$';
    const digits = this.take(/\d+/y);
    if (digits !== null) return countOf(digits);
    const opening = this.take(/\/|\\[ -[\]-~]/y);
    if (opening === null) return /^\\[^\n]/.test(this.script.slice(this.at)) ? this.refuse() : null;
    const source = this.delimited(opening.at(-1)!, true);
    return this.expression(source, this.take(/[ \tIM]*/y)!, null);
  }

  private substitution(): Substitution {
    if (this.at === this.script.length) this.fail('unterminated command');
    const delimiter = this.take(/[ -[\]-~]/y) ?? this.refuse();
    const source = this.delimited(delimiter, true);
    const replacement = this.replacement(this.delimited(delimiter, false));
    const flags: string[] = this.take(/[ \tegpiImM\d]*/y)!.match(/\d+|\S/g) ?? [];
    const numbers = flags.filter((it) => /\d/.test(it)).map(countOf);
    const isRepeated = (flag: string): boolean => flags.indexOf(flag) < flags.lastIndexOf(flag);
    if (numbers.length > 1 || isRepeated('g') || isRepeated('p')) this.fail('repeated option to s');
    if (numbers[0] === 0) this.fail('the number of a match may not be 0');
    if (this.take(/w/y) !== null) this.refuse();
    if (flags.includes('e')) this.refuseLater();
    // A slash in the replacement, as in a URL, is the usual cause.
    if (this.take(/\r(?=\n)|(?=[;#}\n]|$)/y) === null) this.fail('unknown option to s');
    const groups = new Set(replacement.filter((it) => typeof it === 'number'));
    return {
      name: 's',
      expression: this.expression(source, flags.join(''), Math.max(0, ...groups)),
      replacement,
      occurrence: numbers[0] ?? 1,
      isGlobal: flags.includes('g'),
      prints: flags.includes('p'),
    };
  }

  /** Reads up to the delimiter, and removes the backslash before an escaped one. Brackets of a pattern may contain it. */
  private delimited(delimiter: string, isPattern: boolean): string {
    const token = isPattern
      ? /\\.|\[\^?\]?(?:\[([:.=]).{0,32}?\1\]|[^\]\n])*\]?|[^\n]/sy
      : /\\.|[^\n]/sy;
    let text = '';
    while (this.script[this.at] !== delimiter) {
      const next = this.take(token) ?? this.fail('unterminated command');
      text += next === `\\${delimiter}` && (isPattern || delimiter !== '&') ? delimiter : next;
    }
    this.at++;
    return text;
  }

  /** `groupMax` is the highest group to which the replacement refers, or null for an address. */
  private expression(text: string, flags: string, groupMax: number | null): Expression {
    if (text === '' && /[im]/i.test(flags)) this.fail('an empty pattern takes no modifiers');
    // An empty pattern stands for the last one that was used.
    if (text === '' || /m/i.test(flags)) this.refuseLater();
    // A character that an escape stands for keeps its meaning in the pattern: `\x2e` matches anything.
    const source = text.replace(new RegExp(ESCAPE, 'gs'), (all, code) => this.escaped(code) ?? all);
    const compile = (matcher: Syntax['matcher'], status: number): Pattern => {
      const ignoresCase = /i/i.test(flags);
      try {
        const parsed = parsePattern(source, {
          ...this.dialect,
          program: 'sed',
          matcher,
          ignoresCase,
        });
        const use = groupMax === null ? 'test' : groupMax === 0 ? 'extent' : 'groups';
        return new Pattern(parsed, matcher === 'automaton' ? matcher : use);
      } catch (error) {
        throw error instanceof InvalidPatternError ? new ExitError(error.message, status) : error;
      }
    };
    const library = compile('library', 1);
    if (text !== '' && library.groupCount < (groupMax ?? 0))
      this.fail('the replacement refers to a group that is missing');
    const automaton = compile('automaton', EXIT_CODE_PANIC);
    this.instructionCount += library.code.length + automaton.code.length;
    return this.instructionCount > INSTRUCTIONS_MAX ? this.refuse() : { automaton, library };
  }

  private replacement(text: string): Substitution['replacement'] {
    return [...text.matchAll(new RegExp(`${ESCAPE}|&|[^\\\\&]+`, 'gsu'))].map(([all, code]) => {
      if (code === undefined) return all === '&' ? 0 : all;
      if (/^[ELUlu]/.test(code)) this.refuseLater();
      return /^\d/.test(code) ? Number(code) : (this.escaped(code) ?? code);
    });
  }

  /** Returns the character that an escape such as `\t` or `\x1b` stands for. */
  private escaped(code: string): string | undefined {
    if (code === 'c') this.refuse();
    const radix = RADIX_BY_LETTER[code[0]!];
    if (radix === undefined) return code === '\n' ? code : CONTROLS[code];
    if (code.length === 1) return code;
    const byte = Number.parseInt(code.slice(1), radix);
    return byte > 0x7f ? this.refuse() : String.fromCharCode(byte);
  }

  private take(form: RegExp): string | null {
    form.lastIndex = this.at;
    const [text = null] = form.exec(this.script) ?? [];
    this.at += text?.length ?? 0;
    return text;
  }

  private fail(problem: string): never {
    throw new ExitError(`${problem}: ${this.script}`, 1);
  }

  private refuseLater(): void {
    this.refusal ??= unsupported(`sed ${this.script}`);
  }

  private refuse(): never {
    throw unsupported(`sed ${this.script}`);
  }
}

/** The real program counts in 64 bits, and ignores an overflow. */
function countOf(digits: string): number {
  return Number(BigInt.asUintN(64, BigInt(digits.slice(-64))));
}
