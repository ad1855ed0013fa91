/** Infers the narrowest SQL type that holds every number, string and boolean of a field exactly. */
import { isPrintedDouble, significantDigits } from '../base/json/exact-json.ts';
import { JsonNumber } from '../base/json/lossless-json.ts';
import { parseDateTime } from '../schema/core/data/avro-logical-types.ts';
import type { ValueType } from '../schema/core/data/value-type.ts';

export type Scalar = string | boolean | number | JsonNumber;

/** `UTC` is a timestamp with a zone, and `LOCAL` one without. `EXACT` is an integer or a decimal. */
type Kind = 'BOOLEAN' | 'EXACT' | 'DOUBLE' | 'DATE' | 'TIME' | 'LOCAL' | 'UTC' | 'VARCHAR';

/** The precision of DuckDB's widest DECIMAL. Narrower ones overflow in products. */
const PRECISION_MAX = 38;
/** Without a schema, a number that is a double's digits is taken for a measurement if it has more decimals than this. */
const GUESSED_SCALE_MAX = 8;
const DOUBLE_DIGITS = 15;
const MICROSECOND_DIGITS = 6;
/** The years that TIMESTAMP_NS holds. */
const NANOSECOND_YEARS = { first: '1678', last: '2261' };
const DATE_TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.(\d+))?)?(Z|[+-]\d\d:\d\d)?)?$/;
/** The matches of `DATE_TIME` that are valid without a look at the calendar, and that TIMESTAMP_NS holds. */
const ORDINARY_TIME = new RegExp(
  String.raw`^(?:19|20)\d\d-(?!02-(?:29|3)|(?:0[469]|11)-31)(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])` +
    String.raw`(?:[T ](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.(?=\d{1,9}(?!\d))(\d*[1-9])?0*)?(Z|[+-](?:0\d|1[0-4]):[0-5]\d)?)?$`,
);
const DATE_LENGTH = 'YYYY-MM-DD'.length;

export class ScalarShape {
  /** Null before the first value. */
  private kind: Kind | null = null;
  /** The most digits before and after the point. `scale` also counts the decimals of a timestamp's seconds. */
  private wholeDigits = 0;
  private scale = 0;
  private isHuge = false;
  /** Whether a schema declares the numbers as decimals, which must not be rounded to doubles. */
  private isDecimal = false;
  private fitsNanoseconds = true;
  private hasOffsets = false;
  private hasNumbers = false;

  add(value: Scalar, declared: ValueType | undefined): void {
    if (this.kind === 'VARCHAR' && typeof value === 'string' && declared === undefined) return;
    const kind = this.kindOf(value, declared);
    this.hasNumbers ||= kind === 'EXACT' || kind === 'DOUBLE';
    if (kind === this.kind) return;
    const both = [this.kind ?? kind, kind].sort().join();
    this.kind =
      both === 'DOUBLE,EXACT'
        ? 'DOUBLE'
        : both === 'DATE,LOCAL'
          ? 'LOCAL'
          : this.kind === null
            ? kind
            : 'VARCHAR';
  }

  /** Gives dates and timestamps the type of the text that they were written as. Returns false if there are none. */
  keepTimesAsText(): boolean {
    const isTime = ['DATE', 'TIME', 'LOCAL', 'UTC'].includes(this.kind ?? '');
    if (isTime) this.kind = 'VARCHAR';
    return isTime;
  }

  /** Whether these are timestamps with offsets that no timestamp type holds exactly. */
  get hasOffsetsAsText(): boolean {
    return this.kind === 'UTC' && this.hasOffsets && this.sqlType === 'VARCHAR';
  }

  /** Whether the type is VARCHAR although some values are numbers. */
  get hasNumbersAsText(): boolean {
    return this.hasNumbers && this.sqlType === 'VARCHAR';
  }

  get isText(): boolean {
    return this.kind === 'VARCHAR';
  }

  get isBoolean(): boolean {
    return this.kind === 'BOOLEAN';
  }

  get isDouble(): boolean {
    return this.kind === 'DOUBLE';
  }

  get isTimeOfDay(): boolean {
    return this.kind === 'TIME';
  }

  /** Returns true only if adding a BIGINT, or a fraction of at most 15 digits, would change nothing. */
  holdsNumber(wholeDigits: number, scale: number, declared: ValueType | undefined): boolean {
    if (this.kind !== 'EXACT') return this.isDouble || (this.isText && this.hasNumbers);
    if (declared?.kind === 'float' || wholeDigits > this.wholeDigits) return false;
    if (declared?.kind !== 'decimal' || declared.scale === null)
      return scale <= Math.min(this.scale, GUESSED_SCALE_MAX);
    return this.isDecimal && Math.max(scale, declared.scale) <= this.scale;
  }

