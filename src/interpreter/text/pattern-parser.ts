/**
 * Parses POSIX basic and extended regular expressions, with GNU's extensions.
 *
 * GNU's `grep` and `sed` give a pattern to two matchers, which disagree where POSIX leaves the meaning open. The
 * `library` is that of C, and finds the extent and the groups of a match. The `automaton` only selects lines, and takes a
 * part that it cannot handle for any text.
 */
import { UserError } from '../../base/user-error.ts';
import { unsupported } from '../process.ts';
import { CLASSES, encode, hasInvalidBytes, isWordCharacter } from './charset.ts';

export type Syntax = {
  readonly kind: 'basic' | 'extended' | 'fixed';
  /** The programs also disagree about the expressions that POSIX leaves undefined. */
  readonly program: 'grep' | 'sed' | 'bash';
  readonly matcher: 'library' | 'automaton';
  /** False in the locale `C`. */
  readonly isMultibyte: boolean;
  readonly ignoresCase?: boolean;
};

/** Tests the characters before and after a position. They are empty at the ends of the text. */
export type Assertion = (before: string, after: string) => boolean;

export type Node =
  | { readonly type: 'character'; readonly accepts: (character: string) => boolean }
  | { readonly type: 'assertion'; readonly holds: Assertion }
  | { readonly type: 'sequence' | 'choice'; readonly items: readonly Node[] }
  | { readonly type: 'group'; readonly index: number; readonly body: Node }
  | { readonly type: 'reference'; readonly index: number; readonly fold: (text: string) => string }
  | { readonly type: 'repeat'; readonly min: number; readonly max: number; readonly body: Node }
  /** A part that the matcher cannot handle byte by byte. The automaton's `body` accepts more than the part does. */
  | { readonly type: 'complex'; readonly body: Node };

export type ParsedPattern = { readonly root: Node; readonly groupCount: number };

/** An item in brackets. `digits` is a class or a range of digits, and a `symbol` has the form `[.a.]` or `[=a=]`. */
type Member = {
  readonly kind: 'ascii' | 'wide' | 'digits' | 'set' | 'symbol';
  readonly accepts: (character: string) => boolean;
};

/** The real program rejects the pattern too. */
export class InvalidPatternError extends UserError {}

/** Stands for the character after a text that is only the start of a line. */
export const CUT = '\uffff';

const REPEAT_MAX = 32_767;
const PATTERN_CHARS_MAX = 100_000;
const MEMBERS_MAX = 256;
const DEPTH_MAX = 100;
const STACKED_REPEATS_MAX = 8;
const SPACE = CLASSES.get('space')!;
export const AT_START: Node = assertion((before) => before === '');
export const AT_END: Node = assertion((_, after) => after === '');
const NOTHING: Node = { type: 'sequence', items: [] };
const ANYTHING: Node = {
  type: 'complex',
  body: { type: 'repeat', min: 0, max: Infinity, body: { type: 'character', accepts: () => true } },
};
const WORD_START = boundary(false, true);
const WORD_END = boundary(true, false);
/** As in the library, these two are choices. */
const WORD_EDGE: Node = { type: 'choice', items: [WORD_START, WORD_END] };
const NO_WORD_EDGE: Node = {
  type: 'choice',
  items: [boundary(true, true), boundary(false, false)],
};
const ESCAPES: ReadonlyMap<string, Node> = new Map([
  ['w', character(isWordCharacter)],
  ['W', character((it) => !isWordCharacter(it))],
  ['s', character((it) => SPACE.test(it))],
  ['S', character((it) => !SPACE.test(it))],
  ['b', WORD_EDGE],
  ['B', NO_WORD_EDGE],
  ['<', WORD_START],
  ['>', WORD_END],
]);
const ANCHORS: ReadonlyMap<string, Node> = new Map([
  ['`', AT_START],
  ["'", assertion((_, after) => after === '' || after === CUT)],
]);

export function assertion(holds: Assertion): Node {
  return { type: 'assertion', holds };
}

function character(accepts: (character: string) => boolean): Node {
  return { type: 'character', accepts: (it) => !hasInvalidBytes(it) && accepts(it) };
}

