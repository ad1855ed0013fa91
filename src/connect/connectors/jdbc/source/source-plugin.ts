import type { SourcePlugin } from '../../../data/plugin.ts';
import {
  CONFLUENT_VERSION,
  connectRetriesOf,
  credentialsOf,
  FORMER_CONFLUENT_VERSIONS,
} from '../confluent-settings.ts';
import { Connection, checkConnectionUrl } from '../databases/connection.ts';
import { filesOfJdbcUrl, parseJdbcUrl } from '../url/jdbc-url.ts';
import { checkOffset } from './incremental-query.ts';
import { checkSourceConfig, type SourceConfig, sourceConfig } from './source-config.ts';
import { JdbcSourceTask } from './source-task.ts';
import { taskConfigsOf } from './tables.ts';

const plugin: SourcePlugin<SourceConfig> = {
  kind: 'source',
  className: 'io.confluent.connect.jdbc.JdbcSourceConnector',
  taskClassName: 'io.confluent.connect.jdbc.source.JdbcSourceTask',
  version: CONFLUENT_VERSION,
  formerVersions: FORMER_CONFLUENT_VERSIONS,
  files: (config) => filesOfJdbcUrl(config['connection.url'], credentialsOf(config)),
  config: sourceConfig,
  // Only these modes give every row an offset of its own.
  exactlyOnce: ({ mode }) => mode.includes('incrementing'),
  async validate(config) {
    return [
      ...checkConnectionUrl(config['connection.url'], credentialsOf(config), 'source'),
      ...checkSourceConfig(config),
    ];
  },
  taskConfigs: async (config, maxTasks) => taskConfigsOf(config, maxTasks),
  async alterOffsets(_config, positions) {
    for (const { offset } of positions) if (offset !== null) checkOffset(offset);
  },
  async create(config, context) {
    const connection = new Connection(
      parseJdbcUrl(config['connection.url'], credentialsOf(config)),
      'source',
      connectRetriesOf(config),
      context,
    );
    await connection.tryOpen();
    return new JdbcSourceTask(config, connection, context);
  },
};

export const jdbcSource: SourcePlugin = plugin;
