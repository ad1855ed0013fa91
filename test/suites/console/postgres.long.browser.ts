/** Tests that a connector still logs in to PostgreSQL after an edit in the console. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import type { DatabaseServer } from '../connect/servers/database-server.ts';
import { startPostgres } from '../connect/servers/postgres.ts';
import { ConsolePage } from './console-page.ts';
import { OtherClient } from './other-client.ts';

let postgres: DatabaseServer;
let kafka: TestBroker;
const ui = new ConsolePage(() => kafka.adminUrl!);
const other = new OtherClient(() => kafka);
const field = (name: string) => ui.page.getByLabel(name, { exact: true });

beforeAll(async () => {
  postgres = await startPostgres();
  await postgres.sql(`create role shop login password 'old-secret';
    create table orders (id int primary key); grant select on orders to shop; insert into orders values (1)`);
  kafka = await startTestBroker({ console: true, timeoutMs: 90_000, connect: {} });
  await kafka.connector('orders').apply({
    'connector.class': 'io.confluent.connect.jdbc.JdbcSourceConnector',
    'connection.url': postgres.jdbcUrl(),
    'connection.user': 'shop',
    'connection.password': 'old-secret',
    'table.whitelist': 'orders',
    mode: 'bulk',
    'poll.interval.ms': '200',
    'topic.prefix': 'first-',
  });
});
afterAll(async () => {
  await kafka?.stop();
  await postgres?.close();
});

/** Saves the form with a new topic, in which only a task that has logged in again can write. */
async function saveWithPrefix(prefix: string): Promise<void> {
  await field('topic.prefix').fill(prefix);
  await ui.click('Save');
  await expect.poll(() => other.run(`consume ${prefix}orders -x -n 1`)).toContain('"id":1');
  await ui.row(/^0 Running/).waitFor();
}

it('logs in with the stored password after an edit of another setting', async () => {
  await ui.open('connect/orders/edit');
  await saveWithPrefix('second-');
});

it('logs in with a new password that is typed into the field of the stored one', async () => {
  await postgres.sql(`alter role shop password 'new-secret'`);
  await ui.open('connect/orders/edit');
  await field('connection.password').click();
  await ui.page.keyboard.type('new-secret');
  await saveWithPrefix('third-');
});
