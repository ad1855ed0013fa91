/** What a run of a command needs from its caller: the settings, a way to start brokers, and a place to print. */
import type { Login } from '../../client/caller-authorization.ts';
import type { ClientOptions } from '../../client/client.ts';
import type { CommandOutput } from '../../platform/process/foreground-command.ts';
import type { ChaosKind } from '../verdict/faults/chaos-kinds.ts';
import type { Ending, Seen } from '../verdict/judge/trial.ts';
import type { BrokerSource, ChaosPlan, WatchPlan } from './broker-watch.ts';

/** Each key, or each value, of the topic `input` must appear in one of `outputs`. */
export type Relation = {
  readonly field: 'key' | 'value';
  readonly input: string;
  readonly outputs: readonly string[];
};

export type AuditSettings = {
  readonly accept: readonly string[];
  /** Kinds of findings, `risk`, `untested` and `incomplete`. */
  readonly failOn: readonly string[];
  /** Whether standard output carries only the report. */
  readonly isJson: boolean;
  readonly junitFile: string | null;
  readonly isGitHub: boolean;
  /** A shell command that runs beside the command. */
  readonly worker: string | null;
  readonly relations: readonly Relation[];
};

export type ChaosSettings = {
  /** The first seed. */
  readonly seed: number;
  /** The number of seeds to try. Null for a single run, which has no run without faults and no reduction. */
  readonly runCount: number | null;
  /** Each seed runs once with each of these kinds. */
  readonly kinds: readonly ChaosKind[];
  /** The kinds that `--inject` names one by one. */
  readonly namedKinds: readonly ChaosKind[];
  /** The only faults to inject, or null for all of the seed. */
  readonly only: readonly string[] | null;
};

export type CheckSettings = Pick<ChaosSettings, 'kinds' | 'namedKinds'> & {
  readonly isExactlyOnce: boolean;
  readonly budgetMs: number;
  /** Returns the command line that checks only these kinds, or all if there are none. */
  readonly commandOf: (kinds: readonly ChaosKind[]) => string;
};

export type Printer = {
  /** Prints text for the user, apart from any data. */
  readonly note: (text: string) => void;
  /** Prints a workflow command for GitHub's runner, which `note` would escape. */
  readonly annotate: (line: string) => void;
  readonly json: (value: unknown) => void;
};

/** A broker that is ready, and that serves one run of the command. */
export type RunBroker = {
  readonly adminUrl: string;
  readonly clientOptions: () => ClientOptions;
  readonly login: Login | undefined;
  /** The variables through which the command finds the broker. */
  readonly env: Readonly<Record<string, string>>;
  /** The advice for a command that never connects. */
  readonly unusedNote: string;
  readonly process: {
    readonly isRunning: boolean;
    readonly hasServedClient: boolean;
    readonly log: string;
    stop(): Promise<void>;
  };
};

export type RunSettings = {
  /** Null without `--audit`. */
  readonly audit: AuditSettings | null;
  readonly source?: BrokerSource | undefined;
  readonly printer: Printer;
};

export type RunPlan = Pick<WatchPlan, 'usual'> & {
  /** Whether a worker runs until it has committed its input. */
  readonly awaitsCommits?: boolean;
  /** Null for a run without faults. */
  readonly chaos: ChaosPlan | null;
  readonly output: CommandOutput;
  readonly limitMs?: number | undefined;
  /** Whether to print the notes that are the same in every run. */
  readonly isFirst: boolean;
};

/** The settings of a campaign, which runs the command several times. */
export type CampaignSettings = Pick<RunSettings, 'printer'> & {
  readonly audit: AuditSettings;
  /** Runs the command against a new broker, which it stops afterwards. */
  readonly runOnce: (plan: RunPlan) => Promise<Seen & Ending>;
  /** Returns the command line that repeats one seed, and optionally only some of its faults. */
  readonly commandOf: (
    seed: number,
    only: readonly string[] | null,
    kind: ChaosKind | null,
  ) => string;
};
