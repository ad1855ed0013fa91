/**
 * Matches POSIX regular expressions: the leftmost match wins, and then the longest. The matcher backtracks, but takes each
 * branch only once at each position, so its time is linear in the text. Back-references rule that out, and have a step limit.
 *
 * `re2js` has neither back-references nor GNU's word boundaries, `BoundedMatcher` finds neither groups nor the longest
 * match, and neither can yield to the event loop.
 */
import { RefusalError } from '../errors.ts';
import { characterAt, characterBefore, widthAt } from './charset.ts';
import {
  type Instruction,
  type Jump,
  PatternCode,
  STATE_BITS_MAX,
  tooComplex,
} from './pattern-code.ts';
import { divide, type Span } from './pattern-groups.ts';
import { CUT } from './pattern-parser.ts';
import type { Work } from './tool.ts';

export type Match = Span & {
  /** The whole match, and then each group. A group that took no part is empty. */
  readonly groups: readonly string[];
};

type Wanted = 'longest' | 'any';

const STEPS_PER_YIELD = 2000;
const REFERENCE_STEPS_MAX = 20_000_000;
const STACK_LENGTH_MAX = 2 ** 24;
const FAILED = -1;

export class Pattern extends PatternCode {
  /** Whether a match has to be divided among the groups. With a loose assertion, that can also reject it. */
  get needsDivision(): boolean {
    if (this.groupCount === 0 || this.hasReferences) return false;
    return this.use === 'groups' || (this.use === 'extent' && this.hasLooseAssertions);
  }

  *test(text: string): Work<boolean> {
    return (yield* new Search(this, text).next(this.needsDivision ? 'longest' : 'any')) !== null;
  }

  /** Without complex parts, the library matches byte by byte, and so can find an empty match inside a character. */
  *matchesInsideCharacters(): Work<boolean> {
    return !this.hasComplexParts && (yield* new Search(this, '\udc80\udc80').at(1)) !== null;
  }
}

/** Finds the matches in one text. */
export class Search {
  readonly pattern: Pattern;
  readonly text: string;
  private readonly ending: string;
  /** The two ends of each group, the register `held`, and with back-references the last position of each branch. */
  private readonly registers: number[];
  /** The register with the position at which an assertion has last held. */
  private readonly held: number;
  /** Pairs of an instruction and a position to try, or of a register's complement and the value to restore. */
  private readonly stack: number[] = [];
  /** A bit for each branch at each position, or two with loose assertions. The bits of one position start at a new byte. */
  private readonly visited: Uint8Array;
  private readonly rowBytes: number;
  private previousEnd: number = 0;
  private from: number = 0;
  private steps: number = 0;

  /** If `isCut`, the line continues after `text`, so `$` does not match there. */
  constructor(pattern: Pattern, text: string, isCut: boolean = false) {
    this.pattern = pattern;
    this.text = text;
    this.ending = isCut ? CUT : '';
    this.held = 2 * pattern.groupCount + 2;
    this.registers = new Array<number>(
      this.held + 1 + (pattern.hasReferences ? pattern.branchCount : 0),
    );
    this.rowBytes = Math.ceil(pattern.branchCount / (pattern.hasLooseAssertions ? 4 : 8));
    if (this.rowBytes * 8 * text.length > STATE_BITS_MAX) throw tooComplex();
    this.visited = new Uint8Array(this.rowBytes * (text.length + 1));
  }

  /** Returns the match after the previous one. `any` does not look for the longest, and must be the last call. */
  next(wanted: Wanted = 'longest'): Work<Match | null> {
    return this.find(wanted, this.from, this.text.length);
  }

  /** Returns the first match that starts at `position` or later. It may overlap the previous one. */
  after(position: number): Work<Match | null> {
    return this.find('longest', position, this.text.length);
  }

  /** Returns the match that starts at `position`. It must be the only call. */
  at(position: number): Work<Match | null> {
    return this.find('longest', position, position);
  }

