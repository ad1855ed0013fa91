/** Confluent's storage partitioners, which choose the directory of a record below its topic's. */
import { parseIsoInstant } from '../../../base/text/iso-instant.ts';
import { invalidValue } from '../../data/config.ts';
import { fieldIndex, isMap, Struct, typeNameOf, type Value } from '../../data/data.ts';
import { ConnectConfigError, DataError } from '../../data/errors.ts';
import { castNumber, numericOf } from '../../data/numbers.ts';
import type { SinkRecord } from '../../data/record.ts';
import { DAY_MS, dateOf } from '../../data/schemas.ts';
import { DateFormat, parseDatePattern } from '../../data/text/date-format.ts';
import { checkTimeZone, TimeZone } from '../time-zone.ts';
import type { StorageConfig } from './storage-settings.ts';

export type Partitioner = {
  /** Returns the time of a record. It is null unless the partitioner is time-based. */
  readonly timestampOf: ((record: SinkRecord, wallMs: number) => number) | null;
  directoryOf(record: SinkRecord, timestamp: number): string;
};

const DAILY_FORMAT = "'year'=YYYY/'month'=MM/'day'=dd";
/** The letters that mean the same in Joda-Time and in `SimpleDateFormat`, and Joda's Y for the year. */
const PATH_LETTERS = 'YyMdDEaHkKhmsS';
const ISO_TIME = /^(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:?\d\d)?)?$/;

/** Throws `ConnectConfigError` if the settings of the chosen partitioner are missing or invalid. */
export function partitionerOf(config: StorageConfig): Partitioner {
  switch (config['partitioner.class'].split('.').at(-1)) {
    case 'FieldPartitioner':
      return fieldPartitioner(config['partition.field.name']);
    case 'TimeBasedPartitioner':
      return timePartitioner(config, config['partition.duration.ms'], config['path.format']);
    case 'DailyPartitioner':
      return timePartitioner(config, DAY_MS, DAILY_FORMAT);
    case 'HourlyPartitioner':
      return timePartitioner(config, DAY_MS / 24, `${DAILY_FORMAT}/'hour'=HH`);
    default:
      return { timestampOf: null, directoryOf: (record) => `partition=${record.origin.partition}` };
  }
}

export function timeZoneOf({ timezone }: StorageConfig): TimeZone {
  // The empty default means that the setting is missing, not UTC.
  if (timezone !== '' && checkTimeZone(timezone) === undefined) return new TimeZone(timezone);
  throw invalid('timezone', timezone, 'Expected a time zone such as UTC or Europe/Berlin');
}

function fieldPartitioner(names: readonly string[]): Partitioner {
  if (names.length === 0)
    throw invalid('partition.field.name', '', 'FieldPartitioner needs at least one field');
  const directoryOf = ({ value: { value } }: SinkRecord): string => {
    if (!(value instanceof Struct))
      throw new DataError(
        `FieldPartitioner needs a value with a schema, but found a ${typeNameOf(value)}`,
      );
    const parts = names.map((name) => {
      const field = value.get(name);
      const { type } = value.schema.fields[fieldIndex(value.schema, name)]!.schema;
      if (/^(int|string|boolean)/.test(type) && !(field instanceof Date)) return `${name}=${field}`;
      throw new DataError(
        `The field ${name} cannot be a partition key: only integers, strings and booleans can`,
      );
    });
    return parts.join('/');
  };
  return { timestampOf: null, directoryOf };
}

function timePartitioner(config: StorageConfig, durationMs: number, pattern: string): Partitioner {
  if (durationMs <= 0)
    throw invalid('partition.duration.ms', String(durationMs), 'The duration must be positive');
  if (config.locale === '')
    throw invalid('locale', '', 'A time-based partitioner needs a locale, such as en-US');
  const zone = timeZoneOf(config);
  const format = pathFormatOf(pattern.replace(/\/$/, ''), config.locale);
  let last = { start: Number.NaN, directory: '' };
  return {
    timestampOf: extractorOf(config),
    directoryOf(_record, timestamp) {
      const start = Math.floor(zone.toLocalMs(timestamp) / durationMs) * durationMs;
      if (start !== last.start) last = { start, directory: format.format(dateOf(start)) };
      return last.directory;
    },
  };
}

function pathFormatOf(pattern: string, locale: string): DateFormat {
  try {
    if (pattern === '') throw new Error('TimeBasedPartitioner needs a path format');
    const hasNames = parseDatePattern(pattern, PATH_LETTERS).some((part) => {
      return (
        typeof part !== 'string' &&
        ('Ea'.includes(part.letter) || (part.letter === 'M' && part.count > 2))
      );
    });
    if (hasNames && !/^(en|us)(\b|_)/i.test(locale))
      throw new Error('Names of months and days are implemented only in English');
    return new DateFormat(pattern.replace(/'[^']*'|Y/g, (found) => (found === 'Y' ? 'y' : found)));
  } catch (error) {
    throw invalid('path.format', pattern, (error as Error).message);
  }
}

function extractorOf(config: StorageConfig): (record: SinkRecord, wallMs: number) => number {
  const name = config['timestamp.field'];
  const steps = name.split('.');
  return (record, wallMs) => {
    if (config['timestamp.extractor'] === 'Wallclock') return wallMs;
    const isField = config['timestamp.extractor'] === 'RecordField';
    const time = isField ? timeOf(steps.reduce(memberOf, record.value.value)) : record.timestamp;
    if (time !== null && !Number.isNaN(new Date(time).getTime())) return time;
    throw new DataError(
      isField ? `The field ${name} does not hold a timestamp` : 'The record has no timestamp',
    );
  };
}

function memberOf(parent: Value, name: string): Value {
  if (parent instanceof Struct) return parent.get(name);
  return isMap(parent) ? (parent.get(name) ?? null) : null;
}

/** Reads epoch milliseconds, a Timestamp, or ISO 8601 text, which is in UTC unless it has an offset. */
function timeOf(value: Value): number | null {
  if (value instanceof Date) return value.getTime();
  const number = numericOf(value);
  if (number !== null) return Number(castNumber(number, 'int64'));
  const [, date, time = '00:00', offset = 'Z'] =
    (typeof value === 'string' && ISO_TIME.exec(value)) || [];
  return date === undefined ? null : parseIsoInstant(`${date}T${time}${offset}`);
}

function invalid(key: string, value: string, reason: string): ConnectConfigError {
  return new ConnectConfigError(invalidValue(key, value, reason), key);
}
