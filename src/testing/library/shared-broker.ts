/**
 * One broker for all test files, which runs in the test runner's main process, and private topics in it for each test.
 */

import { randomUUID } from 'node:crypto';
import { messageOf } from '../../base/error-message.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { wallMs } from '../../platform/real-time.ts';
import { isBookkeeping } from '../../protocol/client-kind.ts';
import { securityProtocolOf } from '../../protocol/config/endpoints.ts';
import { SOFTWARE_NAME } from '../../protocol/node-software.ts';
import type { Broker, StartBrokerOptions } from '../../start/library/broker-options.ts';
import { BROKER_OPTION_TYPES } from '../../start/library/library-spec.ts';
import type { ServiceAccess } from '../../start/library/service-options.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import type { BrokerTls } from '../../start/security/broker-tls.ts';
import {
  type ClientSettings,
  clientSettings,
  findCredentials,
} from '../../start/security/client-settings.ts';
import { fetchAudit, remoteChanges, remoteGroupInspector } from '../api/remote-inspection.ts';
import { TestingClient } from '../api/testing-client.ts';
import { CLIENT_ID } from '../client-id.ts';
import type { ConnectAccess } from '../connect/connect-types.ts';
import { deleteConnectors, testConnector } from '../connect/test-connector.ts';
import { reportText } from '../faults/failure-report.ts';
import type { ReportOptions } from '../faults/types.ts';
import { checkName, topicAccess } from '../topics/topic-access.ts';
import { seed, type TopicContext, TopicState } from '../topics/topic-helpers.ts';
import type { TestSchema, TestTopics, TopicAccess, TopicValues } from '../topics/topic-types.ts';
import { topicsByName } from '../topics/topics-option.ts';
import type { AuditFinding, AuditOptions, AuditReport } from '../verdict/findings/report-types.ts';
import { checkTimeout, WAIT_TIMEOUT_MS } from '../wait.ts';
import { launchTestBroker } from './launch-test-broker.ts';

/**
 * The address of the shared broker, which the runner passes to the test processes. `adminUrl` serves the `/testing`
 * HTTP API.
 */
export type SharedAddress = {
  readonly bootstrapServers: string;
  readonly adminUrl: string;
  /** The URL of the built-in schema registry. Null or absent if the shared broker runs without it. */
  readonly schemaRegistryUrl?: string | null;
  /** The URL of Connect's REST API. Null or absent if the shared broker runs without Connect. */
  readonly connectUrl?: string | null;
  /** The URL of the REST proxy. Null or absent if the shared broker runs without it. */
  readonly restUrl?: string | null;
  /** The `users` option. */
  readonly users?: StartBrokerOptions['users'];
  /** The CA, with the `tls` option. */
  readonly tls?: BrokerTls | null;
  /** The initial records without a schema id in those topics, by topic, as digests with their counts. */
  readonly ownRecords?: Readonly<Record<string, readonly [string, number][]>>;
  /** How the helpers encode and decode the shared topics that have a schema. */
  readonly schemas?: Readonly<
    Record<string, { readonly key: SchemaUse; readonly value: SchemaUse }>
  >;
};

type SchemaUse = Pick<TestSchema, 'message' | 'view'> | undefined;

/** The options of `sharedBroker`: those of `startBroker`, and the following. `port` and `adminPort` default to 0. */
export type SharedBrokerOptions = StartBrokerOptions & {
  /** Topics that all tests share, with their initial records, or just their names. They get no suffix. Default: none. */
  readonly topics?: TestTopics<TopicValues> | readonly string[];
  /** The path of a saved snapshot to start from. Cannot be combined with `dataDir`. Default: an empty broker. */
  readonly from?: string;
};

/** The options of `ownTopics`. */
export type OwnTopicsOptions<Values extends TopicValues = TopicValues> = {
  /**
   * Topics to create before each test, with their initial records, or just their names. The real name of `orders` is
   * `kafka.name('orders')`.
   */
  readonly topics?: TestTopics<Values> | readonly string[];
  /** The default timeout in ms of every method that waits. Default: 4000. */
  readonly timeoutMs?: number;
};

