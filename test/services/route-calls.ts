import kafkajs, { type AclEntry, Kafka, type KafkaConfig } from 'kafkajs';
import { expect } from 'vitest';
import { callApi, tokenOf } from '../console/api-client.ts';
import { type AllServices, type Sent, send } from './all-services.ts';
import { PARAMS, ROUTE_TABLE, type Row, SCHEMA } from './route-table.ts';

// Node finds only some of the named exports of this CommonJS package.
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, logLevel, ResourcePatternTypes } =
  kafkajs;

const CALLERS = ['anonymous', 'bob', 'root'] as const;
type Caller = (typeof CALLERS)[number];
export type Service = keyof typeof ROUTE_TABLE;

export const ACLS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:root',
  'odradek.schema.registry.acls': 'true',
  'offsets.topic.num.partitions': '1',
};
export const ROOT = {
  sasl: { mechanism: 'plain', username: 'root', password: 'root-secret' },
} as const;

export type Authentication = {
  /** How a super user connects to the first listener. */
  readonly superUser: Partial<KafkaConfig>;
  /** False: every caller is User:ANONYMOUS, which has no rights, whatever credentials it sends. */
  readonly authenticates: boolean;
};
export type Services = {
  readonly urls: AllServices['urls'];
  readonly broker: { readonly listeners: readonly { host: string; port: number }[] };
};

export function basic(user: string): Record<string, string> {
  return { authorization: `Basic ${btoa(`${user}:${user}-secret`)}` };
}

export function kafkaOf({ broker }: Services, options: Partial<KafkaConfig>): Kafka {
  const { host, port } = broker.listeners[0]!;
  return new Kafka({ brokers: [`${host}:${port}`], logLevel: logLevel.NOTHING, ...options });
}

export function allow(
  principal: string,
  type: 'TOPIC' | 'GROUP',
  resourceName: string,
  operation: AclEntry['operation'] = AclOperationTypes.ALL,
): AclEntry {
  return {
    principal,
    host: '*',
    resourceType: AclResourceTypes[type],
    resourceName,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    operation,
    permissionType: AclPermissionTypes.ALLOW,
  };
}

/** Creates what the table refers to, and returns the cluster id. */
export async function seed(services: Services, setup: Authentication): Promise<string> {
  const admin = kafkaOf(services, setup.superUser).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'orders' }] });
  await admin.setOffsets({
    groupId: 'billing',
    topic: 'orders',
    partitions: [{ partition: 0, offset: '0' }],
  });
  // Without authentication, the registry is User:ANONYMOUS too. That principal may register the first schema only.
  const anonymous = 'User:ANONYMOUS';
  const temporary = allow(anonymous, 'TOPIC', 'orders');
  await admin.createAcls({
    acl: [
      allow(anonymous, 'TOPIC', '_schemas'),
      allow(anonymous, 'GROUP', 'schema-registry'),
      temporary,
    ],
  });
  const registered = await send(
    services.urls.registry,
    'POST /subjects/orders-value/versions',
    basic('root'),
    SCHEMA,
  );
  expect(registered).toMatchObject({ status: 200 });
  await admin.deleteAcls({ filters: [temporary] });
  const { clusterId } = await admin.describeCluster();
  await admin.disconnect();
  return clusterId;
}

/** The console takes a session, and the other services take Basic authentication. */
export async function headersOf(
  { urls }: Services,
  caller: string,
): Promise<Record<'console' | 'others', Record<string, string>>> {
  const broker = { adminUrl: urls.admin };
  const token = { 'x-odradek-token': await tokenOf(broker) };
  if (caller === 'anonymous') return { console: token, others: {} };
  const login = { user: caller, password: `${caller}-secret` };
  const { body } = await callApi<{ session: string }>(broker, 'POST', 'login', token, login);
  return { console: { ...token, 'x-odradek-session': body.session }, others: basic(caller) };
}

function outcomeOf([, access, details]: Row, { status, text }: Sent): string {
  if (status === 401) return 'unauthenticated';
  // The console returns Kafka's errors as 400, and REST reports them per record or per topic.
  const reportsDenial =
    status === 400 ? /authoriz|needs \w+ permission/i.test(text) : /"error_code":403/.test(text);
  if (status === 403 || (access !== 'open' && access !== 'user' && reportsDenial)) return 'denied';
  const isServed = details?.status === undefined ? status < 300 : status === details.status;
  if (!isServed) return `${status} ${text.slice(0, 200)}`;
  return access === 'filtered' && !/orders|billing/.test(text) ? 'filtered' : 'served';
}

function expectedOf([, access]: Row, caller: Caller, { authenticates }: Authentication): string {
  if (access === 'open') return 'served';
  if (authenticates && caller === 'anonymous') return 'unauthenticated';
  if (access === 'user' || (authenticates && caller === 'root')) return 'served';
  if (access === 'schemas' && !authenticates) return 'served';
  return access === 'filtered' ? 'filtered' : 'denied';
}

/** Calls every row of the table, and returns the outcomes that differ from it. The last row cuts the broker's power. */
export async function violationsOf(
  services: Services,
  setup: Authentication,
  cluster: string,
  table: typeof ROUTE_TABLE = ROUTE_TABLE,
): Promise<string[]> {
  const headers = await Promise.all(CALLERS.map((caller) => headersOf(services, caller)));
  // The flow page records a client's writes only after the page has been requested once.
  await send(services.urls.admin, 'GET /console/api/flow', headers[2]!.console);
  const wrong: string[] = [];
  for (const [service, rows] of Object.entries(table)) {
    for (const row of rows) {
      const [route, , { params, query, body } = {}] = row;
      const values: Record<string, string> = { ...PARAMS, cluster, ...params };
      const path = route.replace(/(?<=\/):(\w+)/g, (_, name) => values[name]!).replace('::', ':');
      for (const [index, caller] of CALLERS.entries()) {
        const own = (text: string) =>
          text.replace('CALLER', caller).replace('NUMBER', `${index + 1}`);
        const sent = await send(
          services.urls[service as Service],
          own(query === undefined ? path : `${path}?${query}`),
          headers[index]![route.includes('/console/') ? 'console' : 'others'],
          body && JSON.parse(own(JSON.stringify(body))),
        );
        const [outcome, expected] = [outcomeOf(row, sent), expectedOf(row, caller, setup)];
        if (outcome !== expected) wrong.push(`${route} as ${caller}: ${outcome}, not ${expected}`);
      }
    }
  }
  return wrong;
}