/** Beside a word boundary, the C library takes an invalid byte for a character of Latin-1. */
function boundary(followsWord: boolean, precedesWord: boolean): Node {
  const isWord = (it: string): boolean => isWordCharacter(hasInvalidBytes(it) ? encode(it) : it);
  return assertion(
    (before, after) => isWord(before) === followsWord && isWord(after) === precedesWord,
  );
}

function isAssertion(node: Node): boolean {
  return node.type === 'complex'
    ? node.body === NOTHING || isAssertion(node.body)
    : node.type === 'assertion' || node === WORD_EDGE || node === NO_WORD_EDGE;
}

/** @throws {InvalidPatternError} */
export function parsePattern(source: string, syntax: Syntax): ParsedPattern {
  return new Parser(source, syntax).parse();
}

class Parser {
  private readonly source: string;
  private readonly syntax: Syntax;
  private readonly isBasic: boolean;
  private readonly isLibrary: boolean;
  private at: number = 0;
  private depth: number = 0;
  private groupCount: number = 0;
  /** The groups that a back-reference may name here. Only the first nine have a name. */
  private closedGroups: number[] = [];

  constructor(source: string, syntax: Syntax) {
    this.source = source;
    this.syntax = syntax;
    this.isBasic = syntax.kind === 'basic';
    this.isLibrary = syntax.matcher === 'library';
  }

  parse(): ParsedPattern {
    if (this.source.length > PATTERN_CHARS_MAX) this.refuse();
    const body: Node =
      this.syntax.kind === 'fixed'
        ? { type: 'sequence', items: [...this.source].map((it) => this.literal(it)) }
        : this.choice();
    const root = this.isLibrary && this.syntax.ignoresCase ? this.complex(body) : body;
    return { root, groupCount: this.groupCount };
  }

  private choice(): Node {
    const before = this.closedGroups;
    const closed = new Set(before);
    const items: Node[] = [];
    do {
      this.closedGroups = [...before];
      items.push(this.sequence());
      for (const index of this.closedGroups) closed.add(index);
    } while (this.take('|'));
    this.closedGroups = [...closed];
    return { type: 'choice', items };
  }

  /** The library never repeats an assertion. The automaton does, except at the start of a basic expression. */
  private sequence(): Node {
    const items: Node[] = [];
    let isLeading = true;
    let hasOperand = false;
    while (!this.endsBranch() && !(this.depth > 0 && this.sees(')'))) {
      const atom: Node =
        (hasOperand ? null : this.strayOperator()) ?? this.atom(items.length === 0);
      isLeading &&= isAssertion(atom);
      hasOperand = !isAssertion(atom) || !(this.isLibrary || (this.isBasic && isLeading));
      items.push(hasOperand ? this.repeated(atom) : atom);
    }
    return { type: 'sequence', items };
  }

  private endsBranch(): boolean {
    return this.at === this.source.length || this.sees('|');
  }

  /**
   * Handles the operators that have nothing to repeat. In a basic expression they stand for themselves. In an extended one
   * of `grep`, the library skips them, also the brace of `{"id"`, and the automaton repeats the empty text.
   */
  private strayOperator(): Node | null {
    const seesOperator = (): boolean =>
      [...(this.isBasic ? '{' : '{*+?')].some((it) => this.sees(it));
    if (!seesOperator()) return null;
    if (this.syntax.program !== 'grep') this.fail('invalid preceding regular expression');
    if (this.isBasic) return null;
    if (!this.isLibrary) return NOTHING;
    while (seesOperator()) this.at++;
    return this.endsBranch() ? NOTHING : null;
  }

  private atom(isFirst: boolean): Node {
    if (this.take('(')) return this.group();
    if (this.sees(')') && (this.isBasic || this.syntax.program === 'sed')) this.fail('unmatched )');
    const next = this.next();
    if (next === '.') return character(() => true);
    if (next === '[') return this.bracket();
    if (next === '\\') return this.escape();
    if (next === '^' && (!this.isBasic || isFirst)) return AT_START;
    return next === '$' && (!this.isBasic || this.isAtEnd()) ? AT_END : this.literal(next);
  }

