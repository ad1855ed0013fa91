/**
 * Repeats the requests that the active controller handles. A node closes the connection of such a request if it resigns
 * as the controller before it has responded, and the request may or may not have taken effect.
 */
import { ApiKey } from '../protocol/api-keys.ts';
import { type ConnectionClosedError, UnavailableError, UnreachableError } from './kafka-error.ts';
import { RETRY_BACKOFF_MS, RetryBudget, retryWhile } from './retries.ts';

/** These requests describe the cluster or name the state that it should have, so a repetition does no harm. */
const REPEATABLE: ReadonlySet<number> = new Set([
  ApiKey.AlterClientQuotas,
  ApiKey.AlterConfigs,
  ApiKey.AlterPartitionReassignments,
  ApiKey.AlterUserScramCredentials,
  ApiKey.CreateAcls,
  ApiKey.CreatePartitions,
  ApiKey.CreateTopics,
  ApiKey.DescribeQuorum,
  ApiKey.ElectLeaders,
  ApiKey.IncrementalAlterConfigs,
  ApiKey.ListPartitionReassignments,
  ApiKey.UpdateFeatures,
]);

/** A repetition of these requests could delete what another client has created since, or create a second token. */
const UNREPEATABLE: ReadonlySet<number> = new Set([
  ApiKey.AddRaftVoter,
  ApiKey.CreateDelegationToken,
  ApiKey.DeleteAcls,
  ApiKey.DeleteTopics,
  ApiKey.ExpireDelegationToken,
  ApiKey.RemoveRaftVoter,
  ApiKey.RenewDelegationToken,
  ApiKey.UnregisterBroker,
  ApiKey.UnregisterController,
]);

/** Repeats `send` after the error of its first attempt if that is safe, and otherwise throws. */
export function repeatAfter<Response>(
  error: ConnectionClosedError,
  api: { readonly key: number; readonly name: string },
  client: { readonly isOpen: boolean },
  send: () => Promise<Response>,
): Promise<Response> {
  if (UNREPEATABLE.has(api.key)) {
    const advice = 'check whether the change has taken effect before you repeat it';
    throw new UnavailableError(`${error.message} before it responded to ${api.name}: ${advice}`);
  }
  if (!REPEATABLE.has(api.key)) throw error;
  const budget = new RetryBudget(client);
  const shouldRetry = (next: unknown): boolean =>
    !(next instanceof UnreachableError) && budget.allowsRetry(next);
  return retryWhile(shouldRetry, RETRY_BACKOFF_MS, send);
}
