/**
 * Compiles a regular expression to instructions that have the shape of the nodes in GNU's C library, because that shape
 * decides which text a group gets.
 *
 * It also causes a bug that scripts can observe. The library copies the body of `+` and of an interval. An assertion that
 * is followed by a copied instruction is *loose*: a search ignores it, unless another one has held at the same position.
 */
import { RefusalError } from '../errors.ts';
import type { Assertion, Node, ParsedPattern } from './pattern-parser.ts';

/** How the real program matches: with the automaton, or with the library and without or with the positions of a match. */
export type Use = 'automaton' | 'test' | 'extent' | 'groups';

/** A branch continues with the next instruction, or else with `target`. */
export type Jump = { readonly op: 'branch' | 'jump'; target: number; readonly id: number };
export type Instruction =
  | Jump
  | { readonly op: 'character'; readonly accepts: (code: number) => boolean }
  | { readonly op: 'assertion'; readonly holds: Assertion; isLoose: boolean }
  /** `isOptional` marks the end of a group's first optional repetition. */
  | { readonly op: 'save'; readonly register: number; readonly isOptional?: boolean }
  | {
      readonly op: 'reference';
      readonly register: number;
      readonly fold: (text: string) => string;
    };

/** The most that a pass over one text may allocate to mark its states. */
export const STATE_BITS_MAX: number = 2 ** 30;
const NODES_MAX = 200_000;

export class PatternCode {
  readonly code: Instruction[] = [];
  readonly groupCount: number;
  readonly use: Use;
  branchCount: number = 0;
  /** For the library, a complex bracket expression is a choice between a byte and a longer character. */
  hasChoices: boolean = false;
  hasReferences: boolean = false;
  hasComplexParts: boolean = false;
  hasLooseAssertions: boolean = false;
  private nodeCount: number = 0;
  /** The instructions in the copies of a repeat's body. */
  private readonly copies: Set<Instruction> = new Set();
  private isInCopy: boolean = false;

  constructor({ root, groupCount }: ParsedPattern, use: Use) {
    this.groupCount = groupCount;
    this.use = use;
    this.emit({ type: 'group', index: 0, body: root });
    this.hasChoices ||= this.branchCount > 0;
    if (use !== 'automaton') this.markLooseAssertions();
    this.copies.clear();
  }

  private emit(node: Node, isOptional: boolean = false): void {
    if (++this.nodeCount > NODES_MAX) throw tooComplex();
    if (node.type === 'character') this.add({ op: 'character', accepts: cached(node.accepts) });
    else if (node.type === 'assertion')
      this.add({ op: 'assertion', holds: node.holds, isLoose: false });
    else if (node.type === 'repeat') this.emitRepeat(node.body, node.min, node.max);
    else if (node.type === 'group') {
      this.code.push({ op: 'save', register: 2 * node.index });
      this.emit(node.body);
      this.code.push({ op: 'save', register: 2 * node.index + 1, isOptional });
    } else if (node.type === 'reference') {
      this.add({ op: 'reference', register: 2 * node.index, fold: node.fold });
      this.hasReferences = true;
    } else if (node.type === 'complex') {
      this.emit(node.body);
      this.hasComplexParts = true;
      this.hasChoices ||= node.body.type === 'character';
    } else if (node.type === 'choice') this.emitChoice(node.items);
    else for (const item of node.items) this.emit(item);
  }

  /** As in the library, `a|b|c` is `(a|b)|c`, and an empty first alternative yields to the second. */
  private emitChoice(given: readonly Node[]): void {
    const items = isEmpty(given[0]!) ? given.slice(1).toSpliced(1, 0, given[0]!) : given;
    const branches = items.slice(1).map(() => this.emitJump('branch'));
    const exits = items.slice(0, -1).map((item) => {
      this.emit(item);
      const exit = this.emitJump('jump');
      branches.pop()!.target = this.code.length;
      return exit;
    });
    this.emit(items.at(-1)!);
    for (const exit of exits) exit.target = this.code.length;
  }

  private emitRepeat(body: Node, min: number, max: number): void {
    const { isInCopy, code } = this;
    let count = 0;
    const emitBody = (): void => {
      this.isInCopy = count > 0 || isInCopy;
      this.emit(body, count++ === min && !isInCopy);
      this.isInCopy = isInCopy;
    };
    while (count < min) emitBody();
    const start = code.length;
    const optionalCount = max === Infinity ? 1 : max - min;
    // As in the library, `(a){0,2}` is `((a)?(a))?`. For one character, `(aa?)?` has the same result and is faster.
    const isNested = body.type === 'group' || body.type === 'repeat';
    const skips = Array.from({ length: optionalCount }, () => {
      const skip = this.emitJump('branch');
      if (!isNested) emitBody();
      return skip;
    });
    for (const skip of skips.reverse()) {
      if (isNested) emitBody();
      if (max === Infinity) this.emitJump('jump').target = start;
      skip.target = code.length;
    }
  }

  private emitJump(op: Jump['op']): Jump {
    const jump = { op, target: 0, id: op === 'branch' ? this.branchCount++ : 0 };
    this.add(jump);
    return jump;
  }

  private add(instruction: Instruction): void {
    this.code.push(instruction);
    if (this.isInCopy) this.copies.add(instruction);
  }

  /** The ends of a group are never copies, but the library drops them if it needs no groups. */
  private markLooseAssertions(): void {
    const { code } = this;
    const keepsGroups = this.use !== 'test' || this.hasReferences;
    for (const [index, instruction] of code.entries()) {
      if (instruction.op !== 'assertion') continue;
      let at = index + 1;
      for (
        let it = code[at];
        it?.op === 'jump' || (it?.op === 'save' && !keepsGroups);
        it = code[at]
      )
        at = it.op === 'jump' ? it.target : at + 1;
      instruction.isLoose = this.copies.has(code[at]!);
      this.hasLooseAssertions ||= instruction.isLoose;
    }
  }
}

function isEmpty(node: Node): boolean {
  if (node.type === 'repeat') return node.max === 0 || isEmpty(node.body);
  return node.type === 'sequence' && node.items.every(isEmpty);
}

function cached(accepts: (character: string) => boolean): (code: number) => boolean {
  const known: boolean[] = [];
  return (code) => {
    known[code] ??= accepts(String.fromCodePoint(code));
    return known[code];
  };
}

export function tooComplex(): RefusalError {
  return new RefusalError('it uses a regular expression that needs too much time or memory');
}
