/** Implements `kafka.faults` and `kafka.requests`: fault injection and the request log. */

import { countText } from '../../base/text/plural.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { usesTieredStorage } from '../../broker/core/config/tiered-storage-config.ts';
import type { ClientEventListener } from '../../broker/core/hints/client-events.ts';
import type { FaultPort } from '../../broker/server/fault-port.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { checkOptions, type OptionTypes } from '../../start/option-validation.ts';
import { TestAudit } from '../audit/test-audit.ts';
import { PositionTracker } from '../groups/position-tracker.ts';
import { checkCount, WAIT_TIMEOUT_MS, waitFor, withCauses } from '../wait.ts';
import { BrokerFaults } from './broker-faults.ts';
import { DiskFaultInjector } from './disk-faults.ts';
import { ClusterEvents } from './events/cluster-events.ts';
import { EventFaults } from './events/event-faults.ts';
import { Triggers } from './events/triggers.ts';
import { FailureCauses } from './failure-causes.ts';
import { checkFields, FaultError, REQUEST_FIELDS } from './fault-fields.ts';
import { checkFault } from './fault-options.ts';
import { FaultRule, UNLISTED_ID } from './fault-rule.ts';
import { RegistryFaultInjector } from './registry-faults.ts';
import { RequestLog } from './request-log.ts';
import { TierFaultInjector } from './tier-faults.ts';
import type {
  Fault,
  FaultOptions,
  Faults,
  HitOptions,
  RequestFilter,
  SentRequest,
} from './types.ts';

const HIT_OPTION_TYPES: OptionTypes<HitOptions> = { count: 'number', timeoutMs: 'number' };
/** The maximum number of faults. It is bounded because each request is checked against all faults. */
const FAULTS_MAX = 1000;

/** A fault as the HTTP API lists it. */
export type ListedFault = FaultOptions & { readonly id: number; readonly hits: number };

/** The faults and the request log of one broker, or of all brokers in a cluster. */
export class TestFaults implements Faults {
  private readonly rules: FaultRule[];
  readonly disk: DiskFaultInjector;
  private readonly tier: TierFaultInjector;
  private hasTier = false;
  readonly registry: RegistryFaultInjector;
  /** The positions of group members, which the fault ports derive from the requests that they see. */
  readonly positions: PositionTracker = new PositionTracker();
  /** Makes events happen, once the owner of the brokers has attached them. */
  readonly events: ClusterEvents = new ClusterEvents();
  readonly triggers: Triggers = new Triggers(this.events);
  private readonly eventFaults: EventFaults;
  readonly audit: TestAudit = new TestAudit();
  readonly causes: FailureCauses = new FailureCauses();
  private readonly isInMemory: boolean;
  readonly sent: RequestLog;
  readonly timeoutMs: number;
  /** The node ids of the brokers. Empty if they are unknown. */
  private readonly brokers: Set<number>;
  private lastId: number;

  /**
   * Creates an empty fault list. `isInMemory` is true for a single in-memory broker, the only kind that supports disk
   * faults.
   */
  constructor(timeoutMs: number = WAIT_TIMEOUT_MS, isInMemory: boolean = false) {
    this.rules = [];
    this.disk = new DiskFaultInjector(this.rules);
    this.tier = new TierFaultInjector(this.rules);
    this.registry = new RegistryFaultInjector(this.rules, (event) => this.causes.add(event));
    this.eventFaults = new EventFaults(this.rules, this.events);
    this.triggers.add(this.eventFaults);
    this.isInMemory = isInMemory;
    this.sent = new RequestLog();
    this.timeoutMs = timeoutMs;
    this.brokers = new Set();
    this.lastId = 0;
  }

  /**
   * Returns a new `FaultPort`, through which a starting broker passes its requests and responses for fault injection.
   */
  newPort(nodeId?: number): FaultPort {
    // A single broker gets a new port when it restores a snapshot or loses power.
    if (this.isInMemory && this.brokers.size > 0) this.audit.onRewind();
    if (nodeId !== undefined) this.brokers.add(nodeId);
    return this.audit.watching(
      new BrokerFaults(this.rules, this.sent, this.positions, this.triggers),
    );
  }

