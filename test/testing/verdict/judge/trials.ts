/** Builds the runs that the verdict judges. By default, a test feeds `orders`, and the group `billing` turns each order into a bill. */
import { aimedFaultId } from '../../../../src/testing/verdict/faults/aim.ts';
import type { ChaosFault } from '../../../../src/testing/verdict/faults/fault-text.ts';
import type { AuditFinding } from '../../../../src/testing/verdict/findings/report-types.ts';
import type { Knowledge } from '../../../../src/testing/verdict/judge/survey.ts';
import type { Trial } from '../../../../src/testing/verdict/judge/trial.ts';
import { Baseline } from '../../../../src/testing/verdict/model/baseline.ts';
import type {
  Application,
  Reader,
  Scene,
  Traffic,
  Writer,
} from '../../../../src/testing/verdict/model/traffic.ts';
import type { Point } from '../../../../src/testing/verdict/search/points.ts';

export const FEEDER: Writer = {
  ...{ name: 'orders test', library: null, partition: 0, hasAcks: true, isIdempotent: false },
  ...{ batchCount: 1, recordCount: 10, copyCount: 0, repeatedKeyCount: 0 },
  ...{ inputs: [], hasBusyInput: false, echoesInput: false },
};
export const OUTPUT: Writer = {
  ...FEEDER,
  name: 'bills shop',
  inputs: ['orders billing'],
  hasBusyInput: true,
};

export function readerOf(name: string, fields: Partial<Reader> = {}): Reader {
  const [topic = '', group = ''] = name.split(' ');
  return {
    ...{ name, topic, group, clientId: 'shop', library: null, partition: 0, commits: 'directly' },
    ...{ hasLeft: false, startsAtEnd: false, canShare: true },
    ...{ deliveryCount: 1, committedCount: 10, isCaughtUp: true },
    ...fields,
  };
}

export const BILLING: Reader = readerOf('orders billing');
/** A test's own consumer of the input. */
export const OBSERVER: Reader = readerOf('orders test', { commits: 'never', hasLeft: true });
export const USUAL_MS = 1000;

/** What differs from the usual run. A fault hits the first stream and `billing`, unless it says otherwise. */
export type Run = Partial<Omit<Trial, 'faults' | 'traffic' | 'audit'>> &
  Partial<Traffic> & {
    readonly faults?: readonly Partial<ChaosFault>[];
    readonly losses?: readonly Partial<AuditFinding>[];
    readonly risks?: readonly Partial<AuditFinding>[];
    readonly accepted?: readonly Partial<AuditFinding>[];
    readonly fetchedRecords?: number;
  };

export function sceneOf(fields: Partial<Scene> = {}): Scene {
  return {
    ...{ writers: [FEEDER, OUTPUT], readers: [BILLING] },
    ...{ transactionalIds: [], unknownFates: [], gaps: [] },
    ...{ hasWorker: false, isExactlyOnce: false, inputs: [], outputs: [] },
    ...fields,
  };
}

export function trialOf(run: Run = {}): Trial {
  const { faults = [], losses = [], risks = [], accepted = [], fetchedRecords = 10 } = run;
  const hit = { id: aimedFaultId(0), clientId: 'shop', reader: BILLING.name };
  return {
    ...{ seed: null, inject: null, exitStatus: 0, durationMs: USUAL_MS },
    ...{ timedOut: false, problem: null, untested: null },
    ...run,
    faults: faults.map((it) => ({ ...hit, ...it }) as ChaosFault),
    traffic: [sceneOf(run)],
    audit: { losses, risks, accepted, fetchedRecords } as unknown as Trial['audit'],
  };
}

/** `usual` describes the run without faults and the application, and `earlier` the runs since then. */
export function knowledgeOf(usual: Partial<Scene> = {}, earlier: readonly Run[] = []): Knowledge {
  const scene = sceneOf(usual);
  const { hasWorker, isExactlyOnce, inputs, outputs } = scene;
  const application: Application = { hasWorker, isExactlyOnce, inputs, outputs };
  return {
    mode: 'atLeastOnce',
    application,
    options: { accept: [], failOn: [] },
    baseline: new Baseline([scene], application),
    trials: [trialOf(usual), ...earlier.map((it) => trialOf(it))],
  };
}

export function pointOf(kind: Point['kind'], index: number = 0): Point {
  return { kind, broker: 0, index, streams: [BILLING.name, 'other'] } as unknown as Point;
}
