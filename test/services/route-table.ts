/**
 * Every HTTP route, with who may use it. `route-access.test.ts` calls the rows in this order, and fails for a route that has
 * no row. The topic `orders`, the group `billing` and the subject `orders-value` exist.
 */

/**
 * - `open`: served without credentials.
 * - `user`: served to every authenticated user.
 * - `filtered`: served to every authenticated user, but names `orders` and `billing` only to one with rights.
 * - `acl`: refused to a user without rights.
 * - `schemas`: like `acl`, for the right to read `_schemas`.
 */
export type Access = 'open' | 'user' | 'filtered' | 'acl' | 'schemas';

export type Details = {
  /** Replaces the default values of the path's parameters. `CALLER` and `NUMBER` stand for the caller's name and number. */
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: string;
  readonly body?: object;
  /** The status for a caller who is allowed, if it is not 2xx: the fixture has no such resource. */
  readonly status?: number;
};

export type Row = readonly [route: string, access: Access, details?: Details];

export const PARAMS: Readonly<Record<string, string>> = {
  topic: 'orders',
  partition: '0',
  group: 'billing',
  instance: 'CALLER',
  consumer: 'nobody',
  broker: '1',
  subject: 'orders-value',
  version: '1',
  id: '1',
  ticket: '999999',
  name: 'retention.ms',
  guid: '00000000-0000-0000-0000-000000000000',
  context: '.empty',
  resourceId: 'r',
  namespace: 'n',
};

export const SCHEMA = { schema: '{"type":"record","name":"Order","fields":[]}' };
const MISSING: Details = { status: 404 };

