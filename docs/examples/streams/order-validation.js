// Gives each order one verdict from three checks: its details, the customer's spending, and the stock. With
// exactly-once, a crash neither reserves stock twice nor loses a verdict.   node order-validation.js localhost:9092
import { pathToFileURL } from 'node:url';
import { int64, json, keyValueStore, streams, text, topic, windowStore } from 'odradek/streams';

/** @typedef {{ id: string, customerId: string, product: string, quantity: number, price: number }} Order */
/** @typedef {{ order: Order, problems: string[] }} Checked */

const HOUR_MS = 3_600_000;
const SPENDING_PER_HOUR_MAX = 2000;

/** @type {import('odradek/streams').Topic<string, Order>} */
export const orders = topic('orders', { key: text, value: json() });
/** The units of each product that the warehouse has received in total. */
export const deliveries = topic('deliveries', { key: text, value: json() });
/** @type {import('odradek/streams').Topic<string, Order & { problems: string[] }>} */
export const validated = topic('orders-validated', { key: text, value: json() });
export const rejected = { ...validated, name: 'orders-rejected' };

export const app = streams('order-validation', { onError: { deadLetter: 'orders-failed' } });

/** @param {Order} order */
function problemsWithDetails({ customerId, product, quantity, price }) {
  return [
    ...(customerId && product ? [] : ['the customer or the product is missing']),
    ...(Number.isInteger(quantity) && quantity > 0
      ? []
      : ['the quantity is not a positive integer']),
    ...(typeof price === 'number' && price >= 0 ? [] : ['the price is invalid']),
  ];
}

/** What each customer has ordered in each hour. Orders up to a day late still find their hour. */
const spending = windowStore('spending', { key: text, size: '1h', retention: '1d' });

/** @type {import('odradek/streams').Processor<string, Checked, string, Checked>} */
const checkSpending = (context) => {
  const store = context.store(spending);
  return ({ key, value: { order }, timestamp }) => {
    const start = timestamp - (timestamp % HOUR_MS);
    const hour = { key, start, end: start + HOUR_MS };
    const total = (store.get(hour) ?? 0) + order.quantity * order.price;
    const isAllowed = total <= SPENDING_PER_HOUR_MAX;
    if (isAllowed) store.put(hour, total);
    context.forward({
      key,
      value: { order, problems: isAllowed ? [] : ['the spending limit is exceeded'] },
    });
  };
};

const delivered = app.table(deliveries);
export const reserved = keyValueStore('reserved', { key: text, value: int64 });

/** @type {import('odradek/streams').Processor<string, Checked, string, Checked>} */
const reserveStock = (context) => {
  const [stock, reservations] = [context.store(delivered), context.store(reserved)];
  return ({ key, value: { order } }) => {
    const total = (reservations.get(key) ?? 0) + order.quantity;
    const isAvailable = total <= (stock.get(key) ?? 0);
    if (isAvailable) reservations.put(key, total);
    context.forward({
      key,
      value: { order, problems: isAvailable ? [] : ['the product is out of stock'] },
    });
  };
};

/** Splits a stream into the orders that have passed a check and those that have failed it. */
const byOutcome = (/** @type {import('odradek/streams').KStream<string, Checked>} */ checked) =>
  checked
    .split()
    .branch('passed', ({ problems }) => problems.length === 0)
    .defaultBranch('failed');

// Each check needs all orders of one key in one task, so the orders are repartitioned in between. Stock is reserved
// last, so that a rejected order holds none.
const details = byOutcome(
  app
    .stream(orders, { maxFuture: '5m' })
    .mapValues((order) => ({ order, problems: problemsWithDetails(order) })),
);
const limits = byOutcome(
  details.passed
    .selectKey(({ order }) => order.customerId)
    .repartition({ name: 'by-customer', key: text })
    .processValues(checkSpending, { name: 'check-spending', stores: [spending] }),
);
const stock = byOutcome(
  limits.passed
    .selectKey(({ order }) => order.product)
    .repartition({ name: 'by-product', key: text })
    .processValues(reserveStock, { name: 'reserve-stock', stores: [delivered, reserved] }),
);

for (const [checked, destination] of [
  [details.failed, rejected],
  [limits.failed, rejected],
  [stock.failed, rejected],
  [stock.passed, validated],
]) {
  checked.map(({ order, problems }) => [order.id, { ...order, problems }]).to(destination);
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const running = await app.start({
    bootstrapServers: process.argv[2] ?? 'localhost:9092',
    exactlyOnce: true,
    // With a stable id, a restarted instance takes over its tasks and aborts its open transaction at once.
    instanceId: process.env.INSTANCE_ID,
    onStateChange: ({ state, error }) => console.log(error === null ? state : `${state}: ${error}`),
  });
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => running.close({ timeout: '20s' }));
  await running.closed;
}
