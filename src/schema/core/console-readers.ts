/** The line readers behind Confluent's console producers, such as `kafka-avro-console-producer`. */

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
