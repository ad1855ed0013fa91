/** The built-in predicates, and `Filter`, which drops the records that its predicate selects. */
import { JavaRegex } from '../../../base/text/java-regex/java-regex.ts';
import { type ConfigDefinition, defineConfig, nonEmpty, setting } from '../config.ts';
import {
  KAFKA_PLUGIN_VERSIONS,
  type Predicate,
  type PredicatePlugin,
  type TransformPlugin,
} from '../plugin.ts';
import { checkRegex, recordTransform } from './define-transform.ts';

function predicate<Config>(
  name: string,
  config: ConfigDefinition<Config>,
  create: (config: Config) => Predicate,
): PredicatePlugin {
  const className = `org.apache.kafka.connect.transforms.predicates.${name}`;
  return { kind: 'predicate', className, ...KAFKA_PLUGIN_VERSIONS, config, create };
}

const headerConfig = defineConfig({
  name: setting.string({ check: nonEmpty, doc: 'The name of the header.' }),
});

const topicConfig = defineConfig({
  pattern: setting.string({
    check: (pattern) => nonEmpty(pattern) ?? checkRegex(pattern),
    doc: 'A pattern that must match the whole topic.',
  }),
});

export const FILTER: TransformPlugin = recordTransform(
  'Filter',
  defineConfig({}),
  () => () => null,
);

export const PREDICATES: readonly PredicatePlugin[] = [
  predicate('HasHeaderKey', headerConfig, ({ name }) => {
    return (record) => record.headers.some(([key]) => key === name);
  }),
  predicate('RecordIsTombstone', defineConfig({}), () => (record) => record.value.value === null),
  predicate('TopicNameMatches', topicConfig, ({ pattern }) => {
    const { whole } = new JavaRegex(pattern);
    return (record) => whole.test(record.topic);
  }),
];
