/** Translates between a `Fault` and the public fields `kind` and `form` of `POST /testing/chaos`. */

import { unreachable } from '../../../base/assert.ts';
import type { ApplicationPlan, ChaosKind } from './chaos-kinds.ts';
import {
  type Fault,
  type InsertedValue,
  scopeOf,
  type Target,
  type Timing,
  VARIANTS,
} from './fault.ts';
import type { ChaosAction, Moment } from './schedule.ts';

export type FaultForm = {
  readonly timing?: Timing;
  readonly variant?: ApplicationPlan['variant'];
  /** For `rollingRestart`. */
  readonly moment?: Moment;
  readonly action?: ChaosAction;
  /** For `rollingRestart`: a group's first Fetch with records gets a retriable error. */
  readonly failsFetch?: boolean;
  /** A control run of `redeliver`: it has the delay and the rebalance, but leaves the commits alone. */
  readonly keepsCommits?: boolean;
  /** A control run of `redeliver`: nothing is repeated, and the newest record arrives this long after the others. */
  readonly splitMs?: number;
  /** A control run of `secondMember`: no member joins, and the records are only withheld for this long. */
  readonly stallMs?: number;
  /** A control run of `redeliver`: the output in these topics is stored twice. `stallMs` delays the input's acknowledgement. */
  readonly copiedTopics?: readonly string[];
  /** For `redeliver` and its controls: each delivery but the first is hit. */
  readonly isLater?: boolean;
  /** For `failWrite`: the write need not follow a read. */
  readonly isSource?: boolean;
  /** For `failWrite`: the error is retriable, and lasts until the client gives up. */
  readonly isRetriable?: boolean;
  /** For `failWrite`: the readers of an earlier run. The groups of those with a position get no records. */
  readonly paused?: readonly Target[];
  /** For `badRecord`. */
  readonly value?: InsertedValue;
};

export function formOf(fault: Fault): FaultForm {
  return { ...ownFormOf(fault), ...(scopeOf(fault).isLater && { isLater: true }) };
}

function ownFormOf(fault: Fault): FaultForm {
  switch (fault.type) {
    case 'restart':
      return fault.step ?? {};
    case 'refuse':
      return {
        ...variantOf(VARIANTS.refusalCount, fault.count),
        ...(fault.isSource && { isSource: true }),
        ...(fault.paused && { paused: fault.paused }),
      };
    case 'outage':
      return { isRetriable: true, ...(fault.paused && { paused: fault.paused }) };
    case 'fetchError':
      return { failsFetch: true };
    case 'insert':
      return { value: fault.value };
    case 'delay':
      return variantOf(VARIANTS.ackDelayMs, fault.delayMs);
    case 'kill':
      return variantOf(VARIANTS.killDelayMs, fault.delayMs);
    case 'join':
      return fault.timing === undefined ? {} : { timing: fault.timing };
    case 'rewind':
      return { ...formOf({ ...fault, type: 'join' }), ...variantOf(VARIANTS.evicts, fault.evicts) };
    case 'duplicate':
      return { timing: 'retry' };
    case 'rebalance':
      return { ...formOf({ ...fault, type: 'rewind' }), keepsCommits: true };
    case 'withhold':
      return { stallMs: fault.durationMs };
    case 'split':
      return { splitMs: fault.delayMs };
    case 'copy':
      return { copiedTopics: fault.topics, stallMs: fault.ackDelayMs };
    default:
      return unreachable(fault);
  }
}

export function faultOf(kind: ChaosKind, form: FaultForm): Fault {
  const { timing, variant, moment, action, keepsCommits, splitMs, stallMs } = form;
  const { copiedTopics, isLater, isSource, isRetriable, paused, value = 'null' } = form;
  const chosen = <Value>(values: readonly Value[]): Value | undefined =>
    variant === undefined ? undefined : values[variant];
  switch (kind) {
    case 'rollingRestart':
      if (form.failsFetch) return { type: 'fetchError' };
      return { type: 'restart', step: moment && action && { moment, action } };
    case 'failWrite':
      if (isRetriable) return { type: 'outage', paused };
      return { type: 'refuse', count: chosen(VARIANTS.refusalCount), isSource, paused };
    case 'badRecord':
      return { type: 'insert', value };
    case 'slowAck':
      return { type: 'delay', delayMs: chosen(VARIANTS.ackDelayMs) };
    case 'killWorker':
      return { type: 'kill', delayMs: chosen(VARIANTS.killDelayMs) };
    case 'secondMember':
      return stallMs === undefined
        ? { type: 'join', timing }
        : { type: 'withhold', durationMs: stallMs, isLater };
    case 'redeliver':
      if (timing === 'retry') return { type: 'duplicate' };
      if (splitMs !== undefined) return { type: 'split', delayMs: splitMs, isLater };
      if (copiedTopics !== undefined)
        return { type: 'copy', topics: copiedTopics, ackDelayMs: stallMs ?? 0, isLater };
      return {
        type: keepsCommits ? 'rebalance' : 'rewind',
        timing,
        evicts: chosen(VARIANTS.evicts),
        isLater,
      };
    default:
      return unreachable(kind);
  }
}

function variantOf<Value>(values: readonly Value[], value: Value | undefined): FaultForm {
  return value === undefined
    ? {}
    : { variant: values.indexOf(value) as ApplicationPlan['variant'] };
}
