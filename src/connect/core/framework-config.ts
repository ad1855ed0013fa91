/**
 * The settings that the worker itself reads from a connector's config, with the metadata that Apache Kafka's
 * ConnectorConfig, SourceConnectorConfig and SinkConnectorConfig report through the REST API.
 */
import {
  atLeast,
  type ConfigDefinition,
  defineConfig,
  nonEmpty,
  rangeReason,
  type Setting,
  type SettingMetadata,
  setting,
  tuning,
} from '../data/config.ts';
import type { Plugin } from '../data/plugin.ts';
import { type SettingStatus, settingStatus } from '../data/setting-support.ts';
import { checkRegex } from '../data/transforms/define-transform.ts';

export type Settings = Readonly<Record<string, Setting>>;

type Width = NonNullable<SettingMetadata['width']>;
type Importance = NonNullable<SettingMetadata['importance']>;
type Describe = (
  order: number,
  importance: Importance,
  width: Width,
  displayName: string,
  doc: string,
) => SettingMetadata;

/** Returns a function that builds the metadata of a setting in the group. */
export function inGroup(group: string): Describe {
  return (orderInGroup, importance, width, displayName, doc) => {
    return { group, orderInGroup, importance, width, displayName, doc };
  };
}

const common = inGroup('Common');
const errors = inGroup('Error Handling');
const exactlyOnce = inGroup('Exactly Once Support');

const TASK_LIMIT = {
  'tasks.max': setting.int({
    ...common(4, 'HIGH', 'SHORT', 'Tasks max', 'The maximum number of tasks.'),
    default: 1,
    // Each task is a record in the config topic and a Kafka client, so a mistyped limit must not exhaust the worker.
    check: (count) => rangeReason(count, 1, 10_000),
  }),
  'tasks.max.enforce': setting.boolean({
    ...common(
      5,
      'LOW',
      'SHORT',
      'Enforce tasks max',
      'Whether a connector fails if it generates too many tasks.',
    ),
    default: true,
  }),
};

export const TASK_LIMIT_CONFIG: ConfigDefinition<{
  readonly 'tasks.max': number;
  readonly 'tasks.max.enforce': boolean;
}> = defineConfig(TASK_LIMIT);

const COMMON_SETTINGS: Settings = {
  name: setting.string({
    ...common(1, 'HIGH', 'MEDIUM', 'Connector name', 'The unique name of the connector.'),
    check: checkName,
  }),
  'connector.class': setting.string(
    common(
      2,
      'HIGH',
      'LONG',
      'Connector class',
      'The class name or alias of the connector plug-in.',
    ),
  ),
  'connector.plugin.version': setting.string({
    ...common(
      3,
      'MEDIUM',
      'MEDIUM',
      'Connector version',
      'The required version or version range of the plug-in.',
    ),
    default: null,
  }),
  ...TASK_LIMIT,
  ...converterSettings('key', 'Key', 6),
  ...converterSettings('value', 'Value', 8),
  ...converterSettings('header', 'Header', 10),
  transforms: setting.list({
    ...inGroup('Transforms')(
      12,
      'LOW',
      'LONG',
      'Transforms',
      'The aliases of the transformations, in order.',
    ),
    default: [],
    check: checkAliases,
  }),
  predicates: setting.list({
    ...inGroup('Predicates')(
      13,
      'LOW',
      'LONG',
      'Predicates',
      'The aliases of the predicates that transformations use.',
    ),
    default: [],
    check: checkAliases,
  }),
  'config.action.reload': tuning(
    setting.choice(['none', 'restart'], {
      ...common(
        14,
        'LOW',
        'MEDIUM',
        'Reload Action',
        'Has no effect: the values of the built-in config providers do not expire.',
      ),
      default: 'restart',
    }),
    'The values of the built-in config providers do not expire.',
  ),
  'errors.retry.timeout': setting.long({
    ...errors(
      1,
      'MEDIUM',
      'MEDIUM',
      'Retry Timeout for Errors',
      'How long a failed operation is retried, in ms; -1 is forever.',
    ),
    default: 0,
  }),
  'errors.retry.delay.max.ms': setting.long({
    ...errors(
      2,
      'MEDIUM',
      'MEDIUM',
      'Maximum Delay Between Retries for Errors',
      'The longest backoff between retries.',
    ),
    default: 60_000,
  }),
  'errors.tolerance': setting.choice(['none', 'all'], {
    ...errors(
      3,
      'MEDIUM',
      'SHORT',
      'Error Tolerance',
      'Whether a bad record fails the task (none) or is skipped (all).',
    ),
    default: 'none',
  }),
  'errors.log.enable': setting.boolean({
    ...errors(4, 'MEDIUM', 'SHORT', 'Log Errors', 'Whether each failed record is logged.'),
    default: false,
  }),
  'errors.log.include.messages': setting.boolean({
    ...errors(
      5,
      'MEDIUM',
      'SHORT',
      'Log Error Details',
      'Whether the log shows details of the failed record.',
    ),
    default: false,
  }),
};

