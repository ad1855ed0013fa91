/**
 * Enforces client quotas (QuotaFactory.QuotaManagers, RequestHandlerHelper, KIP-13, KIP-124, KIP-219). A response is
 * sent immediately and carries the throttle time. The connection's next request is not read until that time has passed.
 *
 * While no quota is configured, `isEnabled` is false and nothing is measured.
 */
import { DeadlineHeap, newDeadline } from '../../base/collections/deadline-heap.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import type { ReplySlot } from '../connections/connection.ts';
import type { Connections } from '../connections/connections.ts';
import type { RequestContext } from '../connections/request-context.ts';
import { clientQuotaLimits } from '../core/quota/client-quota-limits.ts';
import { ClientQuotaSensors } from '../core/quota/client-quota-sensors.ts';
import type { MutationQuota } from '../core/quota/mutation-quota.ts';
import { TokenBucket } from '../core/quota/token-bucket.ts';
import { type QuotaWindows, WindowedRate } from '../core/quota/windowed-rate.ts';
import type { NodeView } from '../node/node-view.ts';
import { ReplicationThrottle } from './replication-throttle.ts';
import { RequestTime, type Stopwatch } from './request-time.ts';

/** The APIs that `onReply` skips: inter-node requests, SASL, and Fetch, whose handler applies the quota itself. */
const EXEMPT: ReadonlySet<number> = new Set([
  ApiKey.Fetch,
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.WriteTxnMarkers,
  ApiKey.Envelope,
  ApiKey.AlterPartition,
  ApiKey.Vote,
  ApiKey.BeginQuorumEpoch,
  ApiKey.EndQuorumEpoch,
  ApiKey.DescribeQuorum,
  ApiKey.FetchSnapshot,
  ApiKey.AddRaftVoter,
  ApiKey.RemoveRaftVoter,
  ApiKey.UpdateRaftVoter,
]);

/** Converts microseconds to `request_percentage`, where 100 means one second of thread time per second. */
const PERCENT_PER_MICRO = 100 / 1_000_000;
const INT32_MAX = 0x7fff_ffff;

export class QuotaHost {
  /** Whether any client quota is configured. */
  isEnabled: boolean;
  readonly requestTime: RequestTime;
  /** The replication throttles for the data that this broker sends as a leader and fetches as a follower. */
  readonly asLeader: ReplicationThrottle;
  readonly asFollower: ReplicationThrottle;
  private readonly node: NodeView;
  private readonly connections: Connections;
  private readonly windows: QuotaWindows;
  private readonly produce: ClientQuotaSensors<WindowedRate>;
  private readonly fetch: ClientQuotaSensors<WindowedRate>;
  private readonly request: ClientQuotaSensors<WindowedRate>;
  private readonly mutations: ClientQuotaSensors<TokenBucket>;
  /** The ids of the throttled connections, by the end of their throttle time. */
  private readonly throttled: DeadlineHeap<number>;

  constructor(node: NodeView, connections: Connections, stopwatch: Stopwatch) {
    const { config, nowMs } = node;
    const windows = {
      count: config.int('quota.window.num'),
      sizeMs: 1000 * config.int('quota.window.size.seconds'),
    };
    const mutationWindows = {
      count: config.int('controller.quota.window.num'),
      sizeMs: 1000 * config.int('controller.quota.window.size.seconds'),
    };
    const newRate = (limit: number, nowMs: number): WindowedRate =>
      new WindowedRate(windows, limit, nowMs);
    const replicationWindows = {
      count: config.int('replication.quota.window.num'),
      sizeMs: 1000 * config.int('replication.quota.window.size.seconds'),
    };
    this.asLeader = new ReplicationThrottle('leader', replicationWindows, nowMs);
    this.asFollower = new ReplicationThrottle('follower', replicationWindows, nowMs);
    this.isEnabled = false;
    this.requestTime = new RequestTime(stopwatch);
    this.node = node;
    this.connections = connections;
    this.windows = windows;
    this.produce = new ClientQuotaSensors(newRate);
    this.fetch = new ClientQuotaSensors(newRate);
    this.request = new ClientQuotaSensors(newRate);
    this.mutations = new ClientQuotaSensors(
      (limit, nowMs) => new TokenBucket(mutationWindows, limit, nowMs),
    );
    this.throttled = new DeadlineHeap();
  }

