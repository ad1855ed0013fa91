/** The accepted differences that need several nodes, or a restart. */
import { isMessage, valuesAt } from '../step.ts';
import type { Accepted } from './entry.ts';

export const CLUSTER_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'endpoints-of-all-brokers',
    reason:
      "With a hint at a partition's leader, Odradek sends the addresses of all brokers. Clients look up only that leader's.",
    apis: ['Produce', 'Fetch', 'ShareFetch', 'ShareAcknowledge'],
    paths: ['nodeEndpoints'],
    values: ({ difference: { kafka, odradek }, setup }) =>
      kafka === undefined && isMessage(odradek) && Number(odradek['nodeId']) <= setup.nodeCount,
    when: ({ exchange }) => valuesAt(exchange.kafka, 'nodeEndpoints').length > 0,
  },
];
