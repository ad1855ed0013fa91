/**
 * The authorized-operations bit sets of KIP-430, with one bit for each AclOperation that the principal may perform.
 * Without an authorizer, these are all operations of the resource type (AclEntry.supportedOperations).
 */
import { AclOperation } from './acl.ts';

const {
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE,
} = AclOperation;

/** The value of an authorized-operations field that the client did not request. */
export const AUTHORIZED_OPERATIONS_OMITTED: number = -2147483648;
export const TOPIC_OPERATIONS: number = operationBits([
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
]);
export const CLUSTER_OPERATIONS: number = operationBits([
  CREATE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE,
]);
export const GROUP_OPERATIONS: number = operationBits([
  READ,
  DELETE,
  DESCRIBE,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
]);

export function operationBits(operations: readonly AclOperation[]): number {
  return operations.reduce<number>((bits, operation) => bits | (1 << operation), 0);
}
