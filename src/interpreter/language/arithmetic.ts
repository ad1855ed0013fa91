/**
 * Evaluates arithmetic with 64-bit integers. Bash parses an expression after it has expanded it, and evaluates the value
 * of a variable as an expression too. The tree that `unbash` builds from the unexpanded text therefore does not fit.
 */

import { anyOf } from '../../base/text/any-of.ts';
import { RefusalError } from '../errors.ts';
import { stepCounter } from '../limits.ts';
import { unsupported } from '../process.ts';
import type { ShellState } from './shell-state.ts';
import { assign, endOf, lookUp, unsetError } from './variables.ts';

type Operation = (a: bigint, b: bigint) => bigint | boolean;
type Place = { readonly name: string; readonly key: string | undefined };

const DEPTH_MAX = 200;
/** `++` and `--` are one token only beside a variable, so `1--2` is a subtraction. */
const TOKEN = new RegExp(
  String.raw`\s*(${
    anyOf(
      /[A-Za-z_]\w*(?:\[(?:[^[\]]|\[[^[\]]*\])*\])?|\d[\w#]*/,
      /(?:\+\+|--)(?=\s*[A-Za-z_])|(?=\+\+|--)(?<=(?:\b[A-Za-z_]\w*|\])\s*)../,
      /\*\*|&&|\|\||(?:<<|>>|[-+*/%&|^<>=!])=?|\S|$/,
    ).source
  })`,
  'y',
);
const ASSIGNMENT = /^(?:<<|>>|[-+*/%&|^])?=$/;

/** The binary operators, from the lowest precedence to the highest. */
const LEVELS: readonly Readonly<Record<string, Operation>>[] = [
  { '||': (a, b) => a !== 0n || b !== 0n },
  { '&&': (a, b) => a !== 0n && b !== 0n },
  { '|': (a, b) => a | b },
  { '^': (a, b) => a ^ b },
  { '&': (a, b) => a & b },
  { '==': (a, b) => a === b, '!=': (a, b) => a !== b },
  { '<': (a, b) => a < b, '<=': (a, b) => a <= b, '>': (a, b) => a > b, '>=': (a, b) => a >= b },
  { '<<': (a, b) => a << (b & 63n), '>>': (a, b) => a >> (b & 63n) },
  { '+': (a, b) => a + b, '-': (a, b) => a - b },
  { '*': (a, b) => a * b, '/': (a, b) => a / b, '%': (a, b) => a % b },
  { '**': power },
];
const OPERATORS: ReadonlyMap<string, { level: number; apply: Operation }> = new Map(
  LEVELS.flatMap((it, level) =>
    Object.entries(it).map(([name, apply]) => [name, { level, apply }]),
  ),
);

/** An invalid expression, or a division by zero. Outside `((…))`, Bash then skips the rest of the line, which is refused. */
export class InvalidExpressionError extends RefusalError {}

export function evaluate(text: string, shell: ShellState): bigint {
  return new Evaluator(text, shell, { count: stepCounter('arithmetic'), depth: 0 }).run();
}

/** Returns the key of `NAME[subscript]`. A negative index counts from the end. */
export function keyOf(
  name: string,
  subscript: string,
  shell: ShellState,
  evaluateIndex: typeof evaluate = evaluate,
): string {
  const variable = shell.variables.get(name);
  if (variable?.array === 'associative') return subscript;
  const index = evaluateIndex(subscript, shell);
  return String(index < 0n ? index + BigInt(endOf(variable?.items)) : index);
}

function power(base: bigint, exponent: bigint): bigint {
  if (exponent === 0n) return 1n;
  const root = power(base, exponent / 2n);
  return BigInt.asIntN(64, root * root * (exponent % 2n === 0n ? 1n : base));
}

class Evaluator {
  private readonly text: string;
  private readonly shell: ShellState;
  /** Shared with the expressions in variables and subscripts. */
  private readonly effort: { readonly count: (steps: number) => void; depth: number };
  private token: string = '';
  private position: number = 0;
  /** True in an operand that `&&`, `||` or `?:` does not evaluate. */
  private isSkipping: boolean = false;

  constructor(text: string, shell: ShellState, effort: Evaluator['effort']) {
    this.text = text;
    this.shell = shell;
    this.effort = effort;
  }

  run(): bigint {
    this.effort.count(10 * (this.text.length + 1));
    this.advance();
    const value = this.token === '' ? 0n : this.list();
    this.expect('');
    return value;
  }

  private list(): bigint {
    let value = this.assignment();
    while (this.accept(',')) value = this.assignment();
    return value;
  }

  private assignment(): bigint {
    if (!/^[A-Za-z_]/.test(this.token) || !ASSIGNMENT.test(this.peek()[1]!))
      return this.conditional();
    const place = this.place();
    const operator = this.advance().slice(0, -1);
    const old = operator === '' ? 0n : this.read(place);
    const value = this.nested(() => this.assignment());
    return this.write(place, operator === '' ? value : this.apply(old, operator, value));
  }