  /** The automaton also takes a `|` or a `)` without a backslash for the end of a basic expression. */
  private isAtEnd(): boolean {
    if (this.endsBranch() || this.sees(')')) return true;
    return !this.isLibrary && /^[|)]./s.test(this.source.slice(this.at, this.at + 2));
  }

  private group(): Node {
    if (++this.depth > DEPTH_MAX) this.refuse();
    const index = ++this.groupCount;
    const body = this.choice();
    if (!this.take(')')) this.fail('unmatched (');
    this.depth--;
    if (index <= 9) this.closedGroups.push(index);
    return { type: 'group', index, body };
  }

  private escape(): Node {
    const next = this.next() || this.fail('trailing backslash');
    const known = ESCAPES.get(next);
    if (known !== undefined) return this.complex(known);
    // The library folds the case of the text, but not that of an escaped letter.
    if (/[a-z]/.test(next) && this.isLibrary) return character((it) => this.fold(it) === next);
    if (!/[1-9]/.test(next)) return ANCHORS.get(next) ?? this.literal(next);
    if (!this.isLibrary) return ANYTHING;
    if (!this.closedGroups.includes(Number(next))) this.fail('invalid back reference');
    return { type: 'reference', index: Number(next), fold: (it) => this.fold(it) };
  }

  /** Marks a part that needs the tables of a multibyte locale. */
  private complex(body: Node): Node {
    if (!this.syntax.isMultibyte) return body;
    if (this.isLibrary) return { type: 'complex', body };
    return isAssertion(body) ? { type: 'complex', body: NOTHING } : ANYTHING;
  }

  private repeated(atom: Node): Node {
    const isStrict = this.isBasic && this.isLibrary && this.syntax.program === 'sed';
    for (let body = atom, count = 0; count < STACKED_REPEATS_MAX; count++) {
      if (count > 0 && isStrict && (this.sees('*') || this.sees('{')))
        this.fail('invalid preceding regular expression');
      const bounds = this.bounds();
      if (bounds === null) return body;
      const [min, max] = bounds;
      const isSame = (min === 1 && max === 1) || (body === ANYTHING && max > 0);
      if (!isSame) body = { type: 'repeat', min, max, body };
    }
    return this.refuse();
  }

  private bounds(): readonly [min: number, max: number] | null {
    if (this.take('*')) return [0, Infinity];
    if (this.take('+')) return [1, Infinity];
    if (this.take('?')) return [0, 1];
    if (!this.sees('{')) return null;
    const form = this.isBasic ? /^\\\{(\d*)(,?)(\d*)(\\\})?/ : /^\{(\d*)(,?)(\d*)(\})?/;
    const [all, low, comma, high, closing] = form.exec(this.source.slice(this.at))!;
    const min = Number(low);
    const max = comma ? Number(high || Infinity) : min;
    if (closing === undefined || !(low || comma) || min > max) {
      // In an extended expression of `grep`, a brace that starts no interval stands for itself.
      const isMistake = closing !== undefined || this.source[this.at + all.length] === ',';
      if (!this.isBasic && this.syntax.program === 'grep' && !(this.isLibrary && isMistake))
        return null;
      this.fail('invalid content of {}');
    }
    if (Math.max(min, Number(high)) > REPEAT_MAX) this.fail('regular expression too big');
    this.at += all.length;
    return [min, max];
  }

  private bracket(): Node {
    const isNegated = this.source[this.at] === '^';
    if (isNegated) this.at++;
    const start = this.at;
    const members: Member[] = [];
    do members.push(this.member(this.at === start));
    while (this.source[this.at] !== ']');
    if (members.length > MEMBERS_MAX) this.refuse();
    const content = this.source.slice(start, this.at++);
    const hasOnly = (...kinds: Member['kind'][]): boolean =>
      members.every((it) => kinds.includes(it.kind));
    if (!this.isLibrary && hasOnly('ascii', 'wide') && /^:+[^:].*:$/s.test(content))
      this.fail(`a class needs two pairs of brackets, as in [[${content}]],`);
    if (!this.isLibrary && members.some((it) => it.kind === 'symbol')) return ANYTHING;
    const node = character((it) => members.some(({ accepts }) => accepts(it)) !== isNegated);
    const isSimple = this.isLibrary
      ? hasOnly('ascii', 'symbol')
      : hasOnly('ascii', 'wide', 'digits');
    return isSimple && !isNegated ? node : this.complex(node);
  }

  private member(isFirst: boolean): Member {
    const start = this.at;
    const low = this.element();
    if (low === '-' && !isFirst && this.source[this.at] !== ']') this.fail('invalid range end');
    if (/^-[^\]]/.test(this.source.slice(this.at, this.at + 2))) {
      const end = ++this.at;
      const high = this.element();
      // An equivalence class such as `[=a=]` cannot start or end a range, unlike `[.a.]`.
      if ([start, end].some((it) => this.source.startsWith('[=', it)))
        this.fail('invalid range end');
      return this.range(low, high);
    }
    if (typeof low !== 'string')
      return {
        kind: low === CLASSES.get('digit') ? 'digits' : 'set',
        accepts: (it) => low.test(it),
      };
    const kind = this.at - start > low.length ? 'symbol' : low > '\x7f' ? 'wide' : 'ascii';
    return { kind, accepts: (it) => this.fold(it) === this.fold(low) };
  }

  /** The library folds the case of a range's ends, and the automaton that of its members. */
  private range(low: string | RegExp, high: string | RegExp): Member {
    if (typeof low !== 'string' || typeof high !== 'string') this.fail('invalid range end');
    if (this.syntax.isMultibyte && /[^\0-\x7f]/.test(low + high))
      this.fail('invalid collation character');
    const [first, last] = [this.fold(low), this.fold(high)];
    if (first > last) this.fail('invalid range end');
    const kind = /^\d\d$/.test(low + high) ? 'digits' : 'set';
    if (this.isLibrary || !this.syntax.ignoresCase)
      return { kind, accepts: (it) => this.fold(it) >= first && this.fold(it) <= last };
    const includes = (it: string): boolean => it >= low && it <= high;
    return { kind, accepts: (it) => includes(it.toLowerCase()) || includes(it.toUpperCase()) };
  }

  /** Reads a character or a class in brackets. */
  private element(): string | RegExp {
    const next = this.next() || this.fail('unmatched [');
    const mark = this.source.charAt(this.at);
    if (next !== '[' || !/[:.=]/.test(mark)) return next;
    const end = this.source.indexOf(`${mark}]`, this.at + 1);
    if (end < 0) this.fail('unmatched [');
    const name = this.source.slice(this.at + 1, end);
    this.at = end + 2;
    if (mark !== ':')
      return encode(name).length === 1 ? name : this.fail('invalid collation character');
    const isFolded = this.syntax.ignoresCase && (name === 'upper' || name === 'lower');
    return CLASSES.get(isFolded ? 'alpha' : name) ?? this.fail('invalid character class name');
  }

  private literal(expected: string): Node {
    const folded = this.fold(expected);
    return character((it) => this.fold(it) === folded);
  }

  /** The C library maps each character to one character, so `ß` does not become `SS`. */
  private fold(text: string): string {
    if (!this.syntax.ignoresCase) return text;
    return text.replace(/\p{Ll}/gu, (it) =>
      it.toUpperCase().length > it.length ? it : it.toUpperCase(),
    );
  }

  private next(): string {
    const [next = ''] = this.source.slice(this.at, this.at + 2);
    this.at += next.length;
    return next;
  }

  /** In a basic expression, every operator but `*` has a backslash. */
  private spelling(operator: string): string {
    return this.isBasic && operator !== '*' ? `\\${operator}` : operator;
  }

  private sees(operator: string): boolean {
    return this.source.startsWith(this.spelling(operator), this.at);
  }

  private take(operator: string): boolean {
    const isThere = this.sees(operator);
    if (isThere) this.at += this.spelling(operator).length;
    return isThere;
  }

  private fail(problem: string): never {
    throw new InvalidPatternError(`${problem} in ${this.source}`);
  }

  private refuse(): never {
    throw unsupported(this.source);
  }
}
