/** DescribeUserScramCredentials (KIP-554) is served from the committed image. */

import type { DescribeUserScramCredentialsRequest } from '../../../protocol/generated/describe-user-scram-credentials.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { describeScramCredentials } from '../../core/controller/security/scram-credentials.ts';
import type { SecurityPorts } from './security-ports.ts';

export function handleDescribeUserScramCredentials(
  broker: SecurityPorts,
  context: RequestContext,
  request: DescribeUserScramCredentialsRequest,
): void {
  broker.reply(context.ticket, describeScramCredentials(broker.image, request));
}
