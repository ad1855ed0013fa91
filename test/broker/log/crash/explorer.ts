/**
 * Runs workloads, generates all their crash states, and recovers each distinct state with the real code. The result is
 * checked against the log's guarantees, a rebuild from the batches, a second recovery, and recoveries that are
 * themselves interrupted.
 */
import { Prng } from '../../../../src/base/prng.ts';
import type { Uuid } from '../../../../src/base/uuid.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import type { LogConfig } from '../../../../src/broker/log/log-config.ts';
import { LogManager } from '../../../../src/broker/log/manager/log-manager.ts';
import { withPendingChanges } from '../../../../src/broker/runtime/disk/deferring-disk.ts';
import { JOURNAL_FILE } from '../../../../src/broker/runtime/disk/pending-changes.ts';
import { producerId } from '../../../../src/protocol/records/record-batch.ts';
import { type DiskRules, mountDisk } from '../../../simulator/restricted-disk.ts';
import { ROOT, WALL_MS } from '../store.ts';
import { type CrashImage, type CrashState, CrashStates } from './crash-states.ts';
import { type Expectation, violation } from './expectation.ts';
import type { OperationName } from './operations.ts';
import { type Image, RecordingDisk, type RecordingDiskOptions } from './recording-disk.ts';
import { examineLog, type RecoveredLog } from './recovered-log.ts';
import { compactConfig, deleteConfig, managerOptions, Run, TOPIC } from './workload.ts';

export type NewDisk = (image: Image, options: RecordingDiskOptions) => RecordingDisk;

export type ExplorerOptions = {
  readonly newDisk?: NewDisk;
  readonly violationsMax?: number;
  /** The restrictions under which workloads run, and the seed of the virus scanner among them. */
  readonly restricted?: { readonly rules: DiskRules; readonly seed: number };
};

/**
 * Completions arrive immediately (`prompt`) or at the end of the workload (`held`). `writesLater` also makes writes
 * asynchronous.
 */
export const MODES = ['prompt', 'held', 'writesLater'] as const;
export type Mode = (typeof MODES)[number];

/** What a workload starts from. */
type Setup = { readonly image: Image; readonly run: Run | null; readonly config: LogConfig };

type Outcome = {
  readonly log: RecoveredLog | null;
  readonly foundTopicId: Uuid | null;
  readonly problems: readonly string[];
};

export const SETUP_NAMES = ['empty', 'filled', 'compacted', 'torn'] as const;
export type SetupName = (typeof SETUP_NAMES)[number];

/** How many recoveries with the same sequence of operations are interrupted at every step. */
const INTERRUPTED_MAX = 2;

export class Explorer {
  readonly violations: string[];
  /** Identities of the distinct images recovered so far. */
  readonly distinct: Set<string>;
  workloads: number;
  candidates: number;
  interrupted: number;
  private interruptedMax: number;
  private readonly newDisk: NewDisk;
  private readonly mount: (disk: Disk) => Disk;
  private readonly violationsMax: number;
  private readonly setups: Map<SetupName, Setup>;
  /** Cached outcomes by image: of one recovery (`single`), and including repeated recoveries (`whole`). */
  private readonly single: Map<string, Outcome>;
  private readonly whole: Map<string, Outcome>;
  private readonly shapes: Map<string, number>;
  /** The kinds of violations seen so far. Each kind is reported once. */
  private readonly sorts: Set<string>;

  constructor(options: ExplorerOptions = {}) {
    this.violations = [];
    this.distinct = new Set();
    this.workloads = 0;
    this.candidates = 0;
    this.interrupted = 0;
    this.interruptedMax = 0;
    this.newDisk =
      options.newDisk ?? ((image, diskOptions) => new RecordingDisk(image, diskOptions));
    const { rules, seed = 0 } = options.restricted ?? {};
    const prng = new Prng(seed);
    this.mount = (disk) => (rules === undefined ? disk : mountDisk(disk, rules, prng, [ROOT]));
    this.violationsMax = options.violationsMax ?? 5;
    this.setups = new Map();
    this.single = new Map();
    this.whole = new Map();
    this.shapes = new Map();
    this.sorts = new Set();
  }

  get isDone(): boolean {
    return this.violations.length >= this.violationsMax;
  }

  explore(setupName: SetupName, mode: Mode, names: readonly OperationName[]): void {
    if (this.isDone) return;
    this.workloads++;
    const setup = this.setupOf(setupName);
    const disk = this.newDisk(setup.image, { writesLater: mode === 'writesLater' });
    const what = `${setupName}, ${mode}: ${names.join(', ')}`;
    const run = new Run(disk, setup.config, setup.run, () => this.mount(disk));
    disk.isHeld = mode !== 'prompt';
    // Shorter workloads already cover crashes during startup and before the last operation.
    if (names.length > 1) disk.sync();
    let from = 0;
    for (const name of names) {
      if (names.length > 1) from = disk.operations.length;
      run.run(name);
    }
    run.finish();
    if (run.log !== null) {
      const { problems } = examineLog(run.mounted, run.log);
      if (problems.length > 0)
        this.violations.push(`${what}, while it runs: ${problems.join('; ')}`);
    }
    this.interruptedMax = names.length === 1 ? INTERRUPTED_MAX : 0;
    this.check(what, disk, run, setup.config, from);
  }

