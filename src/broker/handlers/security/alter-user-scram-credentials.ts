/**
 * AlterUserScramCredentials sets or deletes SCRAM credentials. The handler submits the request to the controller
 * (core/controller/security/scram-credentials).
 */
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../../../protocol/generated/alter-user-scram-credentials.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { SecurityPorts } from './security-ports.ts';

export function handleAlterUserScramCredentials(
  broker: SecurityPorts,
  context: RequestContext,
  request: AlterUserScramCredentialsRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'alterScramCredentials', ticket, request });
}

export function alterUserScramCredentialsError(
  error: ApiError,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): AlterUserScramCredentialsResponse {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return { throttleTimeMs: 0, results: [...users].sort().map((user) => ({ user, ...error })) };
}
