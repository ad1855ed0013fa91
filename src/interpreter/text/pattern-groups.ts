/**
 * Divides a match among the groups as GNU's C library does. A pass from right to left marks the states from which the end
 * can be reached. A walk from left to right then takes the first marked way at each branch.
 *
 * A state is `2 * index` of an instruction, plus 1 if an assertion has held at this position.
 */
import { RefusalError } from '../errors.ts';
import { characterAt, characterBefore } from './charset.ts';
import { type Instruction, type PatternCode, STATE_BITS_MAX, tooComplex } from './pattern-code.ts';
import type { Work } from './tool.ts';

export type Span = { readonly start: number; readonly end: number };

/**
 * The two ends of each group, or -1. A loose assertion that contradicts the preceding character is a gap in the marks. If
 * that leaves the match `unreachable`, the library searches on. If the walk runs into the gap, the whole search is `lost`.
 */
export type Division = readonly number[] | 'unreachable' | 'lost';

const STEPS_PER_YIELD = 2000;
const sourcesByPattern: WeakMap<PatternCode, readonly (readonly number[])[]> = new WeakMap();

/** `ending` stands for the character after `text`. */
export function* divide(
  pattern: PatternCode,
  text: string,
  ending: string,
  span: Span,
): Work<Division> {
  // The library prefers a way that does not end in an assertion.
  for (const isHeld of [0, 1]) {
    const divider = new Divider(pattern, text, ending, span);
    if (yield* divider.mark(2 * pattern.code.length + isHeld)) return yield* divider.walk();
  }
  return 'unreachable';
}

/** Returns for each instruction those that lead to it without reading a character. */
function sourcesOf(pattern: PatternCode): readonly (readonly number[])[] {
  const known = sourcesByPattern.get(pattern);
  if (known !== undefined) return known;
  const sources = Array.from({ length: pattern.code.length + 1 }, (): number[] => []);
  for (const [index, it] of pattern.code.entries()) {
    if ('target' in it) sources[it.target]!.push(index);
    if (it.op !== 'jump' && it.op !== 'character') sources[index + 1]!.push(index);
  }
  sourcesByPattern.set(pattern, sources);
  return sources;
}

class Divider {
  private readonly pattern: PatternCode;
  private readonly text: string;
  private readonly ending: string;
  private readonly span: Span;
  private readonly isAscii: boolean;
  private readonly stateCount: number;
  /** A bit for each state at each position of the match. */
  private readonly marks: Uint8Array;
  private steps: number = 0;

  constructor(pattern: PatternCode, text: string, ending: string, span: Span) {
    this.pattern = pattern;
    this.text = text;
    this.ending = ending;
    this.span = span;
    this.isAscii = /^\p{ASCII}*$/u.test(text.slice(span.start, span.end));
    this.stateCount = 2 * pattern.code.length + 2;
    const bitCount = this.stateCount * (span.end - span.start + 1);
    if (bitCount > STATE_BITS_MAX) throw tooComplex();
    this.marks = new Uint8Array(Math.ceil(bitCount / 8));
  }

  /** Returns whether the start of the match leads to the state `last` at its end. */
  *mark(last: number): Work<boolean> {
    const { text, span, pattern } = this;
    const sources = sourcesOf(pattern);
    for (let position = span.end, open = [last]; open.length > 0; ) {
      const before = position > span.start ? characterBefore(text, position) : '';
      const earlier: number[] = [];
      for (let state = open.pop(); state !== undefined; state = open.pop()) {
        if (!this.setMark(state, position)) continue;
        if (++this.steps % STEPS_PER_YIELD === 0) yield;
        for (const index of sources[state >> 1]!) this.addSources(index, state & 1, position, open);
        const previous = pattern.code[(state >> 1) - 1];
        if (previous?.op !== 'character' || state & 1 || before === '') continue;
        // The library skips this pass for a pattern without choices, so a gap has no effect on it.
        const isCutOff = pattern.hasChoices && this.isGap(state, position);
        if (!isCutOff && previous.accepts(before.codePointAt(0)!))
          earlier.push(state - 2, state - 1);
      }
      open = earlier;
      position -= before.length;
    }
    return this.isMarked(0, span.start);
  }

