import { expect, it } from 'vitest';
import { encodePlain } from '../../src/rest/embedded-format.ts';
import { fieldsOf, getText } from '../../src/rest/json-body.ts';

it.each(['records', 'value', 'data'])(
  'refuses a second field %s that would replace the first',
  (name) => {
    const read = (second: string) =>
      fieldsOf(`{"${name}": [1], "${name}": ${second}}`, [name, 'key']);
    expect(() => read('[2]')).toThrow(`field ${name} occurs more than once`);
    expect(read('[ 1 ]').size).toBe(1);
  },
);

it('takes the last of a repeated setting, as Confluent REST Proxy does', () => {
  expect(getText(fieldsOf('{"name": "a", "name": "b"}', ['name']), 'name')).toBe('b');
  expect(getText(fieldsOf('{"value": "a", "value": "b"}', ['value']), 'value')).toBe('b');
});

it.each(['null', '[ ]'])('lets a second field replace %s', (empty) => {
  const fields = fieldsOf(`{"records": ${empty}, "records": [1]}`, ['records']);
  expect(fields.get('records')).toBe('[1]');
});

it('refuses text that UTF-8 cannot represent', () => {
  expect(() => encodePlain('string', '"\\ud800"')).toThrow('lone surrogate');
  expect(() => getText(new Map([['name', '"\\ud800"']]), 'name')).toThrow('lone surrogate');
});
