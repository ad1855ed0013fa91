/** Combines what several brokers know about the same client. */
import { groupBy } from '../../../base/collections/maps.ts';
import { fetchedPartitionKey } from './fetch-activity.ts';
import type { NodeFacts } from './node-facts.ts';
import type { ClientFacts, FetchFacts } from './why-view.ts';

/** Returns the facts of a client about which nothing else is known. */
export function disconnectedClient(clientId: string, host: string, principal: string): ClientFacts {
  return {
    clientId,
    host,
    principal,
    connectionCount: 0,
    connectedMs: 0,
    sentTo: null,
    throttledMs: 0,
    quotas: [],
    fetches: [],
    produces: [],
    refusals: [],
    closings: [],
    denials: [],
  };
}

/** Returns one entry for each client id, host and principal. */
export function mergeClients(nodes: readonly NodeFacts[]): ClientFacts[] {
  const clients = nodes.flatMap((it) => it.clients);
  const reportsByClient = groupBy(clients, (it) =>
    JSON.stringify([it.clientId, it.host, it.principal]),
  );
  return [...reportsByClient.values()].map((it) => (it.length === 1 ? it[0]! : merge(it)));
}

function merge(reports: readonly ClientFacts[]): ClientFacts {
  const connected = reports.filter(({ connectionCount }) => connectionCount > 0);
  const mostThrottled = reports.reduce((a, b) => (b.throttledMs > a.throttledMs ? b : a));
  const newestFirst = <Item extends { readonly agoMs: number }>(items: Item[]): Item[] =>
    items.sort((a, b) => a.agoMs - b.agoMs);
  return {
    ...mostThrottled,
    connectionCount: reports.reduce((sum, it) => sum + it.connectionCount, 0),
    connectedMs: Math.max(...reports.map((it) => it.connectedMs)),
    sentTo: connected.some(({ sentTo }) => sentTo === null) ? null : (connected[0]?.sentTo ?? null),
    fetches: latestFetches(reports),
    produces: reports.flatMap((it) => it.produces),
    refusals: newestFirst(reports.flatMap((it) => it.refusals)),
    closings: newestFirst(reports.flatMap((it) => it.closings)),
    denials: newestFirst(reports.flatMap((it) => it.denials)),
  };
}

/**
 * Returns the fetches of all brokers, each partition only from the broker that was asked for it last. After a leader
 * change, the client's last fetch from the old leader still lists the partition, at an obsolete offset.
 */
function latestFetches(reports: readonly ClientFacts[]): FetchFacts[] {
  const latest = new Map<string, { readonly report: ClientFacts; readonly agoMs: number }>();
  for (const report of reports) {
    for (const { partitions, agoMs } of report.fetches) {
      for (const key of partitions.map(fetchedPartitionKey)) {
        if (agoMs < (latest.get(key)?.agoMs ?? Infinity)) latest.set(key, { report, agoMs });
      }
    }
  }
  return reports.flatMap((report) =>
    report.fetches.map((fetch) => ({
      ...fetch,
      partitions: fetch.partitions.filter(
        (it) => latest.get(fetchedPartitionKey(it))!.report === report,
      ),
    })),
  );
}
