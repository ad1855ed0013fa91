/**
 * Parses the part of Jayway's JsonPath that conditions use. The JSONPath libraries for JavaScript do not fit: they follow
 * RFC 9535 or evaluate scripts, and they need plain JSON, in which longs and decimals lose digits.
 */
import { JavaRegex, JavaRegexError } from '../../../base/text/java-regex/java-regex.ts';
import { Decimal } from '../../data/decimal.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import type { Comparison, Condition, Expression, Literal, Path } from './condition.ts';

const QUOTED = /'((?:[^'\\]|\\['"\\])*)'|"((?:[^"\\]|\\['"\\])*)"/y;
const DEPTH_MAX = 100;

export function parseCondition(text: string): Condition {
  return new ConditionParser(text).condition();
}

export function checkCondition(text: string): string | undefined {
  try {
    parseCondition(text);
    return undefined;
  } catch (error) {
    if (error instanceof ConnectConfigError || error instanceof JavaRegexError)
      return error.message;
    throw error;
  }
}

class ConditionParser {
  private readonly text: string;
  private at = 0;

  constructor(text: string) {
    this.text = text;
  }

  condition(): Condition {
    this.expect(/\$/y, '$');
    const path = this.path();
    this.expect(/\.?\[\s*\?\s*\(/y, 'a field name, an index or [?(');
    const expression = this.any(0);
    this.expect(/\)\s*\]\s*$/y, '&&, || or the final )]');
    return { path, expression };
  }

  private any(depth: number): Expression {
    const operands = [this.all(depth)];
    while (this.take(/\|\|/y)) operands.push(this.all(depth));
    return { kind: 'any', operands };
  }

  private all(depth: number): Expression {
    const operands = [this.operand(depth)];
    while (this.take(/&&/y)) operands.push(this.operand(depth));
    return { kind: 'all', operands };
  }

  private operand(depth: number): Expression {
    if (depth > DEPTH_MAX) this.fail(`at most ${DEPTH_MAX} levels of nesting`);
    if (this.take(/!/y)) return { kind: 'not', operand: this.operand(depth + 1) };
    if (!this.take(/\(/y)) return this.test();
    const inner = this.any(depth + 1);
    this.expect(/\)/y, ')');
    return inner;
  }

  private test(): Expression {
    this.expect(/@/y, '@');
    const path = this.path();
    const [operator] = this.take(/=~|[=!]=|[<>]=?|n?in\b/iy) ?? [];
    if (operator === undefined) return { kind: 'exists', path };
    if (operator === '=~') {
      const [, source, flags] = this.expect(
        /\/((?:[^/\\]|\\.)*)\/([a-z]*)/y,
        'a pattern such as /ab.*/i',
      );
      return {
        kind: 'matches',
        path,
        pattern: new JavaRegex(flags === '' ? source! : `(?${flags})${source}`).whole,
      };
    }
    if (!/n$/i.test(operator))
      return { kind: operator as Comparison, path, literal: this.literal() };
    const operands = this.list().map((literal): Expression => ({ kind: '==', path, literal }));
    const isIn: Expression = { kind: 'any', operands };
    return operator.length === 2 ? isIn : { kind: 'not', operand: isIn };
  }

  private path(): Path {
    const path: (string | number)[] = [];
    for (;;) {
      const [, name, index] = this.take(/\.([^\s.[\]()=!<>&|*]+)|\[\s*(-?\d+)\s*\]/y) ?? [];
      if (name !== undefined || index !== undefined) path.push(name ?? Number(index));
      else if (this.take(/\.?\[(?=\s*['"])/y)) {
        path.push(this.literal() as string);
        this.expect(/\]/y, ']');
      } else return path;
    }
  }

  private list(): Literal[] {
    this.expect(/\[/y, 'a list');
    const literals = [this.literal()];
    while (this.take(/,/y)) literals.push(this.literal());
    this.expect(/\]/y, ']');
    return literals;
  }

  private literal(): Literal {
    const quoted = this.take(QUOTED);
    if (quoted !== null) return (quoted[1] ?? quoted[2]!).replace(/\\(.)/g, '$1');
    const [word] = this.expect(
      /true|false|null|-?\d+(\.\d+)?([eE][+-]?\d{1,3})?/y,
      'a string, a number, true, false or null',
    );
    return Decimal.parse(word) ?? (JSON.parse(word) as boolean | null);
  }

  /** Skips white space, and consumes the token if it comes next. */
  private take(token: RegExp): RegExpExecArray | null {
    while (/\s/.test(this.text.charAt(this.at))) this.at++;
    token.lastIndex = this.at;
    const found = token.exec(this.text);
    if (found !== null) this.at = token.lastIndex;
    return found;
  }

  private expect(token: RegExp, what: string): RegExpExecArray {
    return this.take(token) ?? this.fail(what);
  }

  private fail(what: string): never {
    throw new ConnectConfigError(`Expected ${what} at position ${this.at + 1}`);
  }
}
