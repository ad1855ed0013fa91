/**
 * The faults that a search can ask a broker for, and the control runs that tell a broken application from an impatient test.
 * A field that a fault leaves out is chosen by the seed, for each stream.
 */

import type { ChaosKind } from './chaos-kinds.ts';
import type { ChaosAction, Moment } from './schedule.ts';

/**
 * The ways in which a fault reaches a consumer before a short test ends.
 *
 * - `heartbeat`: the first records wait for the member's next heartbeat, which then starts the rebalance.
 * - `heldAck`: the same, and the producer's acknowledgement waits for the fault, which keeps the test waiting too.
 * - `lastRecord`: the newest record waits until the others have arrived again, which keeps the test polling.
 * - `immediate`: nothing waits, and the fault is as short as it can be.
 * - `retry`: the producer's acknowledgement is lost, so that its retry stores a second copy.
 */
export const TIMINGS = ['heldAck', 'heartbeat', 'lastRecord', 'immediate', 'retry'] as const;
export type Timing = (typeof TIMINGS)[number];

/** Longer than the usual time for which a batch collects records, and shorter than most tests wait for another. */
export const BATCH_MS = 1500;

/** How long `heldAck` holds an acknowledgement at most. kafka-go gives up after 10 s. */
export const ACK_MS_MAX = 7000;

/** A test that waits 15 s for a result passes if its records are this late. A consumer that takes longer is stuck. */
export const STALL_MS = 14_000;

/** Records that are kept back for this long arrive in no run. */
export const WHOLE_RUN_MS: number = 24 * 3_600_000;

/** The values that a seed chooses from, by `ApplicationPlan.variant`. Their order is part of what a seed selects. */
export const VARIANTS = {
  /** How often a record is refused. Six times outlast a usual retry loop, and still let an endless one finish. */
  refusalCount: [1, 1, 6],
  /** The longest delay of an acknowledgement. All are far below the request timeout of common clients. */
  ackDelayMs: [1000, 300, 2000],
  /** How long a write is pending before the kill. 6 s outlast the default `auto.commit.interval.ms`. 0 kills after a commit. */
  killDelayMs: [6000, 300, 0],
  /** How long a second member keeps its partitions. The longest outlasts the default `auto.commit.interval.ms`. */
  stayMs: [3000, 1500, 6000],
  /** Whether a member is evicted even if a rebalance would make it give up its positions. */
  evicts: [false, false, true],
} as const;

type Variant<Name extends keyof typeof VARIANTS> = (typeof VARIANTS)[Name][number];

/** The values of an inserted record. `valid` is the control: a copy of the real record's value. */
export const INSERTED_VALUES = ['null', 'empty', 'malformed', 'unknownSchema', 'valid'] as const;
export type InsertedValue = (typeof INSERTED_VALUES)[number];

/** The header that marks an inserted record, which no test has sent and which needs no output. */
export const INSERTED_HEADER = 'odradek-inserted';

/** How many later deliveries of one group a run repeats. Each costs a heartbeat interval. */
export const LATER_ROUNDS_MAX = 30;

/** A stream of an earlier run, and the position of the request to hit. Position 0 leaves it alone. */
export type Target = { readonly name: string; readonly position: number };

/** With `isLater`, a fault spares the first records of its stream, and hits each later delivery instead. */
export type Scope = { readonly isLater?: boolean | undefined };

/** `paused` lists the readers of an earlier run. Those with a position get no records, so that they cannot cause the write. */
type Pause = { readonly paused?: readonly Target[] | undefined };

type Rejoin = Scope & {
  readonly timing?: Timing | undefined;
  readonly evicts?: boolean | undefined;
};