const TOPIC_QUERY = 'name=orders';
const USER = { user: 'carol', mechanism: 'SCRAM-SHA-256', password: 'secret' };
const CONSOLE: readonly Row[] = [
  ['GET /', 'open'],
  ['GET /console/console.js', 'open'],
  ['GET /console/console.css', 'open'],
  ['POST /console/api/login', 'open', { body: { user: 'bob', password: 'bob-secret' } }],
  ['GET /console/api/topics', 'filtered'],
  ['POST /console/api/topics', 'acl', { body: { name: 'scratch' } }],
  ['GET /console/api/topic', 'acl', { query: TOPIC_QUERY }],
  ['PATCH /console/api/topic', 'acl', { query: 'name=scratch', body: { partitions: 2 } }],
  ['POST /console/api/records/resend', 'acl', { body: { topic: 'orders', to: 'scratch' } }],
  ['DELETE /console/api/topic/records', 'acl', { query: 'name=scratch' }],
  ['DELETE /console/api/topic', 'acl', { query: 'name=scratch' }],
  ['POST /console/api/records', 'acl', { body: { topic: 'orders', value: 'a' } }],
  ['GET /console/api/records', 'acl', { query: 'topic=orders' }],
  ['POST /console/api/records/search', 'acl', { body: { topic: 'orders' } }],
  ['POST /console/api/records/export', 'acl', { body: { topic: 'orders', format: 'csv' } }],
  ['GET /console/download', 'open', MISSING],
  ['GET /console/api/broker', 'acl'],
  [
    'PATCH /console/api/broker',
    'acl',
    { query: 'name=1', body: { configs: { 'log.retention.bytes': '-1' } } },
  ],
  ['DELETE /console/api/group', 'acl', { query: 'name=absent', status: 404 }],
  ['GET /console/api/groups', 'filtered'],
  ['GET /console/api/group', 'acl', { query: 'name=billing' }],
  [
    'POST /console/api/group/offsets',
    'acl',
    { query: 'name=billing', body: { topic: 'orders', to: 'earliest', isExecuted: true } },
  ],
  ['DELETE /console/api/group/offsets', 'acl', { query: 'name=absent&topic=orders', status: 404 }],
  ['GET /console/api/flow', 'filtered'],
  // The brokers omit the groups and topics that the caller may not describe. The fixture has no share group.
  ['GET /console/api/group/in-flight', 'user', { query: 'name=billing' }],
  // The history comes from the caller's own samples, which have only the groups that the caller may describe.
  ['GET /console/api/group/lags', 'user', { query: 'name=billing' }],
  ['GET /console/api/health', 'user'],
  ['GET /console/api/overview', 'filtered'],
  ['GET /console/api/findings', 'filtered', { query: 'name=billing' }],
  ['GET /console/api/schema/sample', 'schemas', { query: 'name=orders-value' }],
  ['GET /console/api/schema/messages', 'schemas', { query: 'name=orders-value' }],
  ['GET /console/api/schemas', 'schemas'],
  ['GET /console/api/schema', 'schemas', { query: 'name=orders-value' }],
  ['GET /console/api/schema/comparison', 'schemas', { query: 'name=orders-value&newer=1&older=1' }],
  [
    'POST /console/api/schema/check',
    'schemas',
    { query: 'name=orders-value', body: { type: 'AVRO', ...SCHEMA } },
  ],
  [
    'POST /console/api/schema',
    'acl',
    { query: 'name=scratch-value', body: { type: 'AVRO', ...SCHEMA } },
  ],
  [
    'PATCH /console/api/schema',
    'acl',
    { query: 'name=scratch-value', body: { compatibility: 'NONE' } },
  ],
  ['DELETE /console/api/schema', 'acl', { query: 'name=scratch-value' }],
  // The fixture runs no Connect worker, which would check the caller's credentials again.
  ['GET /console/api/connectors', 'user', MISSING],
  ['GET /console/api/connector', 'user', { query: 'name=a', ...MISSING }],
  [
    'POST /console/api/connector/action',
    'user',
    { query: 'name=a', body: { action: 'pause' }, ...MISSING },
  ],
  ['GET /console/api/connector/config', 'user', { query: 'name=a', ...MISSING }],
  ['GET /console/api/connector/plugins', 'user', MISSING],
  ['POST /console/api/connector', 'user', { query: 'name=a', body: { config: {} }, ...MISSING }],
  ['PUT /console/api/connector', 'user', { query: 'name=a', body: { config: {} }, ...MISSING }],
  ['POST /console/api/connector/validation', 'user', { body: { config: {} }, ...MISSING }],
  ['DELETE /console/api/connector', 'user', { query: 'name=a', ...MISSING }],
  ['GET /console/api/sheet', 'acl', { query: 'name=acls' }],
  ['POST /console/api/sheet', 'acl', { query: 'name=users', body: USER }],
  ['DELETE /console/api/sheet', 'acl', { query: 'name=users', body: USER }],
  ['DELETE /console/api/login', 'open'],
];

const MONITORING: readonly Row[] = [
  ['GET /health/live', 'open'],
  ['GET /health/ready', 'open'],
  ['GET /health/in-sync', 'open'],
  ['GET /health/cluster', 'open'],
  ['GET /v1/status/ready', 'open'],
  ['GET /v1/cluster/health_overview', 'open'],
  ['GET /v1/brokers', 'open'],
  ['GET /v1/cluster_config', 'open'],
  ['GET /metrics', 'open'],
  ['GET /inspect/tickets', 'open'],
  ['GET /inspect/tickets/:ticket', 'open', MISSING],
  ['GET /inspect/connections', 'open'],
  ['GET /inspect/partitions', 'open'],
  ['GET /inspect/share-partitions', 'open'],
  ['GET /inspect/share-partitions/deliveries', 'open', { status: 400 }],
  ['GET /inspect/why', 'open'],
];

