/** Tests that a stream is split into JSON objects regardless of its chunk boundaries. */
import { describe, expect, it } from 'vitest';
import { JsonSplitter } from '../../src/rest/v3/json-splitter.ts';

function split(text: string, chunkBytes: number): unknown[] {
  const splitter = new JsonSplitter(1000);
  const bytes = Buffer.from(text);
  const found: unknown[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    for (const json of splitter.push(bytes.subarray(at, at + chunkBytes))) {
      found.push(JSON.parse(json.toString()));
    }
  }
  splitter.end();
  return found;
}

const objects = [{ a: '}{"\\' }, { b: [{ c: 'ä€' }, '['] }, {}];
const texts = objects.map((it) => JSON.stringify(it));

describe('objects in a stream', () => {
  it.each([
    ['one after the other', texts.join('')],
    ['on lines of their own', `${texts.join('\r\n')}\n`],
    ['in an array', `[${texts.join(' , ')}]`],
    ['behind a byte-order mark', `\ufeff${texts.join(' ')}`],
  ])('splits JSON objects that are %s', (_, text) => {
    for (const chunkBytes of [1, 2, 7, 1000]) expect(split(text, chunkBytes)).toEqual(objects);
  });

  it('rejects values that are not objects, are incomplete, or exceed the size limit', () => {
    expect(() => split('{} 12', 1000)).toThrow('expected an object, not "12"');
    expect(() => split('{"a": 1', 3)).toThrow('the input ends inside an object');
    expect(() => split(`{"a": "${'x'.repeat(2000)}"}`, 100)).toThrow(
      'exceeds the limit of 1000 bytes',
    );
  });
});
