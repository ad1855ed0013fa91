/** The modules of `src/connect/connectors`. Each is loaded when one of its classes is first used. */
import type { Plugin } from '../../data/plugin.ts';

export type PluginModule = {
  /** The `className` of every plug-in in the module. */
  readonly classNames: readonly string[];
  load(): Promise<{ readonly default: readonly Plugin[] }>;
};

/** The built-in classes that yield to an installed Java class, with which a stored connector may have been running. */
export const JAVA_FIRST: readonly string[] = ['io.debezium.converters.BinaryDataConverter'];

export const BUILT_IN_MODULES: readonly PluginModule[] = [
  {
    classNames: ['io.confluent.kafka.connect.datagen.DatagenConnector'],
    load: () => import('../../connectors/datagen/index.ts'),
  },
  {
    classNames: [
      'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'org.apache.kafka.connect.file.FileStreamSourceConnector',
    ],
    load: () => import('../../connectors/file/index.ts'),
  },
  {
    classNames: [
      'io.confluent.connect.avro.AvroConverter',
      'io.confluent.connect.protobuf.ProtobufConverter',
      'io.confluent.connect.json.JsonSchemaConverter',
    ],
    load: () => import('../../connectors/registry-converters/index.ts'),
  },
  {
    classNames: [
      'io.confluent.connect.transforms.Filter$Key',
      'io.confluent.connect.transforms.Filter$Value',
      'io.confluent.connect.transforms.MessageTimestampRouter',
    ],
    load: () => import('../../connectors/confluent-transforms/index.ts'),
  },
  {
    classNames: ['Source', 'Checkpoint', 'Heartbeat'].map(
      (name) => `org.apache.kafka.connect.mirror.Mirror${name}Connector`,
    ),
    load: () => import('../../connectors/mirror/index.ts'),
  },
  {
    classNames: ['io.confluent.connect.s3.S3SinkConnector'],
    load: () => import('../../connectors/s3/index.ts'),
  },
  {
    classNames: [
      'io.confluent.connect.hdfs.HdfsSinkConnector',
      'io.confluent.connect.hdfs3.Hdfs3SinkConnector',
    ],
    load: () => import('../../connectors/hdfs/index.ts'),
  },
  {
    classNames: ['io.confluent.connect.elasticsearch.ElasticsearchSinkConnector'],
    load: () => import('../../connectors/elasticsearch/index.ts'),
  },
  {
    classNames: [
      'io.debezium.connector.postgresql.PostgresConnector',
      'io.debezium.connector.mysql.MySqlConnector',
      'io.debezium.connector.mariadb.MariaDbConnector',
      'io.debezium.transforms.ExtractNewRecordState',
      'io.debezium.transforms.UnwrapFromEnvelope',
      'io.debezium.transforms.outbox.EventRouter',
      'io.debezium.transforms.ByLogicalTableRouter',
      'io.debezium.converters.BinaryDataConverter',
    ],
    load: () => import('../../connectors/debezium/index.ts'),
  },
  {
    classNames: [
      'io.confluent.connect.jdbc.JdbcSourceConnector',
      'io.confluent.connect.jdbc.JdbcSinkConnector',
      'io.debezium.connector.jdbc.JdbcSinkConnector',
    ],
    load: () => import('../../connectors/jdbc/index.ts'),
  },
];
