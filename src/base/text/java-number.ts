/** Parses and formats floating-point numbers as Java does. */

const DOUBLE = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fFdD]?)$/;

/** Parses trimmed decimal text as Java's `Double.parseDouble` does. Returns undefined if the text is not a number. */
export function parseJavaDouble(text: string): number | undefined {
  return DOUBLE.test(text) ? Number.parseFloat(text) : undefined;
}

/** Formats a number as Java's `Double.toString` does: 3.0, 1.0E7, 1.5E-4. */
export function javaNumberText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  if (Object.is(value, -0)) return '-0.0';
  // Java prints at least two digits, which matters only for the smallest number.
  if (Math.abs(value) === Number.MIN_VALUE) return value < 0 ? '-4.9E-324' : '4.9E-324';
  const isPlain = value === 0 || (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7);
  const [digits = '', exponent] = (isPlain ? String(value) : value.toExponential()).split('e');
  const withPoint = digits.includes('.') ? digits : `${digits}.0`;
  return exponent === undefined ? withPoint : `${withPoint}E${exponent.replace('+', '')}`;
}
