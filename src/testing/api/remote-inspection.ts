/** Reads the audit and the groups of a broker in another process. */
import type { Client } from '../../client/client.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { acceptedOf } from '../audit/audit-options.ts';
import { type GroupInspector, producersIn } from '../groups/group-inspector.ts';
import type { AuditOptions, AuditReport } from '../verdict/findings/report-types.ts';
import type { AwaitChange } from '../wait.ts';
import type { TestingClient } from './testing-client.ts';

/** An explanation only extends the message of a wait that has already timed out, so it must not delay that error. */
const EXPLANATION_TIMEOUT_MS = 2000;
/** This may be the first request to the testing API, which then has to load, on a machine that is busy with tests. */
const CAUSES_TIMEOUT_MS = 10_000;

/** @throws {TypeError} If an option is invalid. */
export async function fetchAudit(api: TestingClient, options: AuditOptions): Promise<AuditReport> {
  return api.call('GET /testing/audit', {
    query: { accept: acceptedOf(options).join() || undefined },
  });
}

export function remoteChanges(api: TestingClient, signal: AbortSignal): AwaitChange {
  return async (query) => (await api.call('GET /testing/changes', { query, signal })).version;
}

/** `name` is the part that all topics and groups of one test have in their names. */
export function remoteGroupInspector(
  api: TestingClient,
  client: Client,
  name: string,
): GroupInspector {
  return {
    why: async (group) => {
      const signal = AbortSignal.timeout(EXPLANATION_TIMEOUT_MS);
      return (await api.call('GET /inspect/why', { query: { name: group }, signal })).explanations;
    },
    causes: async (query) => {
      // Only a broker that still responds gets the longer timeout.
      if (!(await waitAtMost(client.fetchNodeIds(), EXPLANATION_TIMEOUT_MS))) return [];
      const signal = AbortSignal.timeout(CAUSES_TIMEOUT_MS);
      return (await api.call('POST /testing/causes', { body: { ...query, name }, signal })).hints;
    },
    producers: async (topic, partition) => {
      const { items } = await api.call('GET /testing/requests', { query: { api: 'Produce' } });
      return producersIn(items, topic, partition);
    },
    positions: (group) => api.call('GET /testing/positions', { query: { group } }),
    noteReady: (group) => api.call('POST /testing/positions', { query: { group } }),
  };
}
