import { MissingPackageError } from '../../../../platform/optional-package.ts';
import type { Problem } from '../../../data/config.ts';
import { ConnectError } from '../../../data/errors.ts';
import type { SourcePlugin } from '../../../data/plugin.ts';
import { PostgresConnection } from '../../sql/postgres-connection.ts';
import { checkCommonConfig } from '../common/settings.ts';
import { DEBEZIUM_VERSION } from '../version.ts';
import { checkOffset } from './offsets.ts';
import { addressOf, type PostgresConfig, postgresConfig } from './postgres-config.ts';
import { PostgresTask } from './postgres-task.ts';

const VALIDATION_TIMEOUT_MS = 30_000;
const KEY_FILES = ['database.sslrootcert', 'database.sslcert', 'database.sslkey'] as const;

const plugin: SourcePlugin<PostgresConfig> = {
  kind: 'source',
  className: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClassName: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  version: DEBEZIUM_VERSION,
  files: (config) =>
    KEY_FILES.flatMap((key) => (config[key] ? [{ key, path: config[key], isSecret: true }] : [])),
  config: postgresConfig,
  exactlyOnce: () => true,
  async validate(config) {
    const problems = checkCommonConfig(config, ['schema', 'message.prefix']);
    return problems.length > 0 ? problems : checkServer(config);
  },
  async alterOffsets(_config, positions) {
    for (const { offset } of positions) if (offset !== null) checkOffset(offset);
  },
  async create(config, context) {
    const task = new PostgresTask(config, context);
    await task.start();
    return task;
  },
};

export const postgresSource: SourcePlugin = plugin;

/** Like Debezium, it connects, and reports every problem of the server under `database.hostname`. */
async function checkServer(config: PostgresConfig): Promise<Problem[]> {
  const key = 'database.hostname';
  try {
    const connection = await PostgresConnection.open(
      addressOf(config),
      AbortSignal.timeout(VALIDATION_TIMEOUT_MS),
    );
    const [row] = await connection.rows('SHOW wal_level').finally(connection.close);
    if (row![0] === 'logical' || config['snapshot.mode'] === 'initial_only') return [];
    return [
      { key, message: `PostgreSQL has wal_level=${row![0]}: start it with wal_level=logical` },
    ];
  } catch (error) {
    if (!(error instanceof ConnectError || error instanceof MissingPackageError)) throw error;
    return [{ key, message: error.message }];
  }
}
