/** Debezium's outbox `EventRouter`: turns a row that was inserted into an outbox table into the event that it describes. */
import { hasImpossibleDate } from '../../../../base/text/iso-instant.ts';
import { JavaRegex, JavaRegexError } from '../../../../base/text/java-regex/java-regex.ts';
import { type ConfigOf, defineConfig, setting, tuning, unsupported } from '../../../data/config.ts';
import { type Data, fieldIndex, NULL_DATA, Struct } from '../../../data/data.ts';
import { ConnectConfigError, DataError } from '../../../data/errors.ts';
import type { Transform, TransformPlugin } from '../../../data/plugin.ts';
import type { ConnectRecord, Header } from '../../../data/record.ts';
import { structSchema } from '../../../data/schemas.ts';
import { checkRegex } from '../../../data/transforms/define-transform.ts';
import { DEBEZIUM_VERSION } from '../version.ts';
import { envelopeOf } from './envelope.ts';
import { expandJson } from './expand-json.ts';

const PLACEMENT = /^([^:]+):(header|envelope|partition)(?::([^:]+))?$/;

const definition = defineConfig(
  {
    'table.field.event.id': setting.string({
      default: 'id',
      doc: 'The column that becomes the header id.',
    }),
    'table.field.event.key': setting.string({
      default: 'aggregateid',
      doc: 'The column that becomes the key.',
    }),
    'table.field.event.type': tuning(setting.string({ default: 'type' })),
    'table.field.event.payload': setting.string({
      default: 'payload',
      doc: 'The column that becomes the value.',
    }),
    'table.field.event.timestamp': setting.string({
      default: null,
      doc: "The column that becomes the record's timestamp.",
    }),
    'table.fields.additional.placement': setting.list({
      default: null,
      check: (list) =>
        list.every((it) => PLACEMENT.test(it))
          ? undefined
          : 'Expected column:header|envelope|partition[:alias]',
      doc: 'Further columns, and where they go.',
    }),
    'table.field.additional.missing': setting.choice(['error', 'ignore'], {
      default: 'error',
      ignoreCase: true,
      doc: 'What happens if the table lacks a column of a placement.',
    }),
    'table.field.event.schema.version': setting.string({
      default: null,
      doc: "The column that becomes the envelope's schema version.",
    }),
    'table.op.invalid.behavior': setting.choice(['warn', 'error', 'fatal'], {
      default: 'warn',
      ignoreCase: true,
      doc: 'With fatal, an update of the outbox fails the task. Otherwise it is dropped.',
    }),
    'table.expand.json.payload': setting.boolean({
      default: false,
      doc: 'Whether a JSON payload becomes a struct.',
    }),
    'table.json.payload.null.behavior': setting.choice(['ignore', 'optional_bytes'], {
      default: 'ignore',
      ignoreCase: true,
      doc: 'What becomes of null members of an expanded payload.',
    }),
    'table.json.payload.empty.array.behavior': unsupported(setting.string({ default: 'ignore' })),
    'route.by.field': setting.string({
      default: 'aggregatetype',
      doc: 'The column that determines the topic.',
    }),
    'route.topic.regex': setting.string({
      default: '(?<routedByValue>.*)',
      check: checkRegex,
      doc: "The pattern of that column's value.",
    }),
    'route.topic.replacement': setting.string({
      // biome-ignore lint/suspicious/noTemplateCurlyInString: this is a group reference in Java's syntax
      default: 'outbox.event.${routedByValue}',
      doc: 'The topic.',
    }),
    'route.tombstone.on.empty.payload': setting.boolean({
      default: false,
      doc: 'Whether an empty payload becomes a tombstone.',
    }),
  },
  { renamed: { 'table.field.event.payload.id': 'table.field.event.key' } },
);
type Config = ConfigOf<typeof definition>;

type Placement = { readonly place: string; readonly alias: string; readonly data: Data };

function column(row: Struct, name: string): Data {
  const field = row.schema.fields[fieldIndex(row.schema, name)];
  if (field === undefined) throw new DataError(`The outbox table has no column ${name}`);
  return { schema: field.schema, value: row.get(name) };
}

function topicReplacer(config: Config): (text: string) => string {
  try {
    return new JavaRegex(`\\A(?:${config['route.topic.regex']})\\z`).replacer(
      config['route.topic.replacement'],
    );
  } catch (error) {
    if (!(error instanceof JavaRegexError)) throw error;
    throw new ConnectConfigError(
      `Invalid route.topic.replacement: ${error.message}`,
      'route.topic.replacement',
    );
  }
}

