/** Confluent's Elasticsearch sink. It also writes to OpenSearch. */

import { messageOf } from '../../../base/error-message.ts';
import type { Problem } from '../../data/config.ts';
import type { Plugin, SinkPlugin } from '../../data/plugin.ts';
import { tlsOf } from './elasticsearch-client.ts';
import {
  ELASTICSEARCH_CONFIG,
  type ElasticsearchConfig,
  isDataStream,
} from './elasticsearch-settings.ts';
import { ElasticsearchTask } from './elasticsearch-task.ts';

function problemsOf(config: ElasticsearchConfig): Problem[] {
  const hasType = config['data.stream.type'].toUpperCase() !== 'NONE';
  const isExternal = config['external.resource.usage'] !== 'DISABLED';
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
    [
      isExternal !== config['topic.to.external.resource.mapping'].length > 0,
      'topic.to.external.resource.mapping',
      'Set both external.resource.usage and topic.to.external.resource.mapping, or neither.',
    ],
    [
      isExternal && hasType,
      'data.stream.type',
      'With external.resource.usage, the mapping names the data stream.',
    ],
    [
      (isExternal || hasType) && config['topic.index.map'].length > 0,
      'topic.index.map',
      'This setting cannot be combined with a data stream or with external.resource.usage.',
    ],
    [
      config['elastic.security.protocol'] === 'SSL' &&
        config['connection.url'].some((url) => !url.startsWith('https:')),
      'connection.url',
      'With elastic.security.protocol=SSL, every URL must start with https://.',
    ],
  ];
  const problems = checks
    .filter(([isWrong]) => isWrong)
    .map(([, key, message]) => ({ key, message }));
  try {
    tlsOf(config);
    return problems;
  } catch (error) {
    return [...problems, { key: 'elastic.security.protocol', message: messageOf(error) }];
  }
}

const elasticsearchSink: SinkPlugin<ElasticsearchConfig> = {
  kind: 'sink',
  className: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  taskClassName: 'io.confluent.connect.elasticsearch.ElasticsearchSinkTask',
  version: '14.1.0',
  config: ELASTICSEARCH_CONFIG,
  validate: async (config) => problemsOf(config),
  async create(config, context) {
    if (config['topic.index.map'].length > 0) {
      context.log.warn(
        'topic.index.map is deprecated: use topic.to.external.resource.mapping with external.resource.usage=INDEX',
      );
    }
    return new ElasticsearchTask(config, context);
  },
};

const plugins: readonly Plugin[] = [elasticsearchSink];
export default plugins;
