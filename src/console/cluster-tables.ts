/** The cluster tables of the console: brokers, log directories, the quorum, transactions, users, ACLs and quotas. */

import type { Admin } from '../client/admin/admin.ts';
import { quorumReplicas } from '../client/admin/quorum.ts';
import { wallMs } from '../platform/real-time.ts';
import {
  operationName,
  patternTypeName,
  permissionTypeName,
  resourceTypeName,
} from '../protocol/acl.ts';
import { hostAndPortText } from '../protocol/config/endpoints.ts';
import { ErrorCode, errorName } from '../protocol/error-codes.ts';
import type { Acl, ClusterTable, ColumnKind, QuotaTarget, UserTarget } from './api-types.ts';

type Row = ClusterTable['rows'][number];

/** The maximum number of rows in a console table. Users can list all rows with the CLI. */
const ROWS_MAX = 500;
/** The maximum number of open transactions that are described in detail, because each needs its own request. */
const OPEN_TRANSACTIONS_MAX = 50;

export const CLUSTER_TABLES: { readonly [name: string]: (admin: Admin) => Promise<ClusterTable> } =
  {
    brokers,
    directories,
    quorum,
    transactions,
    users,
    acls,
    quotas,
  };

/**
 * Builds a console table, truncated to `ROWS_MAX` rows. `targets` holds, for each row, the request body that removes
 * it.
 */
function clusterTable(
  columns: Readonly<Record<string, ColumnKind>>,
  rows: readonly Row[],
  targets?: readonly object[],
): ClusterTable {
  const all = Object.entries(columns).map(([name, kind]) => ({ name, kind }));
  return {
    columns: all,
    count: rows.length,
    rows: rows.slice(0, ROWS_MAX),
    ...(targets !== undefined && { targets: targets.slice(0, ROWS_MAX) }),
  };
}

async function brokers(admin: Admin): Promise<ClusterTable> {
  const found = (await admin.cluster.brokers()).sort((a, b) => a.nodeId - b.nodeId);
  return clusterTable(
    { Broker: 'number', Address: 'text', Rack: 'text' },
    found.map(({ nodeId, host, port, rack }) => [nodeId, hostAndPortText(host, port), rack]),
  );
}

async function directories(admin: Admin): Promise<ClusterTable> {
  const rows: Row[] = [];
  for (const brokerId of await admin.cluster.nodeIds()) {
    for (const { logDir, errorCode, topics, usableBytes } of await admin.cluster.logDirs(
      brokerId,
    )) {
      const partitions = topics.flatMap((it) => it.partitions);
      const sizeBytes = partitions.reduce((sum, it) => sum + it.partitionSize, 0);
      const state = errorCode === ErrorCode.NONE ? 'online' : errorName(errorCode);
      const freeBytes = usableBytes < 0 ? null : usableBytes;
      rows.push([brokerId, logDir, state, partitions.length, sizeBytes, freeBytes]);
    }
  }
  return clusterTable(
    {
      Broker: 'number',
      Directory: 'text',
      State: 'text',
      Partitions: 'number',
      Size: 'bytes',
      Free: 'bytes',
    },
    rows,
  );
}

async function quorum(admin: Admin): Promise<ClusterTable> {
  const replicas = quorumReplicas(await admin.quorum.describe());
  const nowMs = wallMs();
  const ago = (atMs: number): string | number =>
    atMs < 0 ? atMs : `${Math.max(0, nowMs - atMs)} ms ago`;
  return clusterTable(
    {
      Node: 'number',
      Directory: 'text',
      'Log end offset': 'number',
      Lag: 'number',
      'Last fetch': 'text',
      'Last caught up': 'text',
      Role: 'text',
    },
    replicas.map((it) => [
      it.replicaId,
      it.replicaDirectoryId,
      it.logEndOffset,
      it.lag,
      ago(it.lastFetchTimestamp),
      ago(it.lastCaughtUpTimestamp),
      it.role,
    ]),
  );
}

async function transactions(admin: Admin): Promise<ClusterTable> {
  const found = await admin.transactions.list();
  const isOpen = ({ state }: { readonly state: string }): boolean =>
    !/^(Empty|Complete)/.test(state);
  const open = found.filter(isOpen).slice(0, OPEN_TRANSACTIONS_MAX);
  const described = await Promise.all(
    open.map((it) => admin.transactions.find(it.transactionalId)),
  );
  const byId = new Map(described.map((it) => [it?.transactionalId, it]));
  const rows = found.map(({ transactionalId, producerId, state }): Row => {
    const it = byId.get(transactionalId);
    return [
      transactionalId,
      producerId,
      state,
      it?.durationMs ?? null,
      it?.partitions.join(', ') ?? null,
    ];
  });
  return clusterTable(
    {
      'Transactional id': 'text',
      Producer: 'number',
      State: 'text',
      'Open for': 'duration',
      Partitions: 'text',
    },
    // The transactions that have been open for longest come first.
    rows.sort((a, b) => Number(b[3] ?? -1) - Number(a[3] ?? -1)),
  );
}

async function users(admin: Admin): Promise<ClusterTable> {
  const found = await admin.users.credentials();
  return clusterTable(
    { User: 'text', Mechanism: 'text', Iterations: 'number' },
    found.map(({ user, mechanism, iterations }) => [user, mechanism, iterations]),
    found.map(({ user, mechanism }): UserTarget => ({ user, mechanism })),
  );
}

async function acls(admin: Admin): Promise<ClusterTable> {
  const found = (await admin.acls.list()).flatMap(({ resource, entries }) =>
    entries.map(({ principal, host, permissionType, operation }): Acl => {
      return {
        principal,
        host,
        permission: permissionTypeName(permissionType),
        operation: operationName(operation),
        resourceType: resourceTypeName(resource.resourceType),
        resourceName: resource.resourceName,
        patternType: patternTypeName(resource.patternType),
      };
    }),
  );
  return clusterTable(
    {
      Principal: 'text',
      Host: 'text',
      Permission: 'text',
      Operation: 'text',
      Resource: 'text',
      Name: 'text',
      Pattern: 'text',
    },
    found.map((acl) => Object.values(acl)),
    found,
  );
}

const QUOTA_FIELDS: { readonly [entityType: string]: string } = {
  user: 'user',
  'client-id': 'clientId',
  ip: 'ip',
};

async function quotas(admin: Admin): Promise<ClusterTable> {
  const found = (await admin.quotas.describe([], false)).flatMap(({ entity, values }) =>
    values.map(({ key, value }) => ({ entity, key, value })),
  );
  return clusterTable(
    { Entity: 'text', Quota: 'text', Value: 'number' },
    found.map(({ entity, key, value }) => {
      const who = entity.map((it) => `${it.type} ${it.name ?? '(default)'}`);
      return [who.join(', '), key, value];
    }),
    found.map(({ entity, key: quota }): QuotaTarget => {
      const names = entity.map((it) => [QUOTA_FIELDS[it.type], it.name]);
      return { ...Object.fromEntries(names), quota };
    }),
  );
}
