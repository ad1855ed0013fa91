/**
 * Matches POSIX regular expressions: the leftmost match wins, and then the longest. The matcher backtracks, but takes each
 * branch only once at each position, so its time is linear in the text. Back-references rule that out, and have a step limit.
 *
 * `re2js` has neither back-references nor GNU's word boundaries, `BoundedMatcher` finds neither groups nor the longest
 * match, and neither can yield to the event loop.
 */
import { isDeepStrictEqual } from 'node:util';
import { NeedsDockerError } from '../../errors.ts';
import { isInvalid } from './charset.ts';
import { type Assertion, isAnchor, type Node, type ParsedPattern } from './pattern-parser.ts';
import type { Work } from './tool.ts';

export type Match = {
  readonly start: number;
  readonly end: number;
  /** The whole match, and then each group. A group that took no part is empty. */
  readonly groups: readonly string[];
};

/** The kinds of assertion that can be in a copy of a repeat's body. */
type Copied = 'anchor' | 'boundary';
type Wanted = 'longest' | 'any';

/** A branch continues with the next instruction, and with `target` when it backtracks. */
type Jump = { readonly op: 'branch' | 'jump'; target: number; readonly id: number };
type Instruction =
  | Jump
  | { readonly op: 'character'; readonly accepts: (code: number) => boolean }
  | { readonly op: 'assertion'; readonly holds: Assertion; readonly copyOf: Copied | null }
  | { readonly op: 'save'; readonly register: number }
  | {
      readonly op: 'reference';
      readonly register: number;
      readonly fold: (text: string) => string;
    };

const NODES_MAX = 200_000;
const STEPS_PER_YIELD = 2000;
const REFERENCE_STEPS_MAX = 20_000_000;
const STACK_LENGTH_MAX = 2 ** 24;
const VISITED_BITS_MAX = 2 ** 30;
const FAILED = -1;

export class Pattern {
  readonly code: Instruction[] = [];
  readonly groupCount: number;
  branchCount: number = 0;
  hasReferences: boolean = false;
  hasCopiedAssertions: boolean = false;
  private nodeCount: number = 0;
  /** True in a copy of a repeat's body. */
  private isInCopy: boolean = false;

  constructor({ root, groupCount }: ParsedPattern) {
    this.groupCount = groupCount;
    this.emit({ type: 'group', index: 0, body: root });
  }

  *test(text: string): Work<boolean> {
    return (yield* new Search(this, text).next('any')) !== null;
  }

  private emit(node: Node): void {
    if (++this.nodeCount > NODES_MAX) throw tooComplex();
    const { code } = this;
    if (node.type === 'character') code.push({ op: 'character', accepts: cached(node.accepts) });
    else if (node.type === 'assertion') {
      const kind = isAnchor(node) ? 'anchor' : 'boundary';
      code.push({ op: 'assertion', holds: node.holds, copyOf: this.isInCopy ? kind : null });
      this.hasCopiedAssertions ||= this.isInCopy;
    } else if (node.type === 'repeat') this.emitRepeat(node.body, node.min, node.max);
    else if (node.type === 'group') {
      code.push({ op: 'save', register: 2 * node.index });
      this.emit(node.body);
      code.push({ op: 'save', register: 2 * node.index + 1 });
    } else if (node.type === 'reference') {
      code.push({ op: 'reference', register: 2 * node.index, fold: node.fold });
      this.hasReferences = true;
    } else if (node.type === 'choice') this.emitChoice(node.items);
    else for (const item of node.items) this.emit(item);
  }

  private emitChoice(items: readonly Node[]): void {
    const exits = items.slice(0, -1).map((item) => {
      const branch = this.emitJump('branch');
      this.emit(item);
      const exit = this.emitJump('jump');
      branch.target = this.code.length;
      return exit;
    });
    this.emit(items.at(-1)!);
    for (const exit of exits) exit.target = this.code.length;
  }

  private emitRepeat(body: Node, min: number, max: number): void {
    const { isInCopy } = this;
    // In `{0,N}`, a match may begin with any of the copies.
    this.isInCopy ||= min === 0 && max > 1 && max < Infinity;
    const emitBody = (): void => {
      this.emit(body);
      this.isInCopy = true;
    };
    for (let count = 0; count < min; count++) emitBody();
    const start = this.code.length;
    const exits = Array.from({ length: max === Infinity ? 1 : max - min }, () => {
      const exit = this.emitJump('branch');
      emitBody();
      return exit;
    });
    this.isInCopy = isInCopy;
    if (max === Infinity) this.emitJump('jump').target = start;
    for (const exit of exits) exit.target = this.code.length;
  }

  private emitJump(op: Jump['op']): Jump {
    const jump = { op, target: 0, id: op === 'branch' ? this.branchCount++ : 0 };
    this.code.push(jump);
    return jump;
  }
}

/**
 * Finds the matches in one text, from left to right and without overlap. The C library copies the body of `+` and of an
 * interval, and may ignore the assertions in the copies. A search is refused if that would change its result.
 */
export class Search {
  private readonly strict: Matcher;
  private readonly lax: Matcher | null;

  constructor(pattern: Pattern, text: string) {
    this.strict = new Matcher(pattern, text);
    this.lax = pattern.hasCopiedAssertions ? new Matcher(pattern, text) : null;
  }

