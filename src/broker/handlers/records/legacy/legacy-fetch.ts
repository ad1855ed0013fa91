/**
 * Fetch 0 to 3. Each partition's batches are converted as they are read. As in Kafka 3, a partition's first message may
 * outgrow a size limit that its batch has met.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { FetchResponsePartitionData } from '../../../../protocol/generated/fetch.ts';
import { downConvert } from '../../../../protocol/records/legacy/down-convert.ts';
import { ConversionError } from '../../../../protocol/records/legacy/message.ts';
import type { FetchItem } from '../../../replication/fetch-item.ts';
import type { FetchPlan } from '../../../replication/fetch-plan.ts';
import { failedPartition, NO_RECORDS } from '../fetch-partition-errors.ts';
import type { PlanRead } from '../fetch-response.ts';
import type { RecordPorts } from '../record-ports.ts';
import { reportConversionFailure } from './conversion-failure.ts';

type ReadItem = (
  broker: RecordPorts,
  plan: FetchPlan,
  item: FetchItem,
  bytesLeft: number,
  result: PlanRead,
) => FetchResponsePartitionData | null;

const FIRST_VERSION_WITH_FORMAT_1 = 2;
/** The size before compression of the messages that one response converts. It bounds the time and the memory. */
const WORK_BYTES_MAX = 4 * 1024 * 1024;
/** The size of the batches without messages that one attempt skips before it lets other requests run. */
const SKIPPED_BYTES_MAX = 1024 * 1024;

const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/**
 * Runs `read` from a partition that varies with the ticket, and returns its results in request order. Old clients do not
 * rotate their partitions (KIP-74), so a backlog in the first ones would use up every response. The irrational factor
 * reaches all partitions, whatever the step between a client's tickets is.
 */
export function readInRotation(plan: FetchPlan, ticket: number, read: () => PlanRead): PlanRead {
  const first = Math.floor(((ticket * GOLDEN_RATIO) % 1) * plan.items.length);
  plan.items = rotated(plan.items, first);
  const result = read();
  plan.items = rotated(plan.items, -first);
  return { ...result, partitions: rotated(result.partitions, -first) };
}

function rotated<T>(items: readonly T[], first: number): T[] {
  return [...items.slice(first), ...items.slice(0, first)];
}

/** Returns a function like `readItem` that returns message sets. It serves one attempt to read a plan. */
export function withDownConversion(readItem: ReadItem): ReadItem {
  let workBytesLeft = WORK_BYTES_MAX;
  let skippedBytes = 0;
  return (broker, plan, asked, bytesLeft, result) => {
    workBytesLeft = Math.min(workBytesLeft, result.allowance?.convertedBytesMax ?? Infinity);
    for (let item = asked; !result.isUnfinished; ) {
      const { sizeBytes, mustRespond } = result;
      const data = readItem(broker, plan, item, Math.min(bytesLeft, workBytesLeft), result);
      if (data === null || data.records === NO_RECORDS) return data;
      const { partition, fetchOffset } = item;
      const readBytes = result.sizeBytes - sizeBytes;
      // While memory is scarce, the messages may not outgrow the batches that the allowance has granted.
      const grantedBytes = result.allowance === null ? Infinity : readBytes;
      result.sizeBytes = sizeBytes;
      try {
        if (!partition!.config.messageDownconversionEnable)
          throw new ConversionError(
            ErrorCode.UNSUPPORTED_VERSION,
            'message.downconversion.enable is false',
          );
        const { set, endOffset, workBytes } = downConvert(Buffer.concat(data.records as Buffer[]), {
          magic: plan.apiVersion < FIRST_VERSION_WITH_FORMAT_1 ? 0 : 1,
          fetchOffset,
          sizeBytesMax: Math.min(item.partitionMaxBytes, bytesLeft, grantedBytes),
          workBytesMax: workBytesLeft,
        });
        workBytesLeft -= workBytes;
        broker.counters.decompressedBytes += workBytes;
        result.sizeBytes += set.length;
        if (endOffset === null || workBytesLeft <= 0) result.mustRespond = true;
        if (set.length > 0 || endOffset === null || endOffset <= fetchOffset)
          return { ...data, records: set };
        // A remote read asks for an immediate response, but an empty one would not tell the client the new offset.
        result.mustRespond = mustRespond;
        item = skipTo(plan, item, endOffset);
        skippedBytes += readBytes;
        broker.counters.decompressedBytes += readBytes;
        result.isUnfinished = skippedBytes >= SKIPPED_BYTES_MAX;
      } catch (error) {
        return failedPartition(
          data.partitionIndex,
          reportConversionFailure(broker, plan.requester, partition!, error),
        );
      }
    }
    return null;
  };
}

/**
 * Moves a fetch past batches without messages, such as transaction markers. The client cannot see them, so it would ask
 * for the same offset forever. The plan keeps the new offset in case the fetch is parked.
 */
function skipTo(plan: FetchPlan, item: FetchItem, fetchOffset: number): FetchItem {
  const moved = { ...item, fetchOffset };
  plan.items = plan.items.with(plan.items.indexOf(item), moved);
  return moved;
}
