/** Validates the requests of the console's API and dispatches them to their handlers. */
import { Admin } from '../client/admin/admin.ts';
import type { Request } from '../http/fastify.ts';
import { BadRequestError, booleanParam, NotFoundError, stringParam } from '../http/query.ts';
import { ADDITIONS, type Change, REMOVALS } from './access.ts';
import type {
  Attempt,
  BrokerChange,
  BrokerView,
  ClusterTable,
  ConsoleRoute,
  CreatedTopic,
  FlowView,
  GroupList,
  GroupView,
  NewTopic,
  OffsetReset,
  ResetView,
  TopicChange,
  TopicList,
  TopicView,
} from './api-types.ts';
import { CLUSTER_TABLES } from './cluster-tables.ts';
import * as configs from './configs.ts';
import * as connectorConfigs from './connect/connector-configs.ts';
import * as connectors from './connect/connectors.ts';
import type { ConsoleContext } from './console-host.ts';
import { digestOf } from './digest.ts';
import * as flow from './flow.ts';
import * as groupList from './group-list.ts';
import * as groups from './groups.ts';
import * as monitor from './monitor/monitor-api.ts';
import * as records from './records/record-api.ts';
import { parseCursor } from './records/record-query.ts';
import { resend } from './records/resend-api.ts';
import { bodyOf, integerOf, nameOf, pageOf } from './request-fields.ts';
import * as schemas from './schemas/schema-api.ts';
import * as topics from './topics.ts';
import type { UserClient } from './user-client.ts';

type RouteHandler = (
  own: UserClient,
  request: Request,
  context: ConsoleContext,
) => Promise<unknown>;

export const routeHandlers: { readonly [route in ConsoleRoute]: RouteHandler } = {
  'GET health': monitor.readHealth,
  'GET overview': monitor.readOverview,
  'GET findings': monitor.listFindings,
  'GET topics': listTopics,
  'POST topics': createTopic,
  'GET topic': describeTopic,
  'PATCH topic': changeTopic,
  'DELETE topic': deleteTopic,
  'DELETE topic/records': emptyTopic,
  'GET records': records.readPage,
  'POST records': once(records.produceRecord),
  'POST records/search': records.searchRecords,
  'POST records/export': records.prepareExport,
  'POST records/resend': once(resend),
  'GET broker': describeBroker,
  'PATCH broker': changeBroker,
  'GET groups': listGroups,
  'GET group': describeGroup,
  'GET group/in-flight': monitor.listInFlight,
  'GET group/lags': monitor.listLags,
  'DELETE group': deleteGroup,
  'POST group/offsets': resetGroup,
  'DELETE group/offsets': deleteGroupOffsets,
  'GET flow': readFlow,
  'GET sheet': readClusterTable,
  'POST sheet': addRow,
  'DELETE sheet': removeRow,
  'GET schemas': schemas.listSchemas,
  'GET schema': schemas.describeSubject,
  'GET schema/comparison': schemas.compareVersions,
  'GET schema/messages': schemas.listMessages,
  'GET schema/sample': schemas.sampleOfSubject,
  'POST schema/check': schemas.checkSchema,
  'POST schema': schemas.registerSchema,
  'PATCH schema': schemas.setCompatibility,
  'DELETE schema': schemas.deleteSchema,
  'GET connectors': connectors.listConnectors,
  'GET connector': connectors.describeConnector,
  'POST connector': connectorConfigs.createConnector,
  'PUT connector': connectorConfigs.changeConnector,
  'DELETE connector': connectorConfigs.deleteConnector,
  'GET connector/config': connectorConfigs.readConfig,
  'GET connector/plugins': connectorConfigs.listPlugins,
  'POST connector/validation': connectorConfigs.validateConfig,
  'POST connector/action': connectors.controlConnector,
};

const TOPICS_DEFAULT = 200;

/** Runs a handler once for each `Attempt`, because users and browsers repeat a request whose response was lost. */
function once(handler: RouteHandler): RouteHandler {
  return (own, request, context) => {
    const body = bodyOf<Attempt>(request.body);
    if (body.attemptId === undefined) return handler(own, request, context);
    const key = digestOf(body);
    const response = own.attempts.find(key) ?? handler(own, request, context);
    own.attempts.put(key, response);
    return response;
  };
}

function listTopics({ client }: UserClient, { query }: Request): Promise<TopicList> {
  const search = stringParam('search', query['search']) ?? '';
  const withInternal = booleanParam('internal', query['internal']);
  return topics.listTopics(new Admin(client), search, withInternal, pageOf(query, TOPICS_DEFAULT));
}

function createTopic({ client }: UserClient, { body }: Request): Promise<CreatedTopic> {
  const { name, partitions = null, replicas = null, ...given } = bodyOf<NewTopic>(body);
  if (typeof name !== 'string' || name === '')
    throw new BadRequestError('name is required and must be a non-empty string');
  return topics.createTopic(new Admin(client), {
    name,
    partitions: partitions === null ? null : integerOf('partitions', partitions, 1),
    replicas: replicas === null ? null : integerOf('replicas', replicas, 1),
    configs: configsOf(given.configs ?? {}) as NewTopic['configs'],
  });
}

