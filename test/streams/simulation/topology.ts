import type { Graph } from '../../../src/streams/core/plan/graph.ts';
import { buildTopology, type Topology } from '../../../src/streams/core/plan/topology.ts';
import { json, streams, text, topic } from '../../../src/streams/index.ts';

type Order = { id: number; account: string };

/** The configs with which the topic `receipts` refuses the receipts of flawed orders. */
export const RECEIPT_LIMITS: Record<string, string> = {
  'max.message.bytes': '2000',
  'message.timestamp.before.max.ms': '86400000',
};

/** Returns why the broker refuses an order's receipt, if it does. Only a rollback reveals an `old` one. */
export function flawOf(id: number): 'large' | 'future' | 'old' | undefined {
  return (['large', 'future', 'old'] as const)[(id + 20) % 29];
}

/**
 * Writes the id of every order to `seen`, and the list of each account's order ids to `totals`. Unlike a sum, a list
 * shows which order was lost or repeated. Each order also has a receipt, or a dead letter in `refused`. `delay` is the
 * work of the async step, and null leaves that step out.
 */
export function ordersTopology(delay: (() => Promise<void>) | null): Topology {
  const app = streams('orders');
  const accounts = app.table(topic('accounts', { key: text, value: text }));
  const placed = app.stream(topic('orders', { key: text, value: json<Order>() }));
  placed
    .processValues<string>((context) => ({ key, value: { id } }) => {
      const flaw = flawOf(id);
      const timestamp =
        flaw === 'old' ? id : context.wallTime + (flaw === 'future' ? 7_200_000 : 0);
      context.forward({ key, value: String(id).padEnd(flaw === 'large' ? 3000 : 0), timestamp });
    })
    .to(topic('receipts', { key: text, value: text }), { onError: { deadLetter: 'refused' } });
  const limits = { concurrency: 4, timeout: 500, retries: 1 };
  const delayed =
    delay === null ? placed : placed.mapValuesAsync((order) => delay().then(() => order), limits);
  const orders = delayed
    .selectKey((order) => order.account)
    .join(accounts, (order) => order.id, { name: 'by-account' });
  orders.to(topic('seen', { key: text, value: json<number>() }));
  orders
    .groupByKey()
    .aggregate(
      (): number[] => [],
      (ids, id) => [...ids, id],
      { name: 'totals' },
    )
    .toStream()
    .to(topic('totals', { key: text, value: json<number[]>() }));
  return buildTopology((app as unknown as { graph: Graph }).graph);
}
