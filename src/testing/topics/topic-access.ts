/** Implements `produce`, `records` and `group` for a broker or a cluster. */
import { inspect } from 'node:util';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import { testGroup } from '../groups/group.ts';
import type { GroupInspector } from '../groups/group-inspector.ts';
import { WAIT_OPTION_TYPES, withCauses } from '../wait.ts';
import type { NewRecord, ProduceOptions, ReadOptions } from './record-types.ts';
import { decodeRecords } from './records.ts';
import { produce, read, type TopicContext } from './topic-helpers.ts';
import type { TopicAccess, TopicValues } from './topic-types.ts';

const PRODUCE_OPTION_TYPES: OptionTypes<ProduceOptions> = {
  ...WAIT_OPTION_TYPES,
  schema: 'boolean',
};

const READ_OPTION_TYPES: OptionTypes<ReadOptions> = {
  ...PRODUCE_OPTION_TYPES,
  count: 'number',
  partition: 'number',
  decode: 'function',
  view: ['natural', 'branches'],
};

export function topicAccess<Values extends TopicValues>(
  context: TopicContext,
  defaultTimeoutMs: number,
  insight: GroupInspector,
): TopicAccess<Values> {
  return {
    produce: async (topic, records, options = {}) => {
      checkName('topic', topic);
      checkOptions('produce', options, PRODUCE_OPTION_TYPES);
      const list = Array.isArray(records) ? (records as NewRecord[]) : [records as NewRecord];
      const { schema, timeoutMs = defaultTimeoutMs } = options;
      await withCauses(produce(context, topic, list, schema, timeoutMs), insight.causes, { topic });
    },
    records: async <Value>(topic: string, options: ReadOptions<Value> = {}) => {
      checkName('topic', topic);
      checkOptions('records', options, READ_OPTION_TYPES);
      const { timeoutMs = defaultTimeoutMs, decode } = options;
      const reading = read(context, topic, { ...options, timeoutMs }, insight.producers);
      const { records, warning } = await withCauses(reading, insight.causes, { topic });
      if (warning !== undefined) process.emitWarning(warning, 'OdradekWarning');
      return decodeRecords(records, decode);
    },
    group: (groupId) => {
      checkName('group', groupId);
      return testGroup(context, groupId, defaultTimeoutMs, insight);
    },
  };
}

export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string') return;
  throw new TypeError(`the name of a ${what} must be a string, not ${inspect(name, { depth: 0 })}`);
}
