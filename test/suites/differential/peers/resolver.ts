/** Turns a step's request into one broker's request, by replacing the references that step.ts describes. */
import { encodeEmbedded } from '../../../../src/protocol/consumer-protocol-bytes.ts';
import {
  writeConsumerProtocolAssignment,
  writeConsumerProtocolSubscription,
} from '../../../../src/protocol/generated/consumer-protocol.ts';
import type { Field } from '../../../../src/protocol/generator/parse-schema.ts';
import { schemaOf } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import {
  isMessage,
  type Partitions,
  type Payload,
  type RequestStep,
  type Subscription,
} from '../step.ts';
import type { Actor, Actors } from './actors.ts';
import type { Batches } from './batches.ts';
import type { Names } from './names.ts';

export type Knowledge = {
  readonly names: Names;
  readonly actors: Actors;
  readonly batches: Batches;
  readonly logDir: string;
};

export function resolveRequest({ api, request }: RequestStep, known: Knowledge): Message {
  const resolved = resolveFields(schemaOf(`${api}Request`).fields, request, known, []);
  if (api !== 'ShareAcknowledge') return resolved;
  // No client acknowledges a partition in which it holds no records.
  for (const topic of (resolved['topics'] ?? []) as {
    partitions: { acknowledgementBatches: unknown[] }[];
  }[])
    topic.partitions = topic.partitions.filter((it) => it.acknowledgementBatches.length > 0);
  return resolved;
}

/** `parents` are the structs that contain `message`, outermost first. */
function resolveFields(
  fields: readonly Field[],
  message: Message,
  known: Knowledge,
  parents: Message[],
): Message {
  const resolveValue = (field: Field, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((element) => resolveValue(field, element));
    if (value === null) return null;
    if (field.type === 'bytes' || field.type === 'records')
      return resolvePayload(value as Payload | string, known, [...parents, message]);
    if (typeof value === 'string')
      return value.startsWith('$') ? lookUp(value, known) : known.names.expand(value);
    if (!isMessage(value)) return value;
    if (field.struct === null) return 'x'.repeat(Number(value['repeat']));
    return resolveFields(field.struct.fields, value, known, [...parents, message]);
  };
  const entries = Object.entries(message).map(([name, value]) => {
    const field = fields.find((it) => it.name === name);
    if (field === undefined) throw new Error(`the request has no field ${name}`);
    return [name, resolveValue(field, value)];
  });
  return Object.fromEntries(entries);
}

function resolvePayload(
  payload: Payload | string,
  { names, batches }: Knowledge,
  parents: Message[],
): Buffer {
  if (typeof payload === 'string') return Buffer.from(payload);
  if ('subscription' in payload) return encodeSubscription(payload.subscription, names);
  if ('assignment' in payload) {
    const assignedPartitions = resolvePartitions(payload.assignment, names);
    const userData = payload.userData === undefined ? null : Buffer.from(payload.userData);
    return encodeEmbedded({ assignedPartitions, userData }, 0, writeConsumerProtocolAssignment);
  }
  const [, topic, partition] = parents as [Message, Message, Message];
  const name = String(topic['name'] ?? topic['topicId']).replace(/^\$\w+:/, '');
  return batches.build(payload.batch, `${name}:${partition['index'] ?? 0}`);
}

function resolvePartitions(topics: Partitions, names: Names) {
  return topics.map(({ topic, partitions }) => ({
    topic: names.expand(topic),
    partitions: [...partitions],
  }));
}

function encodeSubscription(
  { v, topics, owned = [], rackId = null }: Subscription,
  names: Names,
): Buffer {
  const subscription = {
    topics: topics.map((topic) => names.expand(topic)),
    userData: null,
    ownedPartitions: resolvePartitions(owned, names),
    generationId: -1,
    rackId,
  };
  return encodeEmbedded(subscription, v, writeConsumerProtocolSubscription);
}

function lookUp(reference: string, { names, actors, logDir }: Knowledge): unknown {
  const [head = '', topic = '', partition, kinds = ''] = reference.slice(1).split(':');
  if (head === 'id' || head === 'old') return names.topicId(topic, head === 'id' ? 0 : 1);
  if (head === 'logDir') return logDir;
  const [, name = '', field = '', difference] = /^(\w+)(?:\.(\w+))?([+-]\d+)?$/.exec(head) ?? [];
  if (name === 'time') return names.baseTimeMs + Number(difference);
  const actor = actors.get(name);
  if (!(field in actor)) throw new Error(`unknown reference ${reference}`);
  if (field === 'acquired')
    return takeAcquired(
      actor,
      `${names.topicId(topic)}:${partition}`,
      kinds.split(',').map(Number),
    );
  const value = actor[field as keyof Actor];
  return difference === undefined ? value : Number(value) + Number(difference);
}

/** Acknowledges the two ranges that the consumer has held longest. */
function takeAcquired({ acquired }: Actor, partition: string, kinds: number[]): object[] {
  const ranges = (acquired.get(partition) ?? [])
    .splice(0, 2)
    .sort((a, b) => a.firstOffset - b.firstOffset);
  return ranges.map(({ firstOffset, lastOffset }) => ({
    firstOffset,
    lastOffset,
    acknowledgeTypes: Array.from(
      { length: kinds.length === 1 ? 1 : lastOffset - firstOffset + 1 },
      (_, at) => kinds[at % kinds.length],
    ),
  }));
}
