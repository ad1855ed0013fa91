// Whether one of two sets of samples is higher than the other, or only looks so: the rank test of Mann and Whitney, exact.
// It asks nothing of how samples are spread, which on a busy machine nobody knows.
import { median } from './median.js';

/** Fewer can tell nothing. */
export const ROUNDS_MIN = 5;
/** Of a dozen rows, one run in twenty calls one worse that is not. Five rounds can just show it. */
const CHANCE_MAX = 0.004;
/** Less is no reason to stop anybody. */
const DIFFERENCE_MIN = 0.03;

/** 'worse' or 'better' if `ours` are so beyond chance, else ''. `better`: which figures are good, 'lower' or 'higher' ones. */
export function compareBuilds(better, ours, theirs) {
  const [high, low] = better === 'lower' ? [ours, theirs] : [theirs, ours];
  if (isHigher(high, low)) return 'worse';
  return isHigher(low, high) ? 'better' : '';
}

function isHigher(samples, others) {
  const base = median(others);
  const isEnough = median(samples) - base > Math.abs(base) * DIFFERENCE_MIN;
  return isEnough && chanceOfHigher(samples, others) < CHANCE_MAX;
}

/**
 * How likely `samples` would win over `others` as often as they do, pair by pair, if both came from the same. 1 of 252 is the
 * least that five of each can show.
 */
export function chanceOfHigher(samples, others) {
  let wins = 0;
  for (const one of samples) {
    for (const other of others) wins += one > other ? 1 : one === other ? 0.5 : 0;
  }
  const ways = waysByWins(samples.length, others.length);
  const all = ways.reduce((sum, count) => sum + count, 0);
  return ways.slice(Math.floor(wins)).reduce((sum, count) => sum + count, 0) / all;
}

/** In how many orders of all samples the `count` win so many times over the others. */
function waysByWins(count, otherCount) {
  const winsMax = count * otherCount;
  // By how many of the `count` are among the lowest that have been looked at.
  const ways = Array.from({ length: count + 1 }, () => new Array(winsMax + 1).fill(0));
  ways[0][0] = 1;
  for (let lower = 0; lower < count + otherCount; lower++) {
    for (let taken = Math.min(count, lower + 1); taken > 0; taken--) {
      const wins = lower - (taken - 1);
      if (wins > otherCount) continue;
      for (let sum = winsMax; sum >= wins; sum--) ways[taken][sum] += ways[taken - 1][sum - wins];
    }
  }
  return ways[count];
}
