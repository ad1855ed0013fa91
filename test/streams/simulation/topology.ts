import type { Graph } from '../../../src/streams/core/plan/graph.ts';
import { buildTopology, type Topology } from '../../../src/streams/core/plan/topology.ts';
import { json, streams, text, topic } from '../../../src/streams/index.ts';

type Order = { id: number; account: string };

/**
 * Writes the id of every order to `seen`, and the list of each account's order ids to `totals`. Unlike a sum, a list
 * shows which order was lost or repeated. `delay` is the work of the async step.
 */
export function ordersTopology(delay: () => Promise<void>): Topology {
  const app = streams('orders');
  const accounts = app.table(topic('accounts', { key: text, value: text }));
  const orders = app
    .stream(topic('orders', { key: text, value: json<Order>() }))
    .mapValuesAsync((order) => delay().then(() => order), {
      concurrency: 4,
      timeout: 500,
      retries: 1,
    })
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
