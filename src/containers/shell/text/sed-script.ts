/** Parses a script of GNU `sed`: the commands `s`, `d`, `p` and `q`, with addresses. */
import { unsupported } from '../process.ts';
import { BareClassError, InvalidPatternError, parsePattern } from './pattern-parser.ts';
import { Pattern } from './patterns.ts';
import { ExitError } from './tool.ts';

export type Address = number | '$' | Pattern;

export type Substitution = {
  readonly name: 's';
  readonly pattern: Pattern;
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

export function parseScript(script: string, isExtended: boolean): Command[] {
  try {
    return new Parser(script, isExtended).commands();
  } catch (error) {
    if (!(error instanceof InvalidPatternError)) throw error;
    throw new ExitError(error.message, error instanceof BareClassError ? 4 : 1);
  }
}

class Parser {
  private readonly script: string;
  private readonly isExtended: boolean;
  private at: number = 0;
  private instructionCount: number = 0;

  constructor(script: string, isExtended: boolean) {
    this.script = script;
    this.isExtended = isExtended;
  }

  commands(): Command[] {
    const commands: Command[] = [];
    if (this.script.length > SCRIPT_CHARS_MAX) this.refuse();
    for (this.take(/[\s;]*/y); this.at < this.script.length; this.take(/[\s;]*/y)) {
      const first = this.address();
      const last = first !== null && this.take(/ *, */y) ? (this.address() ?? this.refuse()) : null;
      const isNegated = this.take(/[ \t]*(?:![ \t]*)?/y)!.includes('!');
      const name = (this.take(/[sdpq]/y) ?? this.refuse()) as Command['action']['name'];
      if (name === 'q' && last !== null) this.fail('q takes only one address');
      const action = name === 's' ? this.substitution() : { name };
      if (this.take(/[ \t]*(?:;|\r?\n|$)/y) === null) this.refuse();
      if (commands.push({ first, last, isNegated, action }) > COMMANDS_MAX) this.refuse();
    }
    return commands;
  }

  private address(): Address | null {
    if (this.take(/\$/y)) return '$';
    if (this.take(/\//y)) return this.pattern(this.delimited('/', true), false);
    const digits = this.take(/[1-9]\d{0,14}/y);
    return digits === null ? null : Number(digits);
  }

  private substitution(): Substitution {
    const delimiter = this.take(/(?![\w\\])[!-~]/y) ?? this.refuse();
    const source = this.delimited(delimiter, true);
    const replacement = this.replacement(this.delimited(delimiter, false));
    const flags: string[] = this.take(/[gpiI\d]*/y)!.match(/\d+|./g) ?? [];
    const numbers = flags.filter((it) => /\d/.test(it));
    const isRepeated = (flag: string): boolean => flags.indexOf(flag) < flags.lastIndexOf(flag);
    if (numbers.length > 1 || isRepeated('g') || isRepeated('p')) this.fail('repeated option to s');
    if (!/^[1-9]\d{0,8}$/.test(numbers[0] ?? '1')) this.refuse();
    // A slash in the replacement, as in a URL, is the usual cause.
    if (/[^\s;#}emMw]/.test(this.script.charAt(this.at))) this.fail('unknown option to s');
    const groups = new Set(replacement.filter((it) => typeof it === 'number'));
    const pattern = this.pattern(source, /i/i.test(flags.join('')), Math.max(0, ...groups));
    const [isGlobal, prints] = [flags.includes('g'), flags.includes('p')];
    return {
      name: 's',
      pattern,
      replacement,
      occurrence: Number(numbers[0] ?? 1),
      isGlobal,
      prints,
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

  private pattern(text: string, ignoresCase: boolean, groupCountMin: number = 0): Pattern {
    // An empty pattern stands for the last one that was used.
    if (text === '') this.refuse();
    const source = text.replace(/\\(x[\da-fA-F]{1,2}|.)/gs, (all, code: string) => {
      const character = this.escaped(code);
      if (character !== undefined && /[$()*+.?[\\\]^{|}]/.test(character)) this.refuse();
      return character ?? all;
    });
    const kind = this.isExtended ? 'extended' : 'basic';
    const pattern = new Pattern(
      parsePattern(source, { kind, program: 'sed', ignoresCase, groupCountMin }),
    );
    this.instructionCount += pattern.code.length;
    return this.instructionCount > INSTRUCTIONS_MAX ? this.refuse() : pattern;
  }

  private replacement(text: string): Substitution['replacement'] {
    return [...text.matchAll(/\\(x[\da-fA-F]{1,2}|.)|&|[^\\&]+/gsu)].map(([all, code]) => {
      if (code === undefined) return all === '&' ? 0 : all;
      if (/^[ELUlu]/.test(code)) this.refuse();
      return /^\d/.test(code) ? Number(code) : (this.escaped(code) ?? code);
    });
  }

  /** Returns the character that an escape such as `\t` or `\x1b` stands for. */
  private escaped(code: string): string | undefined {
    if (/^(?:[cdox]|x[89a-f].)$/i.test(code) && /^[a-z]/.test(code)) this.refuse();
    if (code === '\n') return code;
    return code.startsWith('x') ? String.fromCharCode(Number(`0${code}`)) : CONTROLS[code];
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

  private refuse(): never {
    throw unsupported(`sed ${this.script}`);
  }
}
