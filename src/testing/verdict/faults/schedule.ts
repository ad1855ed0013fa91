/**
 * Decides which requests chaos hits, from a seed alone.
 *
 * Traffic is divided into streams: the writes of one client to one topic, the commits of one group, and so on. Each stream
 * has its own plan, which counts only that stream's requests. Timing and other clients therefore do not shift a fault,
 * and a short test meets faults as surely as a long one. Streams are numbered as they appear, because tests often use
 * random names.
 */
import { Prng } from '../../../base/prng.ts';

/** The points in an application's traffic at which a fault can lose or double a record. */
export type Moment =
  /** A Produce request. */
  | 'write'
  /** A response with records, which the client has yet to process and commit. */
  | 'read'
  /** The first records of a member that has started at the end of the log, and has committed nothing. */
  | 'start'
  /** A commit of offsets, inside a transaction or not, or the acknowledgement of a share consumer. */
  | 'commit'
  /** The end of a transaction. */
  | 'transaction';

export const CHAOS_ACTIONS = [
  'loseAck',
  'dropConnection',
  'moveLeader',
  'moveCoordinator',
  'evictBefore',
  'evictAfter',
  'rebalance',
] as const;
export type ChaosAction = (typeof CHAOS_ACTIONS)[number];

export type PlannedFault = {
  /** Identifies the fault within its seed, as `moment-stream-position`. */
  readonly id: string;
  readonly moment: Moment;
  /** The position of the request in its stream, counted from 1. */
  readonly position: number;
  readonly action: ChaosAction;
};

/**
 * The five actions of each moment. Any ten consecutive seeds try each on the first request of a stream, and again on one of
 * the next three. Null leaves the request alone.
 */
const ACTIONS: Readonly<Record<Moment, readonly (ChaosAction | null)[]>> = {
  write: ['loseAck', 'moveLeader', 'dropConnection', 'loseAck', 'moveLeader'],
  // A dropped fetch endangers no record, and kafkajs always leaks a socket after one.
  read: ['rebalance', 'evictAfter', 'evictAfter', 'rebalance', 'moveLeader'],
  start: ['evictAfter', null, null, 'evictAfter', null],
  commit: ['evictBefore', 'evictAfter', 'loseAck', 'moveCoordinator', 'rebalance'],
  transaction: ['loseAck', null, 'moveCoordinator', 'dropConnection', null],
};
export const MOMENTS = Object.keys(ACTIONS) as readonly Moment[];
const SEEDS_PER_CYCLE = 10;
/** This many streams of each moment get faults. The chance of a later one falls, so a large suite gets few. */
const CERTAIN_STREAMS = 6;
/** The limits beyond which traffic is left alone. They bound the memory. */
const STREAMS_MAX = 10_000;
const POSITION_MAX = 1_000_000;

export const SEED_MAX: number = 2 ** 31 - 1;

/**
 * Returns the faults of one stream, which is counted from 1. Each position is at least four times the previous one, so
 * the retry of a request is never hit, and the faults grow with the logarithm of the traffic.
 */
export function planStream(seed: number, moment: Moment, stream: number): PlannedFault[] {
  const kind = MOMENTS.indexOf(moment);
  const prng = new Prng(new Prng(seed).uint32() + stream * MOMENTS.length + kind);
  if (!prng.chance(CERTAIN_STREAMS / stream)) return [];
  const actions = ACTIONS[moment];
  // The streams are out of step, so that they are not all hit at their first request in the same run.
  const turn = (seed + 3 * stream + 7 * kind) % SEEDS_PER_CYCLE;
  let action = actions[turn >> 1] ?? null;
  let position = turn % 2 === 0 ? 1 : 2 + prng.below(3);
  const faults: PlannedFault[] = [];
  while (position <= POSITION_MAX) {
    const id = `${moment}-${stream}-${position}`;
    if (action !== null) faults.push({ id, moment, position, action });
    action = actions[prng.below(actions.length)] ?? null;
    position = position * (4 + prng.below(6)) + 3 + prng.below(6);
  }
  return faults;
}

/** Returns whether a seed has a fault with this id. */
export function isPlanned(seed: number, id: string): boolean {
  const [name, stream] = id.split('-');
  const moment = MOMENTS.find((it) => it === name);
  if (moment === undefined || !/^[1-9]\d{0,4}$/.test(stream ?? '')) return false;
  return planStream(seed, moment, Number(stream)).some((fault) => fault.id === id);
}

type Stream = { readonly faults: readonly PlannedFault[]; requestCount: number };

export class ChaosSchedule {
  private readonly seed: number;
  private readonly only: ReadonlySet<string> | null;
  private readonly streamsByMoment: Map<Moment, Map<string, Stream>> = new Map();

  /** With `only`, the schedule has only the faults with these ids. */
  constructor(seed: number, only: readonly string[] | null) {
    this.seed = seed;
    this.only = only && new Set(only);
  }

  /** Counts a request of the stream that `key` names. Returns the fault that hits it, or null. */
  next(moment: Moment, key: string): PlannedFault | null {
    const streams = this.streamsByMoment.get(moment) ?? new Map<string, Stream>();
    this.streamsByMoment.set(moment, streams);
    let stream = streams.get(key);
    if (stream === undefined) {
      if (streams.size >= STREAMS_MAX) return null;
      const planned = planStream(this.seed, moment, streams.size + 1);
      stream = { faults: planned.filter(({ id }) => this.only?.has(id) ?? true), requestCount: 0 };
      streams.set(key, stream);
    }
    const position = ++stream.requestCount;
    return stream.faults.find((fault) => fault.position === position) ?? null;
  }
}
