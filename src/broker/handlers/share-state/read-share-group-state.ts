/** ReadShareGroupState (KIP-932) lets a partition leader resume from the state that the previous leader stored. */
import type { ReadShareGroupStateRequest } from '../../../protocol/generated/read-share-group-state.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatePorts } from './share-state-ports.ts';
import { submitShareStateRequest } from './submit-share-state.ts';

export function handleReadShareGroupState(
  broker: ShareStatePorts,
  context: RequestContext,
  request: ReadShareGroupStateRequest,
): void {
  submitShareStateRequest(broker, context, request, (asked, { leaderEpoch }) => ({
    kind: 'read',
    leaderEpoch,
    ...asked,
  }));
}
