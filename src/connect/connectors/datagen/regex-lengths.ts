/** Steers `randexp` to a match of a given length, for which it has no option. */
import type { Prng } from '../../../base/prng.ts';

/** A node of a pattern, as `randexp` parses it. */
export type Token = {
  readonly type?: number;
  readonly stack?: Token[];
  readonly options?: Token[][];
  readonly value?: unknown;
  readonly min?: number;
  readonly max?: number;
  readonly followedBy?: boolean;
  readonly notFollowedBy?: boolean;
};

type Span = readonly [least: number, most: number];

const [ROOT, POSITION, REFERENCE] = [0, 2, 6];
/** A pattern such as `(ab)+c?` has gaps in its lengths, so one attempt can miss a length that another reaches. */
const ATTEMPTS = 20;
const spans = new WeakMap<object, Span>();

/** Returns the shortest and the longest length of a token's matches. */
export function spanOf(token: Token): Span {
  if (!spans.has(token)) spans.set(token, measure(token));
  return spans.get(token)!;
}

function measure({ type, stack, options, value, min = 0, max, ...group }: Token): Span {
  if (type === REFERENCE) throw new RangeError('a regex with a length cannot have a backreference');
  if (type === POSITION || group.followedBy || group.notFollowedBy) return [0, 0];
  if (max !== undefined) {
    const [least, most] = spanOf(value as Token);
    return [min * least, most === 0 || max === 0 ? 0 : max * most];
  }
  if (options === undefined && stack === undefined) return [1, 1];
  const choices = (options ?? [stack!]).map(spanOfSequence);
  return [Math.min(...choices.map((it) => it[0])), Math.max(...choices.map((it) => it[1]))];
}

function spanOfSequence(tokens: readonly Token[]): Span {
  return tokens.map(spanOf).reduce<Span>((a, b) => [a[0] + b[0], a[1] + b[1]], [0, 0]);
}

/**
 * Returns a pattern of single characters and character classes whose matches also match `pattern`. Its length is within
 * `allowed`, or else as near as the attempts get.
 */
export function fixLength(pattern: Token, allowed: Span, random: Prng): Token {
  const span = spanOf(pattern);
  const lengths: Span = [clamp(allowed[0], span), clamp(allowed[1], span)];
  const missOf = ({ length }: readonly Token[]): number => distance(length, lengths);
  let best: Token[] | null = null;
  for (let attempt = 0; attempt < ATTEMPTS && (best === null || missOf(best) > 0); attempt++) {
    const stack: Token[] = [];
    expand(pattern, pick(lengths, random), random, stack);
    if (best === null || missOf(stack) < missOf(best)) best = stack;
  }
  return { type: ROOT, stack: best! };
}

/** Appends the characters of one match of about `length` characters. */
function expand(token: Token, length: number, random: Prng, output: Token[]): void {
  const { stack, options, value, min = 0, max } = token;
  if (spanOf(token)[1] === 0) return;
  if (max !== undefined) {
    const [least, most] = spanOf(value as Token);
    const fewest = length <= 0 ? 0 : Math.max(Math.ceil(length / most), 1);
    const counts = [fewest, Math.floor(length / Math.max(least, 1))].sort((a, b) => a - b);
    const count = clamp(pick([counts[0]!, counts[1]!], random), [min, max]);
    // Repetitions beyond the length can only be empty, or too long.
    const needed = least === 0 ? clamp(count, [0, Math.max(length, 0)]) : count;
    expandSequence(new Array(needed).fill(value), length, random, output);
  } else if (options !== undefined || stack !== undefined) {
    const choices = options ?? [stack!];
    const misses = choices.map((it) => distance(length, spanOfSequence(it)));
    const nearest = choices.filter((_, index) => misses[index] === Math.min(...misses));
    expandSequence(nearest[random.below(nearest.length)]!, length, random, output);
  } else output.push(token);
}

function expandSequence(
  tokens: readonly Token[],
  length: number,
  random: Prng,
  output: Token[],
): void {
  const end = output.length + length;
  // No token can add more than `length`, which keeps the sums finite.
  const limited = tokens
    .map(spanOf)
    .map(([least, most]): Span => [least, clamp(length, [least, most])]);
  let [restLeast, restMost] = limited.reduce((a, b) => [a[0] + b[0], a[1] + b[1]], [0, 0]);
  for (const [index, token] of tokens.entries()) {
    const span = limited[index]!;
    [restLeast, restMost] = [restLeast - span[0], restMost - span[1]];
    const left = end - output.length;
    const share = pick([clamp(left - restMost, span), clamp(left - restLeast, span)], random);
    expand(token, share, random, output);
  }
}

function pick([least, most]: Span, random: Prng): number {
  return least + random.below(most - least + 1);
}

function clamp(value: number, [least, most]: Span): number {
  return Math.min(Math.max(value, least), most);
}

function distance(value: number, span: Span): number {
  return Math.abs(value - clamp(value, span));
}