  /** Reloads the client quotas from the committed image. */
  update(): void {
    const quotas = [...this.node.image.clientQuotas.values()];
    this.produce.update(clientQuotaLimits(quotas, 'producer_byte_rate'));
    this.fetch.update(clientQuotaLimits(quotas, 'consumer_byte_rate'));
    this.request.update(clientQuotaLimits(quotas, 'request_percentage'));
    this.mutations.update(clientQuotaLimits(quotas, 'controller_mutation_rate'));
    this.isEnabled =
      this.produce.isEnabled ||
      this.fetch.isEnabled ||
      this.request.isEnabled ||
      this.mutations.isEnabled;
    if (!this.request.isEnabled) this.requestTime.forgetAll();
  }

  /** Whether a fetch quota exists, so that the size of each Fetch response must be computed. */
  get countsFetches(): boolean {
    return this.fetch.isEnabled;
  }

  /** Reloads the replication throttle rates from the dynamic broker configs. */
  updateReplication(): void {
    for (const throttle of [this.asLeader, this.asFollower]) {
      throttle.bytesPerSecondMax = this.node.config.long(throttle.rateConfig);
    }
  }

  get measuresTime(): boolean {
    return this.request.isEnabled;
  }

  nextDeadlineMs(): number {
    return this.throttled.nextDeadlineMs();
  }

  onDeadlines(nowMs: number): void {
    for (;;) {
      const connectionId = this.throttled.takeDue(nowMs)?.event;
      if (connectionId === undefined) return;
      const connection = this.connections.find(connectionId);
      if (connection !== undefined && connection.throttledUntilMs <= nowMs) {
        connection.throttledUntilMs = 0;
      }
    }
  }

  // --- requests ---

  /**
   * Returns whether the client's next Produce request must wait for the response to this one. That is the case if a
   * produce or request quota applies to the client, because the response may throttle the connection.
   */
  blocksNextProduce({ requester, clientId }: RequestContext): boolean {
    const { nowMs } = this.node;
    const { principal } = requester;
    for (const meters of [this.produce, this.request]) {
      if (!meters.isEnabled) continue;
      if (meters.find(principal, clientId ?? '', nowMs).limit !== Infinity) return true;
    }
    return false;
  }

  /**
   * Returns the largest Fetch response size that fits in the client's quota window (`maxValueInQuotaWindow`). A larger
   * response would always be throttled.
   */
  fetchBytesMax({ requester, clientId }: RequestContext): number {
    if (!this.fetch.isEnabled) return INT32_MAX;
    const { limit } = this.fetch.find(requester.principal, clientId ?? '', this.node.nowMs);
    // Return early without a quota: with `quota.window.num=1` the calculation would be Infinity * 0, which is NaN.
    if (limit === Infinity) return INT32_MAX;
    const { count, sizeMs } = this.windows;
    return Math.min(INT32_MAX, Math.trunc((limit * (count - 1) * sizeMs) / 1000));
  }

  /**
   * Returns the client's controller mutation quota, or null if no such quota is configured for any client.
   * `strictSinceVersion` is the first version of the API whose clients understand THROTTLING_QUOTA_EXCEEDED.
   */
  mutationQuota(context: RequestContext, strictSinceVersion: number): MutationQuota | null {
    if (!this.mutations.isEnabled) return null;
    const { requester, clientId, apiVersion } = context;
    const bucket = this.mutations.find(requester.principal, clientId ?? '', this.node.nowMs);
    return { bucket, isStrict: apiVersion >= strictSinceVersion, throttleTimeMs: 0 };
  }

  /** Records the request time after a handler has returned. */
  onHandled(slot: ReplySlot): void {
    const micros = this.requestTime.end(slot.chunks !== null);
    if (!this.request.isEnabled || micros === 0 || this.isExempt(slot, slot.apiKey)) return;
    // Record the time spent after the response was built. It affects the throttle time of the client's next response.
    const { nowMs } = this.node;
    this.request
      .find(slot.principal, slot.clientId, nowMs)
      .record(micros * PERCENT_PER_MICRO, nowMs);
  }

  // --- responses ---

