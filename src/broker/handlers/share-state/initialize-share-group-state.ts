/**
 * InitializeShareGroupState (KIP-932) creates a share group's state for a partition, or resets it to another offset.
 */
import type { InitializeShareGroupStateRequest } from '../../../protocol/generated/initialize-share-group-state.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatePorts } from './share-state-ports.ts';
import { submitShareStateRequest } from './submit-share-state.ts';

export function handleInitializeShareGroupState(
  broker: ShareStatePorts,
  context: RequestContext,
  request: InitializeShareGroupStateRequest,
): void {
  submitShareStateRequest(broker, context, request, (asked, { stateEpoch, startOffset }) => ({
    kind: 'initialize',
    stateEpoch,
    startOffset,
    ...asked,
  }));
}
