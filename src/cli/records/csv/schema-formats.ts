/**
 * The formats in which a cell can hold a value of a schema's type. Each converts a cell to JSON in the natural view. The
 * schema's encoder then checks ranges and precision, so nothing is rounded here.
 */
import type { BranchType, ValueType } from '../../../schema/core/data/value-type.ts';
import { isUuid } from '../../../schema/core/uuid-text.ts';
import { type CellFormat, isoTime } from './cell-formats.ts';

type Convert = CellFormat['convert'];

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

const ZONE = / ?(?:Z|UTC|(?<=:\d\d(?:\.\d+)? ?)([+-]\d\d)(?::?(\d\d))?)$/i;
const TIME = /^\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?: ?[AP]M)?$/i;

/** @param spellings The formats for numbers and dates that the options allow. */
export function formatsOf(type: ValueType, spellings: readonly CellFormat[]): CellFormat[] {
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
      return each(
        'date',
        (convert) => (cell) =>
          quoted(/^(.{10})(?:.00:00(?::00(?:\.0+)?)?)?$/.exec(convert(cell) ?? '')?.[1]),
      );
    case 'timestamp':
      return each(
        'date',
        (convert) => (cell) => epochCell(cell, type.epochDigits) ?? timestampCell(cell, convert),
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
      return single((cell) => jsonCell(cell, type.kind === 'list' ? '[' : '{'));
  }
}

function quoted(text: string | undefined): string | null {
  return text === undefined ? null : JSON.stringify(text);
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

function timestampCell(cell: string, convertDate: Convert): string | null {
  const [zone = '', hours, minutes = '00'] = ZONE.exec(cell) ?? [];
  const local = convertDate(cell.slice(0, cell.length - zone.length));
  if (local === null) return null;
  const offset = hours === undefined ? zone && 'Z' : `${hours}:${minutes}`;
  return `"${local.slice(0, 10)}T${withSeconds(local.slice(11) || '00:00')}${offset}"`;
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
      formatsOf(type, spellings).map(({ convert }) => ({ name, type, convert })),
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
