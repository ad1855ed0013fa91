/** DeleteShareGroupState (KIP-932): a share group is no more, or not interested in a topic any longer. */
import type { DeleteShareGroupStateRequest } from '../../../protocol/generated/delete-share-group-state.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { askShareState } from './ask-share-state.ts';
import type { ShareStatePorts } from './share-state-ports.ts';

export function handleDeleteShareGroupState(
  broker: ShareStatePorts,
  context: RequestContext,
  request: DeleteShareGroupStateRequest,
): void {
  askShareState(broker, context, request, (asked) => ({ kind: 'delete', ...asked }));
}