function timestampOf({ schema, value }: Data): number {
  const divisor = { Timestamp: 1n, MicroTimestamp: 1000n, NanoTimestamp: 1_000_000n }[
    schema?.name?.split('.').at(-1) ?? ''
  ];
  if (value instanceof Date) return value.getTime();
  if (typeof value === 'bigint' && divisor !== undefined) return Number(value / divisor);
  if (typeof value === 'string' && schema?.name === 'io.debezium.time.ZonedTimestamp') {
    const timeMs = Date.parse(value);
    if (!Number.isNaN(timeMs) && !hasImpossibleDate(value)) return timeMs;
    throw new DataError(
      `table.field.event.timestamp has the value ${value}, which is not a valid record timestamp`,
    );
  }
  throw new DataError('table.field.event.timestamp must name a timestamp column that is not null');
}

function payloadOf(row: Struct, config: Config): Data {
  const name = config['table.field.event.payload'];
  const payload = column(row, name);
  if (!config['table.expand.json.payload'] || typeof payload.value !== 'string') return payload;
  return (
    expandJson(
      payload.value,
      name,
      config['table.json.payload.null.behavior'] === 'optional_bytes',
    ) ?? payload
  );
}

/** Wraps the payload and the columns that are placed in the envelope. */
function wrap(
  payload: Data,
  placed: readonly Placement[],
  name: string,
  version: number | undefined,
): Data {
  const members = [{ alias: 'payload', data: payload }, ...placed];
  const schema = structSchema(
    members.map(({ alias, data }) => [alias, data.schema!]),
    { name, version },
  );
  return {
    schema,
    value: new Struct(
      schema,
      members.map(({ data }) => data.value),
    ),
  };
}

/** Returns the function that reads a row's additional columns. */
function placer(config: Config): (row: Struct) => Placement[] {
  const placements = (config['table.fields.additional.placement'] ?? []).map(
    (it) => PLACEMENT.exec(it)!,
  );
  return (row) =>
    placements
      .filter(
        ([, name]) =>
          config['table.field.additional.missing'] === 'error' ||
          fieldIndex(row.schema, name!) >= 0,
      )
      .map(
        ([, name, place, alias]): Placement => ({
          place: place!,
          alias: alias ?? name!,
          data: column(row, name!),
        }),
      );
}

function create(config: Config, warn?: (message: string) => void): Transform {
  let [updateCount, nextWarningCount] = [0, 1];
  const toTopic = topicReplacer(config);
  const place = placer(config);
  const {
    'table.field.event.timestamp': timeColumn,
    'table.field.event.schema.version': versionColumn,
  } = config;

  return <R extends ConnectRecord>(record: R): R | null => {
    if (record.value.value === null) return null;
    const envelope = envelopeOf(record);
    if (envelope === null) return record;
    const op = envelope.get('op');
    if (op === 'u' && config['table.op.invalid.behavior'] === 'fatal') {
      throw new DataError(
        'A row of the outbox table was updated, but outbox events must only be inserted',
      );
    }
    // Some applications update every row, to mark it as sent.
    if (op === 'u' && ++updateCount === nextWarningCount) {
      nextWarningCount *= 10;
      warn?.(
        `EventRouter has dropped ${updateCount} update(s) of ${record.topic}, because outbox events must only be inserted`,
      );
    }
    if (op !== 'c' && op !== 'r') return null;
    const row = envelope.get('after') as Struct;
    const route = column(row, config['route.by.field']).value;
    if (typeof route !== 'string')
      throw new DataError(`The outbox column ${config['route.by.field']} must be a string`);

    const placed = place(row);
    const placedIn = (target: string): Placement[] => placed.filter((it) => it.place === target);
    let value = payloadOf(row, config);
    if (
      config['route.tombstone.on.empty.payload'] &&
      (value.value === null || value.value === '')
    ) {
      value = NULL_DATA;
    } else if (placedIn('envelope').length > 0) {
      const version = versionColumn ? Number(column(row, versionColumn).value) : undefined;
      value = wrap(
        value,
        placedIn('envelope'),
        envelope.schema.name!.replace(/Envelope$/, `${route}.Value`),
        version,
      );
    }
    const partition = placedIn('partition').at(-1)?.data.value ?? null;
    const id: Header = ['id', column(row, config['table.field.event.id'])];
    return {
      ...record,
      topic: toTopic(route),
      partition: partition === null ? null : Number(partition),
      timestamp: timeColumn ? timestampOf(column(row, timeColumn)) : Number(envelope.get('ts_ms')),
      key: column(row, config['table.field.event.key']),
      value,
      headers: [
        ...record.headers,
        id,
        ...placedIn('header').map(({ alias, data }): Header => [alias, data]),
      ],
    };
  };
}

const plugin: TransformPlugin<Config> = {
  kind: 'transformation',
  className: 'io.debezium.transforms.outbox.EventRouter',
  version: DEBEZIUM_VERSION,
  config: definition,
  create,
};

export const eventRouter: TransformPlugin = plugin;
