/**
 * Rejects a new partition if a user's file or folder has the name of its directory (`log/foreign-entries.ts`). The
 * controller sees only the log directories of its own node. Another broker keeps such a replica offline, and logs why.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { type ApiError, apiError } from '../api-error.ts';
import type { ControllerContext } from '../controller-context.ts';

const REMEDY = 'Move or rename it, or choose another topic name.';

/**
 * Checks the partitions from `firstIndex` on, whose replicas are `replicas`. Automatic placement is random, so it fails
 * whether or not it has chosen this node. A manual assignment may avoid the node.
 */
export function foreignFolderError(
  { config, describeForeignEntry }: ControllerContext,
  topic: string,
  firstIndex: number,
  replicas: readonly (readonly number[])[],
  isManual: boolean,
): ApiError | null {
  for (const [at, brokerIds] of replicas.entries()) {
    if (isManual && !brokerIds.includes(config.nodeId)) continue;
    const foreign = describeForeignEntry(topic, firstIndex + at);
    if (foreign === null) continue;
    const message = `Cannot create partition ${topic}-${firstIndex + at} on broker ${config.nodeId}: ${foreign}. ${REMEDY}`;
    return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, message);
  }
  return null;
}

/** Whether the controller rejected a topic with the error of `foreignFolderError`. */
export function isForeignFolderError({ errorCode, errorMessage }: ApiError): boolean {
  return errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION && errorMessage?.endsWith(REMEDY) === true;
}
