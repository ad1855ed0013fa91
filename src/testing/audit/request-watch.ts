/** Translates requests other than Produce, and their responses, into the events of the audit's rules. */
import type { TakenRequest } from '../../broker/server/fault-port.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { DeleteGroupsRequest } from '../../protocol/generated/delete-groups.ts';
import type { DeleteRecordsResponse } from '../../protocol/generated/delete-records.ts';
import type { EndTxnRequest, EndTxnResponse } from '../../protocol/generated/end-txn.ts';
import type { FetchRequest, FetchResponse } from '../../protocol/generated/fetch.ts';
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../protocol/generated/init-producer-id.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../protocol/generated/list-offsets.ts';
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../protocol/generated/offset-commit.ts';
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../protocol/generated/offset-fetch.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Audit } from './core/audit.ts';
import type { AuditClient, PartitionHistory, PartitionName } from './core/partition-history.ts';
import { endOffsetOf } from './end-offset.ts';

export type Watch = {
  /** Receives the broker's own response before a fault changes it, or null if there is none. */
  readonly onHandled?: (response: never) => void;
  /** Receives the response that leaves for the client. */
  readonly onSent?: (response: never) => void;
};

export type Watched = Pick<TakenRequest, 'node' | 'request'> & {
  readonly audit: Audit;
  readonly client: AuditClient;
};

type TopicFields = { readonly name?: string; readonly topic?: string; readonly topicId?: string };

const ENDS: ReadonlyMap<number, 'earliest' | 'latest'> = new Map([
  [EARLIEST_TIMESTAMP, 'earliest'],
  [LATEST_TIMESTAMP, 'latest'],
]);

/** Watches the requests that change offsets. These count even if a test helper or the console sends them. */
export function watchAdministration(apiKey: number, watched: Watched): Watch | null {
  const { audit, request } = watched;
  switch (apiKey) {
    case ApiKey.OffsetCommit:
      return watchOffsetCommit(watched);
    case ApiKey.DeleteRecords:
      return watchDeleteRecords(watched);
    case ApiKey.OffsetDelete:
      audit.reads.onMembership((request as { groupId: string }).groupId, 'deleted');
      return null;
    case ApiKey.DeleteGroups:
      for (const groupId of (request as DeleteGroupsRequest).groupsNames)
        audit.reads.onMembership(groupId, 'deleted');
      return null;
    default:
      return null;
  }
}

export function watchClient(apiKey: number, watched: Watched): Watch | null {
  const { reads } = watched.audit;
  const { groupId, memberEpoch } = watched.request as { groupId: string; memberEpoch: number };
  switch (apiKey) {
    case ApiKey.Fetch:
      return watchFetch(watched);
    case ApiKey.ListOffsets:
      return watchListOffsets(watched);
    case ApiKey.OffsetFetch:
      return watchOffsetFetch(watched);
    case ApiKey.InitProducerId:
      return watchInitProducerId(watched);
    case ApiKey.EndTxn:
      return watchEndTxn(watched);
    case ApiKey.JoinGroup:
    case ApiKey.LeaveGroup:
      reads.onMembership(groupId, apiKey === ApiKey.JoinGroup ? 'joined' : 'left');
      return null;
    case ApiKey.ConsumerGroupHeartbeat:
    case ApiKey.StreamsGroupHeartbeat:
      if (memberEpoch <= 0) reads.onMembership(groupId, memberEpoch === 0 ? 'joined' : 'left');
      return null;
    default:
      return watchAdministration(apiKey, watched);
  }
}

/** Resolves a topic that a message gives by name or by id. */
export function partitionNameOf(
  { image }: TakenRequest['node'],
  fields: TopicFields,
  partition: number,
): PartitionName {
  const name = fields.name || fields.topic;
  const topic = name ? image.topicsByName.get(name) : image.topicsById.get(fields.topicId ?? '');
  return {
    topic: topic?.name ?? (name || (fields.topicId ?? '')),
    topicId: topic?.topicId ?? '',
    partition,
  };
}

function historyOf(
  { audit, node }: Watched,
  topic: TopicFields,
  partition: number,
): PartitionHistory {
  return audit.partitions.of(partitionNameOf(node, topic, partition));
}