const OWN_FAULT: Details = { params: { id: 'NUMBER' } };
const TESTING: readonly Row[] = [
  ['GET /testing/openapi.json', 'open'],
  ['POST /testing/faults', 'open', { body: { api: 'EndTxn', error: 'NOT_COORDINATOR' } }],
  ['GET /testing/faults', 'open'],
  ['GET /testing/faults/:id', 'open', OWN_FAULT],
  ['DELETE /testing/faults/:id', 'open', OWN_FAULT],
  ['DELETE /testing/faults', 'open'],
  // This seed's empty selection leaves the traffic of the other rows alone.
  ['POST /testing/chaos', 'open', { body: { seed: 1, faults: [] } }],
  ['GET /testing/chaos', 'open'],
  ['POST /testing/chaos/traffic', 'open', { body: { usual: [] } }],
  ['GET /testing/chaos/traffic', 'open'],
  ['GET /testing/chaos/worker', 'open'],
  ['POST /testing/chaos/worker', 'open'],
  ['GET /testing/requests', 'open'],
  ['DELETE /testing/requests', 'open'],
  ['GET /testing/audit', 'open'],
  ['DELETE /testing/audit', 'open'],
  ['GET /testing/time', 'open'],
  ['POST /testing/time', 'open', { body: { advance: 1 } }],
  ['POST /testing/topics', 'acl', { body: { name: 'of-a-test' } }],
  ['POST /testing/records/:topic', 'acl', { query: 'timeoutMs=60000', body: { value: 'a' } }],
  ['GET /testing/records/:topic', 'acl', { query: 'timeoutMs=60000' }],
  ['GET /testing/groups/:group', 'acl', { query: 'timeoutMs=60000' }],
  ['POST /testing/groups/:group/reset', 'acl', { query: 'timeoutMs=60000' }],
  ['POST /testing/snapshots', 'acl'],
  ['GET /testing/snapshots', 'acl'],
  ['GET /testing/snapshots/:id', 'acl'],
  ['GET /testing/snapshots/:id/files', 'acl', { query: 'path=meta.properties' }],
  ['POST /testing/snapshots/:id', 'acl'],
  ['DELETE /testing/snapshots/:id', 'acl'],
  ['GET /testing/report', 'open'],
  ['POST /testing/causes', 'open'],
  ['GET /testing/connectors/:name', 'user', { status: 400 }],
  ['GET /testing/changes', 'open', { query: 'topic=orders' }],
  ['GET /testing/positions', 'open', { query: 'group=billing' }],
  ['POST /testing/positions', 'open', { query: 'group=billing' }],
  ['GET /testing/brokers', 'open'],
  ...[
    ...['kill', 'stop', 'restart'].map((it) => `brokers/:nodeId/${it}`),
    ...['partition', 'heal', 'move-leader'],
  ].map((path): Row => [`POST /testing/${path}`, 'open', { params: { nodeId: '1' }, status: 400 }]),
  ['POST /testing/power-cut', 'open'],
];

const VERSION = '/subjects/:subject/versions/:version';
const OTHER: Details = { params: { subject: 'other-value' } };
const COMPATIBILITY = { compatibility: 'FULL' };
const MODE = { mode: 'READWRITE' };
const REGISTRY: readonly Row[] = [
  ...[
    ...['/', '/metrics', '/openapi.json', '/subjects', '/subjects/:subject/versions', VERSION],
    ...[`${VERSION}/schema`, `${VERSION}/referencedby`, '/schemas', '/schemas/types'],
    ...['', '/schema', '/subjects', '/versions'].map((it) => `/schemas/ids/:id${it}`),
    ...['/config', '/mode', '/contexts', '/v1/metadata/id', '/v1/metadata/version'],
    ...['/associations/resources/:resourceId', '/associations/resources/:namespace/:name'],
    '/associations/subjects/:subject',
  ].map((path): Row => [`GET ${path}`, 'user']),
  ['GET /subjects/:subject/metadata', 'user', { query: 'key=a&value=b', status: 404 }],
  ['GET /schemas/guids/:guid', 'user', MISSING],
  ['GET /schemas/guids/:guid/ids', 'user', MISSING],
  ['POST /subjects/:subject', 'user', { body: SCHEMA }],
  ['POST /compatibility/subjects/:subject/versions', 'user', { body: SCHEMA }],
  [`POST /compatibility${VERSION}`, 'user', { body: SCHEMA }],
  ['POST /subjects/:subject/versions', 'acl', { ...OTHER, body: SCHEMA }],
  [`POST ${VERSION}/tags`, 'acl', { ...OTHER, body: { metadata: { properties: { a: 'b' } } } }],
  [`DELETE ${VERSION}`, 'acl', OTHER],
  ['DELETE /subjects/:subject', 'acl', OTHER],
  ['PUT /config', 'acl', { body: COMPATIBILITY }],
  ['DELETE /config', 'acl'],
  ['PUT /config/:subject', 'acl', { body: COMPATIBILITY }],
  ['GET /config/:subject', 'user', { query: 'defaultToGlobal=true' }],
  ['DELETE /config/:subject', 'acl'],
  ['PUT /mode', 'acl', { body: MODE }],
  ['DELETE /mode', 'acl'],
  ['PUT /mode/:subject', 'acl', { body: MODE }],
  ['GET /mode/:subject', 'user', { query: 'defaultToGlobal=true' }],
  ['DELETE /mode/:subject', 'acl'],
  ['DELETE /contexts/:context', 'acl', MISSING],
];

