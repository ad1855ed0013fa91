/**
 * The first API or feature versions with a given capability. Constants that only one file uses are defined in that
 * file.
 */

/** Earlier Produce and Fetch versions carry the message formats 0 and 1 (KIP-98). */
export const FIRST_PRODUCE_WITH_BATCHES = 3;
export const FIRST_FETCH_WITH_BATCHES = 4;
export const FIRST_PRODUCE_WITH_TOPIC_IDS = 13;
export const FIRST_FETCH_WITH_TOPIC_IDS = 13;
/** The first Fetch version with the ReplicaState field, which carries the follower's id and broker epoch (KIP-903). */
export const FIRST_FETCH_WITH_REPLICA_STATE = 15;
/** Earlier versions have the field for a partition's leader, but none for its address (KIP-951). */
export const FIRST_FETCH_WITH_LEADER_HINTS = 16;
export const FIRST_LIST_OFFSETS_WITH_LEADER_EPOCHS = 4;
/**
 * The first JoinGroup version in which a new member first receives its member id and then joins again with it
 * (KIP-394).
 */
export const FIRST_JOIN_WITH_REQUIRED_MEMBER_ID = 4;
/** The first LeaveGroup version in which one request can remove several members (KIP-345). */
export const FIRST_LEAVE_WITH_MEMBERS = 3;

/** The levels of `transaction.version` (Kafka's TransactionVersion). */
export const TransactionVersion = {
  /** From this level on, the transaction coordinator's records have tagged fields. */
  TAGGED_FIELDS: 1,
  /** From this level on, each commit or abort bumps the producer epoch (KIP-890). */
  EPOCH_BUMP: 2,
} as const;