  /** Returns the next match. `any` does not look for the longest, and must be the last call. */
  *next(wanted: Wanted = 'longest'): Work<Match | null> {
    const match = yield* this.strict.next(wanted, []);
    if (this.lax === null || (wanted === 'any' && match !== null)) return match;
    // Whether a line matches at all is decided by another matcher, which respects anchors.
    const ignored: Copied[] = wanted === 'any' ? ['boundary'] : ['boundary', 'anchor'];
    if (isDeepStrictEqual(match, yield* this.lax.next(wanted, ignored))) return match;
    throw new NeedsDockerError(
      "it uses a regular expression that repeats an anchor or a word boundary, on which GNU's programs have a bug",
    );
  }
}

class Matcher {
  private readonly pattern: Pattern;
  private readonly text: string;
  private readonly registers: number[];
  /** Pairs of an instruction and a position to try, or of a register's complement and the value to restore. */
  private readonly stack: number[] = [];
  /** A bit for each branch at each position. The bits of one position start at a new byte. */
  private readonly visited: Uint8Array;
  private readonly rowBytes: number;
  private from: number = 0;
  private steps: number = 0;

  constructor(pattern: Pattern, text: string) {
    this.pattern = pattern;
    this.text = text;
    this.registers = new Array<number>(2 * pattern.groupCount + 2);
    this.rowBytes = Math.ceil(pattern.branchCount / 8);
    if (this.rowBytes * 8 * text.length > VISITED_BITS_MAX) throw tooComplex();
    this.visited = new Uint8Array(this.rowBytes * (text.length + 1));
  }

  *next(wanted: Wanted, ignored: readonly Copied[]): Work<Match | null> {
    const { text, stack, registers, rowBytes, from } = this;
    const { code } = this.pattern;
    // No branch beyond the end of the previous match has led to a match, so those bits remain valid.
    this.visited.fill(0, from * rowBytes, (from + 1) * rowBytes);
    registers.fill(FAILED);
    let best: number[] | null = null;
    let yieldStep = this.steps + STEPS_PER_YIELD;
    for (let start = from; start <= text.length && best === null; start += this.widthAt(start)) {
      for (stack.push(0, start); stack.length > 0; ) {
        let position = stack.pop()!;
        let index = stack.pop()!;
        if (index < 0) registers[~index] = position;
        while (index >= 0 && index < code.length && position !== FAILED) {
          const instruction = code[index]!;
          position = this.advance(instruction, position, ignored);
          index = instruction.op === 'jump' ? instruction.target : index + 1;
          if (++this.steps < yieldStep) continue;
          this.checkLimits();
          yieldStep = this.steps + STEPS_PER_YIELD;
          yield;
        }
        if (index < 0 || position <= (best?.[1] ?? FAILED)) continue;
        best = [...registers];
        if (wanted === 'any' || position === text.length) stack.length = 0;
      }
    }
    yield;
    return best === null ? null : this.accept(best);
  }

  private accept(registers: readonly number[]): Match {
    const [start = 0, end = 0] = registers;
    this.from = end > start ? end : end + this.widthAt(end);
    const groups = Array.from({ length: registers.length / 2 }, (_, at) =>
      this.text.slice(registers[2 * at], registers[2 * at + 1]),
    );
    return { start, end, groups };
  }

  /** Returns the position after the instruction, or `FAILED`. */
  private advance(instruction: Instruction, position: number, ignored: readonly Copied[]): number {
    const { text, stack, registers } = this;
    switch (instruction.op) {
      case 'character':
        return position < text.length && instruction.accepts(text.codePointAt(position)!)
          ? position + this.widthAt(position)
          : FAILED;
      case 'branch':
        if (!this.pattern.hasReferences && !this.visit(instruction.id, position)) return FAILED;
        stack.push(instruction.target, position);
        return position;
      case 'save':
        stack.push(~instruction.register, registers[instruction.register]!);
        registers[instruction.register] = position;
        return position;
      case 'assertion': {
        if (instruction.copyOf !== null && ignored.includes(instruction.copyOf)) return position;
        const before = text.slice(Math.max(position - this.widthAt(position - 2), 0), position);
        const after = text.slice(position, position + this.widthAt(position));
        return instruction.holds(before, after) ? position : FAILED;
      }
      case 'reference': {
        const { register, fold } = instruction;
        if (registers[register + 1] === FAILED) return FAILED;
        const group = text.slice(registers[register], registers[register + 1]);
        const end = position + group.length;
        this.steps += group.length;
        return fold(text.slice(position, end)) === fold(group) ? end : FAILED;
      }
      case 'jump':
        return position;
    }
  }

  /** Marks a branch at a position, and returns whether this is the first visit. */
  private visit(id: number, position: number): boolean {
    const at = position * this.rowBytes + (id >> 3);
    const before = this.visited[at]!;
    this.visited[at] = before | (1 << (id & 7));
    return this.visited[at] !== before;
  }

  private widthAt(position: number): number {
    return (this.text.codePointAt(position) ?? 0) > 0xffff ? 2 : 1;
  }

  private checkLimits(): void {
    const isTooSlow = this.pattern.hasReferences && this.steps > REFERENCE_STEPS_MAX;
    if (isTooSlow || this.stack.length > STACK_LENGTH_MAX) throw tooComplex();
  }
}

function cached(accepts: (character: string) => boolean): (code: number) => boolean {
  const known: boolean[] = [];
  return (code) => {
    known[code] ??= !isInvalid(code) && accepts(String.fromCodePoint(code));
    return known[code];
  };
}

function tooComplex(): NeedsDockerError {
  return new NeedsDockerError('it uses a regular expression that needs too much time or memory');
}
