// Writes an Avro invoice for each Avro order, exactly once. An order that it cannot bill becomes a dead letter.
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
import { Consumer, Producer } from '@platformatic/kafka';

/** Resolves when the service consumes. `done` rejects if it fails, and it must then be started again. */
export async function startOrderService({ bootstrapServers, schemaRegistryUrl }) {
  const registry = new SchemaRegistry({ host: schemaRegistryUrl });
  const invoiceSchemaId = await registry.getLatestSchemaId('invoices-value');
  const client = { clientId: 'shop', bootstrapBrokers: bootstrapServers.split(',') };
  const producer = new Producer({ ...client, idempotent: true, transactionalId: 'shop' });
  const consumer = new Consumer({ ...client, groupId: 'shop' });
  const orders = await consumer.consume({
    topics: ['orders'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
    isolationLevel: 1, // read_committed
  });

  async function resultOf({ key, value }) {
    const deadLetter = (error) => {
      const headers = new Map(
        Object.entries({ 'x-original-topic': 'orders', 'x-exception-message': error }).map(
          (header) => header.map((text) => Buffer.from(text)),
        ),
      );
      return { topic: 'orders.DLT', key, value, headers };
    };
    if (value?.[0] !== 0) return deadLetter('the order has no schema id');
    // An error of the registry is no fault of the order, so it stops the service.
    const { id, quantity, priceCents } = await registry.decode(value);
    if (quantity <= 0) return deadLetter('the quantity must be positive');
    const invoice = { orderId: id, dueCents: quantity * priceCents };
    return { topic: 'invoices', key, value: await registry.encode(invoiceSchemaId, invoice) };
  }

  async function billAll() {
    for await (const order of orders) {
      const result = await resultOf(order);
      // The result and the order's offset are committed together, or not at all.
      const transaction = await producer.beginTransaction();
      await transaction.send({ messages: [result] });
      await transaction.addConsumer(consumer);
      await transaction.addOffset(order);
      await transaction.commit();
    }
  }

  const done = billAll();
  return {
    done,
    async stop() {
      await orders.close();
      await done.finally(() => Promise.all([consumer.close(), producer.close()]));
    },
  };
}
