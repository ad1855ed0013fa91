/**
 * Locates `throttleTimeMs` in an encoded response to a forwarded request. If the broker throttles the client for longer
 * than the controller does, it overwrites the controller's value.
 */
import { ApiKey, responseHeaderVersion } from '../../protocol/api-keys.ts';

/** For each forwarded API, the first version in which `throttleTimeMs` is the first field of the response. */
const FIRST_FIELD_SINCE_VERSION: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 2],
  [ApiKey.DeleteTopics, 1],
  [ApiKey.CreatePartitions, 0],
  [ApiKey.CreateAcls, 0],
  [ApiKey.DeleteAcls, 0],
  [ApiKey.AlterConfigs, 0],
  [ApiKey.IncrementalAlterConfigs, 0],
  [ApiKey.ElectLeaders, 0],
  [ApiKey.AlterPartitionReassignments, 0],
  [ApiKey.ListPartitionReassignments, 0],
  [ApiKey.AlterClientQuotas, 0],
  [ApiKey.AlterUserScramCredentials, 0],
  [ApiKey.UpdateFeatures, 0],
  [ApiKey.UnregisterBroker, 0],
  [ApiKey.AddRaftVoter, 0],
  [ApiKey.RemoveRaftVoter, 0],
]);

/**
 * Returns the byte position of `throttleTimeMs` in an encoded response, or -1 if it is not the first field. The first
 * field follows the correlation id and, in header version 1, one byte for the empty tagged fields.
 */
export function throttleTimePosition(apiKey: number, apiVersion: number): number {
  const isFirst = apiVersion >= (FIRST_FIELD_SINCE_VERSION.get(apiKey) ?? Infinity);
  return isFirst ? 4 + responseHeaderVersion(apiKey, apiVersion) : -1;
}
