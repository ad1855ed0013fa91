/** What the verdict table may ask about a finding, a run or a point. */

import { type ChaosKind, FAULT_KINDS } from '../faults/chaos-kinds.ts';
import { AUDIT_KINDS } from '../findings/acceptance.ts';
import type { AuditKind } from '../findings/report-types.ts';

type YesOrNo = 'yes' | 'no';

// biome-ignore format: related subjects share a line.
const SUBJECTS = [
  'oneBehind', 'run', 'failure', 'stall', 'point',
  'options', 'outcome', 'check',
] as const;

type AllFacts = {
  /**
   * What is judged: a finding, a `run` (does its end need an explanation?), the `failure` of a run that needs one (is the
   * application to blame?), a `stall` that may explain it, or a `point` of a run that needs none (is it covered?).
   * `oneBehind` is the weaker sign of `commitBehind`. The report then asks what the `options` make of a finding, for the
   * `outcome` of a point over all runs, and for the verdict of the `check`.
   */
  readonly subject: AuditKind | (typeof SUBJECTS)[number];
  /** `seeds` is `--chaos`. The others are the promises that `--check` tests. */
  readonly mode: 'seeds' | 'atLeastOnce' | 'exactlyOnce';
  readonly fault: 'none' | ChaosKind;
  /**
   * How far the fault has come. `fetched`: a repeat has reached the client, but perhaps not the application. `partial`: it
   * has reached the application, but has left out some of its records. `capped`: the cap has ended the run, so that is unknown.
   */
  readonly reach: 'none' | 'begun' | 'fetched' | 'partial' | 'arrived' | 'capped';
  /** `failed`: the command has failed or timed out. `stalled`: the worker has not done its work. */
  readonly result: 'passed' | 'failed' | 'stalled';
  /** Whether a fault has killed the worker, or the cap the command. */
  readonly killed: YesOrNo;
  /** Whether a test's timeout may have cut off a producer that was waiting for one slow acknowledgement after another. */
  readonly cutOff: YesOrNo;
  /** Whether the group's library keeps the records of a revoked partition, or takes it for its own until a rebalance ends. */
  readonly keepsRevoked: YesOrNo;
  /** Whether `--expect-keys` or `--expect-values` compares the worker's output with its input. */
  readonly compared: YesOrNo;
  /** Whether a retry was stored twice. */
  readonly doubled: YesOrNo;
  /**
   * The first explanation of a failure that the run itself offers, in this order. `finding`: the audit suggests a lost or
   * doubled record. `copies`: the test may reject duplicates. `uncommitted`: no group has committed the records that the
   * test misses. `fixedCount`: the test has stopped after a number of records. `outputCopies`: only identical copies
   * in an output topic suggest `copies`, which a control can decide.
   *
   * A bad record has signs of its own. `movedOn`: the group has committed a record behind it. `stuck`: it has not, and it
   * loops, or the command has waited. `failedAtOnce`: neither, as when a test rejects the record itself.
   */
  readonly sign:
    | 'finding'
    | 'copies'
    | 'uncommitted'
    | 'fixedCount'
    | 'outputCopies'
    | 'movedOn'
    | 'stuck'
    | 'failedAtOnce'
    | 'none';
  /**
   * What further runs have shown. The fault's controls have `failed` or `passed`, or only the one that delays the
   * input's acknowledgement has failed (`lateAck`). The failure was then `unrepeated` or `repeated`. A control that only
   * splits a batch has then failed (`batches`), or was no excuse (`confirmed`).
   */
  readonly control:
    | 'untried'
    | 'failed'
    | 'lateAck'
    | 'passed'
    | 'unrepeated'
    | 'repeated'
    | 'batches'
    | 'confirmed';
  /**
   * The role of the client that the fault has hit. A role that is merely possible counts only for an observer. A `source`
   * writes without reading first.
   */
  readonly role: 'handler' | 'observer' | 'feeder' | 'source' | 'unknown';
  /** Whether the test runner may have retried a failed test. */
  readonly retried: YesOrNo;
  /** Whether the audit can tell what has become of a refused write. `reported`: the test that sent it has failed at once. */
  readonly fate: 'known' | 'unknown' | 'reported';
  /** Whether a group that commits without faults has stopped to do so at the fault, while its member kept running. */
  readonly stalled: YesOrNo;
  /** The option that names a finding. For a point, that is its question, or the finding that explains its failed tests. */
  readonly option: 'none' | 'accept' | 'failOn';
  /** Whether a finding fails the job without any option. */
  readonly breaksPromise: YesOrNo;
  /** Whether the check, or the point, has a finding that fails the job. */
  readonly red: YesOrNo;
  /** Whether the point is covered. For the check: whether any point is, and one of each kind that `--inject` names. */
  readonly covered: YesOrNo;
  /** Whether a run has tried the point. For the check: whether each kind of fault that has points has had a run. */
  readonly tried: YesOrNo;
  /** Whether the tests have failed at the point, or the consumer has stopped. */
  readonly doubt: YesOrNo;
  /** How the check has ended. `broken`: the run without faults has failed, or has tested nothing. */
  readonly ending: 'finished' | 'broken' | 'interrupted';
};

export type FactName = keyof AllFacts;
export type FactValue<Name extends FactName> = AllFacts[Name];

/** A subject needs only the facts that its rows ask for. */
export type Facts = Partial<AllFacts>;

const YES_NO = ['yes', 'no'] as const;

/** The values of each fact. */
export const FACTS: { readonly [Name in FactName]: readonly FactValue<Name>[] } = {
  subject: [...AUDIT_KINDS, ...SUBJECTS],
  mode: ['seeds', 'atLeastOnce', 'exactlyOnce'],
  fault: ['none', ...FAULT_KINDS],
  reach: ['none', 'begun', 'fetched', 'partial', 'arrived', 'capped'],
  result: ['passed', 'failed', 'stalled'],
  killed: YES_NO,
  cutOff: YES_NO,
  keepsRevoked: YES_NO,
  compared: YES_NO,
  doubled: YES_NO,
  sign: [
    'finding',
    'copies',
    'uncommitted',
    'fixedCount',
    'outputCopies',
    'movedOn',
    'stuck',
    'failedAtOnce',
    'none',
  ],
  control: [
    'untried',
    'failed',
    'lateAck',
    'passed',
    'unrepeated',
    'repeated',
    'batches',
    'confirmed',
  ],
  role: ['handler', 'observer', 'feeder', 'source', 'unknown'],
  retried: YES_NO,
  fate: ['known', 'unknown', 'reported'],
  stalled: YES_NO,
  option: ['none', 'accept', 'failOn'],
  breaksPromise: YES_NO,
  red: YES_NO,
  covered: YES_NO,
  tried: YES_NO,
  doubt: YES_NO,
  ending: ['finished', 'broken', 'interrupted'],
};

export function yesIf(condition: boolean): YesOrNo {
  return condition ? 'yes' : 'no';
}
