/** How GNU `grep` selects lines, and finds the parts for `-o`. Fixed strings and expressions differ in details of `-w`. */
import { unsupported } from '../process.ts';
import {
  characterAt,
  characterBefore,
  type Decoder,
  encode,
  isMultibyte,
  isWordCharacter,
  widthAt,
} from './charset.ts';
import type { Span } from './pattern-groups.ts';
import {
  AT_END,
  AT_START,
  assertion,
  type Node,
  type ParsedPattern,
  parsePattern,
  type Syntax,
} from './pattern-parser.ts';
import { Pattern, Search } from './patterns.ts';
import type { Options, Work } from './tool.ts';

export type Matcher = {
  selects(line: string): Work<boolean>;
  /** Passes each part that `-o` prints to `show`. */
  showParts(line: string, show: (part: string) => void): Work<void>;
};

type Sources = readonly string[];

/** Each such pattern is compiled by itself, without yielding. */
const REFERRING_MAX = 8;
const WIDE_SYMBOL = /[^\p{ASCII}\p{Alphabetic}\p{Nd}\p{Cs}]/u;
/** The letters that have a variant of another case outside ASCII. */
const WIDE_CASE = /[isIS]|(?!\p{ASCII})\p{Changes_When_Casemapped}/u;
const BASIC_OPERATOR = /^(?:[$*.[^]|\\[\n1-9BSWbsw'`<>(+?{|)])/;
const EXTENDED_OPERATOR = /^(?:[$*.[^(+?{|]|\\[\n1-9BSWbsw'`<>])/;
const WHOLE_LINE = [AT_START, AT_END] as const;
const WHOLE_WORD = [
  assertion((before) => !isWordCharacter(before)),
  assertion((_, after) => !isWordCharacter(after)),
] as const;

/** Chooses the matcher as the real program does. Throws an `InvalidPatternError`. */
export function matcherFor(given: Sources, options: Options, decode: Decoder): Matcher {
  const { has } = options;
  const sources = [...new Set(given)];
  const text = sources.join('\n');
  const syntax: Syntax = {
    kind: has('E') ? 'extended' : 'basic',
    program: 'grep',
    matcher: 'library',
    isMultibyte: isMultibyte(decode),
    ignoresCase: has('i'),
  };
  const allowsFixed = syntax.isMultibyte
    ? !has('i') || !WIDE_CASE.test(text)
    : !has('w') || sources.length > 1;
  if (has('F')) {
    if (allowsFixed) return new FixedMatcher(sources, options, syntax);
    const escaped = sources.map((it) => it.replace(/[$*.[\\^]/g, '\\$&'));
    return new ExpressionMatcher(escaped, options, syntax, decode);
  }
  const operator = has('E') ? EXTENDED_OPERATOR : BASIC_OPERATOR;
  const isPlain = (text.match(/\\?./gs) ?? []).every((it) => !operator.test(it));
  if (sources.length === 1 || !isPlain || !allowsFixed)
    return new ExpressionMatcher(sources, options, syntax, decode);
  return new FixedMatcher(
    sources.map((it) => it.replace(/\\(.)/gs, '$1')),
    options,
    syntax,
  );
}

function anyOf(patterns: readonly ParsedPattern[]): ParsedPattern {
  return {
    root: { type: 'choice', items: patterns.map(({ root }) => root) },
    groupCount: patterns.reduce((most, { groupCount }) => Math.max(most, groupCount), 0),
  };
}

class FixedMatcher implements Matcher {
  private readonly pattern: Pattern;
  /** An empty word is also found between the bytes of a character. */
  private readonly hasEmptyWord: boolean;

  constructor(sources: Sources, { has }: Options, syntax: Syntax) {
    const choice = anyOf(sources.map((it) => parsePattern(it, { ...syntax, kind: 'fixed' }))).root;
    const ends = has('x') ? WHOLE_LINE : has('w') ? WHOLE_WORD : null;
    const root: Node = ends ? { type: 'sequence', items: [ends[0], choice, ends[1]] } : choice;
    this.pattern = new Pattern({ root, groupCount: 0 }, 'extent');
    this.hasEmptyWord = ends === WHOLE_WORD && sources.includes('');
  }

  *selects(line: string): Work<boolean> {
    return (this.hasEmptyWord && WIDE_SYMBOL.test(line)) || (yield* this.pattern.test(line));
  }

  *showParts(line: string, show: (part: string) => void): Work<void> {
    const search = new Search(this.pattern, line);
    for (let match = yield* search.next(); match !== null; match = yield* search.next())
      if (match.end > match.start) show(match.groups[0]!);
  }
}

class ExpressionMatcher implements Matcher {
  private readonly automaton: Pattern;
  /** The library has one pattern for each source with a back-reference, and one for all the others. */
  private readonly patterns: readonly Pattern[];
  private readonly has: Options['has'];
  private readonly decode: Decoder;

  constructor(sources: Sources, { has }: Options, syntax: Syntax, decode: Decoder) {
    const parse = (refers: boolean): ParsedPattern[] =>
      sources
        .filter((it) => /\\[1-9]/.test(it.replaceAll('\\\\', '')) === refers)
        .map((it) => parsePattern(it, syntax));
    const [plain, referring] = [parse(false), parse(true)];
    if (referring.length > REFERRING_MAX) throw unsupported(`grep ${sources.join(' ')}`);
    this.patterns = [...(plain.length > 0 ? [anyOf(plain)] : []), ...referring].map(
      (it) => new Pattern(it, 'extent'),
    );
    const frame = has('x') ? '^(%)$' : has('w') ? '(^|[^[:alnum:]_])(%)([^[:alnum:]_]|$)' : '%';
    const spelled = (text: string): string => (has('E') ? text : text.replace(/[(|)]/g, '\\$&'));
    const whole = spelled(frame).replace('%', () => sources.join(spelled('|')));
    this.automaton = new Pattern(
      parsePattern(whole, { ...syntax, matcher: 'automaton' }),
      'automaton',
    );
    this.has = has;
    this.decode = decode;
  }

  *selects(line: string): Work<boolean> {
    if (this.automaton.hasComplexParts && !(yield* this.libraryAccepts(line))) return false;
    return yield* this.automaton.test(line);
  }

  *showParts(line: string, show: (part: string) => void): Work<void> {
    if (this.has('w') && this.has('x')) {
      // The real program includes the line break in this part.
      if (yield* this.libraryAccepts(line)) show(`${line}\n`);
      return;
    }
    const searches = this.patterns.map((it) => new Search(it, line));
    for (let from = 0, skippedBytes = 0; from < line.length; ) {
      const spans: Span[] = [];
      for (const search of searches) {
        const span = yield* this.has('w')
          ? this.findWord(search, from, skippedBytes)
          : search.after(from);
        if (span !== null) spans.push(span);
      }
      const [best] = spans.sort((a, b) => a.start - b.start || b.end - a.end);
      if (best === undefined) return;
      const { start, end } = best;
      if (end > start) show(line.slice(start, end));
      const next = end > start ? end : end + widthAt(line, end);
      skippedBytes += encode(line.slice(from, next)).length;
      from = next;
    }
  }

  private *libraryAccepts(line: string): Work<boolean> {
    for (const pattern of this.patterns) {
      if (this.has('x')) {
        const match = yield* new Search(pattern, line).at(0);
        if (match?.end === line.length) return true;
      } else if (this.has('w')) {
        if (WIDE_SYMBOL.test(line) && (yield* pattern.matchesInsideCharacters())) return true;
        if ((yield* this.findWord(new Search(pattern, line), 0, 0)) !== null) return true;
      } else if (yield* pattern.test(line)) return true;
    }
    return false;
  }

  /** If a match is not a whole word, the real program tries the shorter ones that are not empty, and then searches on. */
  private *findWord(search: Search, from: number, skippedBytes: number): Work<Span | null> {
    const { text } = search;
    for (let match = yield* search.after(from); match !== null; ) {
      const { start } = match;
      if (!isWordCharacter(characterBefore(text, start)))
        for (let end: number | null = match.end; end !== null; ) {
          if (!isWordCharacter(characterAt(text, end))) return { start, end };
          end = yield* this.shorterEnd(search, { start, end }, skippedBytes);
        }
      match = yield* search.after(start + widthAt(text, start));
    }
    return null;
  }

  /** The real program cuts the line one byte before the end, and by mistake also by the bytes that `-o` has passed. */
  private *shorterEnd(
    { pattern, text }: Search,
    { start, end }: Span,
    skippedBytes: number,
  ): Work<number | null> {
    const before = characterBefore(text, start);
    const rest = this.decode(encode(text.slice(start, end)).slice(0, -1 - skippedBytes));
    const match = yield* new Search(pattern, before + rest, true).at(before.length);
    const length = match === null ? 0 : match.end - match.start;
    return length > 0 ? start + length : null;
  }
}
