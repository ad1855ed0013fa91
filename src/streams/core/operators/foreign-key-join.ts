/**
 * The join of two tables by foreign key (KIP-213).
 *
 * Each left row sends a subscription for its foreign key to an internal topic. The task that has the right row sends a
 * response to a second internal topic, on receiving the subscription and whenever the right row changes. Both messages
 * carry a hash of the left value, so a response to an outdated subscription is recognized and dropped.
 */
import { type ByteString, ByteStringReader, int32Bytes, prefixEnd, sized } from '../byte-string.ts';
import {
  byteStringCodec,
  decodeBytes,
  encodeBytes,
  encodeNullable,
  type InternalCodec,
} from '../codec.ts';
import { newMessage, withValue } from '../message.ts';
import type { KeyValueStore } from '../stores/key-value-store.ts';
import type { StorePlan } from '../stores/store-plan.ts';
import { murmur3 } from './murmur3.ts';
import type { Callback, Combiner, Operator, TableView } from './operator.ts';

/**
 * The instruction in a subscription message, which tells the right table's task whether to delete the subscription and
 * whether to respond. The codes match Kafka Streams for Java.
 */
const Instruction = {
  DELETE: 0,
  DELETE_AND_RESPOND: 1,
  RESPOND_ALWAYS: 2,
  RESPOND_IF_PRESENT: 3,
} as const;

type Subscription = {
  readonly instruction: number;
  /** The hash of the left row's value. Null if the row was deleted. */
  readonly hash: ByteString | null;
  readonly leftKey: unknown;
  /** The partition of the left row, or -1 in version 0 of the format. */
  readonly partition: number;
};

export type Response = {
  readonly hash: ByteString | null;
  readonly rightValue: unknown;
  /** The partition to which the response is sent. It is not serialized. */
  readonly partition: number;
};

export type ForeignKeyJoin = {
  readonly isLeft: boolean;
  readonly foreignKey: Callback;
  readonly joiner: Combiner;
  readonly left: TableView;
  readonly right: TableView;
  readonly leftKeyCodec: InternalCodec;
  readonly leftValueCodec: InternalCodec;
  readonly rightKeyCodec: InternalCodec;
  /**
   * The store of subscriptions on the right side. Its key is the size of the foreign key, the foreign key, then the
   * left key.
   */
  readonly subscriptions: StorePlan<KeyValueStore>;
};

const HASH_BYTES = 16;
/** The flag in the version byte that marks a message without a hash. */
const NO_HASH = 0x80;

function versionAndHash(reader: ByteStringReader, versionMax: number): [number, boolean] {
  const first = reader.byte();
  const version = first & ~NO_HASH;
  if (version > versionMax) throw new RangeError(`unknown foreign-key join format ${version}`);
  return [version, (first & NO_HASH) === 0];
}

/**
 * Returns the codec for foreign-key join subscriptions. The layout is version, instruction, hash, left key, partition.
 */
export function subscriptionCodec(keyCodec: InternalCodec): InternalCodec {
  return byteStringCodec<Subscription>(
    ({ instruction, hash, leftKey, partition }) =>
      String.fromCharCode(hash === null ? 1 | NO_HASH : 1, instruction) +
      (hash ?? '') +
      encodeBytes(keyCodec, leftKey) +
      int32Bytes(partition),
    (bytes) => {
      const reader = new ByteStringReader(bytes);
      const [version, hasHash] = versionAndHash(reader, 1);
      const instruction = reader.byte();
      const hash = hasHash ? reader.take(HASH_BYTES) : null;
      const leftKey = decodeBytes(keyCodec, reader.take(reader.remaining - 4 * version));
      return { instruction, hash, leftKey, partition: version === 0 ? -1 : reader.int32() };
    },
  );
}

/**
 * Returns the codec for foreign-key join responses. The layout is version, hash, right value. As in Java, an empty
 * right value is decoded as null.
 */
export function responseCodec(valueCodec: InternalCodec): InternalCodec {
  return byteStringCodec<Response>(
    ({ hash, rightValue }) =>
      String.fromCharCode(hash === null ? NO_HASH : 0) +
      (hash ?? '') +
      (encodeNullable(valueCodec, rightValue) ?? ''),
    (bytes) => {
      const reader = new ByteStringReader(bytes);
      const hash = versionAndHash(reader, 0)[1] ? reader.take(HASH_BYTES) : null;
      const rest = reader.take(reader.remaining);
      return {
        hash,
        rightValue: rest === '' ? null : decodeBytes(valueCodec, rest),
        partition: -1,
      };
    },
  );
}

