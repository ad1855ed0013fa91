/**
 * Tracks the client instances that push metrics (`ClientMetricsManager`). It limits how often each instance may send
 * GetTelemetrySubscriptions and PushTelemetry, and checks that a push has the current subscription id.
 */
import type { Prng } from '../../../base/prng.ts';
import { randomUuid, type Uuid } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { PushTelemetryRequest } from '../../../protocol/generated/push-telemetry.ts';
import {
  type ClientAttributes,
  type EffectiveSubscription,
  effectiveSubscriptionOf,
  type Subscription,
} from './subscriptions.ts';

/**
 * The maximum number of tracked client instances, the same as in Apache Kafka's cache. An evicted instance is treated
 * as new.
 */
const INSTANCES_MAX = 16_384;
const COMPRESSION_TYPE_MAX = 4;

type Instance = {
  readonly attributes: ClientAttributes;
  readonly connectionId: number;
  readonly wanted: EffectiveSubscription;
  readonly subscriptionsVersion: number;
  askedAtMs: number;
  pushedAtMs: number;
  /** True if the client's last push had the `terminating` flag. */
  isTerminating: boolean;
  /**
   * The result of the last push. After UNKNOWN_SUBSCRIPTION_ID or UNSUPPORTED_COMPRESSION_TYPE, the client may request
   * its subscription again immediately.
   */
  lastError: ErrorCode;
};

export class ClientInstances {
  /** Instances by client instance id, least recently seen first. */
  private readonly byId: Map<Uuid, Instance> = new Map();
  private readonly idByConnection: Map<number, Uuid> = new Map();
  private readonly prng: Prng;
  private subscriptions: readonly Subscription[] = [];
  private subscriptionsVersion = 0;

  constructor(prng: Prng) {
    this.prng = prng;
  }

  /** Returns a new client instance id. */
  newId(): Uuid {
    return randomUuid(this.prng);
  }

  subscribe(subscriptions: readonly Subscription[]): void {
    this.subscriptions = subscriptions;
    this.subscriptionsVersion++;
  }

  /**
   * Handles GetTelemetrySubscriptions and returns the client's subscription. Returns THROTTLING_QUOTA_EXCEEDED if the
   * client asks again within the push interval, unless the subscriptions have changed or its last push failed with
   * UNKNOWN_SUBSCRIPTION_ID or UNSUPPORTED_COMPRESSION_TYPE.
   */
  getSubscription(
    attributes: ClientAttributes,
    connectionId: number,
    nowMs: number,
  ): EffectiveSubscription | ErrorCode {
    const instance = this.find(attributes, connectionId);
    const { askedAtMs, pushedAtMs, lastError, wanted } = instance;
    if (nowMs - Math.max(askedAtMs, pushedAtMs) >= wanted.intervalMs) instance.askedAtMs = nowMs;
    else if (
      lastError !== ErrorCode.UNKNOWN_SUBSCRIPTION_ID &&
      lastError !== ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    ) {
      return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    }
    instance.lastError = ErrorCode.NONE;
    return wanted;
  }

  /**
   * Validates a PushTelemetry request. Returns the client's subscription if the metrics are accepted, else an error
   * code.
   */
  push(
    request: PushTelemetryRequest,
    attributes: ClientAttributes,
    connectionId: number,
    nowMs: number,
    bytesMax: number,
  ): EffectiveSubscription | ErrorCode {
    const instance = this.find(attributes, connectionId);
    const errorCode = checkPush(instance, request, nowMs, bytesMax);
    instance.isTerminating = request.terminating;
    instance.lastError = errorCode;
    return errorCode === ErrorCode.NONE ? instance.wanted : errorCode;
  }

  onConnectionClosed(connectionId: number): void {
    const id = this.idByConnection.get(connectionId);
    if (id === undefined) return;
    this.idByConnection.delete(connectionId);
    if (this.byId.get(id)?.connectionId === connectionId) this.byId.delete(id);
  }

  get size(): number {
    return this.byId.size;
  }

  private find(attributes: ClientAttributes, connectionId: number): Instance {
    const id = attributes.client_instance_id;
    let instance = this.byId.get(id);
    if (instance === undefined || instance.subscriptionsVersion < this.subscriptionsVersion) {
      instance = {
        attributes,
        connectionId,
        wanted: effectiveSubscriptionOf(this.subscriptions, attributes),
        subscriptionsVersion: this.subscriptionsVersion,
        askedAtMs: -Infinity,
        pushedAtMs: -Infinity,
        isTerminating: false,
        lastError: ErrorCode.NONE,
      };
    }
    this.byId.delete(id);
    this.byId.set(id, instance);
    this.idByConnection.set(connectionId, id);
    if (this.byId.size > INSTANCES_MAX) this.forgetOldest();
    return instance;
  }

  private forgetOldest(): void {
    const [id, { connectionId }] = this.byId.entries().next().value!;
    this.byId.delete(id);
    this.idByConnection.delete(connectionId);
  }
}

/**
 * Validates a PushTelemetry request and returns its error code. The first push after GetTelemetrySubscriptions may come
 * before the push interval has elapsed, because clients jitter it between 0.5 and 1.5 intervals.
 */
function checkPush(
  instance: Instance,
  { subscriptionId, terminating, compressionType, metrics }: PushTelemetryRequest,
  nowMs: number,
  bytesMax: number,
): ErrorCode {
  const { askedAtMs, pushedAtMs, isTerminating, wanted } = instance;
  if (isTerminating) return ErrorCode.INVALID_REQUEST;
  const isDue = askedAtMs > pushedAtMs || nowMs - pushedAtMs >= wanted.intervalMs;
  if (isDue) instance.pushedAtMs = nowMs;
  else if (!terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
  if (subscriptionId !== wanted.id) return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
  if (compressionType < 0 || compressionType > COMPRESSION_TYPE_MAX) {
    return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
  }
  return metrics.length > bytesMax ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
}