const RECORDS = { records: [{ value: 'YQ==' }] };
const PARTITIONS = { partitions: [{ topic: 'orders', partition: 0 }] };
const OFFSETS = { offsets: [{ topic: 'orders', partition: 0, offset: 0 }] };
const INSTANCE = '/consumers/:group/instances/:instance';
const REST_V2: readonly Row[] = [
  ['GET /', 'user'],
  ['GET /openapi.json', 'user'],
  ['GET /metrics', 'user'],
  ['GET /brokers', 'user'],
  ['GET /topics', 'filtered'],
  ['GET /topics/:topic', 'acl'],
  ['POST /topics/:topic', 'acl', { body: RECORDS }],
  ['GET /topics/:topic/partitions', 'acl'],
  ['GET /topics/:topic/partitions/:partition', 'acl'],
  ['POST /topics/:topic/partitions/:partition', 'acl', { body: RECORDS }],
  ['GET /topics/:topic/partitions/:partition/offsets', 'acl'],
  // A consumer instance is state of the proxy. The brokers are involved once it seeks, reads or commits.
  ['POST /consumers/:group', 'user', { body: { name: 'CALLER', 'auto.commit.enable': 'false' } }],
  [`POST ${INSTANCE}/assignments`, 'user', { body: PARTITIONS }],
  [`GET ${INSTANCE}/assignments`, 'user'],
  [`POST ${INSTANCE}/positions/end`, 'acl', { body: PARTITIONS }],
  [`POST ${INSTANCE}/positions/beginning`, 'acl', { body: PARTITIONS }],
  [`POST ${INSTANCE}/positions`, 'acl', { body: OFFSETS }],
  [`GET ${INSTANCE}/records`, 'acl', { query: 'timeout=30000' }],
  [`POST ${INSTANCE}/offsets`, 'acl', { body: OFFSETS }],
  [`GET ${INSTANCE}/offsets`, 'acl', { body: PARTITIONS }],
  [`DELETE ${INSTANCE}/subscription`, 'user'],
  [`POST ${INSTANCE}/subscription`, 'user', { body: { topics: ['orders'] } }],
  [`GET ${INSTANCE}/subscription`, 'user'],
  [`DELETE ${INSTANCE}`, 'user'],
];

const CLUSTER = '/v3/clusters/:cluster';
const TOPIC = `${CLUSTER}/topics/:topic`;
const PARTITION = `${TOPIC}/partitions/:partition`;
const GROUP = `${CLUSTER}/consumer-groups/:group`;
const ACL = {
  resource_type: 'TOPIC',
  resource_name: 'unused',
  pattern_type: 'LITERAL',
  principal: 'User:carol',
  host: '*',
  operation: 'READ',
  permission: 'ALLOW',
};
const RECORD = { value: { type: 'STRING', data: 'a' } };
const SCRATCH: Details = { params: { topic: 'scratch-v3' } };

