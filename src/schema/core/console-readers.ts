/** The line readers behind Confluent's console producers, such as `kafka-avro-console-producer`. */
import { isJsonObject, type Json, JsonNumber } from '../../base/json/lossless-json.ts';

const PACKAGE = 'io.confluent.kafka.formatter';

type ConsoleReader = {
  readonly tool: string;
  readonly className: string;
  readonly schemaType: 'AVRO' | 'JSON' | 'PROTOBUF';
};

export const CONSOLE_READERS: readonly ConsoleReader[] = [
  {
    tool: 'kafka-avro-console-producer',
    className: `${PACKAGE}.AvroMessageReader`,
    schemaType: 'AVRO',
  },
  {
    tool: 'kafka-json-schema-console-producer',
    className: `${PACKAGE}.json.JsonSchemaMessageReader`,
    schemaType: 'JSON',
  },
  {
    tool: 'kafka-protobuf-console-producer',
    className: `${PACKAGE}.protobuf.ProtobufMessageReader`,
    schemaType: 'PROTOBUF',
  },
];

/** Starts the message about a line that Odradek cannot encode. Java's more lenient parsers may accept such a line. */
export const UNENCODED_LINE = 'cannot encode the line';

/** Matches each supported `key=value`. Any other property could change the subject or the bytes, so it is refused. */
export const CONSOLE_READER_PROPERTY: RegExp = new RegExp(
  `^(?:${[
    'schema.registry.url=http://.*',
    '(?:key|value).schema(?:.file)?=.*',
    '(?:key|value).schema.id=\\d{1,9}',
    'key.serializer=org.apache.kafka.common.serialization.StringSerializer',
    'auto.register.schemas=true',
    '(?:parse.(?:key|headers)|key.separator|headers.(?:delimiter|key.separator)|null.marker|ignore.error)=.*',
    // Confluent's reader takes this separator for a regular expression.
    'headers.separator=[,;:&#=-]',
  ]
    .join('|')
    .replace(/\.(?!\*)/g, '\\.')})$`,
  's',
);

/** Prints JSON as Confluent's reader for JSON Schema does, whose `ObjectMapper` reads fractions as `BigDecimal`. */
export function printAsJackson(value: Json): string {
  if (value instanceof JsonNumber) return printAsBigDecimal(value.text);
  if (Array.isArray(value)) return `[${value.map(printAsJackson)}]`;
  if (isJsonObject(value))
    return `{${[...value].map(([name, it]) => `${printAsJackson(name)}:${printAsJackson(it)}`)}}`;
  return JSON.stringify(value).replace(/\\u....|\\.|[\ud800-\udfff]/g, (it) => {
    if (it.length === 2) return it;
    return `\\u${(it.slice(2) || it.charCodeAt(0).toString(16)).toUpperCase()}`;
  });
}

function printAsBigDecimal(text: string): string {
  const [, minus, whole, fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(
    text,
  )!;
  const digits = (whole + fraction).replace(/^0+(?=.)/, '');
  const sign = digits === '0' ? '' : minus;
  const scale = fraction.length - Number(power);
  const exponent = digits.length - 1 - scale;
  if (scale === 0) return sign + digits;
  if (scale < 0 || exponent < -6)
    return `${sign}${digits.replace(/^.(?=.)/, '$&.')}E${exponent < 0 ? '' : '+'}${exponent}`;
  const padded = digits.padStart(scale + 1, '0');
  return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
}
