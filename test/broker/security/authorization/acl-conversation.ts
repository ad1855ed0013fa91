/**
 * A scripted exchange about authorization that runs against this broker and against Apache Kafka. It creates, describes
 * and deletes ACLs, and has every request of `auth-table.ts` denied. It returns the responses as lines.
 *
 * The client is `User:ANONYMOUS`, and resources without ACLs are allowed. At the end it may not even alter the ACLs.
 */
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { servedApis } from '../../../../src/broker/server/apis.ts';
import { ApiKey, apiName } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import { type ApiName, encodeRequest } from '../../../simulator/messages.ts';
import { TcpClient } from '../../../support/tcp-client.ts';
import { until } from '../../../support/until.js';
import { type AuthRow, GROUP, TOPIC } from './auth-row.ts';
import { clusterRows, resourceRows, TRANSACTIONAL_ID } from './auth-table.ts';

export const ACL_CONFIGS: Readonly<Record<string, string>> = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'allow.everyone.if.no.acl.found': 'true',
};

const TIMEOUT_MS = 30_000;
const CLUSTER = 4;
const READ = 3;
const [ALL, CREATE, ALTER, DESCRIBE] = [2, 5, 7, 8];
const [DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE] = [10, 11, 12];
const FIRST = { resourceType: 2, resourceName: 'foo', resourcePatternType: 3 };
const ENTRY = { principal: 'User:bob', host: '*', operation: READ, permissionType: 3 };
const ANY_NAMES = { resourceNameFilter: null, principalFilter: null, hostFilter: null };
const ANY = {
  ...ANY_NAMES,
  resourceTypeFilter: 1,
  patternTypeFilter: 1,
  operation: 1,
  permissionType: 1,
};

type Answer = { readonly [name: string]: unknown };

