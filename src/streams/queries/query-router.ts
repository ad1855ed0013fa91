/** Sends an interactive query to the instances that run the store's tasks, and merges their rows. */
import { partitionOfKey } from '../../client/producer/partitioner.ts';
import { retryWhile } from '../../client/retries.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { StoreQueries } from '../api/running-application.ts';
import { fromByteString } from '../core/byte-string.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import type { Layout } from '../core/plan/partition-counts.ts';
import type { Topology } from '../core/plan/topology.ts';
import type { Row, StoreQuery } from '../core/stores/store.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import { GLOBAL_TASK_ID } from '../core/task/global-tables.ts';
import { isRestored } from '../runtime/changelog-reader.ts';
import type { Instance } from '../runtime/instance.ts';
import { withSchemas } from '../runtime/prepare-codecs.ts';
import {
  PartitionUnavailableError,
  type QueryRequest,
  type QueryTransport,
  ROWS_MAX,
} from './query-transport.ts';
import {
  mergeRows,
  queryStores,
  READ_COUNT,
  readEntries,
  readValue,
  readWindows,
  type StoreRead,
} from './store-reader.ts';

/**
 * The maximum number of rows for a query without the option `limit`. A larger result fails instead of being truncated
 * silently.
 */
const UNLIMITED_ROWS_MAX = 10_000;
const RETRY_MS = 50;

/** Runs a query against this instance's stores. As in Java, the result includes writes that are not committed yet. */
export function queryLocally(
  instance: Instance,
  { store, tasks, query, limit }: QueryRequest,
): Row[] {
  const stores = tasks.map((id) => {
    const { role, running, replica } = instance.tasks.hostedById.get(id) ?? {};
    const isReadable = replica && (running || (role === 'global' && isRestored(replica)));
    if (!isReadable) throw new PartitionUnavailableError(`task ${id} is restoring or has moved`);
    const found = [...replica.state.storeByPlan].find(([plan]) => plan.name === store);
    if (found === undefined) throw new StreamsError(`task ${id} has no store "${store}"`);
    return found[1];
  });
  return queryStores(stores, query, limit);
}

export class QueryRouter {
  private readonly instance: Instance;
  private readonly topology: Topology;
  private readonly layout: Layout;
  private readonly transport: QueryTransport | null;

  constructor(
    instance: Instance,
    topology: Topology,
    layout: Layout,
    transport: QueryTransport | null,
  ) {
    this.instance = instance;
    this.topology = topology;
    this.layout = layout;
    this.transport = transport;
  }

  reader(plan: StorePlan, timeoutMs: number): StoreQueries<unknown, unknown> {
    const tasks = this.topology.globalTables.some((it) => it.store === plan)
      ? [GLOBAL_TASK_ID]
      : this.layout.tasks.filter((it) => it.subtopology.stores.includes(plan)).map((it) => it.id);
    if (tasks.length === 0)
      throw new TopologyError(`the application does not use store "${plan.name}"`);
    const run = async <Result>({ query, limit, result }: StoreRead<Result>): Promise<Result> => {
      if (limit > ROWS_MAX && limit !== Infinity)
        throw new StreamsError(`the option "limit" is at most ${ROWS_MAX}`);
      const request = {
        store: plan.name,
        tasks,
        query,
        limit: limit === Infinity ? UNLIMITED_ROWS_MAX + 1 : limit,
      };
      const rows = await this.retrying(request, nowMs() + timeoutMs);
      if (limit !== Infinity || rows.length <= UNLIMITED_ROWS_MAX)
        return withSchemas(() => result(rows));
      throw new StreamsError(
        `the range has more than ${UNLIMITED_ROWS_MAX} rows: narrow it, or pass "limit"`,
      );
    };
    return {
      get: async (key, options) => run(readValue(plan, key, options)),
      entries: async (range) => run(readEntries(plan, range)),
      windows: async (key, range) => run(readWindows(plan, key, range)),
      count: () => run(READ_COUNT),
    };
  }

  private async retrying(request: QueryRequest, deadlineMs: number): Promise<Row[]> {
    const shouldRetry = (error: unknown): boolean =>
      error instanceof PartitionUnavailableError && nowMs() + RETRY_MS < deadlineMs;
    try {
      return await retryWhile(shouldRetry, RETRY_MS, () => {
        const { phase } = this.instance;
        if (phase === 'closed' || phase === 'failed')
          throw new StreamsError(`the instance has ${phase}`);
        return this.find(request, deadlineMs);
      });
    } catch (cause) {
      if (!(cause instanceof PartitionUnavailableError)) throw cause;
      throw new StreamsError(`store "${request.store}" is not available: ${cause.message}`, {
        cause,
      });
    }
  }

  /**
   * Returns the rows of a query. A lookup by key first asks the task of the key's murmur2 partition. Only on a miss
   * does it ask the other tasks, in case the topic uses another partitioner.
   */
  private async find(request: QueryRequest, deadlineMs: number): Promise<Row[]> {
    const { tasks } = request;
    const likely = likelyTask(request.query, tasks);
    if (likely === undefined) return this.gather(request, deadlineMs);
    const rows = await this.gather({ ...request, tasks: [likely] }, deadlineMs);
    return rows.length > 0
      ? rows
      : this.gather({ ...request, tasks: tasks.filter((it) => it !== likely) }, deadlineMs);
  }

  private async gather(request: QueryRequest, deadlineMs: number): Promise<Row[]> {
    const { membership, tasks: hosted } = this.instance;
    const isLocal = (id: string): boolean =>
      id === GLOBAL_TASK_ID || hosted.hostedById.get(id)?.role === 'active';
    const remote = request.tasks.filter((id) => !isLocal(id));
    const { owners } = membership;
    const unassigned = remote.find((id) => !owners.some((it) => it.tasks.includes(id)));
    if (unassigned !== undefined) {
      throw new PartitionUnavailableError(
        `task ${unassigned} is moving, or runs on an instance without the option "queries"`,
      );
    }
    const local = queryLocally(this.instance, {
      ...request,
      tasks: request.tasks.filter(isLocal),
    });
    const others = owners.map(async ({ endpoint, tasks: owned }) => {
      const tasks = remote.filter((id) => owned.includes(id));
      if (tasks.length === 0) return [];
      if (endpoint === null || this.transport === null) {
        throw new StreamsError(
          `task ${tasks[0]} runs on another instance: start all instances with the option "queries"`,
        );
      }
      return this.transport.sendQuery(
        endpoint,
        { ...request, tasks },
        Math.max(1, deadlineMs - nowMs()),
      );
    });
    return mergeRows([local, ...(await Promise.all(others))], request.query, request.limit);
  }
}

function likelyTask({ key }: StoreQuery, tasks: readonly string[]): string | undefined {
  return key === undefined ? undefined : tasks[partitionOfKey(fromByteString(key), tasks.length)];
}
