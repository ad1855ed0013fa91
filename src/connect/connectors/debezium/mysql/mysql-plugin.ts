/** Debezium's sources for MySQL and MariaDB. */
import { MissingPackageError } from '../../../../platform/optional-package.ts';
import type { Problem } from '../../../data/config.ts';
import { ConnectConfigError, ConnectError } from '../../../data/errors.ts';
import type { SourcePlugin } from '../../../data/plugin.ts';
import type { Flat } from '../../../data/record.ts';
import { CaptureTask, environmentOf, type SessionOptions } from '../common/capture-task.ts';
import { checkCommonConfig } from '../common/settings.ts';
import { DEBEZIUM_VERSION } from '../version.ts';
import { checkConverters } from './events/converters.ts';
import { MysqlEvents } from './events/mysql-events.ts';
import { type Flavor, type MysqlConfig, mysqlConfig } from './mysql-config.ts';
import { checkOffset } from './offsets.ts';
import { connect, describeServer } from './server.ts';
import { Session } from './session.ts';

const VALIDATION_TIMEOUT_MS = 30_000;
const KEY_FILES = ['database.ssl.keystore', 'database.ssl.truststore'] as const;

class MysqlTask extends CaptureTask<MysqlEvents, Session> {
  protected checkOffset(offset: Flat): void {
    checkOffset(offset);
  }

  protected newSession(options: SessionOptions<MysqlEvents>): Session {
    return new Session(options);
  }
}

function definePlugin(flavor: Flavor, className: string): SourcePlugin<MysqlConfig> {
  return {
    kind: 'source',
    className,
    taskClassName: `${className}Task`,
    version: DEBEZIUM_VERSION,
    files: (config) =>
      KEY_FILES.flatMap((key) => (config[key] ? [{ key, path: config[key], isSecret: true }] : [])),
    config: mysqlConfig(flavor),
    exactlyOnce: () => true,
    async validate(config) {
      const problems = [...checkCommonConfig(config, ['database']), ...checkConverters(config)];
      return problems.length > 0 ? problems : checkServer(config);
    },
    async alterOffsets(_config, positions) {
      for (const { offset } of positions) if (offset !== null) checkOffset(offset);
    },
    async create(config, context) {
      const [problem] = checkConverters(config);
      if (problem !== undefined) throw new ConnectConfigError(problem.message, problem.key);
      const task = new MysqlTask(new MysqlEvents(flavor, config, environmentOf(context)), context);
      await task.start();
      return task;
    },
  };
}

export const mysqlSource: SourcePlugin = definePlugin(
  'mysql',
  'io.debezium.connector.mysql.MySqlConnector',
);
export const mariadbSource: SourcePlugin = definePlugin(
  'mariadb',
  'io.debezium.connector.mariadb.MariaDbConnector',
);

/** Like Debezium, it connects, and reports every problem of the server under `database.hostname`. */
async function checkServer(config: MysqlConfig): Promise<Problem[]> {
  const key = 'database.hostname';
  try {
    const connection = await connect(config, AbortSignal.timeout(VALIDATION_TIMEOUT_MS));
    const { binlogProblem: message } = await describeServer(connection).finally(connection.close);
    return message === null || config['snapshot.mode'] === 'initial_only' ? [] : [{ key, message }];
  } catch (error) {
    if (!(error instanceof ConnectError || error instanceof MissingPackageError)) throw error;
    return [{ key, message: error.message }];
  }
}
