/** The OpenAPI request bodies of the REST proxy, by method and path, each with an example. */

import { arrayOf, FLAG, TEXT, WHOLE_NUMBER } from '../http/open-api.ts';
import { V2_TYPE } from './media-type.ts';

type Json = { readonly [name: string]: unknown };

const ANYTHING = {
  description: 'A base64 string for the binary format, otherwise any JSON value. May be null.',
};
const RECORDS_EXAMPLES: { readonly [format: string]: Json } = {
  binary: { records: [{ key: 'NDI=', value: 'eyJ0b3RhbCI6M30=' }] },
  json: { records: [{ key: '42', value: { total: 3 } }] },
  avro: {
    value_schema:
      '{"type": "record", "name": "Order", "fields": [{"name": "total", "type": "int"}]}',
    records: [{ value: { total: 3 } }],
  },
  jsonschema: {
    value_schema: '{"type": "object", "properties": {"total": {"type": "integer"}}}',
    records: [{ value: { total: 3 } }],
  },
  protobuf: {
    value_schema: 'syntax = "proto3"; message Order { int32 total = 1; }',
    records: [{ value: { total: 3 } }],
  },
};

const PARTITION_FIELDS = { topic: TEXT, partition: WHOLE_NUMBER };
const PARTITIONS = bodyOf(
  [V2_TYPE],
  { partitions: listOf(PARTITION_FIELDS) },
  { partitions: [{ topic: 'orders', partition: 0 }] },
);
const OFFSETS = bodyOf(
  [V2_TYPE],
  { offsets: listOf({ ...PARTITION_FIELDS, offset: WHOLE_NUMBER }) },
  { offsets: [{ topic: 'orders', partition: 0, offset: 20 }] },
);
const RECORDS_FIELDS = {
  records: listOf({ key: ANYTHING, value: ANYTHING, partition: WHOLE_NUMBER }),
  key_schema: TEXT,
  key_schema_id: WHOLE_NUMBER,
  value_schema: TEXT,
  value_schema_id: WHOLE_NUMBER,
};
const RECORDS = {
  content: Object.fromEntries(
    Object.entries(RECORDS_EXAMPLES).map(([format, example]) => {
      return [`application/vnd.kafka.${format}.v2+json`, contentOf(RECORDS_FIELDS, example)];
    }),
  ),
};
const DATA = {
  type: 'object',
  properties: {
    type: { type: 'string', enum: ['BINARY', 'STRING', 'JSON', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'] },
    data: ANYTHING,
    subject: TEXT,
    subject_name_strategy: {
      type: 'string',
      enum: ['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'],
    },
    schema_id: WHOLE_NUMBER,
    schema_version: WHOLE_NUMBER,
    schema: TEXT,
  },
};
const V3_RECORD = {
  partition_id: WHOLE_NUMBER,
  headers: listOf({ name: TEXT, value: { type: 'string', format: 'byte' } }),
  key: DATA,
  value: DATA,
  timestamp: { type: 'string', format: 'date-time' },
};
const ACL = {
  resource_type: TEXT,
  resource_name: TEXT,
  pattern_type: TEXT,
  principal: TEXT,
  host: TEXT,
  operation: TEXT,
  permission: TEXT,
};
const ACL_EXAMPLE = {
  resource_type: 'TOPIC',
  resource_name: 'orders',
  pattern_type: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permission: 'ALLOW',
};
const CHANGES = listOf({
  name: TEXT,
  value: TEXT,
  operation: { type: 'string', enum: ['SET', 'DELETE'] },
});
const CHANGES_EXAMPLE = [
  { name: 'cleanup.policy', operation: 'DELETE' },
  { name: 'compression.type', value: 'gzip' },
];
const CONFIG_CHANGES = v3Body({ data: CHANGES, validate_only: FLAG }, { data: CHANGES_EXAMPLE });
const CONFIG_VALUE = v3Body({ value: TEXT }, { value: 'gzip' });

const INSTANCE = '/consumers/{group}/instances/{instance}';
const CLUSTER = '/v3/clusters/{cluster}';
const TOPIC = `${CLUSTER}/topics/{topic}`;

export const REQUEST_BODIES: { readonly [route: string]: Json } = {
  'POST /topics/{topic}': RECORDS,
  'POST /topics/{topic}/partitions/{partition}': RECORDS,
  'POST /consumers/{group}': bodyOf(
    [V2_TYPE],
    {
      name: TEXT,
      format: { type: 'string', enum: ['binary', 'json', 'avro', 'jsonschema', 'protobuf'] },
      'auto.offset.reset': { type: 'string', enum: ['earliest', 'latest', 'none'] },
      'auto.commit.enable': { type: 'string', enum: ['true', 'false'] },
      'fetch.min.bytes': { type: 'integer' },
      'consumer.request.timeout.ms': WHOLE_NUMBER,
    },
    { name: 'my_consumer', format: 'json', 'auto.offset.reset': 'earliest' },
  ),
  [`POST ${INSTANCE}/subscription`]: bodyOf(
    [V2_TYPE],
    { topics: arrayOf(TEXT), topic_pattern: TEXT },
    { topics: ['orders'] },
  ),
  [`POST ${INSTANCE}/assignments`]: PARTITIONS,
  [`POST ${INSTANCE}/positions`]: OFFSETS,
  [`POST ${INSTANCE}/positions/beginning`]: PARTITIONS,
  [`POST ${INSTANCE}/positions/end`]: PARTITIONS,
  [`POST ${INSTANCE}/offsets`]: OFFSETS,
  [`GET ${INSTANCE}/offsets`]: PARTITIONS,
  [`POST ${CLUSTER}/acls`]: v3Body(ACL, ACL_EXAMPLE),
  [`POST ${CLUSTER}/acls:batch`]: v3Body({ data: listOf(ACL) }, { data: [ACL_EXAMPLE] }),
  [`POST ${CLUSTER}/topics`]: v3Body(
    {
      topic_name: TEXT,
      partitions_count: WHOLE_NUMBER,
      replication_factor: WHOLE_NUMBER,
      replicas_assignments: listOf({
        partition_id: WHOLE_NUMBER,
        broker_ids: arrayOf(WHOLE_NUMBER),
      }),
      configs: listOf({ name: TEXT, value: TEXT }),
      validate_only: FLAG,
    },
    {
      topic_name: 'orders',
      partitions_count: 6,
      configs: [{ name: 'cleanup.policy', value: 'compact' }],
    },
  ),
  [`PATCH ${TOPIC}`]: v3Body({ partitions_count: WHOLE_NUMBER }, { partitions_count: 10 }),
  [`POST ${TOPIC}/records`]: v3Body(V3_RECORD, {
    key: { type: 'BINARY', data: 'Zm9vYmFy' },
    value: { type: 'JSON', data: { foo: 'bar' } },
  }),
  [`POST ${TOPIC}/records:batch`]: v3Body(
    { entries: listOf({ id: TEXT, ...V3_RECORD }) },
    { entries: [{ id: '1', value: { type: 'JSON', data: { foo: 'bar' } } }] },
  ),
  [`POST ${CLUSTER}/topics/-/configs:alter`]: v3Body(
    { data: listOf({ topic_name: TEXT, configs: CHANGES }), validate_only: FLAG },
    { data: [{ topic_name: 'orders', configs: CHANGES_EXAMPLE }] },
  ),
  ...configBodies(`${TOPIC}/configs`),
  ...configBodies(`${CLUSTER}/brokers/{broker}/configs`),
  ...configBodies(`${CLUSTER}/broker-configs`),
};

function configBodies(path: string): { readonly [route: string]: Json } {
  return { [`POST ${path}:alter`]: CONFIG_CHANGES, [`PUT ${path}/{name}`]: CONFIG_VALUE };
}

function v3Body(properties: Json, example: Json): Json {
  return bodyOf(['application/json'], properties, example);
}

function bodyOf(types: readonly string[], properties: Json, example: Json): Json {
  const content = contentOf(properties, example);
  return { content: Object.fromEntries(types.map((type) => [type, content])) };
}

function contentOf(properties: Json, example: Json): Json {
  return { schema: { type: 'object', properties }, example };
}

function listOf(properties: Json): Json {
  return arrayOf({ type: 'object', properties });
}
