/** The settings of Debezium's `PostgresConnector` that have no effect, or that are refused. */
import { type Setting, setting, tuning, unsupported } from '../../../data/config.ts';
import type { OtherSettings } from '../../../data/setting-support.ts';
import { namesOf, POSTGRES_PARAMETERS } from '../../sql/driver-parameters.ts';
import { sameReason } from '../../sql/same-reason.ts';

const NEEDS_JAVA = "Run the connector in Java's Kafka Connect.";
const NEEDS_SIGNALS = 'Signals and incremental snapshots need the Java connector.';
const ONE_READER = 'A snapshot reads its tables in turn, in batches that are bounded in bytes.';
const USE_SSLMODE = 'For TLS, use database.sslmode and the other database.ssl settings.';
const CHECKS_SLOT =
  'The connector compares its offset with the slot, and snapshot.mode=when_needed recovers.';

const absent = (advice: string): Setting => unsupported(setting.string({ default: null }), advice);
const only = (value: string, advice: string): Setting =>
  unsupported(setting.string({ default: value }), advice);
const off = (advice: string): Setting => unsupported(setting.boolean({ default: false }), advice);
const builtIn = (name: string): Setting =>
  unsupported(setting.className({ default: `io.debezium.${name}` }), NEEDS_JAVA);

export const UNIMPLEMENTED_SETTINGS: Readonly<Record<string, Setting>> = {
  'plugin.name': tuning(
    setting.choice(['decoderbufs', 'pgoutput'], { default: 'decoderbufs', ignoreCase: true }),
    'Odradek uses pgoutput for both values, and refuses the slot of another plug-in.',
  ),
  'poll.interval.ms': tuning(
    setting.long({ default: 500 }),
    'Changes are passed on as soon as they arrive.',
  ),
  'snapshot.fetch.size': tuning(setting.int({ default: null }), ONE_READER),
  'snapshot.max.threads': tuning(setting.int({ default: 1 }), ONE_READER),
  'snapshot.isolation.mode': tuning(
    setting.string({ default: 'serializable' }),
    'A snapshot always sees one consistent state, and blocks no writer.',
  ),

  'signal.data.collection': absent(NEEDS_SIGNALS),
  'signal.enabled.channels': unsupported(setting.list({ default: ['source'] }), NEEDS_SIGNALS),
  'notification.enabled.channels': absent(NEEDS_JAVA),
  converters: absent(NEEDS_JAVA),
  'post.processors': absent(NEEDS_JAVA),
  'column.propagate.source.type': absent(NEEDS_JAVA),
  'datatype.propagate.source.type': absent(NEEDS_JAVA),
  'replica.identity.autoset.values': absent('Run ALTER TABLE ... REPLICA IDENTITY instead.'),
  'slot.stream.params': absent(NEEDS_JAVA),
  'offset.mismatch.strategy': only('no_validation', CHECKS_SLOT),
  'slot.seek.to.known.offset.on.start': off(CHECKS_SLOT),
  'slot.failover': off('Create the slot with failover yourself.'),
  'database.sslfactory': absent(USE_SSLMODE),
  'topic.heartbeat.name': absent('Use topic.heartbeat.prefix.'),
  'include.schema.comments': off(NEEDS_JAVA),
  'xmin.fetch.interval.ms': unsupported(
    setting.long({ default: 0 }),
    'source.xmin is always null.',
  ),
  'snapshot.query.mode': only('select_all', 'Use snapshot.select.statement.overrides.'),
  'snapshot.tables.order.by.row.count': only(
    'disabled',
    'Tables have the order of table.include.list.',
  ),
  'event.processing.failure.handling.mode': only('fail', 'The connector never skips an event.'),
  'guardrail.collections.limit.action': only('warn', 'Limit the tables with table.include.list.'),
  'openlineage.integration.enabled': off(NEEDS_JAVA),
  'table.ignore.builtin': unsupported(
    setting.boolean({ default: true }),
    'System tables are never captured.',
  ),
  'topic.naming.strategy': builtIn('schema.SchemaTopicNamingStrategy'),
  'transaction.metadata.factory': builtIn('pipeline.txmetadata.DefaultTransactionMetadataFactory'),
  'sourceinfo.struct.maker': builtIn('connector.postgresql.PostgresSourceInfoStructMaker'),
};

