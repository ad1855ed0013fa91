/** Generates the controller's commands from its image. Most values are valid; the others are stale, unknown or repeated. */
import type { Prng } from '../../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import type { ControllerCommand } from '../../../../src/broker/core/controller/controller-command.ts';
import { SUPPORTED_FEATURES } from '../../../../src/broker/core/metadata/features.ts';
import { Choices } from '../../../simulator/choices.ts';
import { type ControllerHarness, incarnationOf, logDirOf, topic } from './controller-harness.ts';

export const BROKER_IDS: number[] = [1, 2, 3, 4];
const TOPICS = ['a', 'b', 'c.d'];
const CONFIGS: Record<string, (string | null)[]> = {
  'min.insync.replicas': ['1', '2', '2', '0'],
  'unclean.leader.election.enable': ['true', 'false'],
  'cleanup.policy': ['compact', 'delete', 'other'],
  'retention.ms': ['1000', 'soon', null],
  'log.retention.ms': ['1000'],
  'cordoned.log.dirs': ['*', ''],
  'consumer.session.timeout.ms': ['50000', '1'],
  'interval.ms': ['1000', '1'],
};

export class RandomCommands extends Choices {
  /** The HMACs of the delegation tokens that were created. */
  readonly hmacs: Buffer[] = [Buffer.alloc(64)];
  private readonly controller: ControllerHarness;

  constructor(prng: Prng, controller: ControllerHarness) {
    super(prng);
    this.controller = controller;
  }

  /** Registers a broker with two log directories, which replaces any earlier incarnation. */
  register(brokerId: number): void {
    const previous = this.controller.image.brokers.get(brokerId);
    const logDirs = [logDirOf(brokerId), logDirOf(brokerId + 10)];
    this.controller.tryRegister(brokerId, {
      incarnationId: incarnationOf(brokerId, this.prng.below(3)),
      rack: this.pick([null, 'r1', 'r2']),
      logDirs: this.usually(
        logDirs,
        [[], [ZERO_UUID], [logDirOf(1)], [...logDirs, ...logDirs]],
        0.1,
      ),
      previousBrokerEpoch: this.pick([-1, previous?.brokerEpoch ?? -1]),
      features: this.some(SUPPORTED_FEATURES, this.usually(1, [0.7])),
      ...this.usually({}, [{ clusterId: 'other' }]),
    });
  }

  heartbeat(brokerId: number): void {
    const directories = () => this.some([logDirOf(brokerId), logDirOf(brokerId + 10)]);
    const unusual = [
      { wantFence: true },
      { wantShutDown: true },
      { brokerEpoch: -1 },
      { currentMetadataOffset: 0 },
      { offlineLogDirs: directories() },
      { cordonedLogDirs: directories() },
    ];
    this.controller.heartbeat(brokerId, this.usually({}, unusual, 0.3));
  }

  next(): ControllerCommand {
    const requests = this.pick([this.ofTopics, this.ofPartitions, this.ofCluster, this.ofSecurity]);
    const [kind, create] = this.pick(Object.entries(requests.call(this)));
    const request = { timeoutMs: 1000, validateOnly: this.usually(false, [true]), ...create() };
    return {
      kind,
      ticket: 1,
      apiVersion: { deleteTopics: 6, alterPartition: 3 }[kind] ?? this.prng.below(3),
      requester: this.user(),
      access: null,
      mutationQuota: null,
      // Some commands have their fields at the top level.
      ...request,
      request,
    } as unknown as ControllerCommand;
  }

