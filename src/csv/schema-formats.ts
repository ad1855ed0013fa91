/**
 * The formats in which a cell can hold a value of a schema's type. Each converts a cell to JSON in the natural view. The
 * schema's encoder then checks ranges and precision, so nothing is rounded here.
 */
import { quoteJson } from '../base/json/quote-json.ts';
import type { BranchType, ValueType } from '../schema/core/data/value-type.ts';
import { isUuid } from '../schema/core/uuid-text.ts';
import { type CellFormat, isoTime } from './cell-formats.ts';
import type { CellZone } from './cell-zone.ts';

type Convert = CellFormat['convert'];
type TimestampType = Extract<ValueType, { kind: 'timestamp' }>;

/** A type that a schema gives a column. */
export type DeclaredType = {
  readonly name: string;
  /** What has this type, if it is not a field of the value. */
  readonly purpose?: string | undefined;
  /** Says what to do about a cell that does not fit. */
  advise(cell: string): string;
};

/** What error messages and notes call each type. */
export const TYPE_NAMES: { readonly [kind in ValueType['kind']]: string } = {
  any: 'JSON',
  boolean: 'boolean',
  integer: 'integer',
  float: 'floating-point number',
  decimal: 'decimal',
  text: 'text',
  uuid: 'UUID',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  list: 'JSON array',
  map: 'JSON object',
  record: 'JSON object',
  union: 'union',
};

const EXPECTED: { readonly [kind in ValueType['kind']]?: string } = {
  boolean: 'true or false',
  integer: 'a number without a currency or unit',
  float: 'a number without a currency or unit',
  decimal: 'a number without a currency or unit',
  date: 'an existing date with a four-digit year, such as 2026-01-31',
  time: 'a time such as 13:05:00',
  timestamp: 'a date and time such as 2026-01-31 13:05:00',
};
const EPOCH_UNITS: { readonly [digits: number]: string } = { 3: 'milli', 6: 'micro', 9: 'nano' };

const ZONE = / ?(?:Z|UTC|(?<=:\d\d(?:\.\d+)? ?)([+-]\d\d)(?::?(\d\d))?)$/i;
const TIME = /^\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?: ?[AP]M)?$/i;

export function declaredTypeOf(
  type: ValueType,
  spellings: readonly CellFormat[],
  zone: CellZone | null,
): DeclaredType {
  const advise = (cell: string): string => {
    const fits = (other: CellZone | null): boolean =>
      formatsOf(type, spellings, other).some((it) => it.convert(cell) !== null);
    if (!fits(zone) && fits((local) => local)) {
      return zone === null
        ? 'it has no time zone: add --time-zone UTC, or a name such as Europe/Berlin'
        : 'a change of the clocks skips or repeats that time: add its offset, such as +01:00';
    }
    const unit = type.kind === 'timestamp' ? EPOCH_UNITS[type.epochDigits ?? 0] : undefined;
    const epoch = unit === undefined ? '' : `, or ${unit}seconds since 1970`;
    const expected = type.kind in EXPECTED ? `expected ${EXPECTED[type.kind]}${epoch}; ` : '';
    return `${expected}correct the cell, or name a missing value with --null-value`;
  };
  return { name: TYPE_NAMES[type.kind], advise };
}

/**
 * @param spellings The formats for numbers and dates that the options allow.
 * @param zone The zone of the timestamps that have none.
 */
export function formatsOf(
  type: ValueType,
  spellings: readonly CellFormat[],
  zone: CellZone | null,
): CellFormat[] {
  const single = (convert: Convert): CellFormat[] => [{ type: 'json', option: '', convert }];
  const each = (kind: CellFormat['type'], adapt: (convert: Convert) => Convert): CellFormat[] =>
    spellings
      .filter((it) => it.type === kind)
      .map(({ option, convert }) => ({ type: 'json', option, convert: adapt(convert) }));
  switch (type.kind) {
    case 'integer':
    case 'decimal':
      return each('number', numberCell);
    case 'float':
      return each(
        'number',
        (convert) => (cell) =>
          /^(?:NaN|-?Infinity)$/.test(cell) ? `"${cell}"` : numberCell(convert)(cell),
      );
    case 'date':
      return each('date', (convert) => (cell) => quoted(dateCell(cell, convert)));
    case 'timestamp':
      return each(
        'date',
        (convert) => (cell) =>
          epochCell(cell, type.epochDigits) ?? timestampCell(cell, convert, type, zone),
      );
    case 'time':
      return single((cell) =>
        TIME.test(cell) ? quoted(withSeconds(isoTime(` ${cell}`)?.slice(1))) : null,
      );
    case 'boolean':
      return single(booleanCell);
    case 'uuid':
      return single((cell) => (isUuid(cell) ? quoted(cell) : null));
    case 'text':
      return single(quoted);
    case 'any':
      return single((cell) => jsonCell(cell, '[{') ?? quoted(cell));
    case 'union':
      return single(unionCell(type.branches, spellings));
    default:
      if (isDateRecord(type))
        return each(
          'date',
          (convert) => (cell) => jsonCell(cell, '{') ?? dateRecordCell(cell, convert),
        );
      return single((cell) => jsonCell(cell, type.kind === 'list' ? '[' : '{'));
  }
}