export type Fault =
  /** One step of a rolling restart, such as a lost acknowledgement or an eviction. */
  | {
      readonly type: 'restart';
      readonly step?: { readonly moment: Moment; readonly action: ChaosAction } | undefined;
    }
  /** A write fails with an error that no client library retries. With `isSource`, it need not follow a read. */
  | ({
      readonly type: 'refuse';
      readonly count?: Variant<'refusalCount'> | undefined;
      readonly isSource?: boolean | undefined;
    } & Pause)
  /** A write fails with a retriable error until the client gives up. */
  | ({ readonly type: 'outage' } & Pause)
  /** A group's first Fetch with records gets a retriable error instead. */
  | { readonly type: 'fetchError' }
  /** A further record is written just before a real one. */
  | { readonly type: 'insert'; readonly value: InsertedValue }
  /** Acknowledgements are slow. */
  | { readonly type: 'delay'; readonly delayMs?: Variant<'ackDelayMs'> | undefined }
  /** The worker is killed and restarted. */
  | { readonly type: 'kill'; readonly delayMs?: Variant<'killDelayMs'> | undefined }
  /** A second member takes partitions, and leaves again. */
  | { readonly type: 'join'; readonly timing?: Timing | undefined }
  /** A commit is undone and the member rejoins, so that it gets its records again. */
  | ({ readonly type: 'rewind' } & Rejoin)
  /** An acknowledgement is lost, so that the producer's retry stores a second copy. */
  | { readonly type: 'duplicate' }
  /** A control: the delay and the rebalance of `rewind`, but the commits are left alone. */
  | ({ readonly type: 'rebalance' } & Rejoin)
  /** A control: a group gets no records for a time. */
  | ({ readonly type: 'withhold'; readonly durationMs: number } & Scope)
  /** A control: the newest record arrives this long after the others. */
  | ({ readonly type: 'split'; readonly delayMs: number } & Scope)
  /** A control: the output in `topics` is stored twice, if any, and the acknowledgement of the input is delayed. */
  | ({
      readonly type: 'copy';
      readonly topics: readonly string[];
      readonly ackDelayMs: number;
    } & Scope);

type Declaration<Own extends Fault> = {
  /** The public name under which the fault is requested and reported. It also selects the streams that a seed hits. */
  readonly kind: ChaosKind;
  /**
   * Returns the faults that cost a test as much time but harm no record, the closest first. `heldMs` is for how long the
   * fault has kept records back. Without a control, a failed test proves nothing, and only the audit can judge.
   */
  readonly controls: ((fault: Own, heldMs: number) => Fault[]) | null;
};

const sameDelay = (fault: Fault, heldMs: number): Fault[] => [
  { type: 'withhold', durationMs: heldMs, ...scopeOf(fault) },
];

const DECLARATIONS: { readonly [Own in Fault as Own['type']]: Declaration<Own> } = {
  restart: { kind: 'rollingRestart', controls: null },
  refuse: { kind: 'failWrite', controls: null },
  outage: { kind: 'failWrite', controls: null },
  fetchError: { kind: 'rollingRestart', controls: null },
  insert: {
    kind: 'badRecord',
    controls: (fault) => (fault.value === 'valid' ? [] : [{ ...fault, value: 'valid' }]),
  },
  delay: { kind: 'slowAck', controls: null },
  kill: { kind: 'killWorker', controls: sameDelay },
  join: { kind: 'secondMember', controls: sameDelay },
  rewind: {
    kind: 'redeliver',
    // Without a delay, the eviction fails the commit, which is the harm itself.
    controls: (fault, heldMs) => [
      ...(fault.timing === 'immediate' ? [] : [{ ...fault, type: 'rebalance' } as const]),
      ...sameDelay(fault, heldMs),
    ],
  },
  duplicate: { kind: 'redeliver', controls: sameDelay },
  rebalance: { kind: 'redeliver', controls: null },
  withhold: { kind: 'secondMember', controls: null },
  split: { kind: 'redeliver', controls: null },
  copy: { kind: 'redeliver', controls: null },
};

export function kindOf({ type }: Fault): ChaosKind {
  return DECLARATIONS[type].kind;
}

export function controlsOf(fault: Fault, heldMs: number): Fault[] {
  return (DECLARATIONS[fault.type] as Declaration<Fault>).controls?.(fault, heldMs) ?? [];
}

/** Returns the fields that aim a control at the same records as the fault. */
export function scopeOf(fault: Fault): Scope {
  return 'isLater' in fault && fault.isLater ? { isLater: true } : {};
}

/** Returns undefined if the seed chooses the timing, or if the fault has none. */
export function timingOf(fault: Fault): Timing | undefined {
  if (fault.type === 'duplicate') return 'retry';
  return 'timing' in fault ? fault.timing : undefined;
}
