import { expect, it } from 'vitest';
import { startMysql } from './servers/mysql.ts';
import { startPostgres } from './servers/postgres.ts';

it.each([
  ['PostgreSQL', startPostgres],
  ['MySQL', startMysql],
])('%s keeps its rows across an outage', async (_, start) => {
  const server = await start();
  try {
    await server.sql('create table t (id int); insert into t values (7)');
    await server.stop();
    await expect(server.sql('select 1')).rejects.toThrow('ECONNREFUSED');
    await server.start();
    expect(await server.sql('select id from t')).toEqual([{ id: '7' }]);
  } finally {
    await server.close();
  }
});
