/** The form of an accepted difference, and the questions that an entry can ask about one. */
import { isDeepStrictEqual } from 'node:util';
import type { ApiName } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { compareResponses, type Difference, type Pair } from '../compare.ts';
import { OLDER_KAFKA, type Setup } from '../setups.ts';
import { isMessage, type RequestStep, type Step, valuesAt } from '../step.ts';

/** A request of a sequence, with both masked responses. */
export type Exchange = Pair<Message> & {
  readonly step: RequestStep;
  readonly index: number;
  /** The number of later steps that were sent before the responses arrived. */
  readonly waitsFor: number;
};

/** A difference in its context. */
export type Scene = {
  readonly setup: Setup;
  readonly exchange: Exchange;
  readonly difference: Difference;
  /** The exchanges that ended before this one. */
  readonly history: readonly Exchange[];
  /** The steps so far, including those that still wait for a response. */
  readonly sent: readonly Step[];
  /** The position of the latest restart, or -1. */
  readonly restartIndex: number;
};

export type Accepted = {
  /** The stored sequence `accepted/NAME` shows the difference. */
  readonly name: string;
  readonly reason: string;
  /**
   * Set if an ordinary call of a client library can reach the difference: the words with which the compatibility page, or
   * the page on older releases, names it.
   */
  readonly manual?: string;
  readonly apis: readonly ApiName[];
  /** The paths of the fields that differ. */
  readonly paths: readonly string[];
  /** The pairs of values that may occur, Kafka's first, or a test that admits no others. */
  readonly values:
    | readonly (readonly [kafka: unknown, odradek: unknown])[]
    | ((scene: Scene) => boolean);
  /** Returns whether the cause that `reason` names is present. */
  readonly when: (scene: Scene) => boolean;
  /** The brokers' states may differ afterwards, so the rest of the sequence proves nothing. */
  readonly endsSequence?: true;
};

export function accepts({ apis, paths, values, when }: Accepted, scene: Scene): boolean {
  const { path, kafka, odradek } = scene.difference;
  if (!apis.includes(scene.exchange.step.api) || !paths.includes(path)) return false;
  const hasValues =
    typeof values === 'function'
      ? values(scene)
      : values.some((it) => isDeepStrictEqual(it, [kafka, odradek]));
  return hasValues && when(scene);
}

/** Returns the values at a path of the request, with their references unresolved. */
export function requested({ exchange }: Scene, path: string): unknown[] {
  return valuesAt(exchange.step.request, path);
}

/** Returns both versions of the struct that has the differing field or, with `levels`, of one that contains that struct. */
export function parent({ difference }: Scene, levels = 0): Pair<Message> {
  return difference.parents.at(-1 - levels)!;
}

/** Returns the name in a topic's struct, whether that has `~a`, the reference `$id:~a` or the masked id `~a#1`. */
function topicOf(struct: Message): string | undefined {
  const topic = struct['name'] ?? struct['topicName'] ?? struct['topicId'];
  return typeof topic === 'string' ? /~[^#]*/.exec(topic)?.[0] : undefined;
}

function partitionOf(struct: Message): unknown {
  return struct['partitionIndex'] ?? struct['index'];
}

/**
 * Returns the structs of the partition that differs, from the list `partitions` of each of these topics. A difference
 * outside a topic or a partition matches every one.
 */
export function ofDifferingPartition(
  { difference }: Scene,
  topics: unknown[],
  partitions: string,
): Message[] {
  const structs = difference.parents.map((it) => it.kafka);
  const topic = structs.map(topicOf).find((it) => it !== undefined);
  const partition = structs.map(partitionOf).find((it) => it !== undefined);
  return (topics as Message[])
    .filter((it) => topic === undefined || topicOf(it) === topic)
    .flatMap((it) => valuesAt(it, partitions) as Message[])
    .filter((it) => partition === undefined || partitionOf(it) === partition);
}

/** Returns the earlier exchanges of these APIs. */
export function earlier({ history }: Scene, ...apis: ApiName[]): Exchange[] {
  return history.filter(({ step }) => apis.includes(step.api));
}

/** Returns Kafka's error message in the struct that has the differing field. */
export function kafkaMessage(scene: Scene): string {
  return String(parent(scene).kafka['errorMessage'] ?? '');
}

/** Returns whether the difference is an element that only `side` has, and that equals one which both brokers have. */
export function isSurplusCopy({ exchange, difference }: Scene, side: keyof Pair<unknown>): boolean {
  const other = side === 'kafka' ? 'odradek' : 'kafka';
  const element = difference[side];
  if (difference[other] !== undefined || !isMessage(element)) return false;
  const isEqual = (it: unknown): boolean =>
    compareResponses({ kafka: element, odradek: it as Message }).length === 0;
  return valuesAt(exchange[other], difference.path).some(isEqual);
}

export function isOlderRelease({ setup }: Scene): boolean {
  return setup.release === OLDER_KAFKA;
}