  private conditional(): bigint {
    const test = this.binary(0);
    if (!this.accept('?')) return test;
    const consequent = this.nested(() => this.list(), test === 0n);
    this.expect(':');
    const alternate = this.nested(() => this.conditional(), test !== 0n);
    return test === 0n ? alternate : consequent;
  }

  private binary(levelMin: number): bigint {
    let left = this.unary();
    while ((OPERATORS.get(this.token)?.level ?? -1) >= levelMin) {
      const operator = this.advance();
      const level = OPERATORS.get(operator)!.level + Number(operator !== '**');
      const right = this.nested(() => this.binary(level), operator === (left ? '||' : '&&'));
      left = this.apply(left, operator, right);
    }
    return left;
  }

  private unary(): bigint {
    if (/^\d/.test(this.token)) return this.number(this.advance());
    if (/^[A-Za-z_]/.test(this.token)) {
      const place = this.place();
      const value = this.read(place);
      if (/^(?:\+\+|--)$/.test(this.token))
        this.write(place, this.apply(value, this.advance()[0]!, 1n));
      return value;
    }
    const operator = this.advance();
    if (operator === '++' || operator === '--') {
      const place = this.place();
      return this.write(place, this.apply(this.read(place), operator[0]!, 1n));
    }
    if (!/^[-+!~(]$/.test(operator)) throw this.invalid();
    const value = this.nested(() => (operator === '(' ? this.list() : this.unary()));
    if (operator === '(') this.expect(')');
    if (operator === '-' || operator === '!')
      return this.apply(0n, operator === '!' ? '==' : '-', value);
    return operator === '~' ? ~value : value;
  }

  private number(token: string): bigint {
    const [, prefix = '', digits = ''] = /^(0[xX]|[1-9]\d?#|0(?=.))?(.*)/.exec(token)!;
    const base = /^0/.test(prefix)
      ? prefix === '0'
        ? 8
        : 16
      : Number.parseInt(prefix || '10', 10);
    if (base > 36) throw unsupported(token);
    const values = [...digits].map((it) => Number.parseInt(it, base));
    if (values.length === 0 || values.some(Number.isNaN)) throw this.invalid();
    return values.reduce((sum, it) => BigInt.asIntN(64, sum * BigInt(base) + BigInt(it)), 0n);
  }

  private place(): Place {
    const [, name, subscript] = /^([A-Za-z_]\w*)(?:\[(.+)\])?$/s.exec(this.advance()) ?? [];
    if (name === undefined) throw this.invalid();
    if (subscript === undefined || this.isSkipping) return { name, key: undefined };
    return { name, key: keyOf(name, subscript, this.shell, (it) => this.evaluate(it)) };
  }

  private read({ name, key }: Place): bigint {
    if (this.isSkipping) return 0n;
    const value = lookUp(this.shell, name, key);
    if (value === undefined && !this.shell.variables.has(name) && this.shell.options.has('nounset'))
      throw unsetError(name);
    return this.evaluate(value ?? '');
  }

  private write({ name, key }: Place, value: bigint): bigint {
    if (this.isSkipping) return value;
    if (key?.startsWith('-') && this.shell.variables.get(name)?.array !== 'associative')
      throw this.invalid();
    this.effort.count(this.shell.variables.get(name)?.items.size ?? 0);
    assign(this.shell, name, String(value), key);
    return value;
  }

  private apply(a: bigint, operator: string, b: bigint): bigint {
    const dividesByZero = b === 0n && /[/%]/.test(operator);
    if (dividesByZero && this.isSkipping) return a;
    if (dividesByZero || (operator === '**' && b < 0n)) throw this.invalid();
    return BigInt.asIntN(64, BigInt(OPERATORS.get(operator)!.apply(a, b)));
  }

  private evaluate(text: string): bigint {
    return this.nested(() => new Evaluator(text, this.shell, this.effort).run());
  }

  private nested(operand: () => bigint, skips: boolean = false): bigint {
    const { isSkipping, effort } = this;
    if (++effort.depth > DEPTH_MAX) throw unsupported(`$((${this.text}))`);
    this.isSkipping ||= skips;
    const value = operand();
    this.isSkipping = isSkipping;
    effort.depth--;
    return value;
  }

  private peek(): RegExpExecArray {
    TOKEN.lastIndex = this.position;
    return TOKEN.exec(this.text)!;
  }

  /** Returns the current token, and reads the next one. The empty token stands for the end. */
  private advance(): string {
    const { token } = this;
    const [all, next] = this.peek();
    this.position += all.length;
    this.token = next!;
    return token;
  }

  private accept(token: string): boolean {
    return this.token === token && this.advance() === token;
  }

  private expect(token: string): void {
    if (!this.accept(token)) throw this.invalid();
  }

  private invalid(): Error {
    return new InvalidExpressionError(unsupported(`$((${this.text.trim()}))`).message);
  }
}
