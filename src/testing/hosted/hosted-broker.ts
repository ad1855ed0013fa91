/** `startHostedBroker`: creates a broker in a host, and returns its helpers. */

import { readFileSync } from 'node:fs';
import { checkOptions } from '../../start/option-validation.ts';
import { clientSettings, findCredentials } from '../../start/security/client-settings.ts';
import { hasCode } from '../api/api-error.ts';
import type { BodyOf } from '../api/routes.ts';
import { WAIT_MS_MAX } from '../http/waits.ts';
import type { TopicValues } from '../topics/topic-types.ts';
import { topicsByName } from '../topics/topics-option.ts';
import { checkTimeout, WAIT_TIMEOUT_MS } from '../wait.ts';
import { BrokerApi } from './broker-api.ts';
import { type Creation, requestBroker } from './host-requests.ts';
import { connectJson, hostedConnector } from './hosted-connect.ts';
import { argumentsOf, OPTION_TYPES, topicArgument } from './hosted-options.ts';
import { hostedSnapshots, startFrom } from './hosted-snapshots.ts';
import { createTopic, hostedTopics } from './hosted-topics.ts';
import type { HostedBroker, HostedBrokerOptions, HostedNode } from './hosted-types.ts';
import { HOSTS_VARIABLE } from './hosts-variable.ts';

type Addresses = Pick<HostedBroker, 'bootstrapServers' | 'adminUrl' | 'restUrl' | 'connectUrl'> & {
  readonly id: number;
  readonly caFile: string | null;
  readonly schemaRegistryUrl: string | null;
  readonly brokers: readonly Pick<HostedNode, 'nodeId' | 'bootstrapServers'>[];
  readonly warnings: readonly string[];
};

/**
 * Starts an in-memory broker or cluster in a host of `globalSetup: 'odradek/hosted/setup'`. It runs until `stop` is called
 * or this process ends.
 *
 * @throws {Error} If there is no host, or an option is invalid.
 * @example
 * ```ts
 * await using kafka = await startHostedBroker({ topics: { orders: { partitions: 3 } } });
 * await kafka.produce('orders', { key: '1', value: { total: 3 } });
 * ```
 */
