/** `rpk cluster health`, `rpk cluster info` and `rpk cluster config set`. */
import { UserError } from '../../base/user-error.ts';
import type { HealthOverview } from '../../broker/admin/redpanda-health.ts';
import { Admin } from '../../client/admin/admin.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { findPropertyRefusal, parseAssignment } from '../../containers/shell/cluster-property.ts';
import type { RpkArguments } from '../../containers/shell/tool-syntax.ts';
import { describeForeignResponse, parseAdminBody } from '../../http/admin-response.ts';
import { describeFetchError, realFetch } from '../../http/real-fetch.ts';
import { sleep } from '../../platform/timers.ts';
import {
  type ClusterProperties,
  CONFIG_BY_PROPERTY,
  clusterProperties,
} from '../../protocol/config/redpanda-properties.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { printLine, printNote } from '../output.ts';
import { useClient } from '../use-client.ts';

const RETRY_INTERVAL_MS = 500;
const REQUEST_TIMEOUT_MS = 5000;
/** The exit code of Redpanda's tool for an unhealthy cluster. */
const EXIT_CODE_UNHEALTHY = 10;

/** Asks the admin API if `adminHosts` is given, and otherwise the Kafka API. With `waits`, it asks until all is well. */
export async function printHealth(
  adminHosts: string | undefined,
  connection: ConnectionOptions,
  waits: boolean,
): Promise<void> {
  const ask = (): Promise<HealthOverview> =>
    adminHosts === undefined
      ? askBroker(connection)
      : askAdmin(adminHosts, 'cluster/health_overview', 'all_nodes');
  const overview = waits ? await askUntilHealthy(ask) : await ask();
  printLine('CLUSTER HEALTH OVERVIEW\n=======================');
  printLine(`Healthy:                          ${overview.is_healthy}`);
  printLine(`Controller ID:                    ${overview.controller_id}`);
  printLine(`All nodes:                        [${overview.all_nodes.join(' ')}]`);
  printLine(`Nodes down:                       [${overview.nodes_down.join(' ')}]`);
  if (!overview.is_healthy) process.exitCode = EXIT_CODE_UNHEALTHY;
}

async function askUntilHealthy(ask: () => Promise<HealthOverview>): Promise<HealthOverview> {
  for (let reported = ''; ; await sleep(RETRY_INTERVAL_MS)) {
    const result = await ask().catch((error: unknown) => {
      if (error instanceof UserError) return error.message;
      throw error;
    });
    if (typeof result !== 'string' && result.is_healthy) return result;
    const reason = typeof result === 'string' ? result : 'the cluster is not healthy';
    if (reason !== reported) printNote(`waiting: ${reason}`);
    reported = reason;
  }
}

function askBroker(connection: ConnectionOptions): Promise<HealthOverview> {
  return useClient(connection, async (client) => {
    const { controllerId } = await client.fetchMetadata([]);
    const brokers = await new Admin(client).cluster.registeredBrokers();
    const down = brokers.filter(({ isFenced }) => isFenced).map(({ nodeId }) => nodeId);
    return {
      is_healthy: controllerId >= 0 && down.length === 0,
      controller_id: controllerId,
      all_nodes: brokers.map(({ nodeId }) => nodeId),
      nodes_down: down,
    };
  });
}

/** Returns the first response that has `field`. */
async function askAdmin<Body>(
  hosts: string,
  path: string,
  field: keyof Body & string,
): Promise<Body> {
  const failures: string[] = [];
  for (const host of hosts.split(',').map((it) => it.trim())) {
    const address = /:\d+\/?$/.test(host) ? host.replace(/\/$/, '') : `${host}:9644`;
    const url = `${address.includes('://') ? '' : 'http://'}${address}/v1/${path}`;
    try {
      const response = await realFetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
      const body = parseAdminBody<Body>(await response.text(), field);
      if (response.ok && body !== null) return body;
      failures.push(describeForeignResponse(address, response.status));
    } catch (error) {
      failures.push(`${address}: ${describeFetchError(error)}`);
    }
  }
  throw new UserError(`cannot reach the admin API at ${failures.join(', ')}`);
}

export async function printCluster(connection: ConnectionOptions): Promise<void> {
  await useClient(connection, async (client) => {
    const { brokers, controllerId, clusterId } = await client.fetchMetadata([]);
    printLine(`CLUSTER\n=======\n${clusterId}\n\nBROKERS\n=======\nID    HOST       PORT`);
    for (const { nodeId, host, port } of brokers) {
      const mark = nodeId === controllerId ? '*' : '';
      printLine(`${`${nodeId}${mark}`.padEnd(4)}  ${host.padEnd(9)}  ${port}`);
    }
  });
}

/** Succeeds if the broker already has the value. It asks the admin API if `adminHosts` is given. */
export async function setProperty(
  adminHosts: string | undefined,
  connection: ConnectionOptions,
  { operands, foreign }: RpkArguments,
): Promise<void> {
  if (foreign.includes('-h') || foreign.includes('--help')) return printPropertyUsage();
  if (foreign.length > 0) throw new UserError(`rpk cluster config set has no option ${foreign[0]}`);
  const assignment = parseAssignment(operands);
  const present = await (adminHosts === undefined
    ? describeProperties(connection)
    : askAdmin<ClusterProperties>(adminHosts, 'cluster_config', 'auto_create_topics_enabled'));
  const refusal = findPropertyRefusal(assignment, present);
  if (refusal !== null) throw new UserError(`the command ${refusal}`);
  printLine(`${assignment.property} is already ${assignment.value}`);
}

function printPropertyUsage(): void {
  printLine('Usage: rpk cluster config set <property> <value> [--no-confirm]\n');
  printLine('Changes nothing, and succeeds if the broker already has the value. The properties:');
  for (const [property, key] of CONFIG_BY_PROPERTY) printLine(`  ${property} (${key})`);
}

function describeProperties(connection: ConnectionOptions): Promise<ClusterProperties> {
  return useClient(connection, async (client) => {
    const { brokers } = await client.fetchMetadata([]);
    const resource = { type: ConfigResourceType.BROKER, name: String(brokers[0]?.nodeId ?? '') };
    const { errorCode, errorMessage, configs } = await new Admin(client).configs.describeOne(
      resource,
    );
    checkResponse("describing the broker's configs", errorCode, errorMessage);
    return clusterProperties((key) => configs.find(({ name }) => name === key)?.value ?? null);
  });
}
