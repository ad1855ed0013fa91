/** The digits of Java's `Float.toString`. They are apart from `java-number.ts`, which broker startup loads. */

/** The smallest 32-bit float that has all 24 bits of precision. */
const NORMAL_MIN = 2 ** -126;
/** The powers of ten whose product with a 32-bit float is exact in a double. */
const EXACT_FACTORS = Array.from({ length: 13 }, (_, exponent) => Number(`1e${exponent}`));

/** Returns the number with the fewest digits, but at least two, that rounds to the same 32-bit float. */
export function shortestFloat(value: number): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  // With full precision, rounding to six digits also finds every shorter form.
  for (let digits = Math.abs(value) < NORMAL_MIN ? 2 : 6; digits <= 9; digits++) {
    const short = roundHalfEven(value, digits);
    if (Math.fround(short) === value) return short;
  }
  return value;
}

/** Rounds to significant digits. `toPrecision` alone would round a tie away from zero. */
function roundHalfEven(value: number, digits: number): number {
  const scale = digits - 1 - Math.floor(Math.log10(Math.abs(value)));
  if (scale >= 0 && scale < EXACT_FACTORS.length) {
    const scaled = value * EXACT_FACTORS[scale]!;
    const nearest = Math.round(scaled);
    const isOddTie = nearest - scaled === 0.5 && nearest % 2 !== 0;
    return (isOddTie ? nearest - 1 : nearest) / EXACT_FACTORS[scale]!;
  }
  const longer = value.toExponential(digits);
  const isTieAfterEven = Number(longer) === value && /[02468]5e/.test(longer);
  return Number(isTieAfterEven ? longer.replace('5e', 'e') : value.toPrecision(digits));
}
