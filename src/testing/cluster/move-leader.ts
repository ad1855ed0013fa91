/** Makes a broker the leader of a partition. If the broker has no replica of it, a reassignment creates one first. */
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { noPartitionText } from '../../client/partition-offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Deadline } from '../deadline.ts';
import { tolerateOutages } from '../tolerate-outages.ts';
import { type PollResult, waitFor } from '../wait.ts';

export async function moveLeader(
  client: Client,
  topic: string,
  partition: number,
  nodeId: number,
  timeoutMs: number,
): Promise<void> {
  const admin = new Admin(client);
  let isReassigned = false;
  // Every step is part of the poll, because any of them can fail while the cluster elects a new controller.
  const look = async (deadline: Deadline): Promise<PollResult<void>> => {
    const [described] = await client.lookUpTopics([topic]);
    const { leaderId, replicaNodes, isrNodes } = partitionOf(described!, partition);
    if (leaderId === nodeId || deadline.isAbandoned) return { found: undefined };
    if (!isReassigned) {
      const others = replicaNodes.filter((it) => it !== nodeId);
      const replicas = [nodeId, ...others].slice(0, replicaNodes.length);
      const result = await admin.partitions.reassign({ topic, partition }, replicas);
      checkResponse(`moving ${topic}-${partition}`, result.errorCode, result.errorMessage);
      isReassigned = true;
    }
    if (isrNodes.includes(nodeId)) await electPreferred(admin, topic, partition);
    return { instead: `the leader is broker ${leaderId}, and the ISR is [${isrNodes.join(', ')}]` };
  };
  await waitFor(
    `broker ${nodeId} to lead ${topic}-${partition}`,
    timeoutMs,
    tolerateOutages(client, look),
  );
}

function partitionOf(
  { name, partitions }: MetadataResponseTopic,
  partition: number,
): MetadataResponseTopic['partitions'][number] {
  const found = partitions[partition];
  if (found !== undefined) return found;
  throw new RangeError(noPartitionText({ topic: name!, partition }, partitions.length));
}

async function electPreferred(admin: Admin, topic: string, partition: number): Promise<void> {
  const { errorCode } = await admin.partitions.electPreferredLeader({ topic, partition });
  // These two errors are not failures: the caller polls the metadata to see whether the wanted broker became leader.
  const isUndecided =
    errorCode === ErrorCode.ELECTION_NOT_NEEDED ||
    errorCode === ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE;
  if (!isUndecided) checkResponse(`electing a leader for ${topic}-${partition}`, errorCode, null);
}
