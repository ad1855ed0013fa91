/**
 * DeleteShareGroupState (KIP-932) removes the state of a deleted share group, or of a topic that the group no longer
 * reads.
 */
import type { DeleteShareGroupStateRequest } from '../../../protocol/generated/delete-share-group-state.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatePorts } from './share-state-ports.ts';
import { submitShareStateRequest } from './submit-share-state.ts';

export function handleDeleteShareGroupState(
  broker: ShareStatePorts,
  context: RequestContext,
  request: DeleteShareGroupStateRequest,
): void {
  submitShareStateRequest(broker, context, request, (asked) => ({ kind: 'delete', ...asked }));
}