  /** Returns the hooks for the requests and the object store of a node with this config. */
  portsOf(config: KafkaConfig): {
    newFaultPort(): FaultPort;
    storeFaults: TierFaultInjector;
    onClientEvent: ClientEventListener;
  } {
    this.hasTier ||= usesTieredStorage(config);
    return {
      newFaultPort: () => this.newPort(config.nodeId),
      storeFaults: this.tier,
      onClientEvent: (event) => this.causes.add(event),
    };
  }

  /** Adds a fault and returns its handle. `checkServing` throws when no broker is running that the fault could hit. */
  add(options: FaultOptions, checkServing: () => void = () => {}): Fault {
    const rule = this.addRule(options);
    return {
      get hits() {
        return rule.hitCount;
      },
      hit: async (wanted = {}) => {
        checkOptions('hit', wanted, HIT_OPTION_TYPES);
        const { count = 1, timeoutMs = this.timeoutMs } = wanted;
        checkCount('count', count);
        await this.untilRuleHit(rule, count, timeoutMs, () => {
          checkServing();
          return false;
        });
      },
      remove: () => this.end(rule),
    };
  }

  /** Validates and adds a fault. `options` is untrusted input. */
  addRule(options: unknown): FaultRule {
    const rule = new FaultRule(checkFault(options), ++this.lastId);
    if (rule.options.disk !== undefined && !this.isInMemory) {
      throw new FaultError('disk faults require a single in-memory broker');
    }
    if (rule.options.tier !== undefined && !this.hasTier) {
      throw new FaultError('tier faults require tiered storage: set odradek.tier');
    }
    if (rule.options.registry !== undefined && !this.registry.hasRegistry()) {
      throw new FaultError(
        'registry faults require the built-in schema registry: start the broker with the option "schemaRegistry", ' +
          'or with --schema-registry on the command line',
      );
    }
    this.checkBroker(rule.options);
    if (this.rules.length >= FAULTS_MAX) this.dropFinished();
    const { event, api } = rule.options;
    if (event !== undefined && api === undefined) this.eventFaults.startNow(rule);
    this.rules.push(rule);
    return rule;
  }

  private checkBroker({ broker }: RequestFilter): void {
    const { brokers } = this;
    if (broker === undefined || brokers.size === 0 || brokers.has(broker)) return;
    throw new FaultError(
      `there is no broker ${broker}: valid ids are ${[...brokers].sort((a, b) => a - b).join(', ')}`,
    );
  }

  /**
   * Removes one fault that has reached its `times` limit, to make room for a new fault. The test can still read the
   * removed fault's `hits`. Throws a `FaultError` if all faults are still active.
   */
  private dropFinished(): void {
    const finished = this.rules.find(({ isExhausted: isOver }) => isOver);
    if (finished !== undefined) this.drop(finished);
    else
      throw new FaultError(
        `the limit of ${FAULTS_MAX} active faults has been reached: remove some first`,
      );
  }

  /** Returns the `Faults` object for a test. `checkServing` throws when no broker is left that a fault could hit. */
  whileServing(checkServing: () => void): Faults {
    return {
      add: (options) => {
        checkServing();
        return this.add(options, checkServing);
      },
      clear: () => this.clear(),
    };
  }

  clear(): void {
    for (const rule of this.addedRules()) this.end(rule);
  }

  list(): ListedFault[] {
    return this.addedRules().map(({ id, options, hitCount }) => ({
      id,
      ...options,
      hits: hitCount,
    }));
  }

  /** Removes a fault. Returns false if it does not exist. */
  remove(id: number): boolean {
    const rule = this.rules.find((it) => it.id === id);
    if (rule !== undefined) this.end(rule);
    return rule !== undefined;
  }

