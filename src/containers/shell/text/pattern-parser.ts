/** Parses POSIX basic and extended regular expressions, with GNU's extensions. */
import { UserError } from '../../../base/user-error.ts';
import { unsupported } from '../process.ts';
import { CLASSES, encode, hasInvalidBytes, isWordCharacter } from './charset.ts';

export type Syntax = {
  readonly kind: 'basic' | 'extended' | 'fixed';
  /** The programs disagree about the expressions that POSIX leaves undefined. */
  readonly program: 'grep' | 'sed' | 'bash';
  readonly ignoresCase?: boolean;
  /** The highest group to which a replacement of `sed` refers. */
  readonly groupCountMin?: number;
  /** For `-w` and `-x`, `grep` puts the pattern in a group, which an unmatched parenthesis would close. */
  readonly isWrapped?: boolean;
};

/** Tests the characters before and after a position. They are empty at the ends of the text. */
export type Assertion = (before: string, after: string) => boolean;

export type Node =
  | { readonly type: 'character'; readonly accepts: (character: string) => boolean }
  | { readonly type: 'assertion'; readonly holds: Assertion }
  | { readonly type: 'sequence' | 'choice'; readonly items: readonly Node[] }
  | { readonly type: 'group'; readonly index: number; readonly body: Node }
  | { readonly type: 'reference'; readonly index: number; readonly fold: (text: string) => string }
  | { readonly type: 'repeat'; readonly min: number; readonly max: number; readonly body: Node };

export type ParsedPattern = { readonly root: Node; readonly groupCount: number };

/** The real program rejects the pattern too. */
export class InvalidPatternError extends UserError {}

/** `[:space:]` in place of `[[:space:]]`. */
export class BareClassError extends InvalidPatternError {}

const REPEAT_MAX = 32_767;
const PATTERN_CHARS_MAX = 100_000;
const MEMBERS_MAX = 256;
const DEPTH_MAX = 100;
const STACKED_REPEATS_MAX = 8;
const SPACE = CLASSES.get('space')!;
export const AT_START: Node = assertion((before) => before === '');
export const AT_END: Node = assertion((_, after) => after === '');
const ESCAPES: ReadonlyMap<string, Node> = new Map([
  ['w', character(isWordCharacter)],
  ['W', character((it) => !isWordCharacter(it))],
  ['s', character((it) => SPACE.test(it))],
  ['S', character((it) => !SPACE.test(it))],
  ['b', boundary((before, after) => before !== after)],
  ['B', boundary((before, after) => before === after)],
  ['<', boundary((before, after) => !before && after)],
  ['>', boundary((before, after) => before && !after)],
  ['`', AT_START],
  ["'", AT_END],
]);

export function assertion(holds: Assertion): Node {
  return { type: 'assertion', holds };
}

function character(accepts: (character: string) => boolean): Node {
  return { type: 'character', accepts };
}

/** Beside a word boundary, the C library takes an invalid byte for a character of Latin-1. */
function boundary(holds: (followsWord: boolean, precedesWord: boolean) => boolean): Node {
  const isWord = (it: string): boolean => isWordCharacter(hasInvalidBytes(it) ? encode(it) : it);
  return assertion((before, after) => holds(isWord(before), isWord(after)));
}

export function isAnchor(node: Node): boolean {
  return node === AT_START || node === AT_END;
}

function replaceWordBoundaries(node: Node, replacement: Node): Node {
  if (node.type === 'assertion') return isAnchor(node) ? node : replacement;
  if ('body' in node) return { ...node, body: replaceWordBoundaries(node.body, replacement) };
  if (!('items' in node)) return node;
  return { ...node, items: node.items.map((it) => replaceWordBoundaries(it, replacement)) };
}

/** @throws {InvalidPatternError} */
export function parsePattern(source: string, syntax: Syntax): ParsedPattern {
  return new Parser(source, syntax).parse();
}

class Parser {
  private readonly source: string;
  private readonly syntax: Syntax;
  private readonly isBasic: boolean;
  private readonly hasWordEdge: boolean;
  private at: number = 0;
  private depth: number = 0;
  /** The real programs report this error only if there is no other. */
  private bareClass: string | undefined;
  private groupCount: number = 0;
  /** The groups that a back-reference may name here. Only the first nine have a name. */
  private closedGroups: number[] = [];

  constructor(source: string, syntax: Syntax) {
    this.source = source;
    this.syntax = syntax;
    this.isBasic = syntax.kind === 'basic';
    this.hasWordEdge = /\\[<>]/.test(source);
  }

