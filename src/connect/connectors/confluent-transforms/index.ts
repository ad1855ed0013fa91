/** The transforms of Confluent's `connect-transforms` package. Its source is closed, so they follow its documentation. */
import { type ConfigDefinition, type ConfigOf, defineConfig, setting } from '../../data/config.ts';
import { DataError } from '../../data/errors.ts';
import type { Transform, TransformPlugin } from '../../data/plugin.ts';
import { DateFormat } from '../../data/text/date-format.ts';
import { checkNonEmptyNames, type Side } from '../../data/transforms/define-transform.ts';
import { formatTopic, TOPIC_FORMAT } from '../../data/transforms/routers.ts';
import { fieldOf, MissingFieldError, matches } from './condition.ts';
import { checkCondition, parseCondition } from './condition-parser.ts';

const VERSION = '1.6.2';

const filterConfig = defineConfig({
  'filter.condition': setting.string({
    importance: 'HIGH',
    check: checkCondition,
    doc: "A JSONPath that ends with a filter, such as $[?(@.status == 'paid')].",
  }),
  'filter.type': setting.choice(['include', 'exclude'], {
    importance: 'HIGH',
    ignoreCase: true,
    doc: 'What becomes of the records that match.',
  }),
  'missing.or.null.behavior': setting.choice(['fail', 'include', 'exclude'], {
    default: 'fail',
    ignoreCase: true,
    doc: 'What becomes of a null, and of a record without a field that the condition compares.',
  }),
});

function filter(config: ConfigOf<typeof filterConfig>, side: Side): Transform {
  const condition = parseCondition(config['filter.condition']);
  const ifMissing = config['missing.or.null.behavior'];
  return (record) => {
    try {
      return matches(condition, record[side].value) === (config['filter.type'] === 'include')
        ? record
        : null;
    } catch (error) {
      if (!(error instanceof MissingFieldError) || ifMissing === 'fail') throw error;
      return ifMissing === 'include' ? record : null;
    }
  };
}

const routerConfig = defineConfig({
  'topic.format': TOPIC_FORMAT,
  'message.timestamp.keys': setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: "The value's fields that may hold the timestamp. The first one that is present applies.",
  }),
  'message.timestamp.format': setting.string({
    default: "yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
    doc: 'The date pattern of that field.',
  }),
  'topic.timestamp.format': setting.string({
    default: 'yyyy.MM.dd',
    doc: 'The date pattern of the timestamp in the topic, in UTC.',
  }),
});

function messageTimestampRouter(config: ConfigOf<typeof routerConfig>): Transform {
  const { 'message.timestamp.keys': keys, 'message.timestamp.format': pattern } = config;
  const [input, output] = [
    new DateFormat(pattern),
    new DateFormat(config['topic.timestamp.format']),
  ];
  return (record) => {
    const found = keys
      .map((key) => fieldOf(record.value.value, key) ?? null)
      .find((it) => it !== null);
    if (found === undefined)
      throw new DataError(`The value has none of the fields ${keys.join(', ')}`);
    const date =
      found instanceof Date ? found : typeof found === 'string' ? input.parse(found) : null;
    if (date === null)
      throw new DataError(`The timestamp of the value is not text in the format ${pattern}`);
    return {
      ...record,
      topic: formatTopic(config['topic.format'], record.topic, output.format(date)),
    };
  };
}

function transform<Config>(
  name: string,
  config: ConfigDefinition<Config>,
  create: (config: Config) => Transform,
): TransformPlugin {
  return {
    kind: 'transformation',
    className: `io.confluent.connect.transforms.${name}`,
    version: VERSION,
    config,
    create,
  };
}

const plugins: readonly TransformPlugin[] = [
  transform('Filter$Key', filterConfig, (config) => filter(config, 'key')),
  transform('Filter$Value', filterConfig, (config) => filter(config, 'value')),
  transform('MessageTimestampRouter', routerConfig, messageTimestampRouter),
];
export default plugins;
