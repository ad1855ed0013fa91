/** One simulated broker with the tiered topic `t`. */

import type { Cause } from '../../../src/broker/core/why/explanation.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import type { SimDisk } from '../../simulator/sim-disk.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from '../../simulator/sim-object-store.ts';
import {
  batchesOf,
  batchOf,
  type FetchedPartition,
  fetch,
  produce,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

type Configs = Readonly<Record<string, string>>;

export class TieredBench {
  readonly store: SimObjectStore;
  readonly sim: SimBroker;
  readonly topicId: string;

  constructor(
    topic: Configs = {},
    broker: Configs = {},
    disk?: SimDisk,
    store: SimObjectStore = new SimObjectStore(),
  ) {
    this.store = store;
    this.sim = new SimBroker({
      seed: store.connectionCount + 1,
      objectStore: this.store,
      properties: { ...TIERED_BROKER, ...broker },
      ...(disk && { disk }),
    });
    this.topicId = createSimTopic(this.sim, this.sim.connect(), 't', 1, {
      ...TIERED_TOPIC,
      ...topic,
    });
  }

  get log(): Log {
    return this.sim.broker.partitions.find('t', 0)!.log!;
  }

  backUp(): MemoryDisk {
    return (this.sim.disk as MemoryDisk).fork();
  }

  /** Starts another broker from a backup, with the same store. */
  startCopy(backup: MemoryDisk, properties: Configs = {}): TieredBench {
    const copy = new TieredBench({}, properties, undefined, this.store);
    copy.sim.crash('process');
    (copy.sim.disk as MemoryDisk).takeContentOf(backup);
    copy.sim.clock.advance(this.sim.clock.nowMs - copy.sim.clock.nowMs);
    copy.sim.revive();
    return copy;
  }

  findings(cause: Cause): string[] {
    return [...this.sim.broker.findings.values()]
      .filter((it) => it.cause === cause)
      .map((it) => it.sentence);
  }

  /** Appends one batch for each value. A record's timestamp is its offset in seconds after the start of time. */
  append(...values: string[]): void {
    const connection = this.sim.connect();
    for (const value of values) {
      produce(this.sim, connection, 't', 0, batchOf([value], {}, timeOf(this.log.logEndOffset)));
    }
  }

  /** Closes a segment for each list of values, and starts the next one with `last`. */
  fill(segments: readonly string[][], last = 'last'): this {
    for (const values of segments) {
      this.append(...values);
      this.roll();
    }
    this.append(last);
    return this;
  }

  roll(): void {
    this.log.roll(this.sim.clock.wallMs);
  }

  untilTiered(): this {
    this.sim.runUntil(() => this.log.segments.count === 1, 'the deletion of the uploaded segments');
    return this;
  }

  fetch(offset: number, more: Parameters<typeof fetch>[5] = {}): FetchedPartition {
    return fetch(this.sim, this.sim.connect(), 't', 0, offset, more);
  }

  /** Reads from the log start to the end. */
  values(): string[] {
    const values: string[] = [];
    for (let offset = this.log.logStartOffset; offset < this.log.logEndOffset; ) {
      const answer = this.fetch(offset, { maxWaitMs: 5000 });
      const last = batchesOf(answer).at(-1);
      if (last === undefined)
        throw new Error(`no records at ${offset}: ${errorName(answer.errorCode)}`);
      values.push(...valuesOf(answer));
      offset = last.lastOffset + 1;
    }
    return values;
  }

  /** Returns the offset, or the name of the error. */
  offsetOf(timestamp: number, timeoutMs = 0): number | string {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
    const response = this.sim.requestOnce('ListOffsets', 11, { replicaId: -1, topics, timeoutMs });
    const { errorCode, offset } = response.topics[0]!.partitions[0]!;
    return errorCode === ErrorCode.NONE ? offset : errorName(errorCode);
  }

  configure(
    configs: Configs,
    resourceType: number = ConfigResourceType.TOPIC,
    resourceName = 't',
  ): void {
    const changes = Object.entries(configs).map(([name, value]) => ({
      name,
      value,
      configOperation: 0,
    }));
    const { responses } = this.sim.requestOnce('IncrementalAlterConfigs', 1, {
      resources: [{ resourceType, resourceName, configs: changes }],
    });
    if (responses[0]!.errorCode !== ErrorCode.NONE) throw new Error(responses[0]!.errorMessage!);
  }

  /** Returns the base offsets of the segments that have an object in the store. */
  storedOffsets(): number[] {
    return [...new Set(this.store.keysWith('').map((key) => Number(/\/(\d{20})-/.exec(key)![1])))];
  }

  metric(name: string): number {
    return this.sim.broker.tier!.metrics().find((it) => it.name === name)!.total;
  }
}

export function removePartition(disk: Disk): void {
  for (const { name } of disk.list('/data/t-0')) disk.remove(`/data/t-0/${name}`);
  disk.removeDirectory('/data/t-0');
}

export function timeOf(offset: number): number {
  return 1_700_000_000_000 + offset * 1000;
}

export const SEGMENTS: string[][] = [['a', 'b'], ['c', 'd'], ['e']];
export const VALUES: string[] = [...SEGMENTS.flat(), 'last'];