  /**
   * Runs the cleaner for `steps` rounds of completions after the operations `before`, truncates the log at a batch, and
   * appends. Returns false if the cleaner had finished by then.
   */
  exploreTruncationWhileCleaning(
    before: readonly OperationName[],
    steps: number,
    batchIndex: number,
  ): boolean {
    this.workloads++;
    const setup = this.setupOf('compacted');
    const disk = this.newDisk(setup.image, {});
    const run = new Run(disk, setup.config, setup.run, () => this.mount(disk));
    for (const name of before) run.run(name);
    disk.sync();
    disk.isHeld = true;
    run.run('compact');
    for (let step = 0; step < steps; step++) if (!run.stepCleaner()) return false;
    const from = disk.operations.length;
    run.truncateCleaned(batchIndex);
    run.run('append');
    run.finish();
    this.interruptedMax = 0;
    const what = `${before.join(', ')}: cut at batch ${batchIndex} after ${steps} steps of the cleaner`;
    this.check(what, disk, run, setup.config, from);
    return !this.isDone;
  }

  private check(
    what: string,
    disk: RecordingDisk,
    run: Run,
    config: LogConfig,
    from: number,
  ): void {
    const states = new CrashStates(disk);
    const before = this.violations.length;
    let step = 0;
    for (let at = from; at <= disk.operations.length; at++) {
      while (run.steps[step + 1] !== undefined && run.steps[step + 1]!.at <= at) step++;
      const { at: since, expected } = run.steps[step]!;
      for (const state of states.processStatesAt(at)) {
        this.checkState(what, states, state, 'process', expected, config);
      }
      for (const state of states.statesAt(at, since === at)) {
        this.checkState(what, states, state, 'power', expected, config);
      }
      // Report violations from only one crash point per workload.
      if (this.violations.length > before) return;
    }
  }

  private checkState(
    what: string,
    states: CrashStates,
    state: CrashState,
    kind: 'power' | 'process',
    expected: Expectation,
    config: LogConfig,
  ): void {
    this.candidates++;
    if (this.isDone) return;
    const crashImage = states.imageOf(state);
    // After a cut into cleaned segments a producer's last batch may be gone, so a rebuild cannot confirm its state.
    const isCleanedCut = expected.cleanedCut !== null;
    const outcome = isCleanedCut
      ? this.singleOutcomeOf(crashImage, expected.topicId, config)
      : this.outcomeOf(crashImage, expected.topicId, config);
    const reasons = outcome.problems.filter((it) => !isOfCutProducer(it, expected));
    if (outcome.log !== null && expected.topicId !== null) {
      const reason = violation(outcome.log, expected, kind);
      if (reason !== null) reasons.push(reason);
    }
    if (outcome.foundTopicId !== null && expected.goneTopicIds.includes(outcome.foundTopicId)) {
      reasons.push(`the deleted topic ${outcome.foundTopicId} is back`);
    }
    if (reasons.length === 0) return;
    const sort = reasons.join('; ').replace(/[0-9]+/g, '');
    if (this.sorts.has(sort)) return;
    this.sorts.add(sort);
    this.violations.push(
      `${what}; ${kind} loss after ${state.at}: ${reasons.join('; ')}\n${states.describe(state)}\n` +
        `found ${outcome.log?.identity ?? 'no log'}`,
    );
  }

  private outcomeOf(crashImage: CrashImage, topicId: Uuid | null, config: LogConfig): Outcome {
    const key = keyOf(crashImage, topicId, config);
    const known = this.whole.get(key);
    if (known !== undefined) return known;
    const { outcome, disk } = recover(crashImage.make(), topicId, config);
    this.distinct.add(crashImage.identity);
    this.single.set(key, outcome);
    const problems = [...outcome.problems, ...this.recoverAgain(outcome, disk, topicId, config)];
    const whole = { ...outcome, problems };
    this.whole.set(key, whole);
    return whole;
  }

  /** Returns the outcome of a single recovery, without a second one. */
  private singleOutcomeOf(
    crashImage: CrashImage,
    topicId: Uuid | null,
    config: LogConfig,
  ): Outcome {
    const key = keyOf(crashImage, topicId, config);
    const known = this.single.get(key);
    if (known !== undefined) return known;
    this.distinct.add(crashImage.identity);
    const { outcome } = recover(crashImage.make(), topicId, config);
    this.single.set(key, outcome);
    return outcome;
  }

