/** An exact decimal number with the semantics of Java's `BigDecimal`. Connect needs no arithmetic on it. */
import { toBuffer } from '../../base/to-buffer.ts';
import { DataError } from './errors.ts';

/** Bounds the digits that a change of scale may create, so that `1e999999999` cannot exhaust memory. */
const SCALE_CHANGE_MAX = 200_000;
const SYNTAX = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,9}))?$/;

/** The value of the Decimal logical type: `unscaled` times ten to the power of `-scale`. */
export class Decimal {
  readonly unscaled: bigint;
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
  }

  /** Parses text such as `12.30` or `1E+3` and keeps its scale. Returns null if the text is not a number. */
  static parse(text: string): Decimal | null {
    const match = SYNTAX.exec(text);
    if (match === null) return null;
    const [, sign, whole, fraction = '', exponent = '0'] = match;
    return new Decimal(BigInt(`${sign}${whole}${fraction}`), fraction.length - Number(exponent));
  }

  /** Reads a big-endian two's complement integer. Throws `DataError` if there are no bytes. */
  static fromBytes(bytes: Uint8Array, scale: number): Decimal {
    if (bytes.length === 0) throw new DataError('A decimal needs at least one byte');
    const hex = toBuffer(bytes).toString('hex');
    return new Decimal(BigInt.asIntN(bytes.length * 8, BigInt(`0x${hex}`)), scale);
  }

  /** Returns the unscaled value as the shortest big-endian two's complement integer. */
  toBytes(): Uint8Array {
    const magnitude = this.unscaled < 0n ? ~this.unscaled : this.unscaled;
    const length = (magnitude.toString(2).length >> 3) + 1;
    const hex = BigInt.asUintN(length * 8, this.unscaled).toString(16);
    return Buffer.from(hex.padStart(length * 2, '0'), 'hex');
  }

  /** Returns the number with another scale. Excess digits are truncated. */
  withScale(scale: number): Decimal {
    const change = scale - this.scale;
    if (change === 0) return this;
    if (Math.abs(change) > SCALE_CHANGE_MAX) {
      throw new DataError(`Cannot change the scale of a decimal from ${this.scale} to ${scale}`);
    }
    const factor = 10n ** BigInt(Math.abs(change));
    return new Decimal(change > 0 ? this.unscaled * factor : this.unscaled / factor, scale);
  }

  /** Returns the nearest float64. */
  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`);
  }

  /** Formats the number without an exponent. */
  toPlainString(): string {
    if (this.scale <= 0) return String(this.withScale(0).unscaled);
    if (this.scale > SCALE_CHANGE_MAX) throw new DataError(`The scale ${this.scale} is too large`);
    const digits = this.#digits().padStart(this.scale + 1, '0');
    return `${this.#sign()}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`;
  }

  /** Formats the number as `BigDecimal.toString` does: `12.30`, `1E+3`, `1.5E-10`. */
  toString(): string {
    const digits = this.#digits();
    const exponent = digits.length - 1 - this.scale;
    if (this.scale >= 0 && exponent >= -6) return this.toPlainString();
    const fraction = digits.length > 1 ? `.${digits.slice(1)}` : '';
    return `${this.#sign()}${digits[0]}${fraction}E${exponent < 0 ? '' : '+'}${exponent}`;
  }

  #digits(): string {
    return String(this.unscaled < 0n ? -this.unscaled : this.unscaled);
  }

  #sign(): string {
    return this.unscaled < 0n ? '-' : '';
  }
}
