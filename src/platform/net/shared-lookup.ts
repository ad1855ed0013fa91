/**
 * Resolves host names for outgoing connections, with one query at a time for each name. Node runs only two queries at
 * once, and one for a stopped container can take ten seconds. Several connections to such a peer would otherwise keep
 * every connection to the healthy peers waiting.
 */
import type { LookupFunction } from 'node:net';

type Callback = Parameters<LookupFunction>[2];

const waitingByQuery: Map<string, Callback[]> = new Map();

/** The `lookup` option of `net.connect` and `tls.connect`. */
export const sharedLookup: LookupFunction = (host, options, callback) => {
  const query = JSON.stringify([host, options]);
  const waiting = waitingByQuery.get(query);
  if (waiting !== undefined) {
    waiting.push(callback);
    return;
  }
  const callbacks = [callback];
  waitingByQuery.set(query, callbacks);
  const finish: Callback = (...result) => {
    waitingByQuery.delete(query);
    for (const each of callbacks) each(...result);
  };
  startQuery(host, options, finish).catch((error: Error) => finish(error, []));
};

/** A node that connects only to IP addresses never loads the module. */
async function startQuery(...query: Parameters<LookupFunction>): Promise<void> {
  const { lookup } = await import('node:dns');
  lookup(...query);
}
