/** WriteShareGroupState (KIP-932) lets a partition leader persist delivery state. */
import type { WriteShareGroupStateRequest } from '../../../protocol/generated/write-share-group-state.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatePorts } from './share-state-ports.ts';
import { submitShareStateRequest } from './submit-share-state.ts';

export function handleWriteShareGroupState(
  broker: ShareStatePorts,
  context: RequestContext,
  request: WriteShareGroupStateRequest,
): void {
  submitShareStateRequest(broker, context, request, (asked, written) => ({
    kind: 'write',
    ...written,
    ...asked,
  }));
}