  /** Records a response against the client's quotas and sets its throttle time. Fetch uses `throttleFetch` instead. */
  onReply(slot: ReplySlot, response: object): void {
    const apiKey = slot.inner === null ? slot.apiKey : slot.inner.apiKey;
    if (this.isExempt(slot, apiKey)) {
      this.requestTime.forget(slot.ticket);
      return;
    }
    const answer = response as { throttleTimeMs?: number };
    const throttleTimeMs = Math.max(
      // The controller mutation quota may already have set a throttle time.
      answer.throttleTimeMs ?? 0,
      apiKey === ApiKey.Produce ? this.recordBytes(this.produce, slot, slot.sizeBytes) : 0,
      this.recordRequest(slot),
    );
    if (throttleTimeMs === 0) return;
    if (answer.throttleTimeMs !== undefined) answer.throttleTimeMs = throttleTimeMs;
    this.throttle(slot, throttleTimeMs);
  }

  /** Records a Produce with acks=0. Its bytes count towards the quota, but its request time does not. */
  onNoReply(slot: ReplySlot): void {
    this.requestTime.forget(slot.ticket);
    if (slot.apiKey !== ApiKey.Produce) return;
    const throttleTimeMs = this.recordBytes(this.produce, slot, slot.sizeBytes);
    if (throttleTimeMs > 0) this.throttle(slot, throttleTimeMs);
  }

  /**
   * Records a consumer's Fetch against its quotas, and returns the throttle time. If that is positive, the connection
   * is throttled, the caller must send an empty response, and `sizeBytes` is not charged to the quota.
   */
  throttleFetch(slot: ReplySlot, sizeBytes: number): number {
    const { nowMs } = this.node;
    const requestMs = this.recordRequest(slot);
    if (!this.fetch.isEnabled) {
      if (requestMs > 0) this.throttle(slot, requestMs);
      return requestMs;
    }
    const rate = this.fetch.find(slot.principal, slot.clientId, nowMs);
    rate.record(sizeBytes, nowMs);
    const throttleTimeMs = Math.max(requestMs, rate.throttleTimeMs(nowMs));
    if (throttleTimeMs > 0) {
      rate.record(-sizeBytes, nowMs);
      this.throttle(slot, throttleTimeMs);
    }
    return throttleTimeMs;
  }

  /**
   * Records a ShareFetch response against the fetch quota, and returns the throttle time. Unlike a throttled Fetch, the
   * response keeps its records, which are already acquired; only the next request is delayed.
   */
  recordShareFetch(slot: ReplySlot, sizeBytes: number): number {
    return this.recordBytes(this.fetch, slot, sizeBytes);
  }

  /** Records the controller's response to a forwarded request. Returns the client's throttle time. */
  onForwardedReply(slot: ReplySlot, controllerMs: number): number {
    const throttleTimeMs = Math.max(controllerMs, this.recordRequest(slot));
    if (throttleTimeMs > 0) this.throttle(slot, throttleTimeMs);
    return throttleTimeMs;
  }

  /**
   * Returns whether quotas do not apply. Unauthenticated clients are exempt: they share one principal and would
   * throttle each other.
   */
  private isExempt({ connectionId }: ReplySlot, apiKey: number): boolean {
    if (EXEMPT.has(apiKey)) return true;
    return this.connections.find(connectionId)?.session?.isAuthenticated === false;
  }

  private recordBytes(
    meters: ClientQuotaSensors<WindowedRate>,
    { principal, clientId }: ReplySlot,
    sizeBytes: number,
  ): number {
    if (!meters.isEnabled) return 0;
    const { nowMs } = this.node;
    const rate = meters.find(principal, clientId, nowMs);
    rate.record(sizeBytes, nowMs);
    return rate.throttleTimeMs(nowMs);
  }

  private recordRequest(slot: ReplySlot): number {
    if (!this.request.isEnabled) return 0;
    const { nowMs } = this.node;
    const rate = this.request.find(slot.principal, slot.clientId, nowMs);
    rate.record(this.requestTime.report(slot.ticket) * PERCENT_PER_MICRO, nowMs);
    return Math.min(rate.throttleTimeMs(nowMs), this.windows.sizeMs);
  }

  private throttle(slot: ReplySlot, throttleTimeMs: number): void {
    // Do not mute the connection for a forwarded request: it belongs to the forwarding broker, which throttles the
    // client.
    if (slot.inner !== null) return;
    const connection = this.connections.find(slot.connectionId);
    if (connection === undefined) return;
    const untilMs = this.node.nowMs + throttleTimeMs;
    if (connection.throttledUntilMs >= untilMs) return;
    connection.throttledUntilMs = untilMs;
    this.throttled.schedule(newDeadline(slot.connectionId), untilMs);
  }
}