  private ofTopics(): Record<string, () => object> {
    const createTopics = () => ({
      topics: this.few(() => {
        const configs = Object.fromEntries(this.some(this.configs(), 0.3));
        const counts = () => this.usually(2, [-1, 0, 1, 3, 3, 9], 0.4);
        if (this.prng.chance(0.6)) return topic(this.topicName(), counts(), counts(), configs);
        const assignments = [0, 1].map((index) => {
          return { partitionIndex: this.usually(index, [0, 5]), brokerIds: this.replicas() };
        });
        return { ...topic(this.topicName(), this.usually(-1, [2]), -1, configs), assignments };
      }),
    });
    return {
      createTopics,
      createPartitions: () => ({
        topics: this.few(() => ({
          name: this.topicName(),
          count: this.pick([1, 3, 3, 4]),
          assignments: this.pick([null, this.few(() => ({ brokerIds: this.replicas() }))]),
        })),
      }),
      deleteTopics: () => ({
        topicNames: [],
        topics: this.some(
          this.few(() => {
            const { name, topicId } = this.partition();
            const byId = [null, topicId] as const;
            const [given, id] = this.usually([name, ZERO_UUID], [byId, byId, [name, topicId]], 0.5);
            return { name: given, topicId: id };
          }),
        ),
      }),
      alterConfigs: () => {
        const resources = this.few(() => {
          const resourceType = this.usually(2, [4, 4, 8, 16, 32, 0], 0.5);
          const names = resourceType === 4 ? ['', '', '1', '9', 'x'] : [...TOPICS, ''];
          const changes = this.configs().map(([name, value]) => {
            return { name, value, configOperation: this.usually(0, [1, 1, 2, 3], 0.4) };
          });
          const isReplacement = this.prng.chance(0.2);
          return { resourceType, resourceName: this.pick(names), changes, isReplacement };
        });
        const [isValidateOnly, isDirect] = [this.prng.chance(0.1), this.prng.chance(0.3)];
        return { resources, outcomes: resources.map(() => null), isValidateOnly, isDirect };
      },
    };
  }

  private ofPartitions(): Record<string, () => object> {
    const { name, topicId, partitionIndex, state } = this.partition();
    const near = (epoch = 0) => this.usually(epoch, [epoch - 1, epoch + 1], 0.1);
    const sender = this.broker(this.usually(state?.leader ?? 1, BROKER_IDS, 0.1));
    const { brokerId } = sender;
    return {
      alterPartition: () => {
        const isr = [brokerId, ...this.some(state?.replicas ?? []).filter((it) => it !== brokerId)];
        const change = {
          partitionIndex,
          leaderEpoch: near(state?.leaderEpoch),
          partitionEpoch: near(state?.partitionEpoch),
          leaderRecoveryState: this.usually(0, [1], 0.1),
          newIsr: [],
          newIsrWithEpochs: this.usually(isr, [this.replicas()], 0.1).map((it) => this.broker(it)),
        };
        return { ...sender, topics: [{ topicId, partitions: this.few(() => change) }] };
      },
      electLeaders: () => ({
        electionType: this.usually(this.prng.below(2), [7]),
        topicPartitions: this.pick([null, [{ topic: name, partitions: [partitionIndex] }]]),
      }),
      alterPartitionReassignments: () => ({
        allowReplicationFactorChange: this.prng.chance(0.7),
        topics: this.few(() => {
          const replicas = this.usually(this.replicas(), [null], 0.3);
          return { name, partitions: [{ partitionIndex, replicas }] };
        }),
      }),
      listPartitionReassignments: () => ({
        topics: this.pick([null, [{ name, partitionIndexes: [partitionIndex] }]]),
      }),
      assignReplicasToDirs: () => ({
        ...sender,
        directories: this.few(() => ({
          id: logDirOf(brokerId + this.pick([0, 10, 10, 20])),
          topics: [{ topicId, partitions: [{ partitionIndex }] }],
        })),
      }),
    };
  }

  private ofCluster(): Record<string, () => object> {
    const sender = this.broker(this.usually(this.pick(BROKER_IDS), [7]));
    return {
      allocateProducerIds: () => sender,
      brokerDisconnected: () => sender,
      unregisterBroker: () => ({ brokerId: this.usually(7, BROKER_IDS, 0.3) }),
      activated: () => ({ bootstrap: [] }),
      updateFeatures: () => ({
        featureUpdates: this.few(() => {
          const { name, maxSupportedVersion: max } = this.pick(SUPPORTED_FEATURES);
          return {
            feature: this.usually(name, ['', 'unknown']),
            maxVersionLevel: this.pick([max, max, max - 1, max + 1, this.prng.below(max + 1), -1]),
            allowDowngrade: this.prng.chance(0.5),
            upgradeType: this.usually(1 + this.prng.below(3), [0]),
          };
        }),
      }),
      alterClientQuotas: () => ({
        entries: this.few(() => ({
          entity: this.few(() => ({
            entityType: this.usually(this.pick(['user', 'client-id', 'ip']), ['other']),
            entityName: this.pick([null, '', 'alice', '127.0.0.1']),
          })),
          ops: this.few(() => ({
            key: this.pick([
              'producer_byte_rate',
              'request_percentage',
              'connection_creation_rate',
            ]),
            value: this.usually(100, [0, 0.5, 1e30], 0.2),
            remove: this.prng.chance(0.3),
          })),
        })),
      }),
    };
  }

