/** The schemas and values of dates and times under each `time.precision.mode`. */
import type { Schema, Value } from '../../../data/data.ts';
import { DataError } from '../../../data/errors.ts';
import { dateOf, dateSchema, timeSchema, timestampSchema } from '../../../data/schemas.ts';
import {
  DAY_SECONDS,
  formatDate,
  formatTime,
  type SecondsAndMicros,
  toMicros,
  toMillis,
} from '../../sql/temporal.ts';
import type { CommonConfig } from './settings.ts';
import { debeziumSchema } from './type-mapping.ts';

type Mode = CommonConfig['time.precision.mode'];
type Unit = 'connect' | 'iso' | 'millis' | 'micros' | 'nanos';
export type Representation = readonly [
  schema: Schema,
  convert: (moment: SecondsAndMicros) => Value,
];

export const EPOCH: SecondsAndMicros = { seconds: 0, micros: 0 };

const toNanos = (moment: SecondsAndMicros): bigint => {
  const nanos = toMicros(moment) * 1000n;
  if (BigInt.asIntN(64, nanos) === nanos) return nanos;
  throw new DataError('the timestamp is out of range for nanoseconds');
};
const toDate = (moment: SecondsAndMicros): Date => dateOf(toMillis(moment));
export const isoTimestamp = (moment: SecondsAndMicros, digits: number = 0): string =>
  `${formatDate(moment)}T${formatTime(moment, digits)}Z`;

const TIMES: Readonly<Record<Unit, Representation>> = {
  connect: [timeSchema(), toDate],
  iso: [debeziumSchema('string', 'time.IsoTime'), (time) => `${formatTime(time)}Z`],
  millis: [debeziumSchema('int32', 'time.Time'), toMillis],
  micros: [debeziumSchema('int64', 'time.MicroTime'), toMicros],
  nanos: [debeziumSchema('int64', 'time.NanoTime'), toNanos],
};

export const TIMESTAMPS: Readonly<Record<Unit, Representation>> = {
  connect: [timestampSchema(), toDate],
  iso: [debeziumSchema('string', 'time.IsoTimestamp'), isoTimestamp],
  millis: [debeziumSchema('int64', 'time.Timestamp'), (moment) => BigInt(toMillis(moment))],
  micros: [debeziumSchema('int64', 'time.MicroTimestamp'), toMicros],
  nanos: [debeziumSchema('int64', 'time.NanoTimestamp'), toNanos],
};

/** Describes what Connect's own time types lose of a moment, or returns null. */
export function lossInConnectMode({ micros }: SecondsAndMicros): string | null {
  return micros % 1000 === 0
    ? null
    : 'a value has microseconds, and time.precision.mode=connect keeps only milliseconds.';
}

export function unitOf(mode: Mode, digits: number): Unit {
  if (mode === 'adaptive' || mode === 'adaptive_time_microseconds')
    return digits <= 3 ? 'millis' : 'micros';
  return (
    { connect: 'connect', isostring: 'iso', microseconds: 'micros', nanoseconds: 'nanos' } as const
  )[mode];
}

export function dateRepresentation(unit: Unit): Representation {
  if (unit === 'connect') return [dateSchema(), toDate];
  if (unit === 'iso')
    return [debeziumSchema('string', 'time.IsoDate'), (day) => `${formatDate(day)}Z`];
  return [debeziumSchema('int32', 'time.Date'), (day) => day.seconds / DAY_SECONDS];
}

export function timeRepresentation(mode: Mode, digits: number): Representation {
  return TIMES[mode === 'adaptive_time_microseconds' ? 'micros' : unitOf(mode, digits)];
}

/** An instant is text in UTC in every mode. */
export function zonedRepresentation(digits: number): Representation {
  return [debeziumSchema('string', 'time.ZonedTimestamp'), (it) => isoTimestamp(it, digits)];
}
