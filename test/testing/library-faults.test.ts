/** The Python, Java and Go libraries can express every fault. This test reads their sources; the `sdk` suite runs them. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { FAULT_FIELDS } from '../../src/testing/faults/fault-fields.ts';

const read = (path: string) =>
  readFileSync(new URL(`../../src/sdk/${path}`, import.meta.url), 'utf8');
const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((it) => it[1]!);
const sorted = (words: readonly string[]) => [...new Set(words)].sort();

/** The libraries take these fields as any string, and the broker checks them. */
const OPEN = ['api', 'error'];
const CHOICES = Object.entries(FAULT_FIELDS).flatMap(([name, { kind }]) =>
  typeof kind === 'string' || OPEN.includes(name) ? [] : [[name, sorted(kind)] as const],
);

const python = read('python/odradek/_faults.py');
const java = read('java/src/main/java/odradek/junit/Fault.java');
const go = read('go/faults.go');

it.each([
  ['Python', all(python, /^ {12}(\w+)=\w+,$/gm)],
  ['Java', all(java, /\bwith\("(\w+)"/g)],
  ['Go', all(go, /`json:"(\w+)/g)],
])('the %s library sends exactly the fields of a fault', (_, fields) => {
  expect(sorted(fields)).toEqual(sorted(Object.keys(FAULT_FIELDS)));
});

it.each(CHOICES)('each library offers every value of the field %s', (name, values) => {
  const [literal = ''] = all(python, new RegExp(`\\b${name}: Literal\\[(.*?)\\]`, 'gs'));
  expect(sorted(all(literal, /"(\w+)"/g)), 'Python').toEqual(values);
  const constants = all(java, new RegExp(`enum ${name} {(.*?)}`, 'gis'))
    .join()
    .toLowerCase();
  const inJava = [
    ...all(constants, /(\w+)/g),
    ...all(java, new RegExp(`with\\("${name}", "(\\w+)"`, 'g')),
  ];
  expect(sorted(inJava), 'Java').toEqual(values);
  // Go has plain strings, so the field's comment lists the values.
  const [comment = ''] = all(go, new RegExp(`((?:\\t//.*\\n)+).*json:"${name},`, 'g'));
  expect(all(comment, /"(\w+)"/g), 'Go').toEqual(expect.arrayContaining(values));
});
