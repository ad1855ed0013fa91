/** The settings of Debezium's `PostgresConnector` that have no effect, or that are refused. */
import { type Setting, setting, tuning, unsupported } from '../../../data/config.ts';
import type { OtherSettings } from '../../../data/setting-support.ts';
import { POSTGRES_PARAMETERS } from '../../sql/driver-parameters.ts';
import { sameReason } from '../../sql/same-reason.ts';
import {
  absent,
  builtIn,
  COMMON_OTHERS,
  COMMON_UNIMPLEMENTED,
  driverSettings,
  NEEDS_JAVA,
  NO_PASS_THROUGH,
  off,
  only,
  renamedLists,
} from '../common/other-settings.ts';

const USE_SSLMODE = 'For TLS, use database.sslmode and the other database.ssl settings.';
const CHECKS_SLOT =
  'The connector compares its offset with the slot, and snapshot.mode=when_needed recovers.';

export const UNIMPLEMENTED_SETTINGS: Readonly<Record<string, Setting>> = {
  ...COMMON_UNIMPLEMENTED,
  converters: absent(NEEDS_JAVA),
  'plugin.name': tuning(
    setting.choice(['decoderbufs', 'pgoutput'], { default: 'decoderbufs', ignoreCase: true }),
    'Odradek uses pgoutput for both values, and refuses the slot of another plug-in.',
  ),
  'snapshot.isolation.mode': tuning(
    setting.string({ default: 'serializable' }),
    'A snapshot always sees one consistent state, and blocks no writer.',
  ),

  'replica.identity.autoset.values': absent('Run ALTER TABLE ... REPLICA IDENTITY instead.'),
  'slot.stream.params': absent(NEEDS_JAVA),
  'offset.mismatch.strategy': only('no_validation', CHECKS_SLOT),
  'slot.seek.to.known.offset.on.start': off(CHECKS_SLOT),
  'slot.failover': off('Create the slot with failover yourself.'),
  'database.sslfactory': absent(USE_SSLMODE),
  'xmin.fetch.interval.ms': unsupported(
    setting.long({ default: 0 }),
    'source.xmin is always null.',
  ),
  'sourceinfo.struct.maker': builtIn('connector.postgresql.PostgresSourceInfoStructMaker'),
};

const REFUSED_PARAMETERS = `${Object.values(POSTGRES_PARAMETERS.refused).join(' ')} currentSchema options readOnly socketTimeout`;

export const OTHER_SETTINGS: OtherSettings = {
  implemented: COMMON_OTHERS.implemented,
  replaced: COMMON_OTHERS.replaced,
  renamed: {
    ...COMMON_OTHERS.renamed,
    ...renamedLists('schema', 'message.prefix'),
    'toasted.value.placeholder': 'unavailable.value.placeholder',
  },
  tuning: {
    ...COMMON_OTHERS.tuning,
    ...Object.fromEntries(
      driverSettings({
        ...POSTGRES_PARAMETERS.tuning,
        'Connecting has a limit of 30 seconds, and is retried.': 'connectTimeout loginTimeout',
        'It only labels the connection.': 'ApplicationName',
      }),
    ),
    'internal.log.position.check.enable': CHECKS_SLOT,
    'lsn.flush.timeout.*': 'Confirming an LSN does not wait for the server.',
    'read.only': 'Incremental snapshots never write to PostgreSQL.',
    'schema.refresh.mode': 'The server describes a table whenever it has changed.',
  },
  foreign: [
    ...COMMON_OTHERS.foreign,
    'database.exclude.list',
    'database.history.*',
    'database.include.list',
    'database.server.id',
    'include.schema.changes',
    'schema.history.internal.*',
  ],
  unsupported: {
    ...COMMON_OTHERS.unsupported,
    'truncate.handling.mode': 'Use skipped.operations: none captures truncations.',
    ...Object.fromEntries(driverSettings({ [NO_PASS_THROUGH]: REFUSED_PARAMETERS })),
    ...sameReason(USE_SSLMODE, 'database.ssl database.ssl.* driver.ssl*'),
  },
};