  private ofSecurity(): Record<string, () => object> {
    const credential = () => ({
      name: this.usually(this.pick(['alice', 'bob']), ['']),
      mechanism: this.usually(1, [0, 2], 0.2),
    });
    const acl = () => ({
      resourceType: this.usually(2, [0, 1, 3, 4], 0.2),
      resourceName: this.pick([...TOPICS, '*', 'kafka-cluster', '']),
      resourcePatternType: this.usually(3, [0, 1, 2, 4, 4], 0.3),
      principal: this.usually(this.user(), ['alice']),
      host: '*',
      operation: this.usually(3, [0, 1, 4], 0.2),
      permissionType: this.usually(3, [0, 1, 2], 0.2),
    });
    const hmac = this.pick(this.hmacs);
    const periodMs = this.pick([-1, 0, 1000, 1e9]);
    return {
      createAcls: () => ({ creations: this.few(acl) }),
      deleteAcls: () => ({
        filters: this.few(acl).map((it) => ({
          ...it,
          resourceTypeFilter: it.resourceType,
          resourceNameFilter: this.pick([null, it.resourceName]),
          patternTypeFilter: it.resourcePatternType,
          principalFilter: this.pick([null, it.principal]),
          hostFilter: this.pick([null, it.host]),
        })),
      }),
      alterScramCredentials: () => ({
        deletions: this.some(this.few(credential)),
        upsertions: this.some(this.few(credential)).map((it) => {
          const iterations = this.usually(4096, [1, 1e6], 0.2);
          return { ...it, iterations, salt: Buffer.alloc(8), saltedPassword: Buffer.alloc(32) };
        }),
      }),
      createDelegationToken: () => ({
        ownerPrincipalType: 'User',
        ownerPrincipalName: this.pick([null, '', 'bob']),
        renewers: this.some([{ principalType: 'User', principalName: 'bob' }]),
        maxLifetimeMs: periodMs,
      }),
      renewDelegationToken: () => ({ hmac, renewPeriodMs: periodMs }),
      expireDelegationToken: () => ({ hmac, expiryTimePeriodMs: periodMs }),
    };
  }

  private partition() {
    const name = this.topicName();
    const found = this.controller.image.topicsByName.get(name);
    const partitionIndex = this.usually(this.prng.below(2), [-1, 9]);
    const topicId = found?.topicId ?? this.pick([ZERO_UUID, logDirOf(99)]);
    return { name, topicId, partitionIndex, state: found?.partitions[partitionIndex] };
  }

  private broker(brokerId: number): { brokerId: number; brokerEpoch: number } {
    const epoch = this.controller.image.brokers.get(brokerId)?.brokerEpoch ?? -1;
    return { brokerId, brokerEpoch: this.usually(epoch, [epoch - 1, -1]) };
  }

  private replicas(): number[] {
    const first = this.prng.below(BROKER_IDS.length);
    const ids = [0, 1].map((it) => BROKER_IDS[(first + it) % BROKER_IDS.length]!);
    return this.usually(ids, [[], [1, 1], [1, 7], [-1], [2], BROKER_IDS, BROKER_IDS], 0.25);
  }

  private configs(): [string, string | null][] {
    return this.few(() => {
      const [name, values] = this.pick(Object.entries(CONFIGS));
      return [name, this.pick(values)];
    });
  }

  private topicName(): string {
    return this.usually(this.pick(TOPICS), ['', '..', 'A', 'c_d', '__cluster_metadata'], 0.1);
  }

  private user(): string {
    return this.pick(['User:alice', 'User:bob']);
  }
}