  /** Returns true only if the text is a date or timestamp, and adding it would change nothing. */
  holdsTime(text: string): boolean {
    const match = ORDINARY_TIME.exec(text);
    if (match === null) return false;
    const [, fraction = '', zone = ''] = match;
    const kind = text.length === DATE_LENGTH ? 'DATE' : zone === '' ? 'LOCAL' : 'UTC';
    return (
      kind === this.kind && fraction.length <= this.scale && (this.hasOffsets || zone.length <= 1)
    );
  }

  get sqlType(): string {
    const { kind, scale } = this;
    if (kind === 'LOCAL' || kind === 'UTC') {
      if (scale <= MICROSECOND_DIGITS) return 'TIMESTAMP';
      return this.fitsNanoseconds && !this.hasOffsets ? 'TIMESTAMP_NS' : 'VARCHAR';
    }
    if (kind !== 'EXACT') return kind ?? 'VARCHAR';
    if (this.wholeDigits + scale > PRECISION_MAX) return this.isDecimal ? 'VARCHAR' : 'DOUBLE';
    if (scale > 0) return `DECIMAL(${PRECISION_MAX},${scale})`;
    return this.isHuge ? 'HUGEINT' : 'BIGINT';
  }

  /**
   * The type as which a value is extracted from JSON, before it is cast to `sqlType`. DuckDB would convert a decimal
   * through a double, and would drop the offset of a timestamp instead of applying it.
   */
  get extractedType(): string {
    const { sqlType } = this;
    if (sqlType.startsWith('DECIMAL')) return 'VARCHAR';
    return sqlType === 'TIMESTAMP' && this.hasOffsets ? 'TIMESTAMPTZ' : sqlType;
  }

  private kindOf(value: Scalar, declared: ValueType | undefined): Kind {
    if (typeof value === 'boolean') return 'BOOLEAN';
    // NaN and the infinities are strings in Avro and Protobuf, and so are Protobuf's 64-bit integers.
    if (declared?.kind === 'float') return 'DOUBLE';
    if (typeof value !== 'string') return this.numberKind(value, declared);
    if (declared?.kind === 'integer') return this.numberKind(new JsonNumber(value), declared);
    if (declared?.kind === 'time') return 'TIME';
    return declared?.kind === 'text' ? 'VARCHAR' : this.textKind(value);
  }

  private numberKind(given: number | JsonNumber, declared: ValueType | undefined): Kind {
    const number = typeof given === 'number' ? new JsonNumber(String(given)) : given;
    const [, whole = '', fraction = '', exponent = '0'] =
      /^-?(\d+)(?:\.(\d*[1-9])?0*)?(?:e(.+))?$/i.exec(number.text) ?? [];
    const scale = Math.max(0, fraction.length - Number(exponent));
    const isInteger = /^-?\d+$/.test(number.text);
    const declaredScale = declared?.kind === 'decimal' ? declared.scale : null;
    if (declaredScale !== null) this.isDecimal = true;
    else if (!isInteger) {
      const isLong =
        scale > GUESSED_SCALE_MAX || significantDigits(number.text).length > DOUBLE_DIGITS;
      if (isLong && isPrintedDouble(number)) return 'DOUBLE';
    }
    this.scale = Math.max(this.scale, scale, declaredScale ?? 0);
    this.wholeDigits = Math.max(
      this.wholeDigits,
      (whole === '0' ? 0 : whole.length) + Number(exponent),
    );
    this.isHuge ||=
      Math.abs(number.value) >= 2 ** 63 &&
      !(isInteger && BigInt.asIntN(64, BigInt(number.text)) === BigInt(number.text));
    return 'EXACT';
  }

  private textKind(text: string): Kind {
    const [, date, minutes, seconds, fraction = '', zone = ''] = DATE_TIME.exec(text) ?? [];
    // DuckDB reads a zone only after seconds.
    if (date === undefined || (zone !== '' && seconds === undefined)) return 'VARCHAR';
    const isValid =
      parseDateTime(`${date}T${minutes ?? '00:00'}${seconds ?? ':00'}${zone}`, 9, zone !== '') !==
      undefined;
    if (!isValid) return 'VARCHAR';
    this.scale = Math.max(this.scale, fraction.replace(/0+$/, '').length);
    this.fitsNanoseconds &&= date >= NANOSECOND_YEARS.first && date < NANOSECOND_YEARS.last;
    this.hasOffsets ||= zone.length > 1;
    return minutes === undefined ? 'DATE' : zone === '' ? 'LOCAL' : 'UTC';
  }
}
