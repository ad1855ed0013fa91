/** Records of the config topic that only Java workers, compaction or damage produce. */
import { expect, it } from 'vitest';
import { hasSameEntries } from '../../../src/base/collections/equality.ts';
import { decodeConfigRecord } from '../../../src/connect/core/config-records.ts';
import { ConfigState } from '../../../src/connect/core/config-state.ts';

it.each<[string, string | null, unknown]>([
  ['session-key', '{}', 'ignored'],
  ['commit-a', null, 'ignored'],
  ['other', '{}', 'malformed'],
  ['task-a', '{"properties":{}}', 'malformed'],
  ['task-a-0', '{"properties":1}', 'malformed'],
  ['target-state-a', '{"state":"OTHER"}', 'malformed'],
  [
    'target-state-a',
    '{"state":"PAUSED"}',
    { type: 'target-state', connector: 'a', state: 'PAUSED' },
  ],
  ['logger-cluster-a', '{"level":"INFO"}', { type: 'logger', namespace: 'a', level: 'INFO' }],
  [
    'connector-a',
    '{"properties":{"x":null}}',
    { type: 'connector', connector: 'a', config: new Map() },
  ],
])('the record %s with the value %s is %j', (key, value, expected) => {
  expect(decodeConfigRecord({ key, value })).toEqual(expected);
});

it('a commit whose task records are incomplete starts none of the tasks', () => {
  const state = new ConfigState();
  const common = { connector: 'a', config: new Map() };
  state.replay({ type: 'connector', ...common }, 0);
  state.replay({ type: 'task', task: 0, ...common }, 1);
  state.replay({ type: 'commit', connector: 'a', taskCount: 2 }, 2);
  expect(state.connectors.get('a')!.tasks).toEqual([]);
});

it('a config with an added setting has changed', () => {
  expect(hasSameEntries(new Map(), new Map([['a', '']]))).toBe(false);
});
