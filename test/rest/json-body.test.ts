import { expect, it } from 'vitest';
import { encodePlain } from '../../src/rest/embedded-format.ts';
import { fieldsOf, getText, recordFieldsOf } from '../../src/rest/json-body.ts';

it.each(['records', 'entries', 'value', 'data'])(
  'refuses a second field %s that would replace the first',
  (name) => {
    const read = (second: string) =>
      recordFieldsOf(`{"${name}": [1], "${name}": ${second}}`, [name]);
    expect(() => read('[2]')).toThrow(`field ${name} occurs more than once`);
    expect(read('[ 1 ]').size).toBe(1);
  },
);

it('takes the last of a repeated setting', () => {
  expect(getText(fieldsOf('{"name": "a", "name": "b"}', ['name']), 'name')).toBe('b');
  expect(getText(fieldsOf('{"value": "a", "value": "b"}', ['value']), 'value')).toBe('b');
});

it.each(['null', '[ ]'])('lets a second field replace %s', (empty) => {
  const fields = recordFieldsOf(`{"records": ${empty}, "records": [1]}`, ['records']);
  expect(fields.get('records')).toBe('[1]');
});

it('refuses text that UTF-8 cannot represent', () => {
  expect(() => encodePlain('string', '"\\ud800"')).toThrow('lone surrogate');
  expect(() => getText(new Map([['name', '"\\ud800"']]), 'name')).toThrow('lone surrogate');
});

it.each(['key', 'value', 'data'])('refuses to replace an empty list that is a %s', (name) => {
  expect(() => recordFieldsOf(`{"${name}": [], "${name}": 1}`, [name])).toThrow('more than once');
});