  /** Waits until a fault has `count` hits. Resolves early if the fault does not exist or is removed. */
  async untilHit(id: number, count: number, timeoutMs: number): Promise<void> {
    const rule = this.rules.find((it) => it.id === id);
    if (rule === undefined) return;
    await this.untilRuleHit(rule, count, timeoutMs, () => !this.rules.includes(rule));
  }

  /**
   * Waits until the fault has `count` hits or `isRemoved` returns true. `isRemoved` may throw if the broker has
   * stopped.
   */
  private untilRuleHit(
    rule: FaultRule,
    count: number,
    timeoutMs: number,
    isRemoved: () => boolean = () => false,
  ): Promise<void> {
    const { times } = rule;
    if (count > times)
      throw new FaultError(`cannot wait for ${count} hits: the fault has times: ${times}`);
    const wanted = `${countText(count, 'hit')} of ${JSON.stringify(rule.options)}`;
    const waiting = waitFor(wanted, timeoutMs, async () => {
      if (rule.hitCount >= count || isRemoved()) return { found: undefined };
      if (rule.failure !== null) throw new FaultError(rule.failure);
      return { instead: this.describeSent(rule) };
    });
    const { topic, group } = rule.options;
    return withCauses(waiting, async (query) => this.causes.waitLines(query), { topic, group });
  }

  requests(filter: unknown = {}): SentRequest[] {
    const wanted: RequestFilter = checkFields('a request filter', filter, REQUEST_FIELDS);
    this.checkBroker(wanted);
    const { api, version, clientId, broker, topic, partition, group, transactionalId } = wanted;
    return this.sent.list(api === undefined ? undefined : ApiKey[api], (request) => {
      if (version !== undefined && request.version !== version) return false;
      if (clientId !== undefined && request.clientId !== clientId) return false;
      if (broker !== undefined && request.broker !== broker) return false;
      if (group !== undefined && !request.groups.includes(group)) return false;
      if (transactionalId !== undefined && request.transactionalId !== transactionalId) {
        return false;
      }
      if (topic === undefined && partition === undefined) return true;
      return request.topics.some(
        (it) =>
          (topic === undefined || it.topic === topic) &&
          (partition === undefined || it.partitions.includes(partition)),
      );
    });
  }

  clearRequests(): void {
    this.sent.clear();
    this.causes.clear();
  }

  /**
   * Closes each client connection at its next request, ahead of all other faults, until the returned function is
   * called.
   */
  refuseClients(): () => void {
    const rule = new FaultRule({ connection: 'close' });
    rule.checksSoftware = true;
    return this.insert(rule);
  }

  /** Applies an unlisted fault ahead of all others, until the returned function is called. */
  insert(rule: FaultRule): () => void {
    this.rules.unshift(rule);
    return () => this.drop(rule);
  }

  private addedRules(): FaultRule[] {
    return this.rules.filter(({ id }) => id !== UNLISTED_ID);
  }

  private end(rule: FaultRule): void {
    rule.isRemoved = true;
    this.drop(rule);
  }

  private drop(rule: FaultRule): void {
    const index = this.rules.indexOf(rule);
    if (index >= 0) this.rules.splice(index, 1);
  }

  private describeSent(rule: FaultRule): string {
    const { hitCount, isRemoved, sparedClientIds, options } = rule;
    const until = isRemoved ? ' when it was removed' : '';
    if (options.registry !== undefined)
      return `it had ${hitCount}${until}, and ${this.registry.describeMissed(rule)}`;
    const counts = new Map<string, number>();
    for (const { api } of this.sent.listReported()) {
      counts.set(api, (counts.get(api) ?? 0) + 1);
    }
    const sent = [...counts].map(([api, count]) => `${count} ${api}`).join(', ');
    const spared =
      sparedClientIds.size === 0
        ? ''
        : `. The fault spared Odradek's own clients (${[...sparedClientIds].join(', ')}): to hit one, set clientId`;
    const senders = spared === '' ? 'clients' : 'other clients';
    return `it had ${hitCount}${until}, and ${senders} have sent ${sent === '' ? 'nothing' : sent}${spared}`;
  }
}
