/** A row that was deleted stays deleted when its store is restored from the changelog. */
import { expect, it } from 'vitest';
import { type Application, session, streams, tumbling } from '../../src/streams/index.ts';
import { input } from './instances.ts';

const name = 'rows';
const rows = (app: Application) =>
  app.stream(input).mapValues((it) => (it === 'delete' ? null : it));
const grouped = (app: Application) => app.stream(input).groupByKey();

it.each<[string, (app: Application) => unknown, unknown[]]>([
  ['key-value', (app) => rows(app).toTable({ name }), ['kept']],
  ['versioned', (app) => rows(app).toTable({ name, history: '1h' }), ['kept']],
  [
    'window',
    (app) =>
      grouped(app)
        .windowedBy(tumbling('1h'))
        .reduce(() => null as never, { name }),
    ['kept'],
  ],
  // A session that grows is deleted under its former bounds.
  ['session', (app) => grouped(app).windowedBy(session('1h')).count({ name }), [2, 1]],
])('a %s store applies the tombstones of its changelog', async (_kind, define, values) => {
  const app = streams('app');
  const table = define(app) as never;
  const test = app.test();
  await test.send(input, [
    { key: 'a', value: 'deleted', timestamp: 1 },
    { key: 'b', value: 'kept', timestamp: 2 },
  ]);
  await test.send(input, [{ key: 'a', value: 'delete', timestamp: 3 }]);
  const before = test.store(table).entries();
  expect(before.map(({ value }) => value)).toEqual(values);
  await test.crash();
  expect(test.store(table).entries()).toEqual(before);
});