const SOURCE_SETTINGS: Settings = {
  ...COMMON_SETTINGS,
  'topic.creation.groups': setting.list({
    ...inGroup('Topic Creation')(
      1,
      'LOW',
      'LONG',
      'Topic Creation Groups',
      'The groups of settings for new topics.',
    ),
    default: [],
    check: checkAliases,
  }),
  'exactly.once.support': setting.choice(['requested', 'required'], {
    ...exactlyOnce(
      2,
      'MEDIUM',
      'SHORT',
      'Exactly once support',
      'With required, validation checks for exactly-once support.',
    ),
    default: 'requested',
    ignoreCase: true,
  }),
  'transaction.boundary': setting.choice(['poll', 'interval', 'connector'], {
    ...exactlyOnce(
      3,
      'MEDIUM',
      'SHORT',
      'Transaction Boundary',
      'When an exactly-once task commits its transaction.',
    ),
    default: 'poll',
    ignoreCase: true,
  }),
  'transaction.boundary.interval.ms': setting.long({
    ...exactlyOnce(
      4,
      'LOW',
      'SHORT',
      'Transaction boundary interval',
      'Default: offset.flush.interval.ms of the worker.',
    ),
    default: null,
    check: atLeast(0),
  }),
  'offsets.storage.topic': setting.string({
    ...inGroup('offsets.topic')(
      1,
      'LOW',
      'LONG',
      'Offsets topic',
      "A topic for this connector's offsets alone.",
    ),
    default: null,
    check: nonEmpty,
  }),
};

const SINK_SETTINGS: Settings = {
  ...COMMON_SETTINGS,
  topics: setting.list({
    ...common(4, 'HIGH', 'LONG', 'Topics', 'The topics to consume.'),
    default: [],
  }),
  'topics.regex': setting.string({
    ...common(
      4,
      'HIGH',
      'LONG',
      'Topics regex',
      'A Java regular expression that matches the topics to consume.',
    ),
    default: '',
    check: checkRegex,
  }),
  'errors.deadletterqueue.topic.name': setting.string({
    ...errors(
      6,
      'MEDIUM',
      'MEDIUM',
      'Dead Letter Queue Topic Name',
      'The topic for records that fail.',
    ),
    default: '',
  }),
  'errors.deadletterqueue.topic.replication.factor': setting.short({
    ...errors(
      7,
      'MEDIUM',
      'MEDIUM',
      'Dead Letter Queue Topic Replication Factor',
      'Used if the topic must be created.',
    ),
    default: 3,
  }),
  'errors.deadletterqueue.context.headers.enable': setting.boolean({
    ...errors(
      8,
      'MEDIUM',
      'MEDIUM',
      'Enable Error Context Headers',
      'Whether dead letters get __connect.errors.* headers.',
    ),
    default: false,
  }),
};

const CLIENT_OVERRIDES = ['producer.override.*', 'consumer.override.*', 'admin.override.*'];
const TOPIC_CREATION = ['topic.creation.*.*'];

type ConnectorKind = { readonly kind: 'source' | 'sink'; readonly version: string };

/** Returns the worker's settings for a connector plug-in, including those with a free prefix. */
export function frameworkConfig(plugin: ConnectorKind): ConfigDefinition {
  const implemented = [...CLIENT_OVERRIDES, ...(plugin.kind === 'source' ? TOPIC_CREATION : [])];
  return defineConfig(frameworkSettings(plugin), { implemented });
}

/** Returns the status of a setting in a config of the plug-in. For a connector, the worker's own settings count too. */
export function pluginSettingStatus(plugin: Plugin, name: string): SettingStatus {
  const own = settingStatus(plugin.config, name);
  if (own.status !== 'unknown' || (plugin.kind !== 'source' && plugin.kind !== 'sink')) return own;
  return settingStatus(frameworkConfig(plugin), name);
}

/** Returns the worker's typed settings for a connector plug-in. */
export function frameworkSettings(plugin: ConnectorKind): Settings {
  const settings = plugin.kind === 'source' ? SOURCE_SETTINGS : SINK_SETTINGS;
  const version = { ...settings['connector.plugin.version']!, default: plugin.version };
  return { ...settings, 'connector.plugin.version': version };
}

function converterSettings(role: string, title: string, order: number): Settings {
  const doc = `The converter for ${role}s. Default: that of the worker.`;
  return {
    [`${role}.converter`]: setting.className({
      ...common(order, 'LOW', 'SHORT', `${title} converter class`, doc),
      default: null,
    }),
    [`${role}.converter.plugin.version`]: setting.string({
      ...common(
        order + 1,
        'LOW',
        'SHORT',
        `${title} converter version`,
        'The required version of the converter.',
      ),
      default: null,
    }),
  };
}

function checkName(name: string): string | undefined {
  if (name === '') return 'String may not be empty';
  const codes = [...name.matchAll(/\p{Cc}/gu)].map(([control]) => control.charCodeAt(0));
  if (codes.length === 0) return undefined;
  return `String may not contain control sequences but had the following ASCII chars: ${codes.join(', ')}`;
}

function checkAliases(aliases: readonly string[]): string | undefined {
  return new Set(aliases).size < aliases.length ? 'Duplicate alias provided.' : undefined;
}