function quoted(text: string | undefined): string | null {
  return text === undefined ? null : quoteJson(text);
}

/** In a column of numbers, a plus sign and leading zeros do not make a cell a code, and `12E3` is no part number. */
function numberCell(convert: Convert): Convert {
  return (cell) => {
    const json = convert(cell);
    if (json !== null) return json;
    return convert(
      cell.replace(/^(?:\+(?=[\d.,])|(-))?(?:0+(?=\d))?/, '$1').replace(/(?<=\d)e(?=\d)/i, 'e+'),
    );
  };
}

function booleanCell(cell: string): string | null {
  if (/^(?:true|t|yes|y|1)$/i.test(cell)) return 'true';
  return /^(?:false|f|no|n|0)$/i.test(cell) ? 'false' : null;
}

/**
 * Accepts a count of the type's own unit since 1970. Its length must put it between 1973 and 5138, because a count of
 * another unit, or a spreadsheet's serial number, would be another time.
 */
function epochCell(cell: string, epochDigits: number | undefined): string | null {
  const secondsDigits = cell.length - (epochDigits ?? Number.NaN);
  return secondsDigits >= 9 && secondsDigits <= 11 && /^[1-9]\d*$/.test(cell) ? cell : null;
}

/** Returns the ISO date of a cell, which may have the time 00:00. */
function dateCell(cell: string, convertDate: Convert): string | undefined {
  return /^(.{10})(?:.00:00(?::00(?:\.0+)?)?)?$/.exec(convertDate(cell) ?? '')?.[1];
}

/** Recognises Protobuf's `google.type.Date`, and any record of the same shape. */
export function isDateRecord(type: ValueType): boolean {
  if (type.kind !== 'record') return false;
  const fields = type.fields().map((field) => `${field.type.kind} ${field.name}`);
  return fields.join() === 'integer year,integer month,integer day';
}

function dateRecordCell(cell: string, convertDate: Convert): string | null {
  const [year, month, day] = dateCell(cell, convertDate)?.split('-').map(Number) ?? [];
  return year === undefined ? null : JSON.stringify({ year, month, day });
}

function timestampCell(
  cell: string,
  convertDate: Convert,
  { isLocal }: TimestampType,
  defaultZone: CellZone | null,
): string | null {
  const [zone = '', hours, minutes = '00'] = ZONE.exec(cell) ?? [];
  const local = convertDate(cell.slice(0, cell.length - zone.length));
  if (local === null) return null;
  const offset = hours === undefined ? zone && 'Z' : `${hours}:${minutes}`;
  const text = `${local.slice(0, 10)}T${withSeconds(local.slice(11) || '00:00')}${offset}`;
  const instant = offset !== '' || isLocal === true ? text : defaultZone?.(text);
  return instant ? `"${instant}"` : null;
}

function withSeconds(time: string | undefined): string | undefined {
  return time?.length === 5 ? `${time}:00` : time;
}

function jsonCell(cell: string, openers: string): string | null {
  if (!openers.includes(cell[0]!)) return null;
  try {
    JSON.parse(cell);
    return cell;
  } catch {
    return null;
  }
}

/**
 * Selects the first branch in whose standard spelling the cell is written, and else the first text branch. Other
 * spellings do not count, because `007` and `1.234` may just as well be text.
 */
function unionCell(branches: readonly BranchType[], spellings: readonly CellFormat[]): Convert {
  const isText = ({ type }: BranchType): number => Number(type.kind === 'text');
  const candidates = branches
    .toSorted(
      (a, b) => isText(a) - isText(b) || Number(b.name === 'string') - Number(a.name === 'string'),
    )
    .flatMap(({ name, type }) =>
      formatsOf(type, spellings, null).map(({ convert }) => ({ name, type, convert })),
    );
  return (cell) => {
    for (const { name, type, convert } of candidates) {
      const json = convert(cell);
      if (json !== cell && json !== quoted(cell)) continue;
      if (type.kind === 'integer' && !/^-?\d+$/.test(cell)) continue;
      // Avro's `int` leaves a larger number to a `long` or `double` of the same union.
      if (name === 'int' && type.kind === 'integer' && (Number(cell) | 0) !== Number(cell))
        continue;
      return name === null ? json : `{${JSON.stringify(name)}:${json}}`;
    }
    return null;
  };
}