  /** Checks that recovering again gives the same log, wherever the first recovery was interrupted. */
  private recoverAgain(
    first: Outcome,
    disk: RecordingDisk,
    topicId: Uuid | null,
    config: LogConfig,
  ): string[] {
    const end = disk.operations.length;
    if (end === 0) return [];
    const states = new CrashStates(disk);
    const shape = states.shape();
    const seen = this.shapes.get(shape) ?? 0;
    this.shapes.set(shape, seen + 1);
    const problems: string[] = [];
    const again = (state: CrashState): void => {
      if (problems.length > 0) return;
      const { log, problems: others } = this.singleOutcomeOf(
        states.imageOf(state),
        topicId,
        config,
      );
      for (const problem of others) problems.push(`after a second recovery: ${problem}`);
      if (log?.identity === first.log?.identity) return;
      problems.push(`a second recovery yields another log: ${log?.identity}`);
      problems.push(states.describe(state));
    };
    for (const state of states.processStatesAt(end)) again(state);
    if (seen >= this.interruptedMax) return problems;
    for (let at = 1; at <= end; at++) {
      for (const state of states.statesAt(at, at === end)) {
        this.interrupted++;
        again(state);
      }
    }
    return problems;
  }

  private setupOf(name: SetupName): Setup {
    let setup = this.setups.get(name);
    if (setup === undefined) {
      setup = makeSetup(name);
      this.setups.set(name, setup);
    }
    return setup;
  }
}

/** Whether the problem concerns a producer that lost a batch when an unclean election cut into cleaned segments. */
function isOfCutProducer(problem: string, { cleanedCut }: Expectation): boolean {
  if (cleanedCut === null) return false;
  const id = Number(/^producer (\d+)/.exec(problem)?.[1]);
  return cleanedCut.history.some(({ firstOffset, bytes }) => {
    return firstOffset >= cleanedCut.offset && producerId(bytes, 0) === id;
  });
}

function keyOf({ identity }: CrashImage, topicId: Uuid | null, config: LogConfig): string {
  return `${identity} ${topicId} ${config.cleanupCompact}`;
}

function recover(
  image: Image,
  topicId: Uuid | null,
  config: LogConfig,
): { outcome: Outcome; disk: RecordingDisk } {
  const disk = new RecordingDisk(image);
  const mounted = image.has(`${ROOT}/${JOURNAL_FILE}`) ? withPendingChanges(disk, [ROOT]) : disk;
  const manager = new LogManager(mounted, managerOptions());
  const problems: string[] = [];
  let foundTopicId: Uuid | null = null;
  let log: RecoveredLog | null = null;
  try {
    manager.loadAll(0, WALL_MS, () => config);
    foundTopicId = manager.findLog(TOPIC, 0)?.topicId ?? null;
    const opened =
      topicId === null
        ? manager.findLog(TOPIC, 0)
        : manager.openLog(TOPIC, 0, topicId, config, WALL_MS);
    for (const { error } of manager.directories) {
      if (error !== null) problems.push(`the directory is offline: ${error}`);
    }
    if (opened !== undefined && problems.length === 0) {
      log = examineLog(mounted, opened);
      problems.push(...log.problems);
    }
  } catch (error) {
    problems.push(`recovery threw ${(error as Error).stack}`);
  }
  return { outcome: { log, foundTopicId, problems }, disk };
}

function makeSetup(name: SetupName): Setup {
  const empty: Image = new Map([['/data', null]]);
  const config = name === 'compacted' ? compactConfig : deleteConfig;
  if (name === 'empty') return { image: empty, run: null, config };
  const disk = new RecordingDisk(empty);
  const run = new Run(disk, config, null);
  const filling: readonly OperationName[] = [
    'append',
    'appendIdempotent',
    'appendTransactional',
    'append',
    'abort',
    'leaderEpoch',
    'append',
    'appendIdempotent',
    'appendTransactional',
    'commit',
    'append',
    'append',
  ];
  for (const operation of filling) run.run(operation);
  run.stop();
  if (name !== 'torn') return { image: disk.image(), run, config };
  return tornSetup(disk.image(), run, config);
}

/** Creates a setup in which a power loss has zeroed a batch between two valid ones. */
function tornSetup(image: Image, before: Run, config: LogConfig): Setup {
  const disk = new RecordingDisk(image);
  const run = new Run(disk, config, before);
  const from = disk.operations.length;
  run.run('append');
  const at = disk.operations.findIndex(({ kind }, i) => i >= from && kind === 'write');
  run.run('append');
  run.expectCrash('power');
  const kept = disk.operations.map(() => true);
  const state: CrashState = { at: kept.length, kept, torn: { operation: at, tear: 'zeros' } };
  return { image: new CrashStates(disk).imageOf(state).make(), run, config };
}