  private *find(wanted: Wanted, from: number, lastStart: number): Work<Match | null> {
    const { pattern, text } = this;
    for (let found = yield* this.run(wanted, from, lastStart); found !== null; ) {
      const [start = 0, end = 0] = found;
      this.previousEnd = end;
      this.from = end > start ? end : end + widthAt(text, end);
      const ends = pattern.needsDivision
        ? yield* divide(pattern, text, this.ending, { start, end })
        : found;
      if (ends === 'lost') break;
      if (ends !== 'unreachable') {
        const groups = Array.from({ length: pattern.groupCount + 1 }, (_, at) =>
          text.slice(ends[2 * at], Math.max(ends[2 * at + 1]!, 0)),
        );
        return { start, end, groups };
      }
      found = yield* this.run(wanted, start + widthAt(text, start), lastStart);
    }
    return null;
  }

  /** Returns the registers of the match. */
  private *run(wanted: Wanted, from: number, lastStart: number): Work<number[] | null> {
    const { text, stack, registers, rowBytes } = this;
    const { code } = this.pattern;
    // No branch beyond the end of the previous match has led to a match, so those bits remain valid.
    this.visited.fill(0, from * rowBytes, (this.previousEnd + 1) * rowBytes);
    registers.fill(FAILED);
    let best: number[] | null = null;
    let yieldStep = this.steps + STEPS_PER_YIELD;
    for (let start = from; start <= lastStart && best === null; start += widthAt(text, start)) {
      for (stack.push(0, start); stack.length > 0; ) {
        let position = stack.pop()!;
        let index = stack.pop()!;
        if (index < 0) registers[~index] = position;
        while (index >= 0 && index < code.length && position !== FAILED) {
          const instruction = code[index]!;
          position = this.advance(instruction, position);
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
    return best;
  }

  /** Returns the position after the instruction, or `FAILED`. */
  private advance(instruction: Instruction, position: number): number {
    const { text, registers } = this;
    switch (instruction.op) {
      case 'character':
        return position < text.length && instruction.accepts(text.codePointAt(position)!)
          ? position + widthAt(text, position)
          : FAILED;
      case 'branch':
        return this.branch(instruction, position);
      case 'jump':
        return position;
      case 'save':
        return this.save(instruction.register, position);
      case 'assertion': {
        const after = characterAt(text, position) || this.ending;
        const holds = instruction.holds(characterBefore(text, position), after);
        if (!instruction.isLoose || registers[this.held] === position)
          return holds ? this.save(this.held, position) : FAILED;
        if (holds || !this.pattern.hasReferences) return position;
        throw new RefusalError(
          "it uses a regular expression with a back-reference and a repeated anchor, on which GNU's programs have a bug",
        );
      }
      case 'reference': {
        const { register, fold } = instruction;
        if (registers[register + 1] === FAILED) return FAILED;
        const group = text.slice(registers[register], registers[register + 1]);
        const end = position + group.length;
        this.steps += group.length;
        return fold(text.slice(position, end)) === fold(group) ? end : FAILED;
      }
    }
  }

  private branch({ id, target }: Jump, position: number): number {
    const { hasReferences } = this.pattern;
    if (!hasReferences && !this.visit(id, position)) return FAILED;
    this.stack.push(target, position);
    if (!hasReferences) return position;
    // A way that returns to a branch without having read anything must leave the loop.
    const register = this.held + 1 + id;
    return this.registers[register] === position ? FAILED : this.save(register, position);
  }

  private save(register: number, position: number): number {
    this.stack.push(~register, this.registers[register]!);
    this.registers[register] = position;
    return position;
  }

  /** Marks a branch at a position, and returns whether this is the first visit. */
  private visit(id: number, position: number): boolean {
    const { hasLooseAssertions } = this.pattern;
    const bit = hasLooseAssertions ? 2 * id + Number(this.registers[this.held] === position) : id;
    const at = position * this.rowBytes + (bit >> 3);
    const before = this.visited[at]!;
    this.visited[at] = before | (1 << (bit & 7));
    return this.visited[at] !== before;
  }

  private checkLimits(): void {
    const isTooSlow = this.pattern.hasReferences && this.steps > REFERENCE_STEPS_MAX;
    if (isTooSlow || this.stack.length > STACK_LENGTH_MAX) throw tooComplex();
  }
}
