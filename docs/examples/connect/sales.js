// Prices each order, and keeps each customer's totals.   node sales.js localhost:9092 http://localhost:8081 INSTANCE
import { json, schemaRegistry, streams, text, topic } from 'odradek/streams';

const [bootstrapServers = 'localhost:9092', url = 'http://localhost:8081', instanceId = 'first'] =
  process.argv.slice(2);
const registry = schemaRegistry({ url });

/** Declares a topic of Avro records. The JDBC and Elasticsearch sinks derive columns and mappings from the schema. */
async function avroTopic(name, types) {
  const fields = Object.entries(types).map(([field, type]) => ({ name: field, type }));
  const schema = JSON.stringify({ type: 'record', name, fields });
  const value = await registry.codec(`${name}-value`, { type: 'AVRO', schema });
  return topic(name, { key: text, value });
}

const orders = topic('shop.public.orders', { key: json(), value: json() });
const sales = await avroTopic('sales', { id: 'long', customer: 'string', cents: 'long' });
const customers = await avroTopic('customers', { orders: 'long', cents: 'long' });

const app = streams('sales');
const priced = app.stream(orders).mapValues(({ id, customer, quantity, price_cents }) => ({
  id,
  customer,
  cents: quantity * price_cents,
}));
priced.selectKey((sale) => String(sale.id)).to(sales);
priced
  .groupBy((sale) => sale.customer, { key: text })
  .aggregate(
    () => ({ orders: 0, cents: 0 }),
    (total, sale) => ({ orders: total.orders + 1, cents: total.cents + sale.cents }),
    { name: 'totals' },
  )
  .toStream()
  .to(customers);

// With an instance id, a restarted process gets its tasks back and aborts its open transaction at once.
const running = await app.start({ bootstrapServers, exactlyOnce: true, instanceId });
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => running.close());
await running.closed;