function configRows(path: string, name: string): Row[] {
  const params = { name };
  return [
    [`PUT ${path}/:name`, 'acl', { params, body: { value: '2000000' } }],
    [`POST ${path}::alter`, 'acl', { body: { data: [{ name, value: '3000000' }] } }],
    [`GET ${path}`, 'acl'],
    [`GET ${path}/:name`, 'acl', { params }],
    [`DELETE ${path}/:name`, 'acl', { params }],
  ];
}

const REST_V3: readonly Row[] = [
  ['GET /v3/clusters', 'user'],
  [`GET ${CLUSTER}`, 'user'],
  [`POST ${CLUSTER}/acls`, 'acl', { body: ACL }],
  [`POST ${CLUSTER}/acls::batch`, 'acl', { body: { data: [ACL] } }],
  [`GET ${CLUSTER}/acls`, 'acl'],
  [`DELETE ${CLUSTER}/acls`, 'acl', { query: String(new URLSearchParams(ACL)) }],
  [`GET ${CLUSTER}/brokers`, 'user'],
  [`GET ${CLUSTER}/brokers/-/configs`, 'acl'],
  [`GET ${CLUSTER}/brokers/:broker`, 'user'],
  [`GET ${CLUSTER}/brokers/:broker/partition-replicas`, 'filtered'],
  [`GET ${CLUSTER}/consumer-groups`, 'filtered'],
  [`GET ${GROUP}`, 'acl'],
  [`GET ${GROUP}/consumers`, 'acl'],
  [`GET ${GROUP}/consumers/:consumer`, 'acl', MISSING],
  [`GET ${GROUP}/consumers/:consumer/assignments`, 'acl', MISSING],
  [`GET ${GROUP}/consumers/:consumer/assignments/:topic/partitions/:partition`, 'acl', MISSING],
  [`GET ${GROUP}/lag-summary`, 'acl'],
  [`GET ${GROUP}/lags`, 'acl'],
  [`GET ${GROUP}/lags/:topic/partitions/:partition`, 'acl'],
  [`GET ${CLUSTER}/topics`, 'filtered'],
  [`POST ${CLUSTER}/topics`, 'acl', { body: { topic_name: 'scratch-v3' } }],
  [`GET ${CLUSTER}/topics/-/configs`, 'filtered'],
  [
    `POST ${CLUSTER}/topics/-/configs::alter`,
    'acl',
    {
      body: { data: [{ topic_name: 'orders', configs: [{ name: 'retention.ms', value: '-1' }] }] },
    },
  ],
  [`GET ${CLUSTER}/topics/-/partitions/-/reassignment`, 'acl'],
  [`GET ${TOPIC}`, 'acl'],
  [`PATCH ${TOPIC}`, 'acl', { ...SCRATCH, body: { partitions_count: 2 } }],
  [`DELETE ${TOPIC}`, 'acl', SCRATCH],
  [`GET ${TOPIC}/default-configs`, 'acl'],
  [`GET ${TOPIC}/partitions`, 'acl'],
  [`GET ${TOPIC}/partitions/-/reassignment`, 'acl'],
  [`GET ${PARTITION}`, 'acl'],
  [`GET ${PARTITION}/reassignment`, 'acl', MISSING],
  [`GET ${PARTITION}/replicas`, 'acl'],
  [`GET ${PARTITION}/replicas/:broker`, 'acl'],
  [`POST ${TOPIC}/records`, 'acl', { body: RECORD }],
  [`POST ${TOPIC}/records::batch`, 'acl', { body: { entries: [{ id: 'a', ...RECORD }] } }],
  ...configRows(`${TOPIC}/configs`, 'max.message.bytes'),
  ...configRows(`${CLUSTER}/brokers/:broker/configs`, 'message.max.bytes'),
  ...configRows(`${CLUSTER}/broker-configs`, 'message.max.bytes'),
];

/** The admin server comes last, because its last rows restore a snapshot and cut the power. */
export const ROUTE_TABLE: Readonly<Record<'registry' | 'rest' | 'admin', readonly Row[]>> = {
  registry: REGISTRY,
  rest: [...REST_V2, ...REST_V3],
  admin: [...MONITORING, ...CONSOLE, ...TESTING],
};
