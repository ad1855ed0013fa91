/** `odradek sql` does not order numbers as text. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

let kafka: TestBroker;

async function sql(query: string) {
  const words = ['sql', query, '--json', '-b', kafka.bootstrapServers];
  const { stdout, stderr } = await runCommand(words);
  return { out: String(stdout), notes: stderr };
}

beforeAll(async () => {
  const valuesOf = (...all: unknown[]) => ({
    records: all.map((n, id) => ({ value: { id, n, box: { n }, list: [n] } })),
  });
  const topics = {
    mixed: valuesOf('10', 9),
    late: valuesOf('none', 'none', 10, 9),
    shapes: valuesOf(10, 9, {}),
    numbers: valuesOf(10, 9),
    texts: valuesOf('10', '9', '2026-01-31'),
  };
  kafka = await startTestBroker({ topics });
});
afterAll(() => kafka.stop());

it.each([
  'select max(n) from mixed',
  'select min(N) from late',
  'select max(n) from shapes',
  'select max(m.box.n) from mixed m',
  `select max(box['n']) from mixed`,
  'select max(list[1]) from mixed',
  'select list_max(list) from mixed',
  'select arg_max(id, n) from mixed',
  'select max(n) over () from mixed',
  'select max(item) from (select unnest(list) as item from mixed)',
  `from mixed where n > '5'`,
  `from mixed where n between '1' and '5'`,
  'from mixed order by n',
  'select id, n from mixed order by 2',
  'select n from mixed order by all',
  'select rank() over (order by n) from mixed',
])('refuses to order numbers as text: %s', async (query) => {
  await expect(sql(query)).rejects.toThrow(/would be compared as text: .*TRY_CAST/);
});

it.each([
  ['select max(try_cast(n as double)) as n from mixed', '{"n":10}\n'],
  ['select max(n::varchar) as n from mixed', '{"n":"9"}\n'],
  ['select n::int as n from mixed order by n', '{"n":9}\n{"n":10}\n'],
  ['select arg_max(n, id) as n from mixed', '{"n":"9"}\n'],
  [`select id, n from mixed where n = '9' order by 1`, '{"id":1,"n":"9"}\n'],
  ['select n, count(*) as c from mixed where id > 0 group by n order by c', '{"n":"9","c":1}\n'],
])('runs %s, and names the mixed fields', async (query, out) => {
  expect(await sql(query)).toEqual({ out, notes: expect.stringContaining('n, box.n, list') });
});

it('orders fields of one type in silence', async () => {
  expect(await sql('select max(n) as n from numbers')).toEqual({ out: '{"n":10}\n', notes: '' });
  expect(await sql('select max(n) as n from texts')).toEqual({ out: '{"n":"9"}\n', notes: '' });
});