export class AclConversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;

  private constructor(client: TcpClient) {
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const client = await TcpClient.open(port);
    const conversation = new AclConversation(client);
    await conversation.prepare();
    await conversation.acls();
    await conversation.denials();
    await client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    const topics = [{ name: TOPIC, numPartitions: 1, replicationFactor: 1 }];
    await this.ask('CreateTopics', 7, { topics, timeoutMs: 5000 });
    for (const [keyType, key] of [
      [0, GROUP],
      [1, TRANSACTIONAL_ID],
    ]) {
      const request = { keyType, coordinatorKeys: [key] };
      await until(`the coordinator of ${key}`, TIMEOUT_MS, async () => {
        const { coordinators } = await this.ask('FindCoordinator', 4, request);
        return (coordinators as Answer[])[0]!['errorCode'] === 0;
      });
    }
  }

  private async acls(): Promise<void> {
    const creations = [
      { ...FIRST, ...ENTRY },
      { ...FIRST, ...ENTRY },
      { ...FIRST, ...ENTRY, operation: ALL, permissionType: 2, host: '10.0.0.1' },
      { ...FIRST, ...ENTRY, resourceName: 'fo', resourcePatternType: 4 },
      { ...FIRST, ...ENTRY, resourceName: '*' },
      { ...FIRST, ...ENTRY, resourceType: 3 },
      { ...FIRST, ...ENTRY, resourceType: CLUSTER },
      { ...FIRST, ...ENTRY, resourceType: 99 },
      { ...FIRST, ...ENTRY, resourceName: '' },
      { ...FIRST, ...ENTRY, resourcePatternType: 99 },
      { ...FIRST, ...ENTRY, operation: 99 },
      { ...FIRST, ...ENTRY, permissionType: 99 },
      { ...FIRST, ...ENTRY, principal: 'bob' },
    ];
    const filters = [
      { ...ANY, resourceNameFilter: 'foo' },
      { ...ANY, resourceNameFilter: 'foo', patternTypeFilter: 2 },
      { ...ANY, resourceTypeFilter: 2, patternTypeFilter: 4 },
      { ...ANY, hostFilter: '10.0.0.1' },
      { ...ANY, operation: READ },
      { ...ANY, permissionType: 2 },
      { ...ANY, principalFilter: 'User:eve' },
      { ...ANY, resourceTypeFilter: 99 },
      { ...ANY, patternTypeFilter: 99 },
      { ...ANY, operation: 99 },
      { ...ANY, permissionType: 99 },
    ];
    for (let version = 1; version <= 3; version++) {
      await this.say('CreateAcls', version, { creations });
      await until('5 ACLs', TIMEOUT_MS, async () => (await this.countAcls()) === 5);
      for (const filter of filters) await this.say('DescribeAcls', version, filter);
      await this.say('DeleteAcls', version, { filters });
      await until('0 ACLs', TIMEOUT_MS, async () => (await this.countAcls()) === 0);
    }
    for (const any of [
      { resourceType: 1 },
      { resourcePatternType: 1 },
      { resourcePatternType: 2 },
      { operation: 1 },
      { permissionType: 1 },
    ]) {
      const spoilt = { ...FIRST, ...ENTRY, ...any };
      await this.say('CreateAcls', 3, { creations: [{ ...FIRST, ...ENTRY }, spoilt] });
    }
    for (const unknown of [
      { ...ANY, operation: 0 },
      { ...ANY, resourceTypeFilter: 0 },
    ]) {
      await this.say('DescribeAcls', 3, unknown, true);
    }
  }

  /** Denies permissions in stages. Each stage removes those that its requests need. */
  private async denials(): Promise<void> {
    await this.create([{ resourceType: CLUSTER, operation: ALL, permissionType: 3 }]);
    await this.deny([2, 3, 5], '*', [ALL]);
    const isOfCluster = ({ denied, needs }: AuthRow): boolean =>
      denied === ErrorCode.CLUSTER_AUTHORIZATION_FAILED || needs[0]!.includes('CLUSTER');
    for (const line of resourceRows) if (!isOfCluster(line)) await this.sayLine(line);
    const others = [DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE, CREATE, DESCRIBE];
    await this.deny([CLUSTER], 'kafka-cluster', others);
    // CLUSTER_ACTION stays allowed, because Apache Kafka's broker needs it to reach its own controller.
    const ofCluster = [...resourceRows.filter(isOfCluster), ...clusterRows].filter(
      ({ needs }) => !needs[0]!.startsWith('CLUSTER_ACTION'),
    );
    const needsAlter = ({ needs }: AuthRow): boolean => needs[0]!.startsWith('ALTER CLUSTER');
    for (const line of ofCluster) if (!needsAlter(line)) await this.sayLine(line);
    await this.say('DescribeCluster', 2, {
      endpointType: 1,
      includeClusterAuthorizedOperations: true,
    });
    await this.deny([CLUSTER], 'kafka-cluster', [ALTER]);
    // WriteTxnMarkers accepts either CLUSTER_ACTION or ALTER.
    const isMarking = ({ apiKey }: AuthRow): boolean => apiKey === ApiKey.WriteTxnMarkers;
    for (const line of ofCluster) {
      if (needsAlter(line) && !isMarking(line)) await this.sayLine(line);
    }
  }

  private async create(acls: readonly object[]): Promise<void> {
    const common = { resourceName: 'kafka-cluster', resourcePatternType: 3, host: '*' };
    const creations = acls.map((acl) => ({ ...common, principal: 'User:ANONYMOUS', ...acl }));
    await this.say('CreateAcls', 3, { creations });
  }

  private async deny(types: number[], resourceName: string, operations: number[]): Promise<void> {
    const denials = types.flatMap((resourceType) =>
      operations.map((operation) => ({ resourceType, resourceName, operation, permissionType: 2 })),
    );
    await this.create(denials);
    // Waiting for the last ACL is enough, since they take effect together.
    await until('the ACLs to apply', TIMEOUT_MS, async () => {
      if (operations.includes(ALTER)) {
        const { results } = await this.ask('CreateAcls', 3, {
          creations: [{ ...FIRST, ...ENTRY }],
        });
        return (results as Answer[])[0]!['errorCode'] !== 0;
      }
      if (operations.includes(DESCRIBE)) return (await this.countAcls()) === -1;
      return (await this.countAcls()) >= denials.length;
    });
  }

  /** Returns the number of ACLs, or -1 if describing them is denied. */
  private async countAcls(): Promise<number> {
    const { errorCode, resources } = await this.ask('DescribeAcls', 3, ANY);
    if (errorCode !== 0) return -1;
    return (resources as { acls: unknown[] }[]).reduce((sum, { acls }) => sum + acls.length, 0);
  }

  private async sayLine({ apiKey, version, request }: AuthRow): Promise<void> {
    const api = servedApis.advertised(false).find((it) => it.apiKey === apiKey)!;
    const versions = version === undefined ? [api.minVersion, api.maxVersion] : [version];
    for (const each of new Set(versions)) {
      // Apache Kafka does not serve what it does not advertise.
      if (each <= api.maxVersion) await this.say(apiName(apiKey) as ApiName, each, request);
    }
  }

  /**
   * Sends a request and records the response. With `isLast`, the server is expected to close the connection instead.
   */
  private async say(api: ApiName, version: number, body: object, isLast = false): Promise<void> {
    this.lines.push(`${api} v${version} ${JSON.stringify(body, bytesAsText)}`);
    if (isLast) {
      const other = await TcpClient.open(this.client.socket.remotePort!);
      const answer = await other.exchange(encodeRequest(api, version, body, 1));
      await other.close();
      this.lines.push(`  ${answer === null ? 'the connection was closed' : 'an answer'}`);
      return;
    }
    const answer = await this.ask(api, version, body);
    this.lines.push(`  ${JSON.stringify(readable(answer))}`);
  }

  private async ask(api: ApiName, version: number, body: object): Promise<Answer> {
    return (await this.client.requestAny(api, version, body)) as Answer;
  }
}

function bytesAsText(name: string, value: unknown): unknown {
  return name === 'records' ? 'a batch' : value;
}

const RANDOM: ReadonlySet<string> = new Set(['port', 'clusterId', 'brokers', 'topicId']);

/** Removes the request description from a denial message, because Apache Kafka includes the connection in it. */
export function withoutRequestDescription(text: string): string {
  return text.replace(/Request \w.*? needs (\w+) permission\./g, 'Request needs $1 permission.');
}

/** Removes values that vary between runs, and sorts lists that Apache Kafka returns in hash order. */
function readable(value: unknown): unknown {
  if (Array.isArray(value)) {
    const list = value.map((each) => readable(each));
    return list.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  }
  if (typeof value === 'string') return withoutRequestDescription(value);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([name, field]) => {
    if (/errorCode$/i.test(name)) return [name, errorName(field as number)];
    if (RANDOM.has(name) && field !== ZERO_UUID) return [name, '…'];
    return [name, readable(field)];
  });
  return Object.fromEntries(entries);
}
