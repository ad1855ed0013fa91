/** Translates requests other than Produce, and their responses, into the events of the model. */
import { ALL_RECORDS } from '../../client/admin/offsets.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ApiVersionsRequest } from '../../protocol/generated/api-versions.ts';
import type { DeleteGroupsRequest } from '../../protocol/generated/delete-groups.ts';
import type {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../protocol/generated/delete-records.ts';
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
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../protocol/generated/offset-fetch.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { endOffsetOf } from '../../protocol/records/end-offset.ts';
import { partitionKey } from '../verdict/model/partition-history.ts';
import { watchCommit, watchMembership } from './group-watch.ts';
import { inPartition, partitionNameOf, type Watch, type Watched } from './watch.ts';

const ENDS: ReadonlyMap<number, 'earliest' | 'latest'> = new Map([
  [EARLIEST_TIMESTAMP, 'earliest'],
  [LATEST_TIMESTAMP, 'latest'],
]);

/** Watches the requests that change offsets. These count even if a test helper or the console sends them. */
export function watchAdministration(apiKey: number, watched: Watched): Watch | null {
  const { audit, request } = watched;
  switch (apiKey) {
    case ApiKey.OffsetCommit:
      return watchCommit(watched);
    case ApiKey.DeleteRecords:
      return watchDeleteRecords(watched);
    case ApiKey.OffsetDelete:
      audit.apply({ type: 'offsetsDeleted', groupId: (request as { groupId: string }).groupId });
      return null;
    case ApiKey.DeleteGroups:
      for (const groupId of (request as DeleteGroupsRequest).groupsNames)
        audit.apply({ type: 'offsetsDeleted', groupId });
      return null;
    default:
      return null;
  }
}

export function watchClient(apiKey: number, watched: Watched): Watch | null {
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
    case ApiKey.TxnOffsetCommit:
      return watchCommit(watched);
    case ApiKey.ApiVersions: {
      const { audit, client, apiVersion, request } = watched;
      const softwareName = (request as ApiVersionsRequest).clientSoftwareName;
      audit.apply({
        type: 'identified',
        clientId: client.clientId,
        version: apiVersion,
        softwareName,
      });
      return null;
    }
    default:
      return watchMembership(apiKey, watched) ?? watchAdministration(apiKey, watched);
  }
}

function watchFetch(watched: Watched): Watch {
  const { audit } = watched;
  const { topics, isolationLevel } = watched.request as FetchRequest;
  for (const topic of topics) {
    for (const { partition, fetchOffset } of topic.partitions) {
      audit.apply({
        type: 'fetched',
        offset: fetchOffset,
        ...inPartition(watched, topic, partition),
      });
    }
  }
  const onSent = ({ responses }: FetchResponse): void => {
    for (const topic of responses) {
      for (const {
        partitionIndex,
        errorCode,
        records,
        logStartOffset,
        highWatermark,
      } of topic.partitions) {
        const place = {
          startOffset: logStartOffset,
          ...inPartition(watched, topic, partitionIndex),
        };
        if (errorCode === ErrorCode.NONE) {
          const endOffset = endOffsetOf(records);
          const isCommittedOnly = isolationLevel === 1;
          audit.apply({ type: 'delivered', endOffset, highWatermark, isCommittedOnly, ...place });
        } else {
          const isOutOfRange = errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
          audit.apply({ type: 'fetchFailed', isOutOfRange, ...place });
        }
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
        if (errorCode !== ErrorCode.NONE) continue;
        watched.audit.apply({
          type: 'listed',
          end,
          offset,
          ...inPartition(watched, topic, partitionIndex),
        });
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
          watched.audit.apply({
            type: 'lookedUp',
            groupId: group.groupId,
            offset: it.committedOffset,
            ...inPartition(watched, topic, it.partitionIndex),
          });
        }
      }
    }
  };
  return { onSent };
}

function watchDeleteRecords(watched: Watched): Watch {
  const purged = new Set(
    (watched.request as DeleteRecordsRequest).topics.flatMap((topic) =>
      topic.partitions
        .filter(({ offset }) => offset === ALL_RECORDS)
        .map((it) => partitionKey(partitionNameOf(watched.node, topic, it.partitionIndex))),
    ),
  );
  const onHandled = (response: DeleteRecordsResponse | null): void => {
    for (const topic of response?.topics ?? []) {
      for (const { partitionIndex, lowWatermark } of topic.partitions) {
        const name = partitionNameOf(watched.node, topic, partitionIndex);
        const isPurge = purged.has(partitionKey(name));
        watched.audit.apply({ type: 'trimmed', name, startOffset: lowWatermark, isPurge });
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
    if (response?.errorCode !== ErrorCode.NONE) return;
    audit.apply({ type: 'producerStarted', client, init, wallMs: node.wallMs });
  };
  return { onHandled };
}

function watchEndTxn({ audit, request }: Watched): Watch {
  const { transactionalId, committed } = request as EndTxnRequest;
  audit.apply({ type: 'transactionEnding', transactionalId });
  const onHandled = (response: EndTxnResponse | null): void => {
    const ending = committed ? 'committed' : 'aborted';
    const result = response?.errorCode === ErrorCode.NONE ? ending : 'failed';
    audit.apply({ type: 'transactionEnded', transactionalId, result });
  };
  return { onHandled };
}