/** One test's view of the broker that all tests share, as provided by `ownTopics`. */
export type SharedKafka = TopicAccess &
  ConnectAccess &
  Pick<SharedAddress, 'bootstrapServers' | 'adminUrl'> &
  Pick<ServiceAccess, 'restUrl' | 'tls' | 'clientSettings'> & {
    /**
     * The base URL of the built-in schema registry, which `sharedBroker({ schemaRegistry: true })` enables. Without it,
     * the URL is empty.
     */
    readonly schemaRegistryUrl: string;
    /**
     * Returns `base` with a suffix that is unique to this test, for use as a topic name, group id or transactional id.
     * Topics and connectors with such a name are deleted after the test.
     */
    name(base: string): string;
    /**
     * Returns the audit's findings in the topics that have a name from `name`. `gaps` and the counts of records cover all
     * tests.
     *
     * @throws {TypeError} If an entry of `accept` is invalid.
     */
    audit(options?: AuditOptions): Promise<AuditReport>;
  };

/** A `SharedKafka` with the methods that the fixture calls when the test ends. */
type OpenedKafka = SharedKafka & {
  /** Returns the failure report, limited to requests that contain one of this test's names. */
  report(options?: ReportOptions): Promise<string>;
  close(): Promise<void>;
};

const SHARED_OPTION_TYPES: OptionTypes<SharedBrokerOptions> = {
  ...BROKER_OPTION_TYPES,
  topics: 'any',
  from: 'string',
};
const OWN_OPTION_TYPES: OptionTypes<OwnTopicsOptions> = { topics: 'any', timeoutMs: 'number' };

export async function startSharedBroker(
  options: SharedBrokerOptions,
): Promise<Broker & { readonly address: SharedAddress }> {
  checkOptions('sharedBroker', options, SHARED_OPTION_TYPES);
  const topics = topicsByName('sharedBroker', options.topics);
  const { serveApi } = await import('../http/serve-api.ts');
  const { broker, context } = await launchTestBroker({ ...options, topics }, { serveApi });
  const { bootstrapServers, adminUrl, schemaRegistryUrl, restUrl, connectUrl, tls } = broker;
  const schemas = Array.from(context.state.withSchema, ([name, { key, value }]) => [
    name,
    { key: useOf(key), value: useOf(value) },
  ]);
  const { own, withSchema } = context.state;
  const ownRecords = [...withSchema.keys()].map((name) => [name, [...(own.get(name) ?? [])]]);
  let caFile: string | undefined;
  try {
    caFile = tls?.caFile;
  } catch (error) {
    await broker.stop();
    throw error;
  }
  const address = {
    ...{ bootstrapServers, adminUrl: adminUrl!, schemaRegistryUrl, restUrl, connectUrl },
    users: options.users,
    tls: tls && { ca: tls.ca, caFile: caFile! },
    schemas: Object.fromEntries(schemas),
    ownRecords: Object.fromEntries(ownRecords),
  };
  return { ...broker, address };
}

/** Leaves out the schema's text, because Jest passes the address in an environment variable, whose size is limited. */
function useOf(schema: SchemaUse): SchemaUse {
  return (
    schema && {
      ...(schema.message && { message: schema.message }),
      ...(schema.view && { view: schema.view }),
    }
  );
}

function settingsAt(
  { bootstrapServers, users, tls = null }: SharedAddress,
  user?: string,
): ClientSettings {
  const login = findCredentials(users === undefined ? null : new Map(Object.entries(users)), user);
  return clientSettings(
    bootstrapServers,
    securityProtocolOf(login !== null, tls !== null),
    tls,
    login,
  );
}

