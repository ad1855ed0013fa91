/** The joins of a stream with a stream, a table or a global table. */
import { fromByteString } from '../byte-string.ts';
import {
  decodeBytes,
  encodeBytes,
  type InternalCodec,
  isSameCodec,
  storedValueCodec,
} from '../codec.ts';
import { TopologyError } from '../errors.ts';
import { type LookupJoin, lookupJoin } from '../operators/lookup-join.ts';
import type { Callback, Combiner } from '../operators/operator.ts';
import { passThrough } from '../operators/stateless.ts';
import {
  type JoinType,
  joinSide,
  type StreamJoin,
  storeJoinSide,
} from '../operators/stream-join.ts';
import { storeView } from '../operators/table.ts';
import { GraceBuffer } from '../stores/grace-buffer.ts';
import { bufferPlan, windowPlan } from '../stores/store-plan.ts';
import { UnmatchedStore } from '../stores/unmatched-store.ts';
import {
  type BasePlan,
  type GlobalTablePlan,
  keyCodecOf,
  type Node,
  type StateOptions,
  type StepOptions,
  type StreamPlan,
  valueCodecOf,
} from './graph.ts';
import { repartition, requireOriginalOrder } from './repartition.ts';
import type { TablePlan } from './table-steps.ts';

/**
 * Throws if one side of a join has an explicit key codec and the other has the default codec. Equal keys would then be
 * encoded differently and be in different partitions, so the join would silently miss them. Two explicit codecs that
 * differ are noted in the graph instead, because such a join works with a single partition.
 */
export function requireSameKeyEncoding(left: BasePlan, right: BasePlan): void {
  const { defaultKeyCodec } = left.graph.options;
  const [a, b] = [keyCodecOf(left), keyCodecOf(right)];
  if (isSameCodec(a, b)) return;
  if ((a !== defaultKeyCodec && b !== defaultKeyCodec) || left.graph.options.hasJavaNames) {
    noteKeyMismatch(left, right);
    return;
  }
  throw new TopologyError(
    `cannot join ${left.node.name} with ${right.node.name}: only one side has a key codec. ` +
      'Pass the option "key" to the step that changed the key of the other side.',
  );
}

/** Keys with which two codecs are compared. */
const SAMPLE_KEYS: readonly unknown[] = [1, 'a', 1n];

function noteKeyMismatch(left: BasePlan, right: BasePlan): void {
  for (const key of SAMPLE_KEYS) {
    const [a, b] = [left, right].map((side) => sampleHex(keyCodecOf(side), key));
    if (a === null || b === null || a === b) continue;
    const [leftTopics, rightTopics] = [left, right].map((it) => `"${it.topics.join('", "')}"`);
    const text =
      `${leftTopics} and ${rightTopics} are joined, but their key codecs partition equal keys differently: ` +
      `the key ${key} is 0x${a} in one and 0x${b} in the other. Add repartition({ key }) to one side, with the ` +
      'codec of the other.';
    left.graph.keyMismatches.push({ topics: left.topics, text });
    return;
  }
}

/** Returns the bytes of a key in hexadecimal, or null if the codec is not for keys of that type. */
function sampleHex(codec: InternalCodec, key: unknown): string | null {
  try {
    const bytes = encodeBytes(codec, key);
    return decodeBytes(codec, bytes) === key ? fromByteString(bytes).toString('hex') : null;
  } catch {
    return null;
  }
}

export type StreamJoinOptions = StateOptions &
  Pick<StreamJoin, 'beforeMs' | 'afterMs' | 'graceMs'> & {
    readonly hasGrace: boolean;
    readonly otherValue: InternalCodec | undefined;
  };

export function addStreamJoin(
  stream: StreamPlan,
  other: StreamPlan,
  type: JoinType,
  joiner: Combiner,
  options: StreamJoinOptions,
): StreamPlan {
  const { graph } = stream;
  const { stepName, onError, onLate } = options;
  graph.requireName(options.storeName, 'a join of two streams');
  // The side that is not repartitioned determines the key codec of the join.
  const [fixed, moved] = other.needsRepartition ? [stream, other] : [other, stream];
  if (!moved.needsRepartition) requireSameKeyEncoding(stream, other);
  const key =
    options.key ?? (fixed.needsRepartition ? (fixed.keyCodec ?? moved.keyCodec) : fixed.keyCodec);
  const prepare = (side: StreamPlan, suffix: string, value?: InternalCodec): StreamPlan => {
    const prefix = stepName === undefined ? side.node.name : stepName + suffix;
    const typed = { ...side, keyCodec: key, valueCodec: value ?? side.valueCodec };
    return side.needsRepartition ? repartition(typed, prefix) : typed;
  };
  const left = prepare(stream, '-left', options.value);
  const right = prepare(other, '-right', options.otherValue);
  if (!options.hasGrace) requireOriginalOrder('the join of two streams', [left, right]);
  const topics = graph.copartition(left.topics, right.topics);

  const leftWindowed = graph.nameOr(stepName, '-this-windowed', 'KSTREAM-WINDOWED-');
  const rightWindowed = graph.nameOr(stepName, '-other-windowed', 'KSTREAM-WINDOWED-');
  const names = streamJoinNames(left, type, options);
  const mergeName = graph.nameOr(stepName, '-merge', 'KSTREAM-MERGE-');
  const join = planStreamJoin(left, right, { ...options, type, joiner }, names);
  const unmatched = join.unmatched === null ? [] : [join.unmatched];
  const addSide = (side: StreamPlan, storing: string, joining: string, isLeft: boolean): Node => {
    const [own, others] = isLeft ? [join.left, join.right] : [join.right, join.left];
    const parent = graph.add({
      name: storing,
      parents: [side.node],
      operator: storeJoinSide(own),
      stores: () => [own],
      usesNullKeys: type !== 'inner',
      onLate,
      onError,
    });
    return graph.add({
      name: joining,
      parents: [parent],
      operator: joinSide(join, isLeft),
      stores: () => [others, ...unmatched],
      waitsForStreamTime: type !== 'inner',
      onError,
    });
  };
  const parents = [
    addSide(left, leftWindowed, names.leftStep, true),
    addSide(right, rightWindowed, names.rightStep, false),
  ];
  const node = graph.add({ name: mergeName, parents, operator: passThrough });
  return { graph, node, keyCodec: key, valueCodec: undefined, topics, needsRepartition: false };
}

