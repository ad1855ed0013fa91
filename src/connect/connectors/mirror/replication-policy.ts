/** The names of replicated and internal topics (DefaultReplicationPolicy and IdentityReplicationPolicy). */
import { filterOf, IDENTITY_POLICY, type MirrorConfig } from './mirror-config.ts';

export const HEARTBEATS_TOPIC = 'heartbeats';

export class ReplicationPolicy {
  readonly offsetSyncsTopic: string;
  readonly checkpointsTopic: string;
  private readonly config: MirrorConfig;
  private readonly separator: string;
  private readonly internalSeparator: string;
  private readonly isSelected: (topic: string) => boolean;

  constructor(config: MirrorConfig) {
    this.config = config;
    this.separator = config['replication.policy.separator'];
    this.internalSeparator = config['replication.policy.internal.topic.separator.enabled']
      ? this.separator
      : '.';
    this.isSelected = filterOf(config, 'topics');
    // The topic of the offset syncs is named after the cluster that does not have it.
    const other = config['offset-syncs.topic.location'] === 'source' ? 'target' : 'source';
    this.offsetSyncsTopic = ['mm2-offset-syncs', config[`${other}.cluster.alias`], 'internal'].join(
      this.internalSeparator,
    );
    this.checkpointsTopic = [config['source.cluster.alias'], 'checkpoints', 'internal'].join(
      this.internalSeparator,
    );
  }

  /** Returns the name that a topic of the source has in the target. */
  remoteName(topic: string): string {
    return this.keepsName(topic)
      ? topic
      : this.config['source.cluster.alias'] + this.separator + topic;
  }

  /** Returns the topic of the target in which a group continues. A topic that came from there maps to its original. */
  checkpointName(topic: string): string {
    const [first, ...rest] = this.partsOf(topic);
    return rest.length > 0 && first === this.config['target.cluster.alias']
      ? rest.join(this.separator)
      : this.remoteName(topic);
  }

  isCheckpointed(topic: string): boolean {
    return this.isSelected(topic);
  }

  isReplicated(topic: string): boolean {
    const parts = this.partsOf(topic);
    const isHeartbeats =
      this.config['heartbeats.replication.enabled'] && parts.at(-1) === HEARTBEATS_TOPIC;
    const isCycle = parts.slice(0, -1).includes(this.config['target.cluster.alias']);
    return (this.isSelected(topic) || isHeartbeats) && !this.isInternal(topic) && !isCycle;
  }

  /** Returns the aliases of the clusters that the topic has passed through, and then its original name. */
  private partsOf(topic: string): string[] {
    return this.keepsName(topic) || this.separator === '' ? [topic] : topic.split(this.separator);
  }

  private keepsName(topic: string): boolean {
    return (
      this.config['replication.policy.class'] === IDENTITY_POLICY &&
      !topic.endsWith(HEARTBEATS_TOPIC)
    );
  }

  private isInternal(topic: string): boolean {
    const suffix = `${this.internalSeparator}internal`;
    return (
      /^(?:__|\.)/.test(topic) ||
      (topic.startsWith('mm2') && topic.endsWith(suffix)) ||
      topic.endsWith(`${this.internalSeparator}checkpoints${suffix}`)
    );
  }
}
