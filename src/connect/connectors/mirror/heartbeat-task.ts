/** `MirrorHeartbeatConnector`: writes a record to the target at intervals, by which others can see the flow. */
import { Client } from '../../../client/client.ts';
import { createMissingTopic } from '../../../client/topic-setup.ts';
import { wallMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import type { SourceTask, TaskContext } from '../../data/plugin.ts';
import type { SourceRecord } from '../../data/record.ts';
import { clientOptionsOf, internalTopic } from './clusters.ts';
import { intervalMsOf, type MirrorConfig } from './mirror-config.ts';
import { encodeHeartbeat, internalRecord } from './mirror-records.ts';
import { HEARTBEATS_TOPIC } from './replication-policy.ts';

export class HeartbeatTask implements SourceTask {
  private readonly config: MirrorConfig;
  private readonly signal: AbortSignal;

  private constructor(config: MirrorConfig, signal: AbortSignal) {
    this.config = config;
    this.signal = signal;
  }

  static async open(config: MirrorConfig, { signal }: TaskContext): Promise<HeartbeatTask> {
    const client = new Client(clientOptionsOf(config, 'target', 'admin'));
    const topic = internalTopic(HEARTBEATS_TOPIC, config['heartbeats.topic.replication.factor']);
    await createMissingTopic(client, topic).finally(() => client.close());
    return new HeartbeatTask(config, signal);
  }

  async poll(): Promise<readonly SourceRecord[]> {
    const { config, signal } = this;
    await sleep(intervalMsOf(config, 'emit.heartbeats'), signal);
    if (signal.aborted) return [];
    const {
      'source.cluster.alias': sourceClusterAlias,
      'target.cluster.alias': targetClusterAlias,
    } = config;
    const timestampMs = wallMs();
    const entry = encodeHeartbeat(sourceClusterAlias, targetClusterAlias, timestampMs);
    return [
      internalRecord(
        HEARTBEATS_TOPIC,
        entry,
        { sourceClusterAlias, targetClusterAlias },
        timestampMs,
      ),
    ];
  }

  async close(): Promise<void> {}
}
