/**
 * The connections to one cluster, which `Producer`, `Consumer`, `ShareConsumer` and `Admin` build on. It
 * bootstraps, looks up brokers, topics and coordinators, and routes requests to them.
 */

import type { Socket } from 'node:net';
import { ZERO_UUID } from '../base/uuid.ts';
import { sleep, waitAtMost } from '../platform/timers.ts';
import type { Api } from '../protocol/api.ts';
import { COMMAND_CLIENT_ID } from '../protocol/client-kind.ts';
import { DEFAULT_HOST, DEFAULT_PORT, hostAndPortText } from '../protocol/config/endpoints.ts';
import { DIAGNOSTICS_CLIENT_ID } from '../protocol/describe-diagnostics.ts';
import { ErrorCode, isRetriable } from '../protocol/error-codes.ts';
import type { DescribeClusterResponse } from '../protocol/generated/describe-cluster.ts';
import { describeCluster } from '../protocol/generated/describe-cluster.ts';
import { findCoordinator } from '../protocol/generated/find-coordinator.ts';
import type { MetadataResponse, MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { metadata } from '../protocol/generated/metadata.ts';
import { apiVersions } from './apis.ts';
import { Connection } from './connection.ts';
import { repeatAfter } from './controller-requests.ts';
import {
  ConnectionClosedError,
  checkResponse,
  KafkaError,
  LostBrokerError,
  MissingTopicError,
  responseError,
  UnavailableError,
  UnreachableError,
} from './kafka-error.ts';
import { apiVersionsRequest } from './request-builders.ts';
import { CREATION_BACKOFFS_MS, retry, TOPIC_BACKOFFS_MS } from './retries.ts';
import type { SecureConnections } from './secure-connections.ts';

/** CoordinatorType of Apache Kafka. */
const GROUP_KEY_TYPE = 0;
const TRANSACTION_KEY_TYPE = 1;

/** The first DescribeCluster version that can list fenced brokers (KIP-1073). */
const FIRST_WITH_FENCED_BROKERS = 2;

/** The kind of node that DescribeCluster lists (EndpointType of Apache Kafka). */
export const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const;

export type Address = { readonly host: string; readonly port: number };

export type ClientOptions = {
  /** The bootstrap servers, as `host:port,host:port`. One reachable server is enough. */
  readonly bootstrapServers: string;
  /** The connection properties of a Java client: `security.protocol`, `ssl.*` and `sasl.*`. */
  readonly properties?: ReadonlyMap<string, string> | undefined;
  /** `client.id`. */
  readonly clientId?: string;
  /** Addresses by broker id that override the advertised ones, which may not resolve on the broker's own machine. */
  readonly addressById?: ReadonlyMap<number, Address>;
  /** `request.timeout.ms`: how long a broker may send nothing while a response is due. Default: 30 seconds. */
  readonly responseTimeoutMs?: number;
};

export class Client {
  private readonly bootstrapServers: readonly Address[];
  private readonly endpointType: number;
  private readonly connectionByAddress: Map<string, Promise<Connection>>;
  /** The sockets of connections that are being opened. */
  private readonly socketByAddress: Map<string, Socket>;
  private brokerById: Map<number, Address>;
  /** The advertised addresses to which the latest connection has failed. */
  private readonly unreachable: Map<string, UnavailableError> = new Map();
  private readonly properties: ReadonlyMap<string, string> | undefined;
  private readonly clientId: string;
  private readonly addressById: ReadonlyMap<number, Address>;
  private readonly responseTimeoutMs: number | undefined;
  private secureConnections: Promise<SecureConnections> | null;
  /**
   * The node to try first for requests that any node can serve, usually the last one reached. Null before the first
   * request.
   */
  private lastReached: Address | null;
  /** The error message for calls after `close`. Null while the client is open. */
  private closedBecause: string | null;
  private isUnref: boolean;

  /**
   * `endpointType` says whether the bootstrap servers are brokers or controllers. With controllers, requests go to the
   * active one (KIP-919).
   */
  constructor(
    {
      bootstrapServers,
      properties,
      clientId = COMMAND_CLIENT_ID,
      addressById,
      responseTimeoutMs,
    }: ClientOptions,
    endpointType: number = EndpointType.BROKER,
  ) {
    this.bootstrapServers = parseBootstrapServers(bootstrapServers);
    this.endpointType = endpointType;
    this.connectionByAddress = new Map();
    this.socketByAddress = new Map();
    this.brokerById = new Map();
    this.properties = properties;
    this.clientId = clientId;
    this.addressById = addressById ?? new Map();
    this.responseTimeoutMs = responseTimeoutMs;
    this.secureConnections = null;
    this.lastReached = null;
    this.closedBecause = null;
    this.isUnref = false;
  }

  /**
   * Returns a new client with the same credentials, for lookups beside the caller's own work. Odradek's diagnostics and
   * fault injection ignore its client id, so its fetches do not look like those of a consumer. The caller closes it.
   */
  newObserver(): Client {
    const { properties, addressById } = this;
    const bootstrapServers = this.knownAddresses()
      .map(({ host, port }) => hostAndPortText(host, port))
      .join();
    return new Client({
      bootstrapServers,
      properties,
      addressById,
      clientId: DIAGNOSTICS_CLIENT_ID,
    });
  }

  /** Sends the request to any broker, or to the active controller. */
  async request<Request, Response>(
    api: Api<Response, Request>,
    message: Request,
  ): Promise<Response> {
    const isOfControllers = this.endpointType === EndpointType.CONTROLLER;
    const connect = (): Promise<Connection> =>
      isOfControllers ? this.activeController() : this.connectionToAny();
    const connection = await connect();
    try {
      return await connection.request(api, message);
    } catch (error) {
      if (!(error instanceof ConnectionClosedError) || api.key === metadata.key) throw error;
      // If the listener requires authentication, this request fails too, and its error says so.
      if (error.mayNeedAuthentication && !isOfControllers) await this.rejectIfClosed();
      return repeatAfter(error, api, this, async () => (await connect()).request(api, message));
    }
  }

  private async rejectIfClosed(): Promise<void> {
    await this.fetchMetadata([]).catch((error: unknown) => {
      if (error instanceof ConnectionClosedError) throw error;
    });
  }

  async requestFrom<Request, Response>(
    brokerId: number,
    api: Api<Response, Request>,
    message: Request,
  ): Promise<Response> {
    const address = await this.addressOf(brokerId);
    let wasSent = false;
    const send = async (): Promise<Response> => {
      const connection = await this.open(address);
      wasSent = true;
      return connection.request(api, message);
    };
    try {
      return await send().catch((error: unknown) => {
        if (!(error instanceof ConnectionClosedError) || !wasSent) throw error;
        return repeatAfter(error, api, this, send);
      });
    } catch (error) {
      if (!(error instanceof UnavailableError) || !this.isOpen) throw error;
      throw new LostBrokerError(error, wasSent);
    }
  }

  /**
   * Sends a fetch to a broker on a separate connection, because a fetch that waits for records delays every request
   * behind it.
   */
  async fetchFrom<Request, Response>(
    brokerId: number,
    api: Api<Response, Request>,
    message: Request,
  ): Promise<Response> {
    const connection = await this.open(await this.addressOf(brokerId), 'fetch');
    return connection.request(api, message);
  }

  private async activeController(): Promise<Connection> {
    const { controllerId, brokers } = await this.describeControllers();
    const active = brokers.find(({ brokerId }) => brokerId === controllerId);
    if (active === undefined) throw new UnavailableError('no controller is active');
    return this.open(active);
  }

  private async describeControllers(): Promise<DescribeClusterResponse> {
    const response = await this.describeCluster();
    checkResponse('describing the controllers', response.errorCode, response.errorMessage);
    return response;
  }

  /** Lists the brokers, or the controllers if the bootstrap servers are controllers. */
  async describeCluster(
    includeClusterAuthorizedOperations: boolean = false,
    includeFencedBrokers: boolean = false,
  ): Promise<DescribeClusterResponse> {
    const connection = await this.connectionToAny();
    return connection.request(describeCluster, {
      includeClusterAuthorizedOperations,
      endpointType: this.endpointType,
      includeFencedBrokers:
        includeFencedBrokers && connection.versionOf(describeCluster) >= FIRST_WITH_FENCED_BROKERS,
    });
  }

  /** Returns the ids of all brokers, or of all controllers if the client is connected to controllers. */
  async fetchNodeIds(): Promise<number[]> {
    if (this.endpointType === EndpointType.BROKER) await this.fetchMetadata([]);
    else {
      const { brokers } = await this.describeControllers();
      this.brokerById = new Map(brokers.map((controller) => [controller.brokerId, controller]));
    }
    return [...this.brokerById.keys()];
  }

  async connectionTo(brokerId: number): Promise<Connection> {
    return this.open(await this.addressOf(brokerId));
  }

  /**
   * Probes a broker with ApiVersions, and returns true if it refuses or closes the connection or is missing from the
   * metadata. Returns false if the broker responds, or if `timeoutMs` passes without a response.
   */
  async isDown(brokerId: number, timeoutMs: number): Promise<boolean> {
    try {
      await waitAtMost(this.requestFrom(brokerId, apiVersions, apiVersionsRequest()), timeoutMs);
      return false;
    } catch (error) {
      if (error instanceof UnavailableError) return true;
      throw error;
    }
  }

  private async addressOf(brokerId: number): Promise<Address> {
    const known = this.addressById.get(brokerId);
    if (known !== undefined) return known;
    if (!this.brokerById.has(brokerId)) await this.fetchNodeIds();
    const address = this.brokerById.get(brokerId);
    if (address === undefined) throw new UnavailableError(`broker ${brokerId} is not available`);
    return address;
  }

  /**
   * Fetches the metadata of `topics`, or of all topics if it is null. An unknown topic is returned with its error code.
   */
  async fetchMetadata(
    topics: readonly string[] | null,
    allowAutoTopicCreation: boolean = false,
    includeTopicAuthorizedOperations: boolean = false,
  ): Promise<MetadataResponse> {
    if (this.endpointType === EndpointType.CONTROLLER) {
      throw new KafkaError(
        'controllers do not serve topic or broker metadata: connect to a broker',
      );
    }
    const response = await this.request(metadata, {
      topics: topics === null ? null : topics.map((name) => ({ topicId: ZERO_UUID, name })),
      allowAutoTopicCreation,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations,
    });
    this.brokerById = new Map(response.brokers.map((broker) => [broker.nodeId, broker]));
    return response;
  }

  /** Returns the topics once all their partitions have leaders, which takes a moment for a new topic. */
  getTopics(names: readonly string[]): Promise<MetadataResponseTopic[]> {
    return this.awaitTopics(names, readiness);
  }

  /** Returns the metadata of the topics without waiting for partition leaders. Throws if a topic does not exist. */
  lookUpTopics(names: readonly string[]): Promise<MetadataResponseTopic[]> {
    return this.awaitTopics(names, errorCodeOf);
  }

  private async awaitTopics(
    names: readonly string[],
    errorOf: ErrorOfTopic,
  ): Promise<MetadataResponseTopic[]> {
    const { topics } = await this.fetchMetadata(names);
    const ready: MetadataResponseTopic[] = [];
    for (const topic of topics) {
      const isReady = errorOf(topic) === ErrorCode.NONE;
      ready.push(
        isReady ? sortedByPartition(topic) : await this.awaitTopic(topic.name!, false, errorOf),
      );
    }
    return ready;
  }

  /** Like `getTopics`, for one topic. */
  getTopic(name: string, allowAutoTopicCreation: boolean): Promise<MetadataResponseTopic> {
    return this.awaitTopic(name, allowAutoTopicCreation, readiness);
  }

  /**
   * Returns the metadata of a topic to produce to, and asks the broker to auto-create the topic if it is missing. Does
   * not wait for partition leaders.
   */
  openTopic(name: string): Promise<MetadataResponseTopic> {
    return this.awaitTopic(name, true, errorCodeOf);
  }

  /** Like `fetchMetadata` with auto-creation, but gives the broker a moment to create the missing topics. */
  async fetchCreatedMetadata(names: readonly string[]): Promise<MetadataResponse> {
    for (const backoffMs of CREATION_BACKOFFS_MS) {
      const response = await this.fetchMetadata(names, true);
      if (!response.topics.some(({ errorCode }) => isRetriable(errorCode))) return response;
      await sleep(backoffMs);
    }
    return this.fetchMetadata(names, true);
  }

  /** Differs from `retry`: a missing topic fails at once unless it is being created, and so does a failed request. */
  private async awaitTopic(
    name: string,
    allowAutoTopicCreation: boolean,
    errorOf: ErrorOfTopic,
  ): Promise<MetadataResponseTopic> {
    let errorCode: number = ErrorCode.NONE;
    for (const backoffMs of TOPIC_BACKOFFS_MS) {
      const response = await this.fetchMetadata([name], allowAutoTopicCreation);
      const topic = response.topics[0]!;
      errorCode = errorOf(topic);
      if (errorCode === ErrorCode.NONE) return sortedByPartition(topic);
      const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      if (isMissing && !allowAutoTopicCreation) throw new MissingTopicError(name);
      if (!isRetriable(errorCode)) break;
      await sleep(backoffMs);
    }
    throw responseError(`topic ${name}`, errorCode, null);
  }

  /** Returns the broker id of a group's coordinator. */
  findGroupCoordinator(groupId: string): Promise<number> {
    return this.findCoordinator(GROUP_KEY_TYPE, 'group', groupId);
  }

  /** Returns the broker id of a transactional id's coordinator. */
  findTransactionCoordinator(transactionalId: string): Promise<number> {
    return this.findCoordinator(TRANSACTION_KEY_TYPE, 'transactional id', transactionalId);
  }

  private async findCoordinator(keyType: number, what: string, key: string): Promise<number> {
    const found = await retry(
      async () => {
        const response = await this.request(findCoordinator, {
          key,
          keyType,
          coordinatorKeys: [key],
        });
        return response.coordinators[0] ?? response;
      },
      ({ errorCode }) => errorCode,
    );
    checkResponse(`no coordinator for ${what} ${key}`, found.errorCode, null);
    this.brokerById.set(found.nodeId, { host: found.host, port: found.port });
    return found.nodeId;
  }

  get isOpen(): boolean {
    return this.closedBecause === null;
  }

  /** Stops the connections from keeping the process alive. */
  unref(): void {
    this.isUnref = true;
    for (const opening of this.connectionByAddress.values()) {
      // Ignore a connection that fails to open: it cannot keep the process alive.
      opening.then(
        (connection) => connection.unref(),
        () => {},
      );
    }
  }

  /** Closes the client permanently, so that a late heartbeat opens no new connection. Later calls fail with `reason`. */
  async close(reason: string = 'the client is closed'): Promise<void> {
    this.closedBecause ??= reason;
    // Do not wait for connection attempts to an unresponsive host.
    for (const socket of this.socketByAddress.values()) socket.destroy();
    // Invalid settings have been reported to the caller that opened a connection.
    this.secureConnections?.then(
      (it) => it.close(),
      () => {},
    );
    const opened = [...this.connectionByAddress.values()];
    this.connectionByAddress.clear();
    for (const connection of await Promise.allSettled(opened)) {
      if (connection.status === 'fulfilled') connection.value.close();
    }
  }

  /** Connects to a bootstrap server or, if none is reachable, to a broker from the metadata. */
  async connectionToAny(): Promise<Connection> {
    const addresses = this.knownAddresses();
    const lost = new Set<Address>();
    let failure: unknown = null;
    for (const address of addresses) {
      if (!lost.has(address) && (await this.isLost(address))) {
        // Defer an address whose connection has failed: a stalled broker accepts connections but never responds.
        lost.add(address);
        addresses.push(address);
        continue;
      }
      try {
        const connection = await this.open(address);
        this.lastReached = address;
        return connection;
      } catch (error) {
        // Prefer to report a broker's rejection, which is more informative than an unreachable node.
        const isRefusal = !(error instanceof UnavailableError);
        if (failure === null || (isRefusal && failure instanceof UnavailableError)) failure = error;
      }
    }
    throw failure;
  }

  /** Sets the `host:port` that is tried first for requests that any broker can serve. */
  preferBroker(address: string): void {
    this.lastReached = parseBootstrapServers(address)[0]!;
  }

  /** Returns the addresses in order of preference, without duplicates. */
  private knownAddresses(): Address[] {
    const byName = new Map<string, Address>();
    const first = this.lastReached === null ? [] : [this.lastReached];
    const named = [...this.brokerById].map(([id, address]) => this.addressById.get(id) ?? address);
    for (const address of [...first, ...this.bootstrapServers, ...named]) {
      const name = `${address.host} ${address.port}`;
      if (!byName.has(name)) byName.set(name, address);
    }
    return [...byName.values()];
  }

  private async isLost({ host, port }: Address): Promise<boolean> {
    const known = this.connectionByAddress.get(`${host} ${port} `);
    if (known === undefined) return false;
    return known.then(
      ({ isOpen }) => !isOpen,
      () => true,
    );
  }

  private async connect(
    { host, port }: Address,
    onSocket: (socket: Socket) => void,
  ): Promise<Connection> {
    if (this.properties === undefined) {
      return Connection.open(host, port, undefined, this.clientId, onSocket);
    }
    // Loaded lazily, because Node's TLS module takes several milliseconds to load.
    this.secureConnections ??= newSecureConnections(this.properties, this.clientId);
    return (await this.secureConnections).open(host, port, onSocket);
  }

  private async open(address: Address, purpose: string = ''): Promise<Connection> {
    const key = `${address.host} ${address.port} ${purpose}`;
    const known = this.connectionByAddress.get(key);
    if (known !== undefined) {
      const connection = await known;
      if (connection.isOpen) return connection;
      // Another caller that awaited the same connection may have replaced it already.
      if (this.connectionByAddress.get(key) !== known) return this.open(address, purpose);
      // The connection has failed, or its SASL session is about to expire.
      connection.closeLater();
    }
    this.checkIsOpen();
    const opening = this.connect(address, (socket) => {
      if (this.isOpen) this.socketByAddress.set(key, socket);
      else socket.destroy();
    }).catch((error: unknown) => {
      throw this.withAddressSource(error, address);
    });
    this.connectionByAddress.set(key, opening);
    try {
      const connection = await opening;
      this.unreachable.delete(hostAndPortText(address.host, address.port));
      if (this.isUnref) connection.unref();
      if (this.responseTimeoutMs !== undefined)
        connection.setResponseTimeout(this.responseTimeoutMs);
      return connection;
    } catch (error) {
      this.connectionByAddress.delete(key);
      this.checkIsOpen();
      throw error;
    } finally {
      this.socketByAddress.delete(key);
    }
  }

  /** Says that an unreachable address is an advertised one, unless the client has last reached the cluster there. */
  private withAddressSource(error: unknown, { host, port }: Address): unknown {
    const isSame = (it: Address | null): boolean => it?.host === host && it.port === port;
    if (!(error instanceof UnreachableError) || isSame(this.lastReached)) return error;
    const [brokerId] = [...this.brokerById].find(([, it]) => isSame(it)) ?? [];
    if (brokerId === undefined) return error;
    const explained = error.advertisedBy(brokerId);
    this.unreachable.set(hostAndPortText(host, port), explained);
    return explained;
  }

  /** Returns one of the errors if the latest connection to every broker's advertised address has failed. */
  findAdvertisedFailure(): UnavailableError | undefined {
    const errors = [...this.brokerById.values()].map(({ host, port }) =>
      this.unreachable.get(hostAndPortText(host, port)),
    );
    return errors.includes(undefined) ? undefined : errors[0];
  }

  /** Throws an `UnavailableError` with the reason that was passed to `close`, if the client is closed. */
  checkIsOpen(): void {
    if (this.closedBecause !== null) throw new UnavailableError(this.closedBecause);
  }
}

async function newSecureConnections(
  properties: ReadonlyMap<string, string>,
  clientId: string,
): Promise<SecureConnections> {
  const { SecureConnections } = await import('./secure-connections.ts');
  return new SecureConnections(properties, clientId);
}

type ErrorOfTopic = (topic: MetadataResponseTopic) => number;

function errorCodeOf({ errorCode }: MetadataResponseTopic): number {
  return errorCode;
}

/** Returns NONE if all partitions have leaders, and otherwise the topic's error or LEADER_NOT_AVAILABLE. */
function readiness(topic: MetadataResponseTopic): number {
  if (topic.errorCode !== ErrorCode.NONE) return topic.errorCode;
  const isLed = topic.partitions.every(({ leaderId }) => leaderId >= 0);
  return isLed ? ErrorCode.NONE : ErrorCode.LEADER_NOT_AVAILABLE;
}

function sortedByPartition(topic: MetadataResponseTopic): MetadataResponseTopic {
  const partitions = topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);
  return { ...topic, partitions };
}

/** `host`, `host:port` or `[IPv6]:port`. As in Java's client, a prefix such as `PLAINTEXT://` has no effect. */
const BOOTSTRAP_SERVER =
  /^(?:[\w%.-]*:\/\/)?(?:\[([0-9a-zA-Z:.%]+)\]|([^:/[\]\s]+))(?::([0-9]+))?$/;

/** Parses a comma-separated list of addresses. A number alone is a port on this machine. */
export function parseBootstrapServers(text: string): Address[] {
  return text.split(',').map((untrimmed) => {
    const entry = untrimmed.trim();
    const match = BOOTSTRAP_SERVER.exec(
      /^[0-9]+$/.test(entry) ? `${DEFAULT_HOST}:${entry}` : entry,
    );
    const port = Number(match?.[3] ?? DEFAULT_PORT);
    if (match === null || port < 1 || port > 65535) {
      throw new KafkaError(
        `${entry || 'an empty string'} is not a valid broker address: expected host:port`,
      );
    }
    return { host: match[1] ?? match[2]!, port };
  });
}
