/** Runs `odradek run --check` or `--chaos` against runs whose results a script supplies. */
import type { ChaosPlan as Plan } from '../../../src/testing/run/broker-watch.ts';
import type { RunPlan } from '../../../src/testing/run/run-settings.ts';
import { runCheck } from '../../../src/testing/run/search/point-plan.ts';
import { runWithChaos } from '../../../src/testing/run/search/seed-plan.ts';
import { aimedFaultId } from '../../../src/testing/verdict/faults/aim.ts';
import { CHAOS_KINDS } from '../../../src/testing/verdict/faults/chaos-kinds.ts';
import { kindOf } from '../../../src/testing/verdict/faults/fault.ts';
import { type FaultForm, formOf } from '../../../src/testing/verdict/faults/fault-form.ts';

const COUNTS = { batchCount: 10, recordCount: 10, copyCount: 0, repeatedKeyCount: 0 };
export const FEEDER: object = {
  ...COUNTS,
  name: 'orders test',
  library: null,
  hasAcks: true,
  inputs: [],
};
export const OUTPUT: object = {
  ...FEEDER,
  name: 'bills shop',
  inputs: ['orders billing'],
  hasBusyInput: true,
};
export const COPIED: object[] = [
  FEEDER,
  { ...OUTPUT, recordCount: 11, copyCount: 1, repeatedKeyCount: 1 },
];
export const readerOf = (
  topic: string,
  group: string,
): { group: string; [field: string]: unknown } => ({
  name: `${topic} ${group}`,
  topic,
  group,
  clientId: 'shop',
  library: null,
  partition: 0,
  commits: 'directly',
  canShare: true,
  committedCount: 10,
  isCaughtUp: true,
});
export const BILLING: object = readerOf('orders', 'billing');

const RISK = { severity: 'risk', sentence: 'seen', group: 'billing' };
const EMPTY_AUDIT = { losses: [], accepted: [], producedRecords: 1, fetchedRecords: 1 };

export type Result = {
  fails?: boolean;
  hangs?: boolean;
  spendsBudget?: boolean;
  durationMs?: number;
  fetchedRecords?: number;
  risk?: string;
  /** The topic of that risk. */
  topic?: string;
  /** The findings of the audit that `--accept` names. */
  accepted?: object[];
  unknownFates?: string[];
  hiddenWrites?: object[];
  /** Fields of every fault, or a function that returns those of each stream. */
  fault?: object;
  /** The number of streams that appear before the command ends. */
  streamCount?: number;
  writers?: object[];
  readers?: object[];
};
/** A plan with its fault as a broker receives it. */
export type ChaosPlan = Pick<Plan, 'targets'> &
  Pick<RunPlan, 'limitMs' | 'usual'> & { kind: string; form?: FaultForm };
export type Script = (plan: ChaosPlan) => Result | false;

function faultsOf(chaos: ChaosPlan | null, fault?: object, streamCount?: number): object[] {
  const isControl =
    chaos?.form?.keepsCommits || (chaos?.form?.stallMs ?? chaos?.form?.splitMs) !== undefined;
  const targets =
    chaos === null || (isControl && !chaos.form?.copiedTopics)
      ? []
      : (chaos.targets?.[0] ?? [{ name: '', position: 1 }]);
  return targets.slice(0, streamCount).flatMap(({ name, position }, at) =>
    position === 0
      ? []
      : [
          {
            id: aimedFaultId(at),
            text: 'A fault.',
            reader: name,
            ...(typeof fault === 'function' ? fault(at) : fault),
          },
        ],
  );
}

type Judged = { status: number | string; text: string; plans: ChaosPlan[] };

function chaosOf({ chaos, ...plan }: RunPlan): ChaosPlan | null {
  return chaos && { ...plan, ...chaos, kind: kindOf(chaos.fault), form: formOf(chaos.fault) };
}

/** `options` has the settings, and the traffic of every run. With `seed`, the faults are not planned. */
export async function judge(
  script: Script,
  options: Result & Record<string, unknown> = {},
): Promise<Judged> {
  const plans: ChaosPlan[] = [];
  const runOnce = async (plan: RunPlan) => {
    const chaos = chaosOf(plan);
    if (chaos !== null) plans.push(chaos);
    const {
      fails,
      hangs,
      spendsBudget,
      durationMs = 1,
      fetchedRecords = 1,
      risk,
      topic,
      accepted = [],
      unknownFates = [],
      hiddenWrites = [],
      fault,
      streamCount,
      writers = [FEEDER, OUTPUT],
      readers = [BILLING],
    }: Result = { ...options, ...(chaos && script(chaos)) };
    if (spendsBudget) search.budgetMs = -1;
    const faults = faultsOf(chaos, fault, streamCount);
    const risks = risk ? [{ ...RISK, kind: risk, topic }] : [];
    const audit = { ...EMPTY_AUDIT, fetchedRecords, risks, accepted, gaps: [] };
    return {
      faults,
      audit,
      traffic: [{ writers, readers, transactionalIds: [], unknownFates, hiddenWrites, gaps: [] }],
      exitStatus: fails ? 3 : 0,
      durationMs: hangs ? plan.limitMs : durationMs,
      problem: null,
      untested: null,
    };
  };
  const lines: string[] = [];
  const audit = {
    accept: [],
    failOn: [],
    relations: [],
    junitFile: null,
    worker: null,
    ...options,
  };
  const settings = {
    audit,
    printer: { note: (it: string) => lines.push(it) },
    commandOf: String,
    runOnce,
  };
  const search = {
    kinds: CHAOS_KINDS,
    namedKinds: [],
    isExactlyOnce: false,
    budgetMs: 600_000,
    commandOf: String,
    runCount: null,
    only: null,
    ...options,
  };
  const status = await ('seed' in options ? runWithChaos : runCheck)(
    settings as never,
    search as never,
  );
  return { status, text: lines.join('\n'), plans };
}

export const RESET = { kind: 'offsetReset', topic: 'orders', group: 'billing', clientId: 'shop' };
export const isRepeat = ({ kind, form }: ChaosPlan): boolean =>
  kind === 'redeliver' && !form?.keepsCommits;
export const isVisit = ({ kind, form }: ChaosPlan): boolean =>
  kind === 'secondMember' && form?.stallMs === undefined;
export const never: Script = () => false;
export const fails = { fails: true };
export const SIXTEEN: { group: string }[] = Array.from({ length: 16 }, (_, at) =>
  readerOf('orders', `g${at}`),
);
export const hitCount = ({ targets }: ChaosPlan): number =>
  targets![0]!.filter((it) => it.position > 0).length;
export const kindsOf = (plans: readonly ChaosPlan[]): string[] => plans.map(({ kind }) => kind);
/** A second test writes its input while the group of the first is busy. */
export const MAILS: object = { ...OUTPUT, name: 'mails test', hasAcks: false };
export const PARALLEL: { writers: object[]; readers: object[] } = {
  writers: [FEEDER, MAILS],
  readers: [BILLING, readerOf('mails', 'mailer')],
};
