/** ReadShareGroupStateSummary (KIP-932): how far a share group has got, for whoever describes it. */
import type { ReadShareGroupStateSummaryRequest } from '../../../protocol/generated/read-share-group-state-summary.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { askShareState } from './ask-share-state.ts';
import type { ShareStatePorts } from './share-state-ports.ts';

export function handleReadShareGroupStateSummary(
  broker: ShareStatePorts,
  context: RequestContext,
  request: ReadShareGroupStateSummaryRequest,
): void {
  askShareState(broker, context, request, (asked) => ({ kind: 'summarize', ...asked }));
}
