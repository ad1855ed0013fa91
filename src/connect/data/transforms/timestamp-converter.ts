/** `TimestampConverter`: converts between strings, Unix times and the logical types Date, Time and Timestamp. */
import { type ConfigOf, defineConfig, invalidValue, setting } from '../config.ts';
import {
  type Data,
  LogicalName,
  type Schema,
  type StructSchema,
  typeNameOf,
  type Value,
} from '../data.ts';
import { ConnectConfigError, DataError } from '../errors.ts';
import { lossWarner, type OnLoss } from '../loss-warnings.ts';
import { clampInt64 } from '../numbers.ts';
import type { TransformPlugin } from '../plugin.ts';
import {
  cachedBySchema,
  dateOf,
  dateSchema,
  epochMsOf,
  splitDate,
  structSchema,
  timeSchema,
  timestampSchema,
} from '../schemas.ts';
import { DateFormat } from '../text/date-format.ts';
import { dataTransforms, REPLACE_NULL_WITH_DEFAULT } from './define-transform.ts';
import {
  inheritedSchemaOptions,
  requireMap,
  requireStruct,
  requireStructSchema,
  structData,
} from './structs.ts';

const PURPOSE = 'converting timestamp formats';
const NANOSECONDS = {
  nanoseconds: 1n,
  microseconds: 1000n,
  milliseconds: 1_000_000n,
  seconds: 1_000_000_000n,
};
const TARGET_SCHEMAS = {
  string: { type: 'string' },
  unix: { type: 'int64' },
  Date: dateSchema(),
  Time: timeSchema(),
  Timestamp: timestampSchema(),
} as const;

const config = defineConfig({
  field: setting.string({
    default: '',
    importance: 'HIGH',
    doc: 'The field, or empty for the whole key or value.',
  }),
  'target.type': setting.choice(['string', 'unix', 'Date', 'Time', 'Timestamp'], {
    importance: 'HIGH',
    doc: 'The representation to convert to.',
  }),
  format: setting.string({
    default: '',
    doc: 'The SimpleDateFormat pattern of strings that are read or written.',
  }),
  'unix.precision': setting.choice(['nanoseconds', 'microseconds', 'milliseconds', 'seconds'], {
    default: 'milliseconds',
    importance: 'LOW',
    doc: 'The unit of Unix times that are read or written.',
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});
type Config = ConfigOf<typeof config>;

function formatOf({ format, 'target.type': target }: Config): DateFormat | null {
  if (format === '' && target === 'string') {
    throw new ConnectConfigError(
      'TimestampConverter requires the setting format for string timestamps',
      'format',
    );
  }
  try {
    return format === '' ? null : new DateFormat(format);
  } catch (error) {
    throw new ConnectConfigError(
      invalidValue('format', format, (error as Error).message),
      'format',
    );
  }
}

function converterOf(
  settings: Config,
  onLoss: OnLoss,
): (schema: Schema | null, value: Value) => Value {
  const format = formatOf(settings);
  const unit = NANOSECONDS[settings['unix.precision']];
  const read = (value: Value): Date => {
    if (value instanceof Date) return value;
    if (typeof value === 'bigint')
      return dateOf(clampInt64((value * unit) / NANOSECONDS.milliseconds));
    if (typeof value !== 'string')
      throw new DataError(`TimestampConverter does not support ${typeNameOf(value)} values`);
    if (format === null)
      throw new DataError('TimestampConverter requires the setting format for string timestamps');
    const date = format.parse(value, onLoss);
    if (date !== null) return date;
    throw new DataError(
      `Could not parse timestamp: value (${value}) does not match pattern (${settings.format})`,
    );
  };
  const write = {
    string: (date: Date) => format!.format(date),
    unix: (date: Date) => clampInt64((epochMsOf(date) * NANOSECONDS.milliseconds) / unit),
    Date: (date: Date) =>
      dateOf(BigInt.asIntN(64, epochMsOf(date) - BigInt(splitDate(date).msOfDay))),
    Time: (date: Date) => dateOf(splitDate(date).msOfDay),
    Timestamp: (date: Date) => date,
  }[settings['target.type']];
  return (schema, value) => {
    if (schema !== null && !isTimestampSchema(schema)) {
      throw new DataError(
        `The schema type ${schema.name ?? schema.type} does not correspond to a known timestamp type`,
      );
    }
    return value === null ? null : write(read(value));
  };
}

function isTimestampSchema({ type, name }: Schema): boolean {
  return (
    type === 'string' || type === 'int64' || name === LogicalName.date || name === LogicalName.time
  );
}

function timestampConverter(
  settings: Config,
  warn?: (message: string) => void,
): (data: Data) => Data {
  const convert = converterOf(settings, lossWarner('TimestampConverter', warn));
  const targetOf = cachedBySchema(({ optional }: Schema): Schema => {
    return { ...TARGET_SCHEMAS[settings['target.type']], optional };
  });
  const structOf = cachedBySchema((schema: StructSchema) => {
    const pairs = schema.fields.map(({ name, schema: each }) => {
      return [name, name === settings.field ? targetOf(each) : each] as const;
    });
    return structSchema(pairs, { ...inheritedSchemaOptions(schema), optional: schema.optional });
  });
  return ({ schema, value }) => {
    if (settings.field === '')
      return { schema: schema && targetOf(schema), value: convert(schema, value) };
    if (value === null) return { schema: schema && structOf(requireStructSchema(schema)), value };
    if (schema === null) {
      const map = new Map(requireMap(value, PURPOSE));
      return {
        schema,
        value: map.set(settings.field, convert(null, map.get(settings.field) ?? null)),
      };
    }
    const struct = requireStruct(value, PURPOSE);
    const values = struct.schema.fields.map((field, index) => {
      const original = struct.at(index, settings['replace.null.with.default']);
      return field.name === settings.field ? convert(field.schema, original) : original;
    });
    return structData(structOf(struct.schema), values);
  };
}

export const TIMESTAMP_CONVERTER: readonly TransformPlugin[] = dataTransforms(
  'TimestampConverter',
  config,
  timestampConverter,
);