type JoinNames = Record<'leftStep' | 'rightStep' | 'left' | 'right' | 'unmatched', string>;

function streamJoinNames({ graph }: BasePlan, type: JoinType, options: StateOptions): JoinNames {
  const { stepName, storeName } = options;
  const leftSuffix = type === 'outer' ? '-outer-this-join' : '-this-join';
  const rightSuffix = type === 'inner' ? '-other-join' : '-outer-other-join';
  const left = graph.generateName(type === 'outer' ? 'KSTREAM-OUTERTHIS-' : 'KSTREAM-JOINTHIS-');
  const right = graph.generateName(type === 'inner' ? 'KSTREAM-JOINOTHER-' : 'KSTREAM-OUTEROTHER-');
  const store = (suffix: string, generated: string): string =>
    `${storeName === undefined ? generated : storeName + suffix}-store`;
  return {
    leftStep: stepName === undefined ? left : stepName + leftSuffix,
    rightStep: stepName === undefined ? right : stepName + rightSuffix,
    left: store(leftSuffix, left),
    right: store(rightSuffix, right),
    unmatched: store(`-${type}-shared-join`, `KSTREAM-OUTERSHARED-${left.slice(-10)}`),
  };
}

function planStreamJoin(
  left: BasePlan,
  right: BasePlan,
  spec: Omit<StreamJoin, 'left' | 'right' | 'unmatched'> & Pick<StateOptions, 'settings'>,
  names: JoinNames,
): StreamJoin {
  const sizeMs = spec.beforeMs + spec.afterMs;
  const { settings } = spec;
  const keyCodec = keyCodecOf(left);
  const [leftCodec, rightCodec] = [
    storedValueCodec(valueCodecOf(left)),
    storedValueCodec(valueCodecOf(right)),
  ];
  const side = (name: string, valueCodec: InternalCodec): StreamJoin['left'] =>
    windowPlan(
      { name, keyCodec, valueCodec, settings },
      (start) => start + sizeMs,
      sizeMs + spec.graceMs,
      true,
    );
  const unmatched = bufferPlan(
    { name: names.unmatched, keyCodec, valueCodec: leftCodec, settings },
    (host) => new UnmatchedStore(host, rightCodec),
  );
  return {
    ...spec,
    left: side(names.left, leftCodec),
    right: side(names.right, rightCodec),
    unmatched: spec.type === 'inner' ? null : unmatched,
  };
}

export type TableJoinOptions = StepOptions & {
  readonly value: InternalCodec | undefined;
  readonly graceMs: number | undefined;
};

export function addStreamTableJoin(
  stream: StreamPlan,
  table: TablePlan,
  isLeft: boolean,
  joiner: Combiner,
  { name, onError, value, graceMs }: TableJoinOptions,
): StreamPlan {
  const { graph } = stream;
  let input = { ...stream, valueCodec: value ?? stream.valueCodec };
  if (stream.needsRepartition) {
    graph.requireName(name, 'this join', 'repartitions its stream');
    input = repartition(input, name ?? stream.node.name, { key: keyCodecOf(table) });
  }
  requireSameKeyEncoding(input, table);
  const topics = graph.copartition(input.topics, table.topics);
  const stepName = graph.nameOr(name, '', isLeft ? 'KSTREAM-LEFTJOIN-' : 'KSTREAM-JOIN-');
  let grace: LookupJoin['grace'] = null;
  if (graceMs !== undefined) {
    graph.requireName(name, 'a join with a grace period');
    if (!table.isVersioned) {
      throw new TopologyError('a join with a grace period needs a table with the option "history"');
    }
    const codecs = { keyCodec: keyCodecOf(input), valueCodec: valueCodecOf(input) };
    const identity = { name: `${stepName}-Buffer`, ...codecs };
    grace = { ms: graceMs, buffer: bufferPlan(identity, (host) => new GraceBuffer(host)) };
  }
  const view = table.view();
  const stores = grace === null ? view.stores : [grace.buffer, ...view.stores];
  const node = graph.add({
    name: stepName,
    parents: [input.node],
    operator: lookupJoin({ isLeft, joiner, table: view, tableKey: (_value, key) => key, grace }),
    stores: () => stores,
    usesNullKeys: isLeft,
    waitsForStreamTime: grace !== null,
    onError,
  });
  return { ...input, node, valueCodec: undefined, topics };
}

export function addGlobalJoin(
  stream: StreamPlan,
  table: GlobalTablePlan,
  isLeft: boolean,
  joiner: Combiner,
  { name, onError, tableKey }: StepOptions & { readonly tableKey: Callback },
): StreamPlan {
  const { graph } = stream;
  const node = graph.add({
    name: graph.nameOr(name, '', 'KSTREAM-LEFTJOIN-'),
    parents: [stream.node],
    operator: lookupJoin({ isLeft, joiner, table: storeView(table.store), tableKey, grace: null }),
    usesNullKeys: isLeft,
    onError,
  });
  return { ...stream, node, valueCodec: undefined };
}
