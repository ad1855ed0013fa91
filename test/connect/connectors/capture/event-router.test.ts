/** The rows that the outbox router cannot route. The Debezium suites compare its events with Java's. */
import { expect, it } from 'vitest';
import { eventRouter } from '../../../../src/connect/connectors/debezium/transforms/event-router.ts';
import { NULL_DATA, Struct } from '../../../../src/connect/data/data.ts';
import { primitiveSchema, structSchema } from '../../../../src/connect/data/schemas.ts';

const TEXT = primitiveSchema('string');
const ROW = structSchema([
  ...['id', 'aggregatetype', 'aggregateid', 'payload'].map((name) => [name, TEXT] as const),
  ['at', primitiveSchema('string', { name: 'io.debezium.time.ZonedTimestamp' })],
]);
const ENVELOPE = structSchema(Object.entries({ op: TEXT, after: ROW }), {
  name: 'outbox.Envelope',
});

function change(op: string, at = '2026-01-31T00:00:00Z') {
  const value = new Struct(ENVELOPE, [op, new Struct(ROW, ['1', 'order', '7', '{}', at])]);
  const empty = { partition: null, timestamp: null, key: NULL_DATA, headers: [] };
  return { ...empty, topic: 'outbox', value: { schema: ENVELOPE, value } };
}

it('warns about dropped updates, but not about deletions', () => {
  const warnings: string[] = [];
  const route = eventRouter.create(eventRouter.config.parse({}), (it) => warnings.push(it));
  expect([route(change('d')), warnings]).toEqual([null, []]);
  for (let i = 0; i < 50; i++) expect(route(change('u'))).toBeNull();
  expect(warnings.map((it) => /dropped (\d+) update/.exec(it)?.[1])).toEqual(['1', '10']);
});

it('rejects an event whose time is not a valid record timestamp', () => {
  const route = eventRouter.create(
    eventRouter.config.parse({ 'table.field.event.timestamp': 'at' }),
  );
  expect(route(change('c'))?.timestamp).toBe(Date.UTC(2026, 0, 31));
  expect(() => route(change('c', 'infinity'))).toThrow('has the value infinity');
});
