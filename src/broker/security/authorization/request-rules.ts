/**
 * The authorization rule of an API. Every row of an API table (`serve`) must state one, so that none is forgotten. Most
 * cluster-wide APIs require one operation on the cluster resource and are denied as a whole, before the handler runs.
 * The other APIs name topics, groups or transactional ids, and their handlers authorize each (`access.ts`).
 * Source: KafkaApis, ControllerApis, AclApis.
 */
import type { AclOperation } from '../../../protocol/acl.ts';

export type ClusterRule = {
  readonly operation: AclOperation;
  /** Another operation that is also sufficient. */
  readonly alternative?: AclOperation;
  /** The error message of a denial, or null for none. By default, the message names the missing operation. */
  readonly message?: string | null;
};

export type RequestRule = ClusterRule | 'byHandler' | 'unrestricted';

export function onCluster(
  operation: AclOperation,
  options: Omit<ClusterRule, 'operation'> = {},
): ClusterRule {
  return { operation, ...options };
}
