/** The broker of the authorization tests, and helpers that read its responses. */
import { metadataDeltaBetween } from '../../../../src/broker/core/metadata/delta-between.ts';
import { newMetadataImage } from '../../../../src/broker/core/metadata/image.ts';
import { servedApis } from '../../../../src/broker/server/apis.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
} from '../../../../src/protocol/acl.ts';
import { ApiKey, apiName } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ApiName } from '../../../simulator/messages.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { type AuthRow, GROUP, TOPIC } from './auth-row.ts';
import { TRANSACTIONAL_ID } from './auth-table.ts';

const STANDARD = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const AUTHORIZATION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]);

export type Json = { readonly [name: string]: Json } & readonly Json[] & number;

/** A broker whose clients are `User:alice`, on a broker's listener and on a controller's. */
export class Bench {
  readonly sim: SimBroker;
  private grantedCount = 0;
  private admin!: SimConnection;
  private client!: SimConnection;
  private controllerClient!: SimConnection;

  constructor(properties: Record<string, string> = {}) {
    this.sim = new SimBroker({
      properties: {
        'authorizer.class.name': STANDARD,
        'super.users': 'User:ANONYMOUS',
        'offsets.topic.num.partitions': '1',
        'transaction.state.log.num.partitions': '1',
        'transaction.two.phase.commit.enable': 'true',
        ...properties,
      },
    });
    this.connectAll();
    const topic = { name: TOPIC, numPartitions: 1, replicationFactor: 1 };
    this.asAdmin(ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 1000 });
    const features = this.sim.broker.image.features as Map<string, number>;
    for (const feature of ['share.version', 'streams.version']) features.set(feature, 1);
    // These lookups create the internal topics of both coordinators.
    this.asAdmin(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: [GROUP] });
    this.asAdmin(ApiKey.FindCoordinator, 4, { keyType: 1, coordinatorKeys: [TRANSACTIONAL_ID] });
  }

  /** Replaces all of alice's permissions. Each is written as `OPERATION TYPE name`. */
  grant(rights: readonly string[]): void {
    const { authorizer } = this.sim.broker.access;
    const [before, after] = [newMetadataImage(), newMetadataImage()];
    for (let i = 0; i < this.grantedCount; i++) before.acls.set(`acl${i}`, {} as never);
    this.grantedCount = rights.length;
    authorizer!.onMetadataDelta(after, metadataDeltaBetween(before, after));
    rights.forEach((right, i) => {
      const [operation, resourceType, resourceName] = right.split(' ');
      after.acls.set(`acl${i}`, {
        id: `acl${i}`,
        resourceType: ResourceType[resourceType as keyof typeof ResourceType],
        resourceName: resourceName!,
        patternType: PatternType.LITERAL,
        principal: 'User:alice',
        host: '127.0.0.1',
        operation: AclOperation[operation as keyof typeof AclOperation],
        permissionType: AclPermissionType.ALLOW,
      });
    });
    authorizer!.onMetadataDelta(after, metadataDeltaBetween(newMetadataImage(), after));
  }

  ask(line: Pick<AuthRow, 'apiKey' | 'version' | 'onController' | 'request'>): Json {
    const isController = line.onController === true;
    const versions = servedApis
      .advertised(isController)
      .find(({ apiKey }) => apiKey === line.apiKey)!;
    const connection = isController ? this.controllerClient : this.client;
    return this.askOn(connection, line.apiKey, line.version ?? versions.maxVersion, line.request);
  }

  /** Sends a request as the super user, in the API's newest version. */
  asSuperUser({ apiKey, request }: Pick<AuthRow, 'apiKey' | 'request'>): Json {
    const api = servedApis.advertised(false).find((it) => it.apiKey === apiKey)!;
    return this.asAdmin(apiKey, api.maxVersion, request);
  }

  asAdmin(apiKey: ApiKey, version: number, request: object): Json {
    return this.askOn(this.admin, apiKey, version, request);
  }

  private askOn(connection: SimConnection, apiKey: ApiKey, version: number, request: object): Json {
    return this.sim.requestAny(connection, apiName(apiKey) as ApiName, version, request) as Json;
  }

  restart(): void {
    this.sim.restart('clean');
    this.connectAll();
  }

  private connectAll(): void {
    this.admin = this.sim.connect();
    this.client = this.connectAlice('PLAINTEXT');
    this.controllerClient = this.connectAlice('CONTROLLER');
  }

  private connectAlice(listenerName: string): SimConnection {
    const connection = this.sim.connect(listenerName);
    const { requester } = this.sim.broker.connections.find(connection.connectionId)!;
    requester.principal = 'User:alice';
    return connection;
  }
}

/** Returns the values of all error code fields, at any depth. */
export function errorCodes(response: Json): number[] {
  if (response === null || typeof response !== 'object') return [];
  return Object.entries(response as Record<string, Json>).flatMap(([name, value]) =>
    /errorCode$/i.test(name) ? [value] : errorCodes(value),
  );
}

export function denials(response: Json): number[] {
  return [...new Set(errorCodes(response).filter((code) => AUTHORIZATION_ERRORS.has(code)))];
}