/** Debezium passes any other setting `driver.NAME` or `database.NAME` to the JDBC driver. */
function driverSettings(groups: Readonly<Record<string, string>>): [string, string][] {
  return Object.entries(groups).flatMap(([reason, entries]) =>
    namesOf(entries).flatMap((name): [string, string][] => [
      [`driver.${name}`, reason],
      [`database.${name}`, reason],
    ]),
  );
}

const NO_PASS_THROUGH =
  'Odradek does not use the JDBC driver. See database.initial.statements and database.query.timeout.ms.';
const REFUSED_PARAMETERS = `${Object.values(POSTGRES_PARAMETERS.refused).join(' ')} currentSchema options readOnly socketTimeout`;
const RENAMED = ['schema', 'table', 'column', 'message.prefix'].flatMap((kind) => [
  [`${kind}.whitelist`, `It was renamed to ${kind}.include.list.`],
  [`${kind}.blacklist`, `It was renamed to ${kind}.exclude.list.`],
]);

export const OTHER_SETTINGS: OtherSettings = {
  implemented: [
    'column.mask.hash.*.with.salt.*',
    'column.mask.with.*.chars',
    'column.truncate.to.*.chars',
    'snapshot.select.statement.overrides.*',
  ],
  tuning: {
    '_*': 'The name marks a comment.',
    ...Object.fromEntries(
      driverSettings({
        ...POSTGRES_PARAMETERS.tuning,
        'Connecting has a limit of 30 seconds, and is retried.': 'connectTimeout loginTimeout',
        'It only labels the connection.': 'ApplicationName',
      }),
    ),
    ...sameReason(
      ONE_READER,
      'legacy.snapshot.max.threads query.fetch.size snapshot.max.threads.*',
    ),
    ...sameReason(
      'It applies only to a feature or mode that is refused.',
      `guardrail.collections.max incremental.snapshot.* internal.signal.* notification.* openlineage.integration.* signal.*
        snapshot.locking.mode.custom.name snapshot.mode.configuration.based.* snapshot.mode.custom.name
        snapshot.query.mode.custom.name`,
    ),
    ...sameReason(
      "It concerns Debezium's metrics and logs.",
      `custom.metric.tags custom.sanitize.pattern internal.advanced.metrics.enable
        internal.offset.activity.monitor.interval.ms statistics.metrics.enabled`,
    ),
    ...sameReason(
      "It concerns Debezium's threads and caches.",
      'executor.shutdown.timeout.ms internal.snapshot.scan.all.columns.force memory.management.* topic.cache.size',
    ),
    'connection.validation.timeout.ms': 'Validation has a limit of 30 seconds.',
    'internal.log.position.check.enable': CHECKS_SLOT,
    'lsn.flush.timeout.*': 'Confirming an LSN does not wait for the server.',
    'schema.refresh.mode': 'The server describes a table whenever it has changed.',
  },
  foreign: [
    'database.exclude.list',
    'database.history.*',
    'database.include.list',
    'database.server.id',
    'database.server.name',
    'include.schema.changes',
    'offset.flush.interval.ms',
    'offset.storage*',
    'pulsar.*',
    'schema.history.internal.*',
    'tombstone.handling.mode',
    'topic.creation.enable',
  ],
  unsupported: {
    ...Object.fromEntries([
      ...RENAMED,
      ...driverSettings({ [NO_PASS_THROUGH]: REFUSED_PARAMETERS }),
    ]),
    ...sameReason(USE_SSLMODE, 'database.ssl database.ssl.* driver.ssl*'),
  },
};
