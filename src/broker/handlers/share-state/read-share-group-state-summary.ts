/** ReadShareGroupStateSummary (KIP-932) returns a share group's progress, for DescribeShareGroupOffsets. */
import type { ReadShareGroupStateSummaryRequest } from '../../../protocol/generated/read-share-group-state-summary.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ShareStatePorts } from './share-state-ports.ts';
import { submitShareStateRequest } from './submit-share-state.ts';

export function handleReadShareGroupStateSummary(
  broker: ShareStatePorts,
  context: RequestContext,
  request: ReadShareGroupStateSummaryRequest,
): void {
  submitShareStateRequest(broker, context, request, (asked) => ({ kind: 'summarize', ...asked }));
}
