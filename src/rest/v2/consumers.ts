/** The consumer instances, by user, group and name. An idle instance is closed after a timeout. */
import { randomUUID } from 'node:crypto';
import { clearInterval, nowMs, setInterval } from '../../platform/real-time.ts';
import type { Caller } from '../callers.ts';
import { RestError } from '../rest-error.ts';
import { Consumer, type ConsumerSettings } from './consumer.ts';

/** The maximum number of consumer instances. Each has its own connections and record buffer. */
const CONSUMERS_MAX = 1000;
/** Confluent's default for `consumer.instance.timeout.ms`. */
const IDLE_MS_MAX = 300_000;
const SWEEP_INTERVAL_MS = 1000;

type Instance = { readonly consumer: Consumer; openRequests: number; lastUsedMs: number };

export class Consumers {
  /**
   * The proxy's `consumer.request.timeout.ms`, which is the default for new instances. Undefined if it is not
   * configured.
   */
  readonly requestTimeoutMs: number | undefined;
  private readonly instanceByKey: Map<string, Instance>;
  private readonly idleMsMax: number;
  private readonly sweep: NodeJS.Timeout;

  constructor(idleMsMax: number = IDLE_MS_MAX, requestTimeoutMs?: number) {
    this.requestTimeoutMs = requestTimeoutMs;
    this.idleMsMax = idleMsMax;
    this.instanceByKey = new Map();
    this.sweep = setInterval(() => this.look(), SWEEP_INTERVAL_MS).unref();
  }

  get count(): number {
    return this.instanceByKey.size;
  }

  /** Creates an instance and returns its name, which is generated if `name` is not given. */
  create(
    caller: Caller,
    groupId: string,
    settings: ConsumerSettings,
    name: string = `rest-consumer-${randomUUID()}`,
  ): string {
    const key = keyOf(caller, groupId, name);
    if (this.instanceByKey.has(key)) {
      const text =
        'Consumer with specified consumer ID already exists in the specified consumer group.';
      throw new RestError(40902, text);
    }
    if (this.instanceByKey.size >= CONSUMERS_MAX) {
      throw new RestError(
        503,
        `The limit of ${CONSUMERS_MAX} consumer instances has been reached: delete some first`,
      );
    }
    const consumer = new Consumer(caller.newClient(), groupId, settings);
    this.instanceByKey.set(key, { consumer, openRequests: 0, lastUsedMs: nowMs() });
    return name;
  }

  async use<Result>(
    caller: Caller,
    groupId: string,
    name: string,
    work: (consumer: Consumer) => Result,
  ): Promise<Awaited<Result>> {
    const instance = this.find(keyOf(caller, groupId, name));
    instance.openRequests++;
    try {
      return await work(instance.consumer);
    } finally {
      instance.openRequests--;
      instance.lastUsedMs = nowMs();
    }
  }

  async delete(caller: Caller, groupId: string, name: string): Promise<void> {
    const key = keyOf(caller, groupId, name);
    const { consumer } = this.find(key);
    this.instanceByKey.delete(key);
    await consumer.close();
  }

  async close(): Promise<void> {
    clearInterval(this.sweep);
    const all = [...this.instanceByKey.values()];
    this.instanceByKey.clear();
    await Promise.allSettled(all.map(({ consumer }) => consumer.close()));
  }

  private find(key: string): Instance {
    const instance = this.instanceByKey.get(key);
    if (instance === undefined) throw new RestError(40403, 'Consumer instance not found.');
    return instance;
  }

  private look(): void {
    const idleSinceMs = nowMs() - this.idleMsMax;
    for (const [key, { consumer, openRequests, lastUsedMs }] of this.instanceByKey) {
      // Skip an instance with a request in flight. A read handles rebalances itself, and rejoining the group during a
      // read would deliver that read's records twice.
      if (openRequests > 0) continue;
      if (lastUsedMs > idleSinceMs) {
        consumer.rejoinIfNeeded();
        continue;
      }
      this.instanceByKey.delete(key);
      consumer.close().catch(() => {});
    }
  }
}

function keyOf({ user }: Caller, groupId: string, name: string): string {
  return JSON.stringify([user, groupId, name]);
}
