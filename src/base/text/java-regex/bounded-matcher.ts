/**
 * A backtracking matcher that counts its steps, for patterns from remote clients that RE2 cannot
 * run: look-around, back references, atomic groups. `RegExp` does not fit because nothing can
 * interrupt it, and `re2js` implements none of these constructs but look-behind.
 */
import { compileProgram, type Instruction, type Program } from './backtracking-program.ts';
import type { CodePoints } from './code-points.ts';

export class StepLimitError extends Error {
  override readonly name: string = 'StepLimitError';
}

/** A limit on the number of steps that regex matching may take. Several matches can share one budget. */
export class StepBudget {
  private remaining: number;

  constructor(steps: number) {
    this.remaining = steps;
  }

  /**
   * Deducts steps from the budget.
   * @throws {StepLimitError} If the budget is exhausted.
   */
  spend(steps: number): void {
    this.remaining -= steps;
    if (this.remaining < 0) throw new StepLimitError('step limit exceeded');
  }
}

/** The maximum size of a match's backtracking stacks, which limits its memory to some tens of megabytes. */
const TRAIL_LENGTH_MAX = 4_000_000;
const FAILED = -1;

export class BoundedMatcher {
  private readonly program: Program;

  /**
   * Compiles a pattern for matching.
   * @param source The output of `translate(pattern, 'javascript')`.
   */
  constructor(source: string) {
    this.program = compileProgram(source);
  }

  /**
   * Returns whether the pattern matches anywhere in the text, like Java's `Matcher.find`.
   * @throws {StepLimitError} If the budget is exhausted.
   */
  find(text: string, budget: StepBudget): boolean {
    const { code, registerCount } = this.program;
    budget.spend(registerCount);
    const match = new Match(text, registerCount, budget);
    for (let start = 0; start <= text.length; start += widthOf(text.codePointAt(start))) {
      if (match.run(code, start)) return true;
    }
    return false;
  }
}

class Match {
  private readonly text: string;
  private readonly budget: StepBudget;
  private readonly registers: number[];
  /** The undo log for backtracking: pairs of a register index and that register's previous value. */
  private readonly trail: number[] = [];

  constructor(text: string, registerCount: number, budget: StepBudget) {
    this.text = text;
    this.budget = budget;
    this.registers = new Array<number>(registerCount).fill(0);
  }

  /**
   * Runs the instructions from text position `start` and returns whether they match. A failed run leaves the registers
   * unchanged.
   */
  run(code: readonly Instruction[], start: number): boolean {
    /** The stack of alternatives not yet tried, as triples of instruction index, text position and undo log length. */
    const choices = [0, start, this.trail.length];
    const initialTrailLength = this.trail.length;
    while (choices.length > 0) {
      this.undo(choices.pop()!);
      let position = choices.pop()!;
      let index = choices.pop()!;
      while (position !== FAILED) {
        const instruction = code[index];
        if (instruction === undefined) return true;
        this.budget.spend(1);
        if (choices.length + this.trail.length > TRAIL_LENGTH_MAX) this.budget.spend(Infinity);
        position = this.advance(instruction, position);
        index = this.nextIndex(instruction, index, position, choices);
      }
    }
    this.undo(initialTrailLength);
    return false;
  }

  /** Returns the text position after the instruction, or `FAILED`. */
  private advance(instruction: Instruction, position: number): number {
    switch (instruction.op) {
      case 'class':
        return this.readClass(instruction.set, position, instruction.isBackward);
      case 'anchor':
        return this.isAt(instruction.anchor, position) ? position : FAILED;
      case 'look':
        return this.run(instruction.code, position) === instruction.isNegated ? FAILED : position;
      case 'reference':
        return this.readGroup(instruction.register, position, instruction.isBackward);
      case 'savePosition':
      case 'reset':
        this.write(instruction.register, instruction.op === 'reset' ? 0 : position);
        return position;
      case 'loopEnd': {
        const { counter, min } = instruction;
        const count = this.registers[counter]!;
        // An optional iteration that consumed nothing would repeat forever.
        if (count >= min && position === this.registers[counter + 1]) return FAILED;
        this.write(counter, count + 1);
        return position;
      }
      default:
        return position;
    }
  }

  private nextIndex(
    instruction: Instruction,
    index: number,
    position: number,
    choices: number[],
  ): number {
    if (!('offset' in instruction)) return index + 1;
    const target = index + instruction.offset;
    if (instruction.op === 'jump' || instruction.op === 'loopEnd') return target;
    let prefersTarget = false;
    if (instruction.op === 'loop') {
      const count = this.registers[instruction.counter]!;
      if (count < instruction.min) return index + 1;
      if (count >= instruction.max) return target;
      prefersTarget = instruction.isLazy;
    }
    choices.push(prefersTarget ? index + 1 : target, position, this.trail.length);
    return prefersTarget ? target : index + 1;
  }

  private readClass(set: CodePoints, position: number, isBackward: boolean): number {
    const { text } = this;
    const start = isBackward ? position - widthOf(text.codePointAt(position - 2)) : position;
    const code = text.codePointAt(start);
    if (code === undefined || !contains(set, code)) return FAILED;
    return isBackward ? start : position + widthOf(code);
  }

  private readGroup(register: number, position: number, isBackward: boolean): number {
    const captured = this.text.slice(this.registers[register], this.registers[register + 1]);
    this.budget.spend(captured.length);
    const start = isBackward ? position - captured.length : position;
    if (start < 0 || !this.text.startsWith(captured, start)) return FAILED;
    return isBackward ? start : position + captured.length;
  }

  private isAt(anchor: string, position: number): boolean {
    if (anchor === '^') return position === 0;
    if (anchor === '$') return position === this.text.length;
    const isWord = (at: number): boolean => /\w/.test(this.text.charAt(at));
    return (isWord(position - 1) !== isWord(position)) === (anchor === '\\b');
  }

  private write(register: number, value: number): void {
    this.trail.push(register, this.registers[register]!);
    this.registers[register] = value;
  }

  private undo(trailLength: number): void {
    while (this.trail.length > trailLength) {
      const value = this.trail.pop()!;
      this.registers[this.trail.pop()!] = value;
    }
  }
}

function widthOf(code: number | undefined): number {
  return code !== undefined && code > 0xffff ? 2 : 1;
}

/** The search is written out, not `partitionPoint`, because it runs for each character. */
function contains(set: CodePoints, code: number): boolean {
  let low = 0;
  let high = set.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (set[middle]![1] < code) low = middle + 1;
    else high = middle;
  }
  return low < set.length && set[low]![0] <= code;
}
