/** Maps PostgreSQL's dates, times and intervals, by `time.precision.mode` and `interval.handling.mode`. */
import type { Value } from '../../../../data/data.ts';
import { DataError } from '../../../../data/errors.ts';
import {
  DAY_SECONDS,
  formatTime,
  INFINITE_DAYS,
  INFINITE_MILLIS,
  INT64_BOUNDS,
  parseDateTime,
  parseTime,
  type SecondsAndMicros,
  type TimeWithOffset,
} from '../../../sql/temporal.ts';
import {
  dateRepresentation,
  EPOCH,
  isoTimestamp,
  lossInConnectMode,
  type Representation,
  TIMESTAMPS,
  timeRepresentation,
  unitOf,
  zonedRepresentation,
} from '../../common/time-representations.ts';
import { debeziumSchema, type TypeMapping } from '../../common/type-mapping.ts';
import type { PostgresConfig } from '../postgres-config.ts';

const INFINITE_TEXT = ['infinity', '-infinity'] as const;

const INTERVAL =
  /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/;
/** Debezium counts 365.25 / 12 days for a month. */
const MONTH_SECONDS = 2_629_800;

const inUtc = ({ seconds, micros, offsetSeconds }: TimeWithOffset): SecondsAndMicros => ({
  seconds: seconds - (offsetSeconds ?? 0),
  micros,
});

/** Returns null if the type is not temporal. */
export function mapTimeType(
  name: string,
  modifier: number,
  config: PostgresConfig,
): TypeMapping | null {
  const mode = config['time.precision.mode'];
  const digits = modifier < 0 ? 6 : modifier;
  const unit = unitOf(mode, digits);
  switch (name) {
    case 'date': {
      const infinities = unit === 'connect' ? null : unit === 'iso' ? INFINITE_TEXT : INFINITE_DAYS;
      return mapping(dateRepresentation(unit), parseDateTime, infinities);
    }
    case 'time':
      return mapping(timeRepresentation(mode, digits), parseTime, null);
    case 'timetz':
      return mapping(
        [debeziumSchema('string', 'time.ZonedTime'), (time) => `${formatTime(time)}Z`],
        (text) => inUtc(parseTime(text)),
        null,
      );
    case 'timestamp': {
      const infinities = {
        connect: null,
        iso: INFINITE_TEXT,
        millis: INFINITE_MILLIS,
        micros: INT64_BOUNDS,
        nanos: INT64_BOUNDS,
      };
      return mapping(TIMESTAMPS[unit], parseDateTime, infinities[unit]);
    }
    case 'timestamptz':
      return {
        ...mapping(
          zonedRepresentation(digits),
          (text) => inUtc(parseDateTime(text)),
          INFINITE_TEXT,
        ),
        zero: isoTimestamp(EPOCH),
      };
    case 'interval':
      return mapInterval(config['interval.handling.mode']);
    default:
      return null;
  }
}

function mapping(
  [schema, convert]: Representation,
  parse: (text: string) => SecondsAndMicros,
  infinities: readonly [Value, Value] | null,
): TypeMapping {
  return {
    schema,
    zero: convert(EPOCH),
    lossOf: (text, value) => (value instanceof Date ? lossInConnectMode(parse(text)) : null),
    parse(text) {
      if (infinities !== null && text.endsWith('infinity'))
        return infinities[text === 'infinity' ? 0 : 1];
      return convert(parse(text));
    },
  };
}

function mapInterval(mode: PostgresConfig['interval.handling.mode']): TypeMapping {
  const partsOf = (text: string): number[] => {
    const match = INTERVAL.exec(text);
    if (match === null) throw new DataError(`"${text}" is not a finite interval`);
    return match.slice(1).map((part) => Number(part ?? 0));
  };
  if (mode === 'string') {
    const parse = (text: string): string => {
      const [years, months, days, hours, minutes, seconds] = partsOf(text);
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`;
    };
    return { schema: debeziumSchema('string', 'time.Interval'), parse, zero: parse('PT0S') };
  }
  const parse = (text: string): bigint => {
    const [years = 0, months = 0, days = 0, hours = 0, minutes = 0, seconds = 0] = partsOf(text);
    const whole =
      (years * 12 + months) * MONTH_SECONDS + days * DAY_SECONDS + hours * 3600 + minutes * 60;
    return BigInt(whole) * 1_000_000n + BigInt(Math.round(seconds * 1e6));
  };
  const lossOf = (text: string): string | null =>
    /^P-?\d+[YM]/.test(text)
      ? 'an interval has months or years, and interval.handling.mode=numeric counts 30.4375 days for a month.'
      : null;
  return { schema: debeziumSchema('int64', 'time.MicroDuration'), parse, lossOf, zero: 0n };
}
