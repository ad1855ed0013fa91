/** The operators of a stream that keep no state. */
import { messageOf } from '../../../base/error-message.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import type { InternalCodec } from '../codec.ts';
import { StreamsError } from '../errors.ts';
import { atBounds, RoundingError } from '../long-decimals.ts';
import { BY_KEY, newMessage, withValue } from '../message.ts';
import type { Callback, Operator } from './operator.ts';

export type Pair = readonly [key: unknown, value: unknown];

/**
 * Returns a callback's result, or throws if it is a promise. A promise would count as true, or be encoded as `{}`, and
 * its rejection would be unhandled.
 */
export function requireSync<Result>(result: Result, step: string): Result {
  if (!(result instanceof Promise)) return result;
  throw new StreamsError(
    `the callback of step ${step} returned a promise: use mapValuesAsync() or foreachAsync()`,
  );
}

/** Returns whether a predicate holds. It may compare a long decimal, unless the result depends on the last digits. */
export function holds(predicate: Callback, value: unknown, key: unknown, step: string): boolean {
  try {
    return Boolean(requireSync(predicate(value, key), step));
  } catch (error) {
    if (!(error instanceof RoundingError)) throw error;
    const judge = (bounded: unknown): boolean => Boolean(predicate(bounded, key));
    const result = atBounds(value, judge, () => null);
    if (result === null) throw error;
    return result as boolean;
  }
}

export const passThrough: Operator = (_task, { next }) => next;

export function filter(predicate: Callback, keeps: boolean): Operator {
  return (_task, { next }, step) =>
    (message) => {
      if (holds(predicate, message.value, message.key, step) === keeps) next(message);
    };
}

export function mapValues(mapper: Callback): Operator {
  return (_task, { next }, step) =>
    (message) =>
      next(withValue(message, requireSync(mapper(message.value, message.key), step)));
}

export function flatMapValues(mapper: Callback<Iterable<unknown>>): Operator {
  return (_task, { next }, step) =>
    (message) => {
      const values = requireSync(mapper(message.value, message.key), step);
      if (typeof values === 'string' || Buffer.isBuffer(values)) {
        throw new TypeError(
          'the callback of flatMapValues() returned a string or a Buffer: ' +
            'return [value] to keep it whole, or [...value] to split it',
        );
      }
      for (const value of values) next(withValue(message, value));
    };
}

export function selectKey(selector: Callback): Operator {
  return (_task, { next }, step) =>
    ({ key, value, timestamp, headers }) =>
      next(newMessage(requireSync(selector(value, key), step), value, timestamp, headers));
}

export function flatMap(mapper: Callback<Iterable<Pair>>): Operator {
  return (_task, { next }, step) =>
    ({ key, value, timestamp, headers }) => {
      for (const pair of requireSync(mapper(value, key), step)) {
        requirePair(requireSync(pair, step));
        next(newMessage(pair[0], pair[1], timestamp, headers));
      }
    };
}

export function requirePair(pair: Pair): Pair {
  if (Array.isArray(pair) && pair.length === 2) return pair;
  throw new TypeError('the callback must return [key, value]');
}

export function peek(action: Callback): Operator {
  return (_task, { next }, step) =>
    (message) => {
      requireSync(action(message.value, message.key), step);
      next(message);
    };
}

/** Sends each record to the child of the first predicate that matches. */
export function branch(predicates: readonly Callback[]): Operator {
  return (_task, { each }, step) =>
    (message) => {
      const { key, value } = message;
      each[predicates.findIndex((matches) => holds(matches, value, key, step))]?.(message);
    };
}

export type Partitioner = (value: unknown, key: unknown, partitionCount: number) => number;

export type SinkOptions = {
  readonly topic: string;
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
  readonly partitioner?: Partitioner | undefined;
  /**
   * Returns the target partition that an internal record names in its value, as a foreign-key join response does, or
   * `BY_KEY` to partition by key.
   */
  readonly partitionOf?: (value: unknown) => number;
};

/** Encodes a key or value. A codec's error names neither the topic nor the part of the record, so this adds both. */
function encodeFor(
  topic: string,
  part: 'key' | 'value',
  codec: InternalCodec,
  data: unknown,
): Buffer | null {
  if (data === null) return null;
  try {
    return toBuffer(codec.encode(data as object));
  } catch (cause) {
    if (cause instanceof StreamsError) throw cause;
    const error = new Error(`cannot encode the ${part} for topic "${topic}": ${messageOf(cause)}`, {
      cause,
    });
    // A dead letter's `exception` header has this name.
    if (cause instanceof Error) error.name = cause.name;
    throw error;
  }
}

export function sink(options: SinkOptions): Operator {
  const { topic, keyCodec, valueCodec, partitioner, partitionOf } = options;
  const windowBytes = keyCodec.windowBytes ?? 0;
  return (task) =>
    ({ key, value, timestamp, headers }) => {
      let partition = partitionOf?.(value) ?? BY_KEY;
      if (partitioner !== undefined) {
        const count = task.partitionCount(topic);
        partition = partitioner(value, key, count);
        if (!(Number.isInteger(partition) && partition >= 0 && partition < count)) {
          throw new RangeError(`topic "${topic}" has no partition ${partition}`);
        }
      }
      task.send({
        topic,
        partition,
        windowBytes,
        key: encodeFor(topic, 'key', keyCodec, key),
        value: encodeFor(topic, 'value', valueCodec, value),
        timestamp,
        headers,
      });
    };
}

/** Returns a sink that writes each record to the topic that `select` returns for it. */
export function dynamicSink(select: Callback<SinkOptions>): Operator {
  return (task, children, step) => (message) =>
    sink(select(message.value, message.key))(task, children, step)(message);
}