export async function openShared(
  address: SharedAddress,
  options: OwnTopicsOptions,
): Promise<OpenedKafka> {
  checkOptions('ownTopics', options, OWN_OPTION_TYPES);
  const { timeoutMs = WAIT_TIMEOUT_MS } = options;
  const topics = topicsByName('ownTopics', options.topics);
  checkTimeout(timeoutMs);
  const ending = `-${randomUUID().slice(0, 8)}`;
  const name = (base: string): string => {
    checkName('topic or group', base);
    return `${base}${ending}`;
  };
  const {
    bootstrapServers,
    adminUrl,
    schemaRegistryUrl = null,
    restUrl = null,
    connectUrl = null,
    tls = null,
  } = address;
  const end = new AbortController();
  const { context, api, connect } = clientsAt(address, end.signal);
  const { client } = context;
  const close = async (): Promise<void> => {
    try {
      if (connect !== null) await deleteConnectors(connect, ending);
      await deleteOwnTopics(client, ending);
    } finally {
      await client.close('the test has ended');
      end.abort(new Error('the test has ended'));
    }
  };
  const named = Object.entries(topics).map(([base, topic]) => [name(base), topic]);
  try {
    await seed(context, Object.fromEntries(named), true);
  } catch (error) {
    await close();
    throw error;
  }
  const insight = remoteGroupInspector(api, client, ending);
  return {
    ...topicAccess(context, timeoutMs, insight),
    bootstrapServers,
    adminUrl,
    schemaRegistryUrl: schemaRegistryUrl ?? '',
    restUrl,
    connectUrl,
    tls,
    clientSettings: (user) => settingsAt(address, user),
    connector: (connector) => testConnector(connect, connector, timeoutMs, insight.causes),
    name,
    audit: async (wanted = {}) => ownFindings(await fetchAudit(api, wanted), ending),
    report: (wanted = {}) => reportOf(api, ending, wanted),
    close,
  };
}

/** Returns how the helpers reach the broker and its services, as the first user if there are users. */
function clientsAt(
  address: SharedAddress,
  ended: AbortSignal,
): {
  context: TopicContext;
  api: TestingClient;
  connect: Parameters<typeof testConnector>[0];
} {
  const {
    bootstrapServers,
    adminUrl,
    schemaRegistryUrl = null,
    connectUrl = null,
    tls = null,
  } = address;
  const [login] = Object.entries(address.users ?? {}).map(([user, password]) => ({
    name: user,
    password,
  }));
  const properties =
    login === undefined && tls === null
      ? undefined
      : new Map(Object.entries(settingsAt(address).java));
  const client = new Client({ bootstrapServers, properties, clientId: CLIENT_ID });
  const api = new TestingClient(adminUrl, { login });
  const context = {
    client,
    state: new TopicState(),
    registry: schemaRegistryUrl === null ? null : { url: schemaRegistryUrl, login, ca: tls?.ca },
    wallMs,
    awaitChange: remoteChanges(api, ended),
  };
  for (const [topic, settings] of Object.entries(address.schemas ?? {}))
    context.state.withSchema.set(topic, settings);
  for (const [topic, counts] of Object.entries(address.ownRecords ?? {}))
    context.state.own.set(topic, new Map(counts));
  const connect =
    connectUrl === null ? null : { url: connectUrl, login: login ?? null, ca: tls?.ca };
  return { context, api, connect };
}

async function deleteOwnTopics(client: Client, ending: string): Promise<void> {
  const { topics } = new Admin(client);
  const names = (await topics.list())
    .map(({ name }) => name!)
    .filter((name) => name.endsWith(ending));
  for (const { name, errorCode } of await topics.delete(names)) {
    checkResponse(`deleting topic ${name}`, errorCode, null);
  }
}

/** Keeps the findings in the topics whose name contains `ending`. */
function ownFindings(
  { losses, risks, accepted, ...rest }: AuditReport,
  ending: string,
): AuditReport {
  const own = (findings: readonly AuditFinding[]): AuditFinding[] =>
    findings.filter(({ topic }) => topic.includes(ending));
  return { losses: own(losses), risks: own(risks), accepted: own(accepted), ...rest };
}

/** Fetches the failure report. It never rejects, so that an unreachable broker does not hide the test's own failure. */
async function reportOf(
  api: TestingClient,
  ending: string,
  options: ReportOptions,
): Promise<string> {
  const isOwn = (request: object): boolean => JSON.stringify(request).includes(ending);
  try {
    const { items } = await api.call('GET /testing/requests');
    const { tickets } = await api.call('GET /inspect/tickets', { query: { limit: 1000 } });
    const sent = items.filter(
      (it) =>
        isOwn(it) && !(it.software.startsWith(`${SOFTWARE_NAME} `) && isBookkeeping(it.clientId)),
    );
    const { hints } = await api.call('GET /testing/report', {
      query: { ...options, name: ending },
    });
    return reportText(sent, tickets.filter(isOwn), hints);
  } catch (error) {
    return `Cannot fetch the request log from the broker: ${messageOf(error)}`;
  }
}