export async function startHostedBroker<Values extends TopicValues = TopicValues>(
  options: HostedBrokerOptions<Values> = {},
): Promise<HostedBroker<Values>> {
  checkOptions('startHostedBroker', options, OPTION_TYPES);
  const { timeoutMs = WAIT_TIMEOUT_MS } = options;
  const topics = topicsByName('startHostedBroker', options.topics);
  checkTimeout(timeoutMs);
  if (timeoutMs > WAIT_MS_MAX) throw new RangeError(`timeoutMs must be at most ${WAIT_MS_MAX}`);
  const args = argumentsOf(options, topics);
  const connect = connectJson(options.connect);
  const { log, remove, startConnect, ...created } = await startFrom(options.from, (from) =>
    createInAnyHost([...args, ...from]),
  );
  let { addresses } = created;
  const passwords = new Map(Object.entries(options.users ?? {}));
  const [login] = Array.from(passwords, ([name, password]) => ({ name, password }));
  const api = new BrokerApi(addresses.adminUrl, timeoutMs, log, login);
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    api.isStopped = true;
    stopping ??= remove();
    return stopping;
  };
  try {
    for (const [name, topic] of Object.entries(topics)) {
      if (topicArgument(name, topic) === null) await createTopic(api, name, topic);
    }
    // A connector would create a missing topic with the default settings, so Connect starts last.
    if (connect !== null) addresses = await startConnect(connect);
  } catch (error) {
    await stop();
    throw error;
  }
  for (const warning of addresses.warnings) process.emitWarning(warning, 'OdradekWarning');
  const security = securityOf(addresses, passwords);
  const { connectUrl } = addresses;
  const worker = connectUrl === null ? null : { url: connectUrl, login, ca: security.tls?.ca };
  return {
    ...hostedTopics<Values>(api),
    ...hostedSnapshots(api),
    ...security,
    ...clusterOf(api, addresses),
    bootstrapServers: addresses.bootstrapServers,
    adminUrl: addresses.adminUrl,
    schemaRegistryUrl: addresses.schemaRegistryUrl ?? '',
    restUrl: addresses.restUrl,
    connectUrl,
    connector: (name) => hostedConnector(api, worker, name),
    faults: faultsOf(api),
    time: timeOf(api),
    requests: async (query) => (await api.call('GET /testing/requests', { query })).items,
    audit: ({ accept, ...rest } = {}) =>
      api.call('GET /testing/audit', {
        query: { ...rest, accept: accept?.toString() || undefined },
      }),
    clearAudit: () => api.call('DELETE /testing/audit'),
    cutPower: () => api.call('POST /testing/power-cut'),
    report: (query) =>
      api.call('GET /testing/report', { query }).then(
        ({ report }) => (log() === '' ? report : `${report}\nBroker log:\n${log()}`),
        (error: Error) => error.message,
      ),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Spreads the workers of a test runner evenly over the hosts, and skips a host that has ended. */
async function createInAnyHost(args: readonly string[]): Promise<Creation<Addresses>> {
  const { [HOSTS_VARIABLE]: list, VITEST_POOL_ID, JEST_WORKER_ID } = process.env;
  if (!list) {
    throw new Error(
      "there is no broker host: add globalSetup: 'odradek/hosted/setup' to the config of Vitest or Jest",
    );
  }
  const urls = list.split(',');
  const worker = Number(VITEST_POOL_ID ?? JEST_WORKER_ID) || process.pid;
  for (let attempt = 1; ; attempt++) {
    const hostUrl = urls[(worker + attempt) % urls.length]!;
    try {
      return await requestBroker<Addresses>(hostUrl, args);
    } catch (error) {
      if (!hasCode(error, 'UNREACHABLE') || attempt === urls.length) throw error;
    }
  }
}

function securityOf(
  { bootstrapServers, caFile }: Addresses,
  passwords: ReadonlyMap<string, string>,
): Pick<HostedBroker, 'tls' | 'clientSettings'> {
  const tls = caFile === null ? null : { ca: readFileSync(caFile, 'utf8'), caFile };
  const transport = tls === null ? 'PLAINTEXT' : 'SSL';
  const protocol = passwords.size === 0 ? transport : (`SASL_${transport}` as const);
  return {
    tls,
    clientSettings: (user) =>
      clientSettings(bootstrapServers, protocol, tls, findCredentials(passwords, user)),
  };
}

function clusterOf(
  api: BrokerApi,
  addresses: Addresses,
): Pick<HostedBroker, 'brokers' | 'partition' | 'heal' | 'moveLeader'> {
  return {
    brokers: addresses.brokers.map((node) => ({
      ...node,
      kill: () => api.call('POST /testing/brokers/:nodeId/kill', { id: node.nodeId }),
      stop: () => api.call('POST /testing/brokers/:nodeId/stop', { id: node.nodeId }),
      restart: () => api.call('POST /testing/brokers/:nodeId/restart', { id: node.nodeId }),
    })),
    partition: (...sides) => api.call('POST /testing/partition', { body: { sides } }),
    heal: () => api.call('POST /testing/heal'),
    moveLeader: (topic, partition, nodeId, query) =>
      api.wait('POST /testing/move-leader', { query, body: { topic, partition, nodeId } }),
  };
}

function faultsOf(api: BrokerApi): HostedBroker['faults'] {
  return {
    add: async (fault) => {
      const { id } = await api.call('POST /testing/faults', { body: fault });
      return {
        hits: async () => (await api.call('GET /testing/faults/:id', { id })).hits,
        hit: async ({ count = 1, ...rest } = {}) => {
          await api.wait('GET /testing/faults/:id', { id, query: { ...rest, hits: count } });
        },
        remove: () => api.call('DELETE /testing/faults/:id', { id }),
      };
    },
    clear: () => api.call('DELETE /testing/faults'),
  };
}

function timeOf(api: BrokerApi): HostedBroker['time'] {
  const change = async (body: BodyOf<'POST /testing/time'>): Promise<void> =>
    void (await api.call('POST /testing/time', { body }));
  return {
    now: async () => new Date((await api.call('GET /testing/time')).now),
    advance: (by, options) => change({ ...options, advance: by }),
    set: (to) => change({ set: to }),
    freeze: () => change({ frozen: true }),
    resume: () => change({ frozen: false }),
  };
}
