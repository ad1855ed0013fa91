/** The digits of Java's `Float.toString`. They are apart from `java-number.ts`, which broker startup loads. */

/** Returns the number with the fewest digits, but at least two, that rounds to the same 32-bit float. */
export function shortestFloat(value: number): number {
  if (value === 0 || !Number.isFinite(value)) return value;
  for (let digits = 2; digits <= 9; digits++) {
    const short = roundHalfEven(value, digits);
    if (Math.fround(short) === value) return short;
  }
  return value;
}

/** Rounds to significant digits. `toPrecision` alone would round a tie away from zero. */
function roundHalfEven(value: number, digits: number): number {
  const longer = value.toExponential(digits);
  const isTieAfterEven = Number(longer) === value && /[02468]5e/.test(longer);
  return Number(isTieAfterEven ? longer.replace('5e', 'e') : value.toPrecision(digits));
}