  parse(): ParsedPattern {
    if (this.source.length > PATTERN_CHARS_MAX) this.refuse();
    const root: Node =
      this.syntax.kind === 'fixed'
        ? { type: 'sequence', items: [...this.source].map((it) => this.literal(it)) }
        : this.choice();
    if (this.groupCount < (this.syntax.groupCountMin ?? 0))
      this.fail('the replacement refers to a group that is missing');
    if (this.bareClass !== undefined)
      throw new BareClassError(`a class needs two pairs of brackets: [[${this.bareClass}]]`);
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

  private sequence(): Node {
    const items: Node[] = [];
    while (this.at < this.source.length && !this.sees('|') && !(this.depth > 0 && this.sees(')'))) {
      const atom = this.atom(items.length === 0);
      // One of the two matchers of `grep` repeats a word boundary, and the other takes the operator for a character.
      const isBoundary = atom.type === 'assertion' && !isAnchor(atom);
      if (isBoundary && this.syntax.program === 'grep' && [...'*+?'].some((it) => this.sees(it)))
        this.refuse();
      items.push(atom.type === 'assertion' ? atom : this.repeated(atom));
    }
    return { type: 'sequence', items };
  }

  private atom(isFirst: boolean): Node {
    if (this.take('(')) return this.group();
    if (this.sees(')') && (this.isBasic || this.syntax.program === 'sed')) this.fail('unmatched )');
    if (this.sees(')') && this.syntax.isWrapped) this.refuse();
    if (this.sees('{') || (!this.isBasic && [...'*+?'].some((it) => this.sees(it))))
      this.checkLeadingOperator();
    const next = this.next();
    if (next === '.') return character(() => true);
    if (next === '[') return this.bracket();
    if (next === '\\') return this.escape();
    if (next === '^' && (!this.isBasic || isFirst)) return AT_START;
    const isLast = this.at === this.source.length || this.sees('|') || this.sees(')');
    return next === '$' && (!this.isBasic || isLast) ? AT_END : this.literal(next);
  }

  /** Only `grep` allows an operator that has nothing to repeat. A brace then stands for itself, as in `{"id"`. */
  private checkLeadingOperator(): void {
    if (this.syntax.program !== 'grep') this.fail('invalid preceding regular expression');
    if (!/^\{(?![\d,}])/.test(this.source.slice(this.at))) this.refuse();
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
    if (!/[1-9]/.test(next)) return ESCAPES.get(next) ?? this.literal(next);
    if (!this.closedGroups.includes(Number(next))) this.fail('invalid back reference');
    return { type: 'reference', index: Number(next), fold: (it) => this.fold(it) };
  }

  private repeated(atom: Node): Node {
    for (let body = atom, count = 0; count < STACKED_REPEATS_MAX; count++) {
      if (count > 0 && this.isBasic && this.syntax.program === 'sed')
        if (this.sees('*') || this.sees('{')) this.fail('invalid preceding regular expression');
      const bounds = this.bounds();
      if (bounds === null) return body;
      // With `\<` or `\>`, the C library loses matches once a search reaches a repeated word boundary.
      if (bounds[1] > 1 && this.hasWordEdge)
        body = replaceWordBoundaries(
          body,
          assertion(() => this.refuse()),
        );
      body = { type: 'repeat', min: bounds[0], max: bounds[1], body };
    }
    return this.refuse();
  }

  private bounds(): readonly [min: number, max: number] | null {
    if (this.take('*')) return [0, Infinity];
    if (this.take('+')) return [1, Infinity];
    if (this.take('?')) return [0, 1];
    if (!this.sees('{')) return null;
    const form = this.isBasic ? /^\\\{(\d*)(,?)(\d*)\\\}/ : /^\{(\d*)(,?)(\d*)\}/;
    const [all, low, comma, high] = form.exec(this.source.slice(this.at)) ?? [];
    if (all === undefined && !this.isBasic && this.syntax.program === 'grep') return null;
    const min = Number(low);
    const max = comma ? Number(high || Infinity) : min;
    if (all === undefined || !(low || comma) || min > max) this.fail('invalid content of {}');
    if (Math.max(min, Number(high)) > REPEAT_MAX) this.fail('regular expression too big');
    this.at += all.length;
    return [min, max];
  }

  private bracket(): Node {
    const isNegated = this.source[this.at] === '^';
    if (isNegated) this.at++;
    const start = this.at;
    const members: ((character: string) => boolean)[] = [];
    do members.push(this.member(this.at === start));
    while (this.source[this.at] !== ']');
    if (members.length > MEMBERS_MAX) this.refuse();
    const content = this.source.slice(start, this.at++);
    if (this.syntax.program !== 'bash' && /^:[^-[]*[^-[:][^-[]*:$/.test(content.slice(0, 200)))
      this.bareClass ??= content;
    return character((it) => members.some((accepts) => accepts(it)) !== isNegated);
  }

  private member(isFirst: boolean): (character: string) => boolean {
    const low = this.element();
    const isRange = (): boolean => /^-[^\]]/.test(this.source.slice(this.at, this.at + 2));
    if (low === '-' && !isFirst && this.source[this.at] !== ']') this.fail('invalid range end');
    if (!isRange())
      return typeof low === 'string'
        ? (it) => this.fold(it) === this.fold(low)
        : (it) => low.test(it);
    this.at++;
    const high = this.element();
    if (typeof low !== 'string' || typeof high !== 'string') this.fail('invalid range end');
    // The order of other characters depends on the version of the C library.
    if (/[^\0-\x7f]/.test(low + high)) this.refuse();
    const [first, last] = [this.fold(low), this.fold(high)];
    if (first > last) this.fail('invalid range end');
    if (
      low > high ||
      last.charCodeAt(0) - first.charCodeAt(0) !== high.charCodeAt(0) - low.charCodeAt(0)
    )
      this.refuse();
    return (it) => this.fold(it) >= first && this.fold(it) <= last;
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
    if (mark !== ':') return /^[ -~]$/.test(name) ? name : this.refuse();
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
