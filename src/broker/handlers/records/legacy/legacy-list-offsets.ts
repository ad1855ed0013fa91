/**
 * ListOffsets 0 returns segment boundaries, newest first, and compares a timestamp with the segments' modification times
 * (Kafka 3's UnifiedLog.legacyFetchOffsetsBefore).
 */
import { AclOperation } from '../../../../protocol/acl.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { ListOffsetsRequest } from '../../../../protocol/generated/list-offsets.ts';
import {
  EARLIEST_TIMESTAMP,
  LATEST_TIMESTAMP,
} from '../../../../protocol/list-offsets-timestamps.ts';
import type { RequestContext } from '../../../connections/request-context.ts';
import type { Log } from '../../../log/log.ts';
import { failed, listOne } from '../list-offsets.ts';
import type { RecordPorts } from '../record-ports.ts';

export function handleLegacyListOffsets(
  broker: RecordPorts,
  context: RequestContext,
  request: ListOffsetsRequest,
): void {
  const topics = request.topics.map(({ name, partitions }) => {
    const isAllowed = broker.access.isAllowedOnTopic(
      context.requester,
      AclOperation.DESCRIBE,
      name,
    );
    const answers = partitions.map((asked) => {
      const { partitionIndex, timestamp, maxNumOffsets = 1 } = asked;
      if (!isAllowed) return failed(partitionIndex, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      const isEarliest = timestamp === EARLIEST_TIMESTAMP;
      const edge = { ...asked, timestamp: isEarliest ? timestamp : LATEST_TIMESTAMP };
      const answer = listOne(broker, context, request, name, edge, []);
      if (answer.errorCode !== ErrorCode.NONE) return answer;
      const { log } = broker.partitions.find(name, partitionIndex)!;
      const untilMs =
        timestamp === LATEST_TIMESTAMP || timestamp >= broker.wallMs ? Infinity : timestamp;
      const offsets = isEarliest ? [answer.offset] : boundariesUntil(log!, untilMs, answer.offset);
      return { ...answer, oldStyleOffsets: offsets.slice(0, Math.max(0, maxNumOffsets)) };
    });
    return { name, partitions: answers };
  });
  broker.reply(context.ticket, { throttleTimeMs: 0, topics });
}

function boundariesUntil(log: Log, untilMs: number, endOffset: number): number[] {
  const segments = log.segments.between(log.localLogStartOffset, Infinity);
  const offsets = segments
    .slice(0, segments.findLastIndex(({ modifiedAtMs }) => modifiedAtMs <= untilMs) + 1)
    .map(({ baseOffset }) => Math.min(Math.max(baseOffset, log.logStartOffset), endOffset));
  if (untilMs === Infinity) offsets.push(endOffset);
  return [...new Set(offsets)].reverse();
}
