/** Gives the target the source's topics: their partitions, their configs and their ACLs. */
import { matchesAnyPattern } from '../../../base/text/java-regex/java-regex.ts';
import { type AclBinding, bindingsOf } from '../../../client/admin/acls.ts';
import { Admin } from '../../../client/admin/admin.ts';
import { type ConfigChange, topicResource } from '../../../client/admin/configs.ts';
import type { Client } from '../../../client/client.ts';
import { checkResponse } from '../../../client/kafka-error.ts';
import {
  createMissingTopic,
  findDefaultReplicas,
  waitForPartitions,
} from '../../../client/topic-setup.ts';
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
} from '../../../protocol/acl.ts';
import { ConfigSource } from '../../../protocol/config/config-source.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { MirrorConfig } from './mirror-config.ts';
import type { ReplicationPolicy } from './replication-policy.ts';

/** Java's default `replication.factor`. */
const REPLICAS_MAX = 2;

export class RemoteTopics {
  private readonly config: MirrorConfig;
  private readonly policy: ReplicationPolicy;
  private readonly source: Admin;
  private readonly target: Admin;
  private readonly targetClient: Client;
  private readonly isExcluded: (configName: string) => boolean;

  constructor(config: MirrorConfig, policy: ReplicationPolicy, source: Client, target: Client) {
    this.config = config;
    this.policy = policy;
    this.source = new Admin(source);
    this.target = new Admin(target);
    this.targetClient = target;
    this.isExcluded = matchesAnyPattern(config['config.properties.exclude']);
  }

  /** Creates `name` as the replica of a topic, or adds the partitions that it lacks. Returns whether it is new. */
  async create(topic: string, name: string, partitions: number): Promise<boolean> {
    const [known] = (await this.targetClient.fetchMetadata([name])).topics;
    if (known!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      const set = (await this.configChanges(topic)).filter(({ operation }) => operation === 'set');
      const configs = new Map(set.map((it) => [it.name, it.value!]));
      const replicationFactor =
        this.config['replication.factor'] ?? (await this.higherDefault(name));
      return createMissingTopic(this.targetClient, {
        name,
        partitions,
        replicationFactor,
        replicationFactorMax: REPLICAS_MAX,
        configs,
      });
    }
    checkResponse(`describing topic ${name} in the target`, known!.errorCode);
    if (known!.partitions.length >= partitions) return false;
    const [added] = await this.target.topics.addPartitions([{ name, count: partitions }]);
    // Another task may have added them in the meantime.
    if (added!.errorCode !== ErrorCode.INVALID_PARTITIONS) {
      checkResponse(`adding partitions to ${name}`, added!.errorCode, added!.errorMessage);
    }
    await waitForPartitions(this.targetClient, name, partitions);
    return false;
  }

  async syncConfigs(topic: string): Promise<void> {
    const name = this.policy.remoteName(topic);
    const current = await this.target.configs.describeOne(topicResource(name));
    checkResponse(`describing the configs of ${name}`, current.errorCode, current.errorMessage);
    const own = new Map(
      current.configs
        .filter((it) => it.configSource === ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .map((it) => [it.name, it.value]),
    );
    const changes = (await this.configChanges(topic))
      .filter((it) => own.get(it.name) !== it.value)
      // A broker refuses to take a topic out of its remote tier, and with that all other changes.
      .filter(
        (it) =>
          it.name !== 'remote.storage.enable' || it.value === 'true' || own.get(it.name) !== 'true',
      );
    if (changes.length === 0) return;
    const { errorCode, errorMessage } = await this.target.configs.alterOne(
      topicResource(name),
      changes,
    );
    checkResponse(`altering the configs of ${name}`, errorCode, errorMessage);
  }

  /** Copies the literal topic ACLs. Only MirrorMaker may write to a replica, so WRITE is left out and ALL becomes READ. */
  async syncAcls(): Promise<void> {
    const filter = { resourceType: ResourceType.TOPIC, patternType: PatternType.LITERAL };
    const { errorCode, errorMessage, acls } = await this.source.acls.describe(filter);
    if (errorCode === ErrorCode.SECURITY_DISABLED) return;
    checkResponse("describing the source's ACLs", errorCode, errorMessage);
    const allows = (acl: AclBinding, operation: number): boolean =>
      acl.permissionType === AclPermissionType.ALLOW && acl.operation === operation;
    const bindings = acls
      .flatMap(bindingsOf)
      .filter(
        (acl) => this.policy.isReplicated(acl.resourceName) && !allows(acl, AclOperation.WRITE),
      )
      .map((acl) => ({
        ...acl,
        resourceName: this.policy.remoteName(acl.resourceName),
        operation: allows(acl, AclOperation.ALL) ? AclOperation.READ : acl.operation,
      }));
    if (bindings.length === 0) return;
    for (const result of await this.target.acls.create(bindings)) {
      checkResponse('creating ACLs in the target', result.errorCode, result.errorMessage);
    }
  }

  /** Returns the target's default replication factor if it exceeds MirrorMaker's 2, with which one failure can block writes. */
  private async higherDefault(name: string): Promise<number | undefined> {
    const replicas = (await findDefaultReplicas(this.targetClient, name)) ?? 0;
    return replicas > REPLICAS_MAX ? replicas : undefined;
  }

  /** Returns the changes that give a replica the configs of a source topic. */
  private async configChanges(topic: string): Promise<ConfigChange[]> {
    const { errorCode, errorMessage, configs } = await this.source.configs.describeOne(
      topicResource(topic),
    );
    checkResponse(`describing the configs of ${topic}`, errorCode, errorMessage);
    const copiesDefaults = this.config['use.defaults.from'] === 'source';
    return configs
      .filter((it) => !it.readOnly && !it.isSensitive && !this.isExcluded(it.name))
      .filter(({ configSource }) => configSource !== ConfigSource.STATIC_BROKER_CONFIG)
      .map(({ name, value, configSource }) =>
        value === null || (configSource === ConfigSource.DEFAULT_CONFIG && !copiesDefaults)
          ? { name, operation: 'delete' }
          : { name, operation: 'set', value },
      );
  }
}
