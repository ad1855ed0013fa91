/** The records that release 0.1.0 wrote to `_schemas` load, and their schemas keep their ids. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readRecord } from '../../../src/schema/core/registry/registry-record.ts';
import { listSchemas } from '../../../src/schema-registry/core/lookup.ts';
import { ownConfig } from '../../../src/schema-registry/core/settings.ts';
import { TestRegistry } from './test-registry.ts';

it('loads the records, and registers no stored schema a second time', () => {
  const registry = new TestRegistry();
  const path = new URL('../../fixtures/schemas/released-records.jsonl', import.meta.url);
  for (const line of readFileSync(path, 'utf8').trim().split('\n')) {
    const [key, value] = JSON.parse(line) as [string, string];
    registry.write(readRecord(key, value, 0)!);
    expect(registry.log.at(-1)).toEqual([key, value]);
  }
  expect(ownConfig(registry.state, 'orders-value')).toEqual({ compatibilityLevel: 'FULL' });
  const ids = listSchemas(registry.state, '', true, false).map(
    ({ subject, schema, schemaType }) => {
      return [subject, registry.register(subject, schema, { schemaType }).id];
    },
  );
  expect(ids).toEqual([
    ['clicks-value', 3],
    ['orders-value', 1],
    ['orders-value', 2],
    ['users-value', 4],
  ]);
});
