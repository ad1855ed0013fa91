/** The settings of both Debezium sources that have no effect, that are refused, or that have been renamed. */
import { type Setting, setting, tuning, unsupported } from '../../../data/config.ts';
import type { OtherSettings } from '../../../data/setting-support.ts';
import { namesOf } from '../../sql/driver-parameters.ts';
import { sameReason } from '../../sql/same-reason.ts';
import { securitySettings } from './kafka-client.ts';

export const NEEDS_JAVA =
  "Install the Java connector, and name its class in the worker's odradek.java.prefer.";
export const ONE_READER =
  'A snapshot reads its tables in turn, in batches that are bounded in bytes.';

export const absent = (advice: string): Setting =>
  unsupported(setting.string({ default: null }), advice);
export const only = (value: string, advice: string): Setting =>
  unsupported(setting.string({ default: value }), advice);
export const off = (advice: string): Setting =>
  unsupported(setting.boolean({ default: false }), advice);
export const builtIn = (name: string): Setting =>
  unsupported(setting.className({ default: `io.debezium.${name}` }), NEEDS_JAVA);

export const COMMON_UNIMPLEMENTED: Readonly<Record<string, Setting>> = {
  'poll.interval.ms': tuning(
    setting.long({ default: 500 }),
    'Changes are passed on as soon as they arrive.',
  ),
  'snapshot.fetch.size': tuning(setting.int({ default: null }), ONE_READER),
  'snapshot.max.threads': tuning(setting.int({ default: 1 }), ONE_READER),

  'notification.enabled.channels': absent(NEEDS_JAVA),
  'post.processors': absent(NEEDS_JAVA),
  'column.propagate.source.type': absent(NEEDS_JAVA),
  'datatype.propagate.source.type': absent(NEEDS_JAVA),
  'topic.heartbeat.name': absent('Use topic.heartbeat.prefix.'),
  'include.schema.comments': off(NEEDS_JAVA),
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
};

/** Debezium passes any other setting `driver.NAME` or `database.NAME` to the JDBC driver. */
export function driverSettings(groups: Readonly<Record<string, string>>): [string, string][] {
  return Object.entries(groups).flatMap(([reason, entries]) =>
    namesOf(entries).flatMap((name): [string, string][] => [
      [`driver.${name}`, reason],
      [`database.${name}`, reason],
    ]),
  );
}

export const NO_PASS_THROUGH =
  'Odradek does not use the JDBC driver. See database.initial.statements and database.query.timeout.ms.';

/** Returns Debezium 1's names for these kinds of include and exclude lists, each with its current name. */
export function renamedLists(...kinds: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    kinds.flatMap((kind) => [
      [`${kind}.whitelist`, `${kind}.include.list`],
      [`${kind}.blacklist`, `${kind}.exclude.list`],
    ]),
  );
}

export const COMMON_OTHERS: Required<Omit<OtherSettings, 'successor'>> = {
  implemented: [
    ...securitySettings('signal.consumer.'),
    'column.mask.hash.*.with.salt.*',
    'column.mask.with.*.chars',
    'column.truncate.to.*.chars',
    'snapshot.select.statement.overrides.*',
  ],
  replaced: { 'sanitize.field.names': 'field.name.adjustment.mode' },
  renamed: { 'database.server.name': 'topic.prefix', ...renamedLists('table', 'column') },
  tuning: {
    '_*': 'The name marks a comment.',
    ...sameReason(
      "It tunes Debezium's handling of signals. Odradek retries without a limit of its own.",
      'internal.signal.* signal.consumer.* signal.emit.failure.* signal.kafka.poll.timeout.ms signal.file',
    ),
    'incremental.snapshot.allow.schema.changes':
      'A chunk is always read again if its table is altered.',
    ...sameReason(
      ONE_READER,
      'legacy.snapshot.max.threads query.fetch.size snapshot.max.threads.*',
    ),
    ...sameReason(
      'It applies only to a feature or mode that is refused.',
      `guardrail.collections.max notification.* openlineage.integration.*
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
  },
  foreign: [
    'offset.flush.interval.ms',
    'offset.storage*',
    'pulsar.*',
    'tombstone.handling.mode',
    'topic.creation.enable',
  ],
  unsupported: { 'transaction.topic': 'Use topic.transaction, which follows the topic prefix.' },
};
