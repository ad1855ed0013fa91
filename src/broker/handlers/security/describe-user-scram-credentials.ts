/** DescribeUserScramCredentials (KIP-554) is served from the committed image. */

import type {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from '../../../protocol/generated/describe-user-scram-credentials.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import { describeScramCredentials } from '../../core/controller/security/scram-credentials.ts';
import type { SecurityPorts } from './security-ports.ts';

export function handleDescribeUserScramCredentials(
  broker: SecurityPorts,
  context: RequestContext,
  request: DescribeUserScramCredentialsRequest,
): void {
  broker.reply(context.ticket, describeScramCredentials(broker.image, request));
}

export function describeUserScramCredentialsError(
  error: ApiError,
  { users }: DescribeUserScramCredentialsRequest,
): DescribeUserScramCredentialsResponse {
  // Apache Kafka leaves the user names empty in a denied response.
  const results = (users ?? []).map(() => ({ user: '', ...error, credentialInfos: [] }));
  return { throttleTimeMs: 0, ...error, results };
}
