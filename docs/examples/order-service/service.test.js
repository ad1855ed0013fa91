// Each test gets its own broker and schema registry. If a wait fails, its error names the likely cause.
import { ownBroker } from 'odradek/vitest';
import { test as base, expect } from 'vitest';
import { startOrderService } from './service.js';

const avro = (name, ...fields) => ({
  type: 'AVRO',
  schema: { type: 'record', name, fields: fields.map((field) => ({ name: field, type: 'int' })) },
});

const test = base.extend({
  kafka: ownBroker({
    schemaRegistry: true,
    topics: {
      orders: { valueSchema: avro('Order', 'id', 'quantity', 'priceCents') },
      invoices: { valueSchema: avro('Invoice', 'orderId', 'dueCents') },
      'orders.DLT': {},
    },
  }),
  service: [
    async ({ kafka }, use) => {
      const service = await startOrderService(kafka);
      await use(service);
      await service.stop();
    },
    { auto: true },
  ],
});

const order = (id, quantity) => ({ key: String(id), value: { id, quantity, priceCents: 250 } });

test('an order is billed', async ({ kafka }) => {
  await kafka.produce('orders', order(1, 2));
  const [invoice] = await kafka.records('invoices', { count: 1 });
  expect(invoice.value).toEqual({ orderId: 1, dueCents: 500 });
});

test('a bad order becomes a dead letter, and the next one is billed', async ({ kafka }) => {
  await kafka.produce('orders', [order(1, 0), order(2, 1)]);
  await kafka.group('shop').caughtUp();
  const [letter] = await kafka.records('orders.DLT', { count: 1, schema: true });
  expect(letter.headers['x-exception-message']).toBe('the quantity must be positive');
  expect(await kafka.records('invoices')).toMatchObject([{ value: { orderId: 2 } }]);
});

test('an order is billed once if the response to its invoice is lost', async ({ kafka }) => {
  kafka.faults.add({
    api: 'Produce',
    topic: 'invoices',
    connection: 'close',
    when: 'after',
    times: 1,
  });
  await kafka.produce('orders', order(1, 2));
  await kafka.group('shop').caughtUp();
  expect(await kafka.records('invoices')).toHaveLength(1);
});
