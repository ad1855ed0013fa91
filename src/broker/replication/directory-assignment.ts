/**
 * Reports the log directories of this broker's replicas to the controller (Kafka's AssignmentsManager, KIP-858). A
 * broker with several directories reports its choice after it creates a replica, and before a copy in another directory
 * replaces the original.
 */

import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsResponse,
  assignReplicasToDirs,
} from '../../protocol/generated/assign-replicas-to-dirs.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';
import { MetadataVersion } from '../core/metadata/features.ts';
import { metadataVersionOf } from '../core/metadata/image.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import type { TicketOpener } from '../node/internal-tickets.ts';
import type { NodeView } from '../node/node-view.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { PartitionTable } from './partition-table.ts';
import type { ReplicaDirectory, ReplicaManager } from './replica-manager.ts';

const TIMEOUT_MS = 60_000;

type Directory = AssignReplicasToDirsRequest['directories'][number];

/** Routes the controller's response to `onAssigned`. */
export type DirectoryFollowUp = { readonly kind: 'directoriesAssigned' };

export class DirectoryAssignment {
  private readonly node: NodeView;
  private readonly logs: LogManager;
  private readonly partitions: PartitionTable;
  private readonly manager: ReplicaManager;
  private readonly channel: ControllerChannel;
  private readonly tickets: TicketOpener<DirectoryFollowUp>;

  constructor(
    node: NodeView,
    logs: LogManager,
    partitions: PartitionTable,
    manager: ReplicaManager,
    channel: ControllerChannel,
    tickets: TicketOpener<DirectoryFollowUp>,
  ) {
    this.node = node;
    this.logs = logs;
    this.partitions = partitions;
    this.manager = manager;
    this.channel = channel;
    this.tickets = tickets;
  }

  /**
   * Switches partitions to the future replicas that have replaced their logs, and reports changed log directories to
   * the controller. The tick calls this method after each round of log writes.
   */
  advance(): void {
    const { logs, manager } = this;
    for (const swapped of logs.moves.takeSwapped()) manager.replaceLog(swapped);
    const misplaced = manager.takeDirectoryAssignments();
    const completed = logs.moves.takeCompleted();
    if (misplaced.length + completed.length === 0) return;
    // Older metadata has no directories, so the controller refuses every report.
    const isTracked = metadataVersionOf(this.node.image) >= MetadataVersion.DIRECTORY_ASSIGNMENT;
    const replicas = isTracked ? [...misplaced] : [];
    for (const { log, future } of completed) {
      const { topicId, partition: partitionIndex } = log;
      const { directoryId } = future.logDirectory;
      if (isTracked) replicas.push({ topicId, partitionIndex, directoryId });
      else logs.moves.onAssigned(log, directoryId);
    }
    if (replicas.length === 0) return;
    const ticket = this.tickets.open(NO_TICKET, { kind: 'directoriesAssigned' });
    const request = requestOf(this.node, replicas);
    this.channel.send(ticket, assignReplicasToDirs, request, TIMEOUT_MS);
  }

  onAssigned(response: AssignReplicasToDirsResponse | null): void {
    const { logs, partitions, node } = this;
    if (response === null || response.errorCode !== ErrorCode.NONE) {
      node.logger.warn(
        'failed to report replica log directories to the controller (AssignReplicasToDirs)',
        {
          errorCode: response?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT,
        },
      );
      logs.moves.onNotAssigned();
      return;
    }
    for (const { id, topics } of response.directories) {
      for (const topic of topics) {
        for (const { partitionIndex, errorCode } of topic.partitions) {
          const log = partitions.findById(topic.topicId, partitionIndex)?.log;
          if (errorCode === ErrorCode.NONE && log) logs.moves.onAssigned(log, id);
        }
      }
    }
  }
}

function requestOf(
  { nodeId: brokerId, brokerEpoch }: NodeView,
  replicas: readonly ReplicaDirectory[],
): AssignReplicasToDirsRequest {
  const directories = new Map<string, Directory>();
  for (const { topicId, partitionIndex, directoryId } of replicas) {
    const directory = directories.get(directoryId) ?? { id: directoryId, topics: [] };
    directories.set(directoryId, directory);
    // Only the last topic entry needs checking, because `replicas` is grouped by topic.
    let topic = directory.topics.at(-1);
    if (topic?.topicId !== topicId) {
      topic = { topicId, partitions: [] };
      directory.topics.push(topic);
    }
    topic.partitions.push({ partitionIndex });
  }
  return { brokerId, brokerEpoch, directories: [...directories.values()] };
}
