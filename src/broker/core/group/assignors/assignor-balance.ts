/**
 * Balances an assignment whose members subscribe to different topics.
 *
 * A partition can move from its owner to any other subscriber of its topic. The first pass moves partitions directly
 * from the most loaded owners of a topic to its least loaded subscribers. Any remaining imbalance needs a chain of
 * moves: one member passes a partition to a second, which passes a different partition to a third. The assignment is
 * optimally balanced when no chain leads from a member to one that has at least two partitions fewer.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { AssignmentDraft } from './assignor-draft.ts';
import { SizeHeap } from './assignor-size-heap.ts';

/**
 * Limits how many members `moveAlongChain` may visit in one assignment, so that balancing a large group does not stall
 * a tick. The next assignment corrects any imbalance that remains.
 */
const MEMBERS_LOOKED_AT_MAX = 50_000;

export function balance(
  draft: AssignmentDraft,
  subscribers: ReadonlyMap<Uuid, readonly number[]>,
): void {
  if (isEven(draft.sizes)) return;
  for (const [topicId, indexes] of subscribers) balanceTopic(draft, topicId, indexes);
  for (let looked = 0; looked < MEMBERS_LOOKED_AT_MAX; looked += draft.sizes.length) {
    if (!moveAlongChain(draft, subscribers)) return;
  }
}

/** Returns true if the members' partition counts differ by at most one, so no move can improve the balance. */
function isEven(sizes: readonly number[]): boolean {
  let fewest = Infinity;
  let most = 0;
  for (const size of sizes) {
    if (size < fewest) fewest = size;
    if (size > most) most = size;
  }
  return most - fewest < 2;
}

function balanceTopic(draft: AssignmentDraft, topicId: Uuid, indexes: readonly number[]): void {
  const { sizes } = draft;
  let fewest = Infinity;
  for (const index of indexes) fewest = Math.min(fewest, sizes[index]!);
  const mayGive = (index: number): boolean =>
    sizes[index]! - fewest >= 2 && draft.countOf(index, topicId) > 0;
  if (!indexes.some(mayGive)) return;
  const emptiest = new SizeHeap(sizes, 'fewest');
  const fullest = new SizeHeap(sizes, 'most');
  for (const index of indexes) {
    emptiest.push(index);
    if (mayGive(index)) fullest.push(index);
  }
  let giver = -1;
  for (;;) {
    const from = fullest.first();
    // `from` gives up partitions, so it is never the least loaded member. Its entry in the `emptiest` heap is therefore
    // refreshed only when a different member starts giving.
    if (from !== giver && giver !== -1) emptiest.push(giver);
    giver = from;
    const to = emptiest.first();
    if (from === -1 || to === -1 || sizes[from]! - sizes[to]! < 2) return;
    draft.move(topicId, from, to);
    emptiest.push(to);
    if (draft.countOf(from, topicId) > 0) fullest.push(from);
  }
}

/**
 * Finds a chain of partition moves (member A to B, B to C, ...) that improves the balance, and applies it. Returns
 * false if there is none. The search is breadth-first from the most loaded members, so it finds the shortest chain.
 */
function moveAlongChain(
  draft: AssignmentDraft,
  subscribers: ReadonlyMap<Uuid, readonly number[]>,
): boolean {
  const { sizes } = draft;
  const starts = membersToRelieve(sizes);
  if (starts.length === 0) return false;
  const isSeen = new Uint8Array(sizes.length);
  // The topics that the search has visited. One visit reaches all subscribers of a topic, so none is visited twice.
  const seenTopics: Set<Uuid> = new Set();
  /**
   * For each member that the search has reached, the index of the member that would pass it a partition. `topicOf`
   * holds that partition's topic.
   */
  const giverOf = new Int32Array(sizes.length);
  const topicOf = new Array<Uuid>(sizes.length);
  for (const start of starts) {
    // Skip members that a failed search from a more loaded member has reached: a search from them would fail too.
    if (isSeen[start] !== 0) continue;
    const queue = [start];
    isSeen[start] = 1;
    for (let head = 0; head < queue.length; head++) {
      const from = queue[head]!;
      if (sizes[start]! - sizes[from]! >= 2) {
        for (let to = from; to !== start; to = giverOf[to]!) {
          draft.move(topicOf[to]!, giverOf[to]!, to);
        }
        return true;
      }
      for (const topicId of draft.topicsOf(from)) {
        if (seenTopics.has(topicId) || draft.countOf(from, topicId) === 0) continue;
        seenTopics.add(topicId);
        for (const to of subscribers.get(topicId) ?? []) {
          if (isSeen[to] !== 0) continue;
          isSeen[to] = 1;
          giverOf[to] = from;
          topicOf[to] = topicId;
          queue.push(to);
        }
      }
    }
  }
  return false;
}

/** Returns the members with at least two partitions more than the least loaded one, most loaded first. */
function membersToRelieve(sizes: readonly number[]): number[] {
  let fewest = Infinity;
  for (const size of sizes) if (size < fewest) fewest = size;
  const indexes: number[] = [];
  for (let i = 0; i < sizes.length; i++) if (sizes[i]! - fewest >= 2) indexes.push(i);
  return indexes.sort((a, b) => sizes[b]! - sizes[a]!);
}
