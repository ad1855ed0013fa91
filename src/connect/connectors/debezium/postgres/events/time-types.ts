/** Maps PostgreSQL's dates, times and intervals, by `time.precision.mode` and `interval.handling.mode`. */
import type { Schema, Value } from '../../../../data/data.ts';
import { DataError } from '../../../../data/errors.ts';
import { dateOf, dateSchema, timeSchema, timestampSchema } from '../../../../data/schemas.ts';
import {
  DAY_SECONDS,
  formatDate,
  formatTime,
  parseDateTime,
  parseTime,
  type SecondsAndMicros,
  type TimeWithOffset,
  toMicros,
  toMillis,
} from '../../../sql/temporal.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import { debeziumSchema, type TypeMapping } from './type-mapping.ts';

type Mode = PostgresConfig['time.precision.mode'];
type Unit = 'connect' | 'iso' | 'millis' | 'micros' | 'nanos';
type Representation = readonly [schema: Schema, convert: (moment: SecondsAndMicros) => Value];

const EPOCH: SecondsAndMicros = { seconds: 0, micros: 0 };
const INT64_BOUNDS = [2n ** 63n - 1n, -(2n ** 63n)] as const;
/** Debezium's values for `infinity` and `-infinity`. The milliseconds are constants of PostgreSQL's JDBC driver. */
const INFINITE_MILLIS = [9_223_372_036_825_200_000n, -9_223_372_036_832_400_000n] as const;
const INFINITE_DAYS = [2_146_033_979, -2_147_472_691] as const;
const INFINITE_TEXT = ['infinity', '-infinity'] as const;

const INTERVAL =
  /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/;
/** Debezium counts 365.25 / 12 days for a month. */
const MONTH_SECONDS = 2_629_800;

const toNanos = (moment: SecondsAndMicros): bigint => {
  const nanos = toMicros(moment) * 1000n;
  if (BigInt.asIntN(64, nanos) === nanos) return nanos;
  throw new DataError('the timestamp is out of range for nanoseconds');
};
const toDate = (moment: SecondsAndMicros): Date => dateOf(toMillis(moment));
const isoTimestamp = (moment: SecondsAndMicros, digits: number = 0): string =>
  `${formatDate(moment)}T${formatTime(moment, digits)}Z`;
const inUtc = ({ seconds, micros, offsetSeconds }: TimeWithOffset): SecondsAndMicros => ({
  seconds: seconds - (offsetSeconds ?? 0),
  micros,
});

const TIMES: Readonly<Record<Unit, Representation>> = {
  connect: [timeSchema(), toDate],
  iso: [debeziumSchema('string', 'time.IsoTime'), (time) => `${formatTime(time)}Z`],
  millis: [debeziumSchema('int32', 'time.Time'), toMillis],
  micros: [debeziumSchema('int64', 'time.MicroTime'), toMicros],
  nanos: [debeziumSchema('int64', 'time.NanoTime'), toNanos],
};

const TIMESTAMPS: Readonly<Record<Unit, Representation>> = {
  connect: [timestampSchema(), toDate],
  iso: [debeziumSchema('string', 'time.IsoTimestamp'), isoTimestamp],
  millis: [debeziumSchema('int64', 'time.Timestamp'), (moment) => BigInt(toMillis(moment))],
  micros: [debeziumSchema('int64', 'time.MicroTimestamp'), toMicros],
  nanos: [debeziumSchema('int64', 'time.NanoTimestamp'), toNanos],
};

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
    case 'date':
      return mapDate(unit);
    case 'time':
      return mapping(
        TIMES[mode === 'adaptive_time_microseconds' ? 'micros' : unit],
        parseTime,
        null,
      );
    case 'timetz':
      return mapping(
        [debeziumSchema('string', 'time.ZonedTime'), TIMES.iso[1]],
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
    case 'timestamptz': {
      const zoned: Representation = [
        debeziumSchema('string', 'time.ZonedTimestamp'),
        (it) => isoTimestamp(it, digits),
      ];
      return {
        ...mapping(zoned, (text) => inUtc(parseDateTime(text)), INFINITE_TEXT),
        zero: isoTimestamp(EPOCH),
      };
    }
    case 'interval':
      return mapInterval(config['interval.handling.mode']);
    default:
      return null;
  }
}

function unitOf(mode: Mode, digits: number): Unit {
  if (mode === 'adaptive' || mode === 'adaptive_time_microseconds')
    return digits <= 3 ? 'millis' : 'micros';
  return (
    { connect: 'connect', isostring: 'iso', microseconds: 'micros', nanoseconds: 'nanos' } as const
  )[mode];
}

function mapping(
  [schema, convert]: Representation,
  parse: (text: string) => SecondsAndMicros,
  infinities: readonly [Value, Value] | null,
): TypeMapping {
  return {
    schema,
    zero: convert(EPOCH),
    parse(text) {
      if (infinities !== null && text.endsWith('infinity'))
        return infinities[text === 'infinity' ? 0 : 1];
      return convert(parse(text));
    },
  };
}

function mapDate(unit: Unit): TypeMapping {
  if (unit === 'connect') return mapping([dateSchema(), toDate], parseDateTime, null);
  if (unit === 'iso') {
    return mapping(
      [debeziumSchema('string', 'time.IsoDate'), (day) => `${formatDate(day)}Z`],
      parseDateTime,
      INFINITE_TEXT,
    );
  }
  return mapping(
    [debeziumSchema('int32', 'time.Date'), (day) => day.seconds / DAY_SECONDS],
    parseDateTime,
    INFINITE_DAYS,
  );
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
  return { schema: debeziumSchema('int64', 'time.MicroDuration'), parse, zero: 0n };
}