  /** Adds the states of an instruction after which `held` has the given value. */
  private addSources(index: number, held: number, position: number, states: number[]): void {
    const instruction = this.pattern.code[index]!;
    if (instruction.op !== 'assertion' || (instruction.isLoose && !held)) {
      states.push(2 * index + held);
      return;
    }
    const after = characterAt(this.text, position) || this.ending;
    if (!held || !instruction.holds(characterBefore(this.text, position), after)) return;
    states.push(2 * index + 1);
    if (!instruction.isLoose) states.push(2 * index);
  }

  *walk(): Work<Division> {
    const { code, groupCount } = this.pattern;
    let registers = new Array<number>(2 * groupCount + 2).fill(-1);
    /** The registers after the last group that was not empty. */
    let settled = [...registers];
    const passed = new Set<number>();
    let position = this.span.start;
    for (let state = 0, idleSteps = 0; state >> 1 < code.length; idleSteps++) {
      if (++this.steps % STEPS_PER_YIELD === 0) yield;
      // The library can circle forever among empty repetitions.
      if (idleSteps > this.stateCount ** 2) throw tooComplex();
      const instruction = code[state >> 1]!;
      if (instruction.op === 'character') {
        position += characterAt(this.text, position).length;
        state = this.landing((state & ~1) + 2);
        idleSteps = 0;
        if (passed.size > 0) passed.clear();
        continue;
      }
      if (instruction.op === 'save') {
        const { register, isOptional } = instruction;
        registers[register] = position;
        if (register % 2 === 0) registers[register + 1] = -1;
        else if (registers[register - 1]! < position) settled = [...registers];
        else if (isOptional && settled[register - 1] !== -1) registers = [...settled];
      }
      if (instruction.op === 'assertion') this.checkAssertion(instruction, position);
      passed.add(state);
      const [first, second] = this.waysFrom(state, position);
      if (first === undefined) return 'lost';
      state = second !== undefined && passed.has(first) ? second : first;
    }
    return registers;
  }

  /** In a match with characters of several bytes, the library's groups show a false assertion in no regular way. */
  private checkAssertion(
    { holds }: Extract<Instruction, { op: 'assertion' }>,
    position: number,
  ): void {
    const { text, pattern } = this;
    if (pattern.use !== 'groups' || this.isAscii) return;
    if (!holds(characterBefore(text, position), characterAt(text, position) || this.ending))
      throw new RefusalError(
        "it uses a regular expression with a repeated anchor on text outside ASCII, on which GNU's programs have a bug",
      );
  }

  private waysFrom(state: number, position: number): number[] {
    const instruction = this.pattern.code[state >> 1]!;
    const held = instruction.op === 'assertion' && !instruction.isLoose ? 1 : state & 1;
    const indexes = [(state >> 1) + 1, ...('target' in instruction ? [instruction.target] : [])];
    return indexes
      .map((index) => this.landing(2 * index + held))
      .filter((it) => this.isMarked(it, position) && !this.isGap(it, position));
  }

  /** Follows jumps, which the library does not have. */
  private landing(state: number): number {
    const instruction = this.pattern.code[state >> 1];
    return instruction?.op === 'jump' ? this.landing(2 * instruction.target + (state & 1)) : state;
  }

  private isGap(state: number, position: number): boolean {
    const instruction = this.pattern.code[state >> 1];
    if (instruction?.op !== 'assertion' || !instruction.isLoose) return false;
    const before = characterBefore(this.text, position);
    return !instruction.holds(before, '') && !instruction.holds(before, 'a');
  }

  private isMarked(state: number, position: number): boolean {
    const bit = (position - this.span.start) * this.stateCount + state;
    return (this.marks[bit >> 3]! & (1 << (bit & 7))) !== 0;
  }

  /** Returns whether the mark is new. */
  private setMark(state: number, position: number): boolean {
    if (this.isMarked(state, position)) return false;
    const bit = (position - this.span.start) * this.stateCount + state;
    this.marks[bit >> 3]! |= 1 << (bit & 7);
    return true;
  }
}
