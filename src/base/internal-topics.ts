/** Names of Kafka's internal topics (org.apache.kafka.common.internals.Topic). */

export const GROUP_METADATA_TOPIC_NAME = '__consumer_offsets';
export const TRANSACTION_STATE_TOPIC_NAME = '__transaction_state';
export const SHARE_GROUP_STATE_TOPIC_NAME = '__share_group_state';
/** The metadata of remote segments (KIP-405). As in Kafka, clients see it as an ordinary topic. */
export const REMOTE_LOG_METADATA_TOPIC_NAME = '__remote_log_metadata';
/** The KRaft metadata log. Clients can neither see nor create it as a topic. */
export const CLUSTER_METADATA_TOPIC_NAME = '__cluster_metadata';

export function isInternalTopic(name: string): boolean {
  return (
    name === GROUP_METADATA_TOPIC_NAME ||
    name === TRANSACTION_STATE_TOPIC_NAME ||
    name === SHARE_GROUP_STATE_TOPIC_NAME
  );
}
