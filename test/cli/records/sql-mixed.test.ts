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
  `copy (select max(n), ';)' from mixed) to 'no-such-directory/max.csv'`,
  'create table top as select max(n) from mixed; from top',
  'create table kept as select n as x from mixed; select max(x) from kept',
  `create view "a b" as (from mixed); from "a b" order by n`,
  'set variable one = 1; select max(n) from mixed',
  'pivot mixed on id using max(n)',
  'select max(case when id >= 0 then n end) from mixed',
  'select max(if(id >= 0, n, null)) from mixed',
  `select max(columns('^n$')) from mixed`,
  'with a(x) as (select n from mixed) select max(x) from a',
  'select max(x) from mixed, unnest(list) u(x)',
  'select max(x) from (select lag(n) over (order by id) as x from mixed)',
  'select max(n) from (select box.* from mixed)',
  'select max(n) from (select unnest(box) from mixed)',
  'select max(b.x) from (select {x: n} as b from mixed)',
  `from texts where n > (select n from mixed limit 1)`,
  'from mixed order by 2',
  'from mixed order by box',
  'select n from texts union all select n from mixed order by 1',
  'summarize mixed',
  'create table t(a, b) as select id, n from mixed; select max(b) from t',
  'from (pivot mixed on id using max(n))',
  'select id, count(n) as n from mixed group by id order by max(n)',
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
  ['with c as (select try_cast(n as int) as n from mixed) select max(n) as n from c', '{"n":10}\n'],
  ['create table c as select n::int as n from mixed; select max(n) as n from c', '{"n":10}\n'],
  ['select max(n) as n from (select * replace (n::int as n) from mixed)', '{"n":10}\n'],
  ['select max(b.n) as n from mixed a join numbers b using (id)', '{"n":10}\n'],
  ['select count(*) as c from mixed where id < (select max(n) from numbers)', '{"c":2}\n'],
  ['select n from (from mixed order by 1 desc limit 1)', '{"n":"9"}\n'],
  ['select count(n) as n from mixed having n > 1', '{"n":2}\n'],
  [`select max(case when n = '9' then id end) as id from mixed`, '{"id":1}\n'],
  [`select max(columns(['id'])) as id from mixed`, '{"id":1}\n'],
])('runs %s, and names the mixed fields', async (query, out) => {
  expect(await sql(query)).toEqual({ out, notes: expect.stringContaining('n, box.n, list') });
});

it('orders fields of one type in silence', async () => {
  expect(await sql('select max(n) as n from numbers')).toEqual({ out: '{"n":10}\n', notes: '' });
  expect(await sql('select max(n) as n from texts')).toEqual({ out: '{"n":"9"}\n', notes: '' });
});
