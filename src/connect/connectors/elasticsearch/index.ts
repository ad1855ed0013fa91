/** Confluent's Elasticsearch sink. It also writes to OpenSearch. */
import type { Problem } from '../../data/config.ts';
import type { Plugin, SinkPlugin } from '../../data/plugin.ts';
import {
  ELASTICSEARCH_CONFIG,
  type ElasticsearchConfig,
  isDataStream,
} from './elasticsearch-settings.ts';
import { ElasticsearchTask } from './elasticsearch-task.ts';

function problemsOf(config: ElasticsearchConfig): Problem[] {
  const hasType = config['data.stream.type'].toUpperCase() !== 'NONE';
  const checks: readonly (readonly [isWrong: boolean, key: string, message: string])[] = [
    [
      (config['connection.username'] === null) !== (config['connection.password'] === null),
      'connection.username',
      'Set both connection.username and connection.password, or neither.',
    ],
    [
      hasType !== (config['data.stream.dataset'] !== ''),
      'data.stream.dataset',
      'Set both data.stream.type and data.stream.dataset, or neither.',
    ],
    [
      isDataStream(config) && config['write.method'] === 'UPSERT',
      'write.method',
      'A data stream does not support upserts.',
    ],
    [
      isDataStream(config) && config['behavior.on.null.values'] === 'DELETE',
      'behavior.on.null.values',
      'A data stream does not support deletes.',
    ],
    [
      !isDataStream(config) && config['data.stream.timestamp.field'].length > 0,
      'data.stream.timestamp.field',
      'This setting applies only to data streams.',
    ],
  ];
  return checks.filter(([isWrong]) => isWrong).map(([, key, message]) => ({ key, message }));
}

const elasticsearchSink: SinkPlugin<ElasticsearchConfig> = {
  kind: 'sink',
  className: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  taskClassName: 'io.confluent.connect.elasticsearch.ElasticsearchSinkTask',
  version: '14.1.0',
  config: ELASTICSEARCH_CONFIG,
  validate: async (config) => problemsOf(config),
  create: async (config, context) => new ElasticsearchTask(config, context),
};

const plugins: readonly Plugin[] = [elasticsearchSink];
export default plugins;
