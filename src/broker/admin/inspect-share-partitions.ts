/**
 * `/inspect/share-partitions`: the in-flight records of share groups on this node, with their member, age and delivery
 * count.
 */

import {
  deliveryView,
  sharePartitionView,
} from '../../broker/coordinators/share-partitions/share-deliveries.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Request } from '../../http/fastify.ts';
import {
  BadRequestError,
  integerParam,
  NotFoundError,
  pageOf,
  paginate,
  stringParam,
} from '../../http/query.ts';

/** Lists share partitions. `?group=workers` and `?topic=jobs` filter them. */
export function inspectSharePartitions(broker: Parts, request: Request, nowMs: number): object {
  const group = stringParam('group', request.query['group']);
  const topic = stringParam('topic', request.query['topic']);
  const chosen = [...broker.sharePartitions.values()].filter(
    ({ groupId, partition }) =>
      (group === undefined || groupId === group) &&
      (topic === undefined || partition.topic === topic),
  );
  const { items, ...rest } = paginate(chosen, pageOf(request));
  return { ...rest, sharePartitions: items.map((one) => sharePartitionView(broker, one, nowMs)) };
}

/**
 * Lists the delivery states of the share partition `?group=workers&topic=jobs&partition=0`, as runs of records in the
 * same state.
 */
export function inspectDeliveries(broker: Parts, request: Request, nowMs: number): object {
  const { query } = request;
  const group = stringParam('group', query['group']);
  const topic = stringParam('topic', query['topic']);
  if (group === undefined || topic === undefined) {
    throw new BadRequestError(
      'group, topic and partition are required, as in ?group=workers&topic=jobs&partition=0',
    );
  }
  const index = integerParam('partition', query['partition']);
  const partition = broker.partitions.find(topic, index);
  const entry = partition && broker.sharePartitions.find(group, partition);
  if (entry === undefined) {
    throw new NotFoundError(
      `share group ${group} does not consume ${topic}-${index} from this broker`,
    );
  }
  const { items, ...rest } = paginate(entry.state?.runs ?? [], pageOf(request));
  return { ...rest, deliveries: items.map((run) => deliveryView(broker, entry, run, nowMs)) };
}
