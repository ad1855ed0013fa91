/** Routes the response to each internal request to the handler or part that made it. */

import type { AssignReplicasToDirsResponse } from '../../protocol/generated/assign-replicas-to-dirs.ts';
import type { CreateTopicsResponse } from '../../protocol/generated/create-topics.ts';
import type { InitProducerIdResponse } from '../../protocol/generated/init-producer-id.ts';
import type { ControllerReply } from '../controller/controller-channel.ts';
import type { ProducerIdBlockReply } from '../core/controller/producer-ids.ts';
import type { ShareStateResult } from '../core/share-state/share-state-coordinator.ts';
import type { AddPartitionsReply } from '../core/transaction/transaction-command.ts';
import { clusterFollowUps } from '../handlers/cluster/cluster-apis.ts';
import { groupFollowUps } from '../handlers/groups/group-apis.ts';
import { recordFollowUps } from '../handlers/records/record-apis.ts';
import { shareRecordFollowUps } from '../handlers/share-records/share-record-apis.ts';
import { shareStateFollowUps } from '../handlers/share-state/share-state-apis.ts';
import { transactionFollowUps } from '../handlers/transactions/transaction-apis.ts';
import type { DueFollowUp, FollowUps } from '../node/internal-tickets.ts';
import type { TimestampSearchResult } from '../replication/offset-searches.ts';
import { onForwarded } from './forwarder.ts';
import type { FollowUp, RequestPorts } from './request-ports.ts';

const followUps: FollowUps<RequestPorts, FollowUp> = {
  ...clusterFollowUps,
  ...groupFollowUps,
  ...recordFollowUps,
  ...shareRecordFollowUps,
  ...shareStateFollowUps,
  ...transactionFollowUps,
  forwarded: onForwarded,
  askedHere: ({ channel }, { channelRequest }, reply: ControllerReply) =>
    channel.onLocalReply(channelRequest, reply),
  brokerRegistered: ({ lifecycle }, _, reply: ControllerReply) => lifecycle?.onRegistered(reply),
  brokerHeartbeat: ({ lifecycle }, _, reply: ControllerReply) => lifecycle?.onHeartbeat(reply),
  controllerRegistered: ({ registrar }, _, reply: ControllerReply) =>
    registrar?.onRegistered(reply),
  isrAltered: ({ replication }, _, reply: ControllerReply) => replication.onAltered(reply),
  directoriesAssigned: ({ directories }, _, reply: AssignReplicasToDirsResponse | null) =>
    directories.onAssigned(reply),
  shareStateTopic: ({ shareStateClient }, { asked }) => shareStateClient.onTopic(asked),
  shareStateAnswered: ({ shareStateClient }, { asked }, result: ShareStateResult) =>
    shareStateClient.onResponse(asked, result),
  sharePartitionRead: ({ sharePartitions }, { entry }, result: ShareStateResult) =>
    sharePartitions.onRead(entry, result),
  shareStartFound: ({ sharePartitions }, { entry, state }, result: TimestampSearchResult) =>
    sharePartitions.onStartFound(entry, state, result),
  sharePartitionWritten: (
    { sharePartitions },
    { entry, transitionId, ticket },
    result: ShareStateResult,
  ) => sharePartitions.onWritten(entry, transitionId, ticket, result),
  deadLetterTopicCreated: ({ sharePartitions }, followUp, reply: CreateTopicsResponse | null) =>
    sharePartitions.deadLetters.onTopicCreated(followUp, reply),
  producerIdBlock: ({ transactions }, _, reply: ProducerIdBlockReply | null) =>
    transactions.producerIds.onBlock(reply),
  newProducerId: ({ transactions }, { command }, { producerId }: InitProducerIdResponse) =>
    transactions.onNewProducerId(command, producerId),
  transactionVerified: ({ transactions }, { verification }, reply: AddPartitionsReply) =>
    transactions.verifier.onVerified(verification, reply),
};

export function runFollowUp(
  broker: RequestPorts,
  { followUp, response }: DueFollowUp<FollowUp>,
): void {
  // The cast is safe: the sender of an internal request chooses the `followUp.kind` that matches its response type.
  const act = followUps[followUp.kind] as (
    broker: RequestPorts,
    followUp: FollowUp,
    response: object | null,
  ) => void;
  act(broker, followUp, response);
}