function describeTopic({ client }: UserClient, request: Request): Promise<TopicView> {
  return topics.describeTopic(new Admin(client), nameOf(request));
}

function changeTopic({ client }: UserClient, request: Request): Promise<void> {
  const { partitions, configs: changes } = bodyOf<TopicChange>(request.body);
  return topics.changeTopic(new Admin(client), nameOf(request), {
    ...(partitions !== undefined && { partitions: integerOf('partitions', partitions, 1) }),
    ...(changes !== undefined && { configs: configsOf(changes) }),
  });
}

function deleteTopic({ client }: UserClient, request: Request): Promise<void> {
  return topics.deleteTopic(new Admin(client), nameOf(request));
}

function emptyTopic({ client }: UserClient, request: Request): Promise<void> {
  const { until } = bodyOf<{ readonly until: unknown }>(request.body ?? {});
  if (until !== undefined && typeof until !== 'string')
    throw new BadRequestError('until must be a string');
  const ends = until === undefined ? null : parseCursor(until);
  return topics.emptyTopic(new Admin(client), nameOf(request), ends);
}

function describeBroker({ client }: UserClient, { query }: Request): Promise<BrokerView> {
  return configs.describeBroker(new Admin(client), stringParam('name', query['name']) ?? '');
}

function changeBroker({ client }: UserClient, request: Request): Promise<void> {
  const change = bodyOf<BrokerChange>(request.body);
  return configs.changeBroker(new Admin(client), nameOf(request), {
    configs: configsOf(change.configs ?? {}),
    isClusterWide: change.isClusterWide === true,
  });
}

function listGroups({ client }: UserClient, { query }: Request): Promise<GroupList> {
  const topic = stringParam('topic', query['topic']);
  const page = pageOf(query, groupList.GROUPS_DEFAULT);
  const search = stringParam('search', query['search']) ?? '';
  if (topic !== undefined)
    return groupList.listGroupsOfTopic(new Admin(client), topic, search, page);
  return groupList.listGroups(new Admin(client), search, page);
}

function describeGroup({ client }: UserClient, request: Request): Promise<GroupView> {
  return groups.describeGroup(new Admin(client), nameOf(request));
}

function deleteGroup({ client }: UserClient, request: Request): Promise<void> {
  return groups.deleteGroup(new Admin(client), nameOf(request));
}

function deleteGroupOffsets({ client }: UserClient, request: Request): Promise<void> {
  const topic = stringParam('topic', request.query['topic']);
  if (!topic) throw new BadRequestError('topic is required and must be a non-empty string');
  return groups.deleteOffsets(new Admin(client), nameOf(request), topic);
}

function resetGroup({ client }: UserClient, request: Request): Promise<ResetView[]> {
  const { topic, to, offsets, isExecuted } = bodyOf<OffsetReset>(request.body);
  if (typeof topic !== 'string' || topic === '')
    throw new BadRequestError('topic is required and must be a non-empty string');
  if (offsets !== undefined && typeof offsets !== 'string')
    throw new BadRequestError('offsets must be a string');
  return groups.resetGroup(new Admin(client), nameOf(request), {
    topic,
    to: targetOf(to),
    offsets,
    isExecuted: isExecuted === true,
  });
}

function targetOf(to: unknown): OffsetReset['to'] {
  if (to === 'earliest' || to === 'latest') return to;
  if (typeof to !== 'object' || to === null) return integerOf('to', to);
  return { timeMs: integerOf('timeMs', (to as { readonly timeMs?: unknown }).timeMs) };
}

function readFlow(own: UserClient, _request: Request, { host }: ConsoleContext): Promise<FlowView> {
  return flow.readFlow(own, host);
}

function readClusterTable({ client }: UserClient, request: Request): Promise<ClusterTable> {
  const name = nameOf(request);
  if (!Object.hasOwn(CLUSTER_TABLES, name)) throw new NotFoundError(`there is no table ${name}`);
  return CLUSTER_TABLES[name]!(new Admin(client));
}

function addRow({ client }: UserClient, request: Request): Promise<unknown> {
  return changeOf(ADDITIONS, nameOf(request))(new Admin(client), request.body);
}

function removeRow({ client }: UserClient, request: Request): Promise<unknown> {
  return changeOf(REMOVALS, nameOf(request))(new Admin(client), request.body);
}

function changeOf(changes: ReadonlyMap<string, Change>, table: string): Change {
  const change = changes.get(table);
  if (change !== undefined) return change;
  throw new NotFoundError(
    `cannot change table ${table}: expected one of ${[...changes.keys()].join(', ')}`,
  );
}

function configsOf(changes: unknown): Record<string, string | null> {
  const all = bodyOf<Record<string, string | null>>(changes);
  for (const [name, value] of Object.entries(all)) {
    if (value === null || typeof value === 'string') continue;
    throw new BadRequestError(
      `the value of ${name} must be a string, not ${JSON.stringify(value)}`,
    );
  }
  return all as Record<string, string | null>;
}
