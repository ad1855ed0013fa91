/** The ways in which spreadsheets write numbers, booleans and dates, and their conversion to one spelling. */

export type CellFormat = {
  /** `json` is a format that a schema dictates. Its standard spelling is JSON text. */
  readonly type: 'number' | 'boolean' | 'date' | 'json';
  /** The option that selects this format if a column also fits another format of the same type. */
  readonly option: string;
  /** Returns the cell's standard spelling: a JSON number, `true`, `false` or an ISO date. Null if the cell does not fit. */
  convert(cell: string): string | null;
};

function numberFormat(option: string, decimalMark: string, groupMark: string): CellFormat {
  const whole = `0|[1-9]\\d*|[1-9]\\d{0,2}(?:[${groupMark} '’]\\d{3})+`;
  const pattern = new RegExp(
    `^([-−]?)(?=[${decimalMark}]?\\d)(${whole})?(?:[${decimalMark}](\\d+))?([eE][+-]?\\d{1,3})?$`,
  );
  const standard = decimalMark === '.' ? /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/ : /^-?(?:0|[1-9]\d*)$/;
  return {
    type: 'number',
    option,
    convert(cell) {
      if (standard.test(cell)) return cell;
      // NFKC turns full-width digits into ASCII, and no-break spaces into spaces.
      const found = pattern.exec(
        /[\u00a0\u202f\uff0c-\uff19]/.test(cell) ? cell.normalize('NFKC') : cell,
      );
      if (found === null) return null;
      const [, sign, digits = '0', fraction, exponent = ''] = found;
      // Programs write `1.2E3` or `1E+3`. Without a fraction or a sign, `12E3` is more likely a part number.
      if (fraction === undefined && /^e\d/i.test(exponent)) return null;
      return `${sign ? '-' : ''}${digits.replace(/\D/g, '')}${fraction === undefined ? '' : `.${fraction}`}${exponent}`;
    },
  };
}

const MONTHS = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
const TIME = '(?<time>[ T]\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?(?: ?[AP]M)?)?';
const USUAL_DAY = /(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)/.source;
const STANDARD_TIME = /[ T](?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:\.\d+)?)?/.source;
/** Matches a date in its standard spelling, except on a 31st and on February 29. */
const STANDARD_DATE = new RegExp(`^\\d{4}-(?:${USUAL_DAY})(?:${STANDARD_TIME})?$`);

function dateFormat(option: string, ...patterns: readonly string[]): CellFormat {
  const expressions = patterns.map((pattern) => new RegExp(`^${pattern}${TIME}$`, 'i'));
  return {
    type: 'date',
    option,
    convert(cell) {
      if (STANDARD_DATE.test(cell)) return cell;
      const parts = expressions.find((it) => it.test(cell))?.exec(cell)?.groups;
      if (parts === undefined) return null;
      const { year, month = '', day = '', time = '' } = parts;
      const monthNumber = Number(month) || MONTHS.indexOf(month.toLowerCase()) + 1;
      if (monthNumber < 1 || monthNumber > 12 || Number(day) < 1) return null;
      if (Number(day) > 28 && Number(day) > daysInMonth(Number(year), monthNumber)) return null;
      const clock = isoTime(time);
      if (clock === null) return null;
      return `${year}-${String(monthNumber).padStart(2, '0')}-${day.padStart(2, '0')}${clock}`;
    },
  };
}

function daysInMonth(year: number, month: number): number {
  return new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
}

/** Converts ` 1:05 PM` to ` 13:05`, or returns null for an invalid time. The first character separates it from the date. */
export function isoTime(time: string): string | null {
  if (time === '') return '';
  const [, separator, hourText, rest, half] = /^(.)(\d+)(:[\d:.]+) ?([AP]?)M?$/i.exec(time) ?? [];
  if (separator === undefined) return '';
  if (Number(hourText) > (half ? 12 : 23) || /:[6-9]/.test(rest!)) return null;
  const hour = half
    ? (Number(hourText) % 12) + (half.toUpperCase() === 'P' ? 12 : 0)
    : Number(hourText);
  return `${separator}${String(hour).padStart(2, '0')}${rest}`;
}

const YEAR = '(?<year>[12]\\d{3})';
const MONTH = '(?<month>\\d\\d?)';
const DAY = '(?<day>\\d\\d?)';
/** The dates whose day and month cannot be confused. */
const PLAIN_DATES = [
  // Only ISO dates can have any year, as the 9999-12-31 of databases does.
  '(?<year>\\d{4})-(?<month>\\d\\d)-(?<day>\\d\\d)',
  `${YEAR}[-/]${MONTH}[-/]${DAY}`,
  `${DAY}\\.${MONTH}\\.${YEAR}`,
  `${DAY}[ -](?<month>[a-z]{3})[ -]${YEAR}`,
  `(?<month>[a-z]{3}) ${DAY}, ${YEAR}`,
];

export const DECIMAL_POINT: CellFormat = numberFormat('--decimal point', '.', ',');

export const CELL_FORMATS: readonly CellFormat[] = [
  DECIMAL_POINT,
  numberFormat('--decimal comma', ',', '.'),
  {
    type: 'boolean',
    option: '',
    convert: (cell) => (/^(?:true|false)$/i.test(cell) ? cell.toLowerCase() : null),
  },
  dateFormat('--date-order day-first', ...PLAIN_DATES, `${DAY}[-/]${MONTH}[-/]${YEAR}`),
  dateFormat('--date-order month-first', ...PLAIN_DATES, `${MONTH}[-/]${DAY}[-/]${YEAR}`),
];
