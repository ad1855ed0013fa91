/**
 * Finds the clients whose last response was an error. A client has several connections, and may share its id with other
 * clients, so an error is kept for each connection until a later success shows that its client has continued.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import {
  ENTRIES_MAX,
  type ErrorEvent,
  type OffsetsEvent,
  type Sender,
  type SuccessEvent,
} from './client-events.ts';

const ERRORS_MAX = 200;
const PROMPT_CLOSE_MS = 1000;
/** A new broker creates a coordinator's topic within this time. Until then, clients retry. */
const COORDINATOR_WAIT_MS = 2000;

/** The errors after which libraries rejoin, look up a broker again, or have what they asked for. */
const HANDLED_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.TOPIC_ALREADY_EXISTS,
  ErrorCode.ELECTION_NOT_NEEDED,
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
  ErrorCode.REBOOTSTRAP_REQUIRED,
  // Libraries move to the next leader, and in a test the cause is usually an injected disk fault.
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

const DENIALS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]);

/** The APIs whose outcome no library shows to the application. */
const IGNORED_APIS: ReadonlySet<number> = new Set([
  ApiKey.ApiVersions,
  ApiKey.LeaveGroup,
  ApiKey.GetTelemetrySubscriptions,
  ApiKey.PushTelemetry,
]);

/** The APIs that a library keeps sending by itself. Their success does not show that the application has continued. */
const BACKGROUND_APIS: ReadonlySet<number> = new Set([
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.Metadata,
  ApiKey.FindCoordinator,
  ApiKey.Fetch,
  ApiKey.ShareFetch,
  ApiKey.Heartbeat,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
]);

const PRODUCER_APIS: ReadonlySet<number> = new Set([
  ApiKey.Produce,
  ApiKey.InitProducerId,
  ApiKey.AddPartitionsToTxn,
  ApiKey.EndTxn,
]);

/** The errors that a producer gets after another one has left a gap in its sequence or spoiled its transaction. */
const FOLLOW_UPS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
]);

export function isFollowUp({ errorCode }: ErrorEvent): boolean {
  return FOLLOW_UPS.has(errorCode);
}

export function isIgnoredApi(apiKey: number): boolean {
  return IGNORED_APIS.has(apiKey);
}

export function isDenial(errorCode: ErrorCode): boolean {
  return DENIALS.has(errorCode);
}

export function isHandledError(errorCode: ErrorCode): boolean {
  return HANDLED_ERRORS.has(errorCode);
}

/** `hasClosedPromptly` is typical of a test that expects the error. A client that needs a success stays, or retries. */
export type ListedError = ErrorEvent & { readonly hasClosedPromptly: boolean };

type LastError = { readonly error: ErrorEvent; isOpen: boolean; hasClosedPromptly: boolean };

export class LastErrors {
  private readonly byConnection: RecentItems<LastError> = new RecentItems(ERRORS_MAX);
  /** By topic, the error of a call that has created it and is not retried. Only a later use of the topic ends it. */
  private readonly abandoned: RecentItems<ErrorEvent> = new RecentItems(ERRORS_MAX);
  private readonly deletedTopics: RecentItems<string> = new RecentItems(ENTRIES_MAX);
  /** By client id, the last refused write outside a transaction. */
  private readonly refusals: RecentItems<ErrorEvent> = new RecentItems(ERRORS_MAX);
  /** By client id, since when it has found no coordinator. */
  private readonly waitingSince: RecentItems<number> = new RecentItems(ERRORS_MAX);

  onError(error: ErrorEvent): void {
    // The failed offset commit of a transaction matters only if it leads to an abort.
    if (isHandledError(error.errorCode) || this.isTransient(error)) return;
    const earlier = this.byConnection.find(error.connection)?.error;
    if (earlier !== undefined && isFollowUp(error) && !isFollowUp(earlier)) return;
    // A teardown deletes topics while their clients still run, and then waits until the topics are gone.
    const isExpected =
      error.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION &&
      this.deletedTopics.find(error.topic ?? '') !== undefined;
    if (isExpected) return;
    if (error.apiKey === ApiKey.Produce && !error.transactionalId)
      this.refusals.put(error.clientId, error);
    this.byConnection.put(error.connection, { error, isOpen: true, hasClosedPromptly: false });
    if (error.mayCreateTopics && error.topic !== null && error.partition === null)
      if (hasTrait(error.library, 'abandonsNewTopics')) this.abandoned.put(error.topic, error);
  }

