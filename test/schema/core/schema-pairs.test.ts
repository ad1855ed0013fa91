/** Checks the schema pairs in the tables of `pairs/` at every compatibility level. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  type CompatibilityLevel,
  checkCompatibility,
  parseSchema,
  type SchemaType,
} from '../../../src/schema/core/schema.ts';

type Pair = {
  readonly name: string;
  readonly old: string;
  readonly next: string;
  readonly backward: readonly string[];
  readonly forward: readonly string[];
};

const FILES: readonly [SchemaType, string][] = [
  ['AVRO', 'avro.md'],
  ['JSON', 'json.md'],
  ['PROTOBUF', 'protobuf.md'],
];

/** Reads a table. Each cell replaces `…` in the schema template of its section. */
function readPairs(file: string): Pair[] {
  const lines = readFileSync(new URL(`pairs/${file}`, import.meta.url), 'utf8').split('\n');
  let template = '';
  return lines.flatMap((line): Pair[] => {
    template = /^Schemas: `(.*)`$/.exec(line)?.[1] ?? template;
    const cells = /^\| `(.*?)` \| `(.*?)` \| (.*?) \| (.*?) \| (.*) \|$/.exec(line);
    if (cells === null) return [];
    const [old, next, backward, forward, rule] = cells.slice(1) as [
      string,
      string,
      string,
      string,
      string,
    ];
    const schemaOf = (cell: string): string => template.replace('…', () => cell);
    const typesOf = (cell: string): string[] => (cell === 'yes' ? [] : cell.split(' '));
    const name = `${old} → ${next}: ${rule}`;
    return [
      {
        name,
        old: schemaOf(old),
        next: schemaOf(next),
        backward: typesOf(backward),
        forward: typesOf(forward),
      },
    ];
  });
}

describe.each(FILES)('%s', (type, file) => {
  const pairs = readPairs(file);

  it.each(pairs)('$name', ({ old, next, backward, forward }) => {
    const earlier = parseSchema(type, old, []);
    const later = parseSchema(type, next, []);
    const check = (level: CompatibilityLevel): string[] =>
      checkCompatibility(level, later, [earlier]).map(
        (message) => /errorType:['"](\w+)/.exec(message)![1]!,
      );
    const found = {
      backward: check('BACKWARD'),
      forward: check('FORWARD'),
      full: check('FULL'),
    };
    expect(found).toEqual({ backward, forward, full: [...forward, ...backward] });
    expect(check('BACKWARD_TRANSITIVE')).toEqual(backward);
    expect(check('FORWARD_TRANSITIVE')).toEqual(forward);
    expect(check('FULL_TRANSITIVE')).toEqual(found.full);
    expect(check('NONE')).toEqual([]);
  });

  it('reads every row of the table', () => {
    const rows = readFileSync(new URL(`pairs/${file}`, import.meta.url), 'utf8').match(/^\| `/gm)!;
    expect(pairs).toHaveLength(rows.length);
    expect(rows.length).toBeGreaterThan(50);
  });
});
