/** The settings of Debezium's MySQL and MariaDB connectors that have no effect, are refused, or have been renamed. */
import { type Setting, setting, tuning } from '../../../data/config.ts';
import type { OtherSettings } from '../../../data/setting-support.ts';
import { MYSQL_PARAMETERS } from '../../sql/driver-parameters.ts';
import { sameReason } from '../../sql/same-reason.ts';
import { securitySettings } from '../common/kafka-client.ts';
import {
  absent,
  builtIn,
  COMMON_OTHERS,
  COMMON_UNIMPLEMENTED,
  driverSettings,
  NO_PASS_THROUGH,
  ONE_READER,
  off,
  only,
  renamedLists,
} from '../common/other-settings.ts';

const HISTORY = 'schema.history.internal';
const NEVER_SKIPS = 'The connector never skips an event.';
const ALL_SOURCES = 'The connector reads the transactions of all sources.';
const REFUSED_PARAMETERS = `${Object.values(MYSQL_PARAMETERS.refused).join(' ')} sessionVariables socketTimeout connectTimeout`;
const TLS_PARAMETERS = `sslMode useSSL useSsl requireSSL verifyServerCertificate tlsVersions enabledTLSProtocols
  clientCertificateKeyStoreUrl clientCertificateKeyStorePassword trustCertificateKeyStoreUrl trustCertificateKeyStorePassword`;
const USE_SSL_MODE = 'For TLS, use database.ssl.mode and the other database.ssl settings.';
const KAFKA_HISTORY = /\.Kafka(Schema|Database)History$/;

export function unimplementedSettings(
  flavor: 'mysql' | 'mariadb',
): Readonly<Record<string, Setting>> {
  const maker = flavor === 'mysql' ? 'mysql.MySql' : 'mariadb.MariaDb';
  return {
    ...COMMON_UNIMPLEMENTED,
    [HISTORY]: setting.className({
      default: 'io.debezium.storage.kafka.history.KafkaSchemaHistory',
      check: (name) =>
        KAFKA_HISTORY.test(name)
          ? undefined
          : 'Odradek keeps the schema history only in a Kafka topic',
      doc: 'Only KafkaSchemaHistory is implemented.',
    }),
    'connect.keep.alive': tuning(setting.boolean({ default: true }), 'The task always reconnects.'),
    // Many old files have this parameter with the value false, which demands nothing of the connection.
    'database.useSSL': off(USE_SSL_MODE),
    'binlog.buffer.size': only(
      '0',
      'The connector warns if a transaction whose changes it has emitted is rolled back.',
    ),
    'event.deserialization.failure.handling.mode': only('fail', NEVER_SKIPS),
    'inconsistent.schema.handling.mode': only('fail', NEVER_SKIPS),
    'gtid.source.includes': absent(ALL_SOURCES),
    'gtid.source.excludes': absent(ALL_SOURCES),
    'gtid.ignore.on.recovery': off('Remove gtids from the stored offset instead.'),
    'resolve.create.table.like.schema': off(
      'The connector never takes the present definition for an earlier one.',
    ),
    'sourceinfo.struct.maker': builtIn(`connector.${maker}SourceInfoStructMaker`),
  };
}

export const OTHER_SETTINGS: OtherSettings = {
  implemented: [
    ...COMMON_OTHERS.implemented,
    // The settings of each of the `converters`.
    ...['*.type', '*.selector', '*.length.checker'],
    ...['producer', 'consumer'].flatMap((kind) => securitySettings(`${HISTORY}.${kind}.`)),
  ],
  replaced: COMMON_OTHERS.replaced,
  renamed: {
    ...COMMON_OTHERS.renamed,
    ...renamedLists('database'),
    'database.history': HISTORY,
    'database.history.store.only.monitored.tables.ddl': `${HISTORY}.store.only.captured.tables.ddl`,
    'database.history.*': `${HISTORY}.*`,
    'driver.allowPublicKeyRetrieval': 'database.allowPublicKeyRetrieval',
  },
  tuning: {
    ...COMMON_OTHERS.tuning,
    ...Object.fromEntries(
      driverSettings({
        ...MYSQL_PARAMETERS.tuning,
        'The connector reads TIMESTAMP in UTC, and DATETIME without a zone.':
          'connectionTimeZone serverTimezone timezone',
        "The columns' types decide these.": 'tinyInt1isBit zeroDateTimeBehavior',
      }),
    ),
    ...sameReason(
      "It tunes Debezium's clients for the schema history, which is always read to its end.",
      `${HISTORY}.producer.* ${HISTORY}.consumer.* ${HISTORY}.kafka.recovery.* ${HISTORY}.kafka.*.timeout.ms
        ${HISTORY}.kafka.buffer.batch.size ${HISTORY}.memory.optimization ${HISTORY}.name ${HISTORY}.connector.*`,
    ),
    ...sameReason(
      "It concerns Debezium's binlog client. See connect.keep.alive.interval.ms and errors.max.retries.",
      'binlog.net.*.timeout connect.keep.alive.max.reconnect.attempts use.nongraceful.disconnect',
    ),
    ...sameReason(
      'The kind of server is detected.',
      'connector.adapter database.jdbc.driver database.protocol',
    ),
    'gtid.source.filter.dml.events':
      'It applies only to gtid.source.includes and gtid.source.excludes.',
    'internal.log.position.check.enable': 'The server refuses a position that it does not have.',
    'min.row.count.to.stream.results': ONE_READER,
  },
  foreign: [
    ...COMMON_OTHERS.foreign,
    'database.dbname',
    'database.include',
    'database.names',
    'slot.name',
    'topics',
  ],
  unsupported: {
    ...COMMON_OTHERS.unsupported,
    ...Object.fromEntries(
      driverSettings({
        [NO_PASS_THROUGH]: REFUSED_PARAMETERS,
        [USE_SSL_MODE]: TLS_PARAMETERS,
      }),
    ),
  },
};
