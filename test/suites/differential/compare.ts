/**
 * Compares two masked responses field by field. No application can rely on the texts of messages, on the order of a list
 * whose elements have keys, or on how a topic's partitions are divided among its entries, so those are not compared.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '../../support/tcp-client.ts';
import { isMessage, valuesAt } from './step.ts';

export type Pair<Value> = { readonly kafka: Value; readonly odradek: Value };

/** An element that one broker's list lacks is undefined on that side, and its path is the list's. */
export type Difference = Pair<unknown> & {
  /** The names of the fields from the top, such as `topics.partitions.errorCode`. */
  readonly path: string;
  /** The structs that contain the field, outermost first. */
  readonly parents: readonly Pair<Message>[];
};

const TEXT = /message$|^documentation$|^statusDetail$/i;
/** The order of these lists has a meaning. So has that of every list whose elements have no key. */
const ORDERED = /^(replicaNodes|replicas|synonyms|acquiredRecords)$/;

/** The fields that identify an element of a list. */
const KEYS =
  `name topic topicName partitionIndex partition partitionId index groupId memberId transactionalId
  resourceType resourceName patternType principal operation permissionType key user mechanism entityType entityName
  apiKey subtopologyId statusCode feature nodeId brokerId`.split(/\s+/);
/** The first of these identifies an element that has none of the fields above. */
const FALLBACK_KEYS = ['topicId', 'baseOffset', 'firstOffset', 'producerId', 'userEndpoint'];

export function compareResponses(responses: Pair<Message>): Difference[] {
  return compareStructs(responses, '', []);
}

export function isText(field: string): boolean {
  return TEXT.test(field);
}

function compareStructs(
  structs: Pair<Message>,
  path: string,
  outer: readonly Pair<Message>[],
): Difference[] {
  const { kafka, odradek } = structs;
  const parents = [...outer, structs];
  const differenceIn = (key: string): Difference => ({
    path: path + key,
    parents,
    kafka: kafka[key],
    odradek: odradek[key],
  });
  if (kafka['outcome'] !== odradek['outcome'])
    return [
      {
        path: 'outcome',
        parents,
        kafka: kafka['outcome'] ?? 'response',
        odradek: odradek['outcome'] ?? 'response',
      },
    ];
  const keys = [...new Set([...Object.keys(kafka), ...Object.keys(odradek)])].filter(
    (key) => !isText(key),
  );
  // With another error code, the struct's other fields say nothing new.
  if (kafka['errorCode'] !== odradek['errorCode']) return [differenceIn('errorCode')];
  return keys.flatMap((key) => compareValues(differenceIn(key), key));
}

/** `candidate` is the difference that the values would be as a whole. */
function compareValues(candidate: Difference, key: string): Difference[] {
  const { kafka, odradek, path, parents } = candidate;
  if (isMessage(kafka) && isMessage(odradek))
    return compareStructs({ kafka, odradek }, `${path}.`, parents);
  if (!Array.isArray(kafka) || !Array.isArray(odradek)) return kafka === odradek ? [] : [candidate];
  if (ORDERED.test(key)) return isDeepStrictEqual(kafka, odradek) ? [] : [candidate];
  if (![...kafka, ...odradek].some(isMessage))
    return isDeepStrictEqual(kafka.toSorted(), odradek.toSorted()) ? [] : [candidate];
  if (key === 'records' && !(ascends(kafka) && ascends(odradek)))
    return isDeepStrictEqual(kafka, odradek) ? [] : [candidate];
  return matchElements(mergeTopics(kafka), mergeTopics(odradek)).flatMap((pair) =>
    compareValues({ ...pair, path, parents }, key),
  );
}

/** Batches are matched by their offsets, which must not hide a wrong order. */
function ascends(batches: readonly Message[]): boolean {
  return batches.every(
    (it, at) => at === 0 || Number(it['baseOffset']) > Number(batches[at - 1]!['baseOffset']),
  );
}

/** Joins the entries of a topic that occurs more than once, and drops those with neither a partition nor an error. */
function mergeTopics(elements: readonly Message[]): Message[] {
  const merged = new Map<string, Message>();
  for (const element of elements) {
    const list = ['partitions', 'partitionResponses'].find((key) => Array.isArray(element[key]));
    const isTopic = Object.keys(element).every(
      (key) => key === list || /^(name|topic|topicName|topicId)$/.test(key),
    );
    if (list === undefined || !isTopic) return [...elements];
    const key = JSON.stringify({ ...element, [list]: null });
    const partitions = [...valuesAt(merged.get(key), list), ...valuesAt(element, list)];
    if (partitions.length > 0) merged.set(key, { ...element, [list]: partitions });
  }
  return [...merged.values()];
}

/** Pairs the elements that have the same key. Among those that share a key, equal elements are paired first. */
function matchElements(
  kafka: readonly Message[],
  odradek: readonly Message[],
): Pair<Message | undefined>[] {
  const groups = new Map<string, Pair<Message[]>>();
  for (const [side, elements] of [
    ['kafka', kafka],
    ['odradek', odradek],
  ] as const) {
    for (const element of elements) {
      const key = keyOf(element);
      if (!groups.has(key)) groups.set(key, { kafka: [], odradek: [] });
      groups.get(key)![side].push(element);
    }
  }
  return [...groups].flatMap(([key, group]) => {
    const rest =
      key === '' || (group.kafka.length <= 1 && group.odradek.length <= 1)
        ? group
        : withoutEqual(group);
    const length = Math.max(rest.kafka.length, rest.odradek.length);
    return Array.from({ length }, (_, at) => ({
      kafka: rest.kafka[at],
      odradek: rest.odradek[at],
    }));
  });
}

function withoutEqual(group: Pair<Message[]>): Pair<Message[]> {
  const odradek = [...group.odradek];
  const kafka = group.kafka.filter((element) => {
    const at = odradek.findIndex(
      (other) => compareResponses({ kafka: element, odradek: other }).length === 0,
    );
    if (at >= 0) odradek.splice(at, 1);
    return at < 0;
  });
  return { kafka, odradek };
}

export function keyOf(element: Message): string {
  if ('entity' in element)
    return (valuesAt(element, 'entity') as Message[]).map(keyOf).sort().join();
  const has = (key: string): boolean => element[key] !== undefined && element[key] !== null;
  const keys = KEYS.some(has) ? KEYS.filter(has) : FALLBACK_KEYS.filter(has).slice(0, 1);
  return keys.map((key) => JSON.stringify(element[key])).join();
}
