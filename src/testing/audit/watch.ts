/** What the watchers of all requests share. */
import type { TakenRequest } from '../../broker/server/fault-port.ts';
import type { Audit } from '../verdict/audit.ts';
import type { AuditClient, PartitionName } from '../verdict/model/partition-history.ts';

export type Watch = {
  /** Receives the broker's own response before a fault changes it, or null if there is none. */
  readonly onHandled?: (response: never) => void;
  /** Receives the response that leaves for the client. */
  readonly onSent?: (response: never) => void;
};

export type Watched = Pick<TakenRequest, 'node' | 'request'> & {
  readonly audit: Audit;
  readonly client: AuditClient;
  readonly apiVersion: number;
};

export type TopicFields = {
  readonly name?: string;
  readonly topic?: string;
  readonly topicId?: string;
};

/** Resolves a topic that a message gives by name or by id. */
export function partitionNameOf(
  { image }: TakenRequest['node'],
  fields: TopicFields,
  partition: number,
): PartitionName {
  const name = fields.name || fields.topic;
  const topic = name ? image.topicsByName.get(name) : image.topicsById.get(fields.topicId ?? '');
  return {
    topic: topic?.name ?? (name || (fields.topicId ?? '')),
    topicId: topic?.topicId ?? '',
    partition,
  };
}

/** Returns the fields of an event of the request's client in one partition. */
export function inPartition(
  { client, node }: Watched,
  topic: TopicFields,
  partition: number,
): { client: AuditClient; name: PartitionName } {
  return { client, name: partitionNameOf(node, topic, partition) };
}