function watchFetch(watched: Watched): Watch {
  const { audit, client } = watched;
  const { topics, isolationLevel } = watched.request as FetchRequest;
  for (const topic of topics) {
    for (const { partition, fetchOffset } of topic.partitions) {
      audit.reads.onFetch(client, historyOf(watched, topic, partition), fetchOffset);
    }
  }
  const onSent = ({ responses }: FetchResponse): void => {
    for (const topic of responses) {
      for (const { partitionIndex, errorCode, records, logStartOffset } of topic.partitions) {
        const history = historyOf(watched, topic, partitionIndex);
        history.startOffset = Math.max(history.startOffset, logStartOffset);
        if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) audit.reads.onOutOfRange(client, history);
        if (errorCode !== ErrorCode.NONE) continue;
        audit.fetchedRecords += audit.reads.onFetched(
          client,
          history,
          endOffsetOf(records),
          isolationLevel === 1,
        );
      }
    }
  };
  return { onSent };
}

function watchListOffsets(watched: Watched): Watch {
  const endByPartition = new Map(
    (watched.request as ListOffsetsRequest).topics.flatMap(({ name, partitions }) =>
      partitions.map((it) => [`${name} ${it.partitionIndex}`, ENDS.get(it.timestamp)] as const),
    ),
  );
  const onSent = ({ topics }: ListOffsetsResponse): void => {
    for (const topic of topics) {
      for (const { partitionIndex, errorCode, offset } of topic.partitions) {
        const end = endByPartition.get(`${topic.name} ${partitionIndex}`);
        if (end === undefined || errorCode !== ErrorCode.NONE) continue;
        watched.audit.reads.onListed(
          watched.client,
          historyOf(watched, topic, partitionIndex),
          end,
          offset,
        );
      }
    }
  };
  return { onSent };
}

function watchOffsetFetch(watched: Watched): Watch {
  const { groupId } = watched.request as OffsetFetchRequest;
  const onSent = ({ topics, errorCode, groups }: OffsetFetchResponse): void => {
    // Versions before 8 describe a single group at the top level.
    for (const group of [{ groupId, topics, errorCode }, ...groups]) {
      for (const topic of group.errorCode === ErrorCode.NONE ? group.topics : []) {
        for (const it of topic.partitions) {
          if (it.errorCode !== ErrorCode.NONE) continue;
          const history = historyOf(watched, topic, it.partitionIndex);
          watched.audit.reads.onLookup(watched.client, group.groupId, history, it.committedOffset);
        }
      }
    }
  };
  return { onSent };
}

function watchOffsetCommit(watched: Watched): Watch {
  const { groupId, topics } = watched.request as OffsetCommitRequest;
  const onHandled = (response: OffsetCommitResponse | null): void => {
    const stored = new Set(
      (response?.topics ?? []).flatMap((topic) =>
        topic.partitions
          .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
          .map(({ partitionIndex }) => historyOf(watched, topic, partitionIndex)),
      ),
    );
    for (const topic of topics) {
      for (const { partitionIndex, committedOffset } of topic.partitions) {
        const history = historyOf(watched, topic, partitionIndex);
        if (stored.has(history))
          watched.audit.reads.onCommitted(watched.client, groupId, history, committedOffset);
      }
    }
  };
  return { onHandled };
}

function watchDeleteRecords(watched: Watched): Watch {
  const onHandled = (response: DeleteRecordsResponse | null): void => {
    for (const topic of response?.topics ?? []) {
      for (const { partitionIndex, lowWatermark } of topic.partitions) {
        const history = historyOf(watched, topic, partitionIndex);
        history.startOffset = Math.max(history.startOffset, lowWatermark);
      }
    }
  };
  return { onHandled };
}

function watchInitProducerId({ audit, client, node, request }: Watched): Watch | null {
  const { transactionalId, transactionTimeoutMs, producerId, keepPreparedTxn } =
    request as InitProducerIdRequest;
  if (transactionalId === null || keepPreparedTxn) return null;
  const init = { transactionalId, timeoutMs: transactionTimeoutMs, isNewInstance: producerId < 0 };
  const onHandled = (response: InitProducerIdResponse | null): void => {
    if (response?.errorCode === ErrorCode.NONE)
      audit.transactions.onInit(client, init, node.wallMs);
  };
  return { onHandled };
}

function watchEndTxn({ audit, request }: Watched): Watch {
  const { transactionalId, committed } = request as EndTxnRequest;
  audit.transactions.onEndRequest(transactionalId);
  const onHandled = (response: EndTxnResponse | null): void => {
    const ending = committed ? 'committed' : 'aborted';
    audit.transactions.onEnded(
      transactionalId,
      response?.errorCode === ErrorCode.NONE ? ending : 'failed',
    );
  };
  return { onHandled };
}
