/** The kinds of chaos, and the requests that the opt-in kinds hit. A run injects one kind. */
import { isPlanned } from './schedule.ts';

/** A client library repairs the faults of `rollingRestart`. The others reach the application's own code. */
export const CHAOS_KINDS = [
  'rollingRestart',
  'failWrite',
  'secondMember',
  'redeliver',
  'slowAck',
  'killWorker',
] as const;

/** `all` selects `CHAOS_KINDS`. A bad record is injected only on request, because an application may trust its producers. */
export const FAULT_KINDS: readonly ChaosKind[] = [...CHAOS_KINDS, 'badRecord'];

export type ChaosKind = (typeof CHAOS_KINDS)[number] | 'badRecord';
export type ApplicationKind = Exclude<ChaosKind, 'rollingRestart'>;

export type ApplicationPlan = {
  readonly id: string;
  /** The position of the request in its stream, counted from 1. */
  readonly position: number;
  /** Selects one of the fault's three `VARIANTS`, such as its duration. */
  readonly variant: 0 | 1 | 2;
};

/** The position and the variant for each of ten consecutive seeds. Each variant hits a first request once. */
const TURNS = [
  [9, 1],
  [1, 0],
  [2, 1],
  [1, 2],
  [3, 0],
  [1, 1],
  [2, 2],
  [5, 0],
  [4, 2],
  [2, 0],
] as const;
/** The traffic of later streams is left alone. */
export const APPLICATION_STREAMS_MAX = 100;

/** Returns the only fault of a stream, which is counted from 1. */
export function planApplicationFault(
  seed: number,
  kind: ApplicationKind,
  stream: number,
): ApplicationPlan {
  const [position, variant] = TURNS[(seed + 3 * (stream - 1)) % TURNS.length]!;
  return { id: `${kind}-${stream}-${position}`, position, variant };
}

/** Returns whether a seed has a fault of this kind with this id. */
export function hasFault(seed: number, kind: ChaosKind, id: string): boolean {
  if (kind === 'rollingRestart') return isPlanned(seed, id);
  const stream = Number(id.split('-')[1]);
  const isStream = Number.isInteger(stream) && stream >= 1 && stream <= APPLICATION_STREAMS_MAX;
  return isStream && planApplicationFault(seed, kind, stream).id === id;
}

/** Splits `2:write-1-1` into the ordinal of its broker and the id within that broker. The run's own broker is 0. */
export function splitFaultId(text: string): [ordinal: number, id: string] {
  const [, ordinal = '0', id] = /^(?:(\d+):)?(.*)$/s.exec(text)!;
  return [Number(ordinal), id!];
}
