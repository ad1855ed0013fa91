/**
 * An object store with seeded faults, shared by the brokers of a simulation. A request takes effect when it completes,
 * so a file is read late, as by a real upload. A failed request may have had its effect, and a failed or interrupted put
 * may leave a part of its object.
 */
import { Prng } from '../../src/base/prng.ts';
import type { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { AIVEN_CLASSES } from '../../src/broker/core/config/tiered-storage-config.ts';
import { readTierSettings } from '../../src/broker/core/tiering/tier-settings.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import type {
  ObjectCompletion,
  ObjectRequest,
  ObjectStore,
} from '../../src/broker/tiering/object-store.ts';
import { RemoteLogManager } from '../../src/broker/tiering/remote-log-manager.ts';
import type { NewRemoteTier } from '../../src/broker/tiering/remote-tier.ts';
import type { SimClock } from './sim-clock.ts';

/** The properties of a broker that uploads and deletes within a fraction of a second. */
export const TIERED_BROKER: Readonly<Record<string, string>> = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': AIVEN_CLASSES.manager,
  'rsm.config.storage.backend.class': AIVEN_CLASSES.directory,
  'rsm.config.storage.root': '/unused',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  'remote.log.manager.task.interval.ms': '200',
  'remote.log.manager.task.retry.backoff.ms': '50',
  'remote.log.manager.task.retry.backoff.max.ms': '500',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
  'log.segment.delete.delay.ms': '100',
};

export const TIERED_TOPIC: Readonly<Record<string, string>> = {
  'remote.storage.enable': 'true',
  'local.retention.bytes': '1',
};

export class SimObjectStore {
  readonly objects: Map<string, Buffer> = new Map();
  /** The claims, which are kept apart from the objects of segments. */
  readonly claims: Map<string, Buffer> = new Map();
  /** The gets, puts and deletes so far, in the order in which they were started. */
  readonly requests: ObjectRequest[] = [];
  connectionCount = 0;
  delayMsMax = 5;
  failureProbability = 0;
  /** Whether a get uses the request's buffer, as a directory does. S3 returns its own. */
  usesTargets = true;
  /** While it returns true for a request, that request does not complete. */
  holds: (request: ObjectRequest) => boolean = () => false;
  private readonly prng: Prng;

  constructor(seed = 1) {
    this.prng = new Prng(seed);
  }

  /** Connects one life of a broker. Its requests in flight end with it. */
  connect(config: KafkaConfig, disk: Disk, clock: SimClock): NewRemoteTier {
    const pending = new Map<number, { request: ObjectRequest; dueAtMs: number }>();
    this.connectionCount++;
    let lastId = 0;
    const store: ObjectStore = {
      start: (request) => {
        if (request.kind !== 'find' && request.kind !== 'replace') this.requests.push(request);
        // A real read may write to its target at any time until it completes.
        if (request.kind === 'get') request.target?.fill(0xa5);
        if (request.kind === 'put') this.objects.set(request.key, Buffer.from('unfinished'));
        pending.set(++lastId, {
          request,
          dueAtMs: clock.nowMs + this.prng.below(this.delayMsMax + 1),
        });
        return lastId;
      },
      takeCompletions: () => {
        const due = [...pending].filter(
          ([, it]) => it.dueAtMs <= clock.nowMs && !this.holds(it.request),
        );
        return due.map(([requestId, { request }]) => {
          pending.delete(requestId);
          return { requestId, result: this.complete(request, disk) };
        });
      },
    };
    return (host) => new RemoteLogManager(host, readTierSettings(config), store);
  }

  keysWith(text: string): string[] {
    return [...this.objects.keys()].filter((key) => key.includes(text)).sort();
  }

  private complete(request: ObjectRequest, disk: Disk): ObjectCompletion['result'] {
    if (!this.prng.chance(this.failureProbability)) return this.apply(request, disk);
    if (this.prng.chance(0.3)) this.apply(request, disk);
    return { message: 'the store is down', isTemporary: true };
  }

  private apply(request: ObjectRequest, disk: Disk): ObjectCompletion['result'] {
    const { objects } = this;
    const { key } = request;
    if (request.kind === 'find') return this.claims.get(key) ?? objects.get(key) ?? Buffer.alloc(0);
    if (request.kind === 'replace') {
      this.claims.set(key, request.content);
      return Buffer.alloc(0);
    }
    if (request.kind === 'get') {
      const { position = 0, size = Infinity } = request.range ?? {};
      const bytes = objects.get(key)?.subarray(position, position + size);
      if (bytes === undefined) return { message: `${key} does not exist`, isTemporary: false };
      const { target } = request;
      if (target === undefined || !this.usesTargets) return Buffer.from(bytes);
      return target.subarray(0, bytes.copy(target));
    }
    if (request.kind === 'delete') {
      objects.delete(key);
      return Buffer.alloc(0);
    }
    const { source } = request;
    const bytes = Buffer.isBuffer(source)
      ? source
      : disk.readFile(source.path)?.subarray(0, source.sizeBytes);
    if (bytes === undefined) return { message: 'the file is gone', isTemporary: false };
    objects.set(key, Buffer.from(bytes));
    return Buffer.alloc(0);
  }
}
