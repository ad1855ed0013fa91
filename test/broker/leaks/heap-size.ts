/** Measures the data in a heap snapshot. Unlike the census, it sees closures, weak maps, strings and the state of modules. */
import { readFileSync } from 'node:fs';

type HeapSnapshot = {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: readonly string[];
      readonly node_types: readonly [readonly string[]];
      readonly edge_types: readonly [readonly string[]];
    };
  };
  /** The fields of each node: its type, name, id, size and number of edges, and some more. */
  readonly nodes: readonly number[];
  /** The edges of one node after the other: their type, name, and the position of their target in `nodes`. */
  readonly edges: readonly number[];
  readonly strings: readonly string[];
};

const EDGE_FIELDS = 3;

/**
 * The types of nodes that count. V8 keeps compiling for thousands of clients, so code, type feedback and shapes grow by
 * megabytes. The memory of buffers is allocated in large steps, and a buffer that leaks counts as an object.
 */
const DATA_TYPE = /^(object|array|closure|number|bigint|regexp|.*string)$/;
/**
 * The native context holds V8's caches. A weak table keeps the capacity for all keys that died between two major garbage
 * collections. Its live values still count, because a snapshot links them to their keys.
 */
const SIZED_BY_V8 = /^(system \/ NativeContext|WeakMap$|WeakSet$)/;
const GENERIC_NAME = /^(Object|Array|Map|Set|Buffer|RingQueue|DeadlineHeap|system .*)$/;

/**
 * Returns the bytes that the instance of `rootClass` reaches, by the `Class.field` that holds them. Excluded fields
 * are not followed.
 */
export function measureHeap(
  snapshotPath: string,
  rootClass: string,
  isExcluded: (field: string) => boolean,
): Map<string, number> {
  const heap = JSON.parse(readFileSync(snapshotPath, 'utf8')) as HeapSnapshot;
  const { nodes, edges, strings } = heap;
  const { node_fields: fields, node_types: nodeTypes, edge_types: edgeTypes } = heap.snapshot.meta;
  const typeOf = (node: number): string => nodeTypes[0][nodes[node]!]!;
  const nameOf = (node: number): string => strings[nodes[node + 1]!]!;
  const firstEdgeByNode = new Map<number, number>();
  const placeByNode = new Map<number, string>();
  for (let node = 0, edge = 0; node < nodes.length; node += fields.length) {
    firstEdgeByNode.set(node, edge);
    edge += EDGE_FIELDS * nodes[node + 4]!;
    if (typeOf(node) === 'object' && nameOf(node) === rootClass) placeByNode.set(node, rootClass);
  }
  const bytesByPlace = new Map<string, number>();
  for (const [node, place] of placeByNode) {
    if (typeOf(node) === 'code' || SIZED_BY_V8.test(nameOf(node))) continue;
    if (DATA_TYPE.test(typeOf(node)))
      bytesByPlace.set(place, (bytesByPlace.get(place) ?? 0) + nodes[node + 3]!);
    const isInstance = typeOf(node) === 'object' && !GENERIC_NAME.test(nameOf(node));
    for (let i = 0; i < nodes[node + 4]!; i++) {
      const edge = firstEdgeByNode.get(node)! + EDGE_FIELDS * i;
      const [type, target] = [edgeTypes[0][edges[edge]!], edges[edge + 2]!];
      const isField = isInstance && type === 'property';
      const next = isField ? `${nameOf(node)}.${strings[edges[edge + 1]!]}` : place;
      if (type !== 'weak' && !isExcluded(next) && !placeByNode.has(target))
        placeByNode.set(target, next);
    }
  }
  return bytesByPlace;
}