function hashOf(join: ForeignKeyJoin, leftValue: unknown): ByteString | null {
  return leftValue === null ? null : murmur3(encodeBytes(join.leftValueCodec, leftValue));
}

/**
 * Returns the operator that handles an update of the left table: it subscribes to the row's foreign key, and
 * unsubscribes from the previous foreign key.
 */
export function sendSubscriptions(join: ForeignKeyJoin, isVersioned: boolean): Operator {
  const foreignKeyOf = (value: unknown, key: unknown): unknown =>
    value === null ? null : (join.foreignKey(value, key) ?? null);
  return (task, { next }) =>
    ({ key, value, timestamp, headers, oldValue, isLatest }) => {
      if (isVersioned && !isLatest) return task.drop('stale');
      if (value === null && oldValue === null) return;
      const hash = hashOf(join, value);
      const send = (foreignKey: unknown, instruction: number): void => {
        const subscription = { instruction, hash, leftKey: key, partition: task.partition };
        next(newMessage(foreignKey, subscription, timestamp, headers));
      };
      const [before, after] = [foreignKeyOf(oldValue, key), foreignKeyOf(value, key)];
      if (after === null && !join.isLeft) {
        if (value !== null) task.drop('null-key');
        if (before !== null) send(before, Instruction.DELETE_AND_RESPOND);
        return;
      }
      const hasMoved =
        before !== null &&
        encodeBytes(join.rightKeyCodec, before) !== encodeNullable(join.rightKeyCodec, after);
      if (hasMoved) send(before, Instruction.DELETE);
      const mustRespond = hasMoved || join.isLeft;
      send(after, mustRespond ? Instruction.RESPOND_ALWAYS : Instruction.RESPOND_IF_PRESENT);
    };
}

/** Returns the operator that stores or deletes a left row's subscription in the right table's task. */
export function storeSubscriptions(join: ForeignKeyJoin): Operator {
  return (task, { next }) => {
    const store = task.store(join.subscriptions);
    return (message) => {
      const { instruction, leftKey } = message.value as Subscription;
      if (message.key !== null) {
        const id =
          sized(encodeBytes(join.rightKeyCodec, message.key)) +
          encodeBytes(join.leftKeyCodec, leftKey);
        const isDelete = instruction <= Instruction.DELETE_AND_RESPOND;
        store.putWithHeaders(id, isDelete ? withValue(message, null) : message);
      }
      next(message);
    };
  };
}

/** Returns the operator that responds to a subscription with the right table's current row. */
export function respondToSubscription(join: ForeignKeyJoin): Operator {
  return (task, { next }) => {
    const lookup = join.right.open(task);
    return ({ key, value, timestamp, headers }) => {
      const { instruction, hash, leftKey, partition } = value as Subscription;
      if (instruction === Instruction.DELETE) return;
      const row = key === null ? undefined : lookup(key);
      if (row === undefined && instruction === Instruction.RESPOND_IF_PRESENT) return;
      const isDelete = instruction === Instruction.DELETE_AND_RESPOND;
      const response: Response = {
        hash,
        rightValue: isDelete ? null : (row?.value ?? null),
        partition,
      };
      next(newMessage(leftKey, response, Math.max(timestamp, row?.timestamp ?? 0), headers));
    };
  };
}

/** Returns the operator that sends an update of the right table to every left row that subscribes to its key. */
export function notifySubscribers(join: ForeignKeyJoin, isVersioned: boolean): Operator {
  return (task, { next }) => {
    const store = task.store(join.subscriptions);
    return ({ key, value, timestamp, headers, isLatest }) => {
      if (isVersioned && !isLatest) return task.drop('stale');
      const prefix = sized(encodeBytes(join.rightKeyCodec, key));
      for (const row of store.range(prefix, prefixEnd(prefix))) {
        const { hash, leftKey, partition } = store.decodeValue(row.value) as Subscription;
        const response: Response = { hash, rightValue: value, partition };
        next(newMessage(leftKey, response, timestamp, headers));
      }
    };
  };
}

/**
 * Returns the operator that joins a response from the right table with the left row. It drops the response if the left
 * row has changed since it subscribed.
 */
export function resolveResponses(join: ForeignKeyJoin): Operator {
  return (task, { next }) => {
    const lookup = join.left.open(task);
    return (message) => {
      const { hash, rightValue } = message.value as Response;
      const leftValue = lookup(message.key)?.value ?? null;
      if (hash !== hashOf(join, leftValue)) return task.drop('stale');
      const isMissing = leftValue === null || (rightValue === null && !join.isLeft);
      next(withValue(message, isMissing ? null : join.joiner(leftValue, rightValue, message.key)));
    };
  };
}