  onUsed({ kind, clientId, offsets }: OffsetsEvent): void {
    for (const { topic } of offsets) {
      const error = this.abandoned.find(topic);
      if (error === undefined) continue;
      // A group that has no partitions stays so when a producer writes.
      const isOwn = error.isOfConsumer ? kind === 'fetched' : error.clientId === clientId;
      if (isOwn) this.abandoned.delete(topic);
    }
  }

  onSuccess(success: SuccessEvent): void {
    if (success.apiKey === ApiKey.FindCoordinator) this.waitingSince.delete(success.clientId);
    if (success.apiKey === ApiKey.Produce) this.refusals.delete(success.clientId);
    for (const last of [...this.byConnection.values()]) {
      if (hasContinued(last, success)) this.byConnection.delete(last.error.connection);
    }
  }

  onClosed(connection: string, afterMs: number): void {
    const last = this.byConnection.find(connection);
    if (last === undefined) return;
    last.isOpen = false;
    last.hasClosedPromptly = afterMs < PROMPT_CLOSE_MS;
  }

  onDeleteTopics(topics: readonly string[]): void {
    for (const topic of topics) {
      this.deletedTopics.put(topic, topic);
      this.abandoned.delete(topic);
    }
  }

  /** Forgets the errors, but not the deleted topics. */
  clear(): void {
    this.byConnection.clear();
    this.abandoned.clear();
    this.refusals.clear();
  }

  /** Returns a client's last error from Metadata, if it is recent. */
  findLookup({ clientId }: Sender, sinceMs: number): ErrorEvent | undefined {
    return Array.from(this.byConnection.values(), ({ error }) => error).findLast(
      (it) => it.apiKey === ApiKey.Metadata && it.clientId === clientId && it.wallMs >= sinceMs,
    );
  }

  /** Returns a client's last refused write to another topic, if it is recent. */
  findRefusal(clientId: string, topic: string, sinceMs: number): ErrorEvent | undefined {
    const error = this.refusals.find(clientId);
    return error && error.topic !== topic && error.wallMs >= sinceMs ? error : undefined;
  }

  listDeletedTopics(): Set<string> {
    return new Set(this.deletedTopics.values());
  }

  /** Returns the errors, oldest first. */
  list(): ListedError[] {
    const abandoned = Array.from(this.abandoned.values(), (error) => ({
      error,
      hasClosedPromptly: false,
    }));
    return [...abandoned, ...this.byConnection.values()].map(({ error, hasClosedPromptly }) => ({
      ...error,
      hasClosedPromptly,
    }));
  }

  private isTransient({ errorCode, clientId, wallMs }: ErrorEvent): boolean {
    if (errorCode !== ErrorCode.COORDINATOR_NOT_AVAILABLE) return false;
    const sinceMs = this.waitingSince.find(clientId) ?? wallMs;
    this.waitingSince.put(clientId, sinceMs);
    return wallMs - sinceMs < COORDINATOR_WAIT_MS;
  }
}

function hasContinued({ error, isOpen }: LastError, success: SuccessEvent): boolean {
  if (success.clientId !== error.clientId) return false;
  // Tests of ACLs use several principals with one client id.
  if (isDenial(error.errorCode) && success.principal !== error.principal) return false;
  const isSameTopic = error.topic !== null && success.topics.includes(error.topic);
  // The application has asked whether the topic exists.
  if (isSameTopic && success.apiKey === ApiKey.CreateTopics) return true;
  const isSameConnection = success.connection === error.connection;
  if (error.isRetriedHere && !isSameConnection) return false;
  const isSameSubject = error.topic === null ? success.group === error.group : isSameTopic;
  if (success.apiKey === error.apiKey && isSameSubject) return true;
  if (success.apiKey === error.apiKey && isSameConnection && error.apiKey !== ApiKey.Metadata)
    return true;
  // A test's producer often has the client id of its consumer.
  if (error.isOfConsumer && !isSameConnection && PRODUCER_APIS.has(success.apiKey)) return false;
  // So do the producer and the consumer of a service, which commits its input although the write has failed.
  if (error.apiKey === ApiKey.Produce && success.group !== null) return false;
  return !BACKGROUND_APIS.has(success.apiKey) && (isOpen || isSameConnection);
}
