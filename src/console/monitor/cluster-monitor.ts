/**
 * Watches a cluster for one console user, with that user's rights. It samples in the background, so that charts and
 * stalls cover the time in which no page was open, and more often while a page polls. All pages share its samples.
 */
import type { Explanation } from '../../broker/core/why/explanation.ts';
import { explainAll } from '../../broker/core/why/subjects.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { clearTimeout, nowMs, setTimeout, wallMs } from '../../platform/real-time.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { inTime } from '../../services/cluster-facts.ts';
import { findingsOf } from './findings.ts';
import type { Finding, HistoryPoint, TopicActivity } from './overview-types.ts';
import {
  ignoreExpected,
  isExpected,
  type Sample,
  type SampleSources,
  takeSample,
} from './sample.ts';
import { LAG_MIN, type Stall, StallWatch } from './stall-watch.ts';
import { historyPointOf, largestLagsOf, topicActivityOf } from './summary.ts';

export type MonitorOptions = Pick<SampleSources, 'listConnectors'> & {
  /** Returns a client with the user's credentials and the client id `DIAGNOSTICS_CLIENT_ID`. */
  readonly newClient: () => Client;
  /** How long background sampling continues after the last request of a page. */
  readonly idleMsMax: number;
  /** Receives errors that indicate a bug. */
  readonly onFailure: (error: Error) => void;
};

export type Snapshot = {
  readonly sample: Sample;
  readonly explanations: readonly Explanation[];
  readonly findings: readonly Finding[];
};

export type MonitorState = {
  /** The latest successful sample. Null before the first one. */
  readonly snapshot: Snapshot | null;
  /** Why the latest attempt failed, or null if it succeeded. */
  readonly error: string | null;
  readonly history: readonly HistoryPoint[];
  /** The lags of single groups at each point of the history, with the sample's time on the monotonic clock. */
  readonly lags: readonly {
    readonly atMs: number;
    readonly byGroup: ReadonlyMap<string, number>;
  }[];
  readonly activity: readonly TopicActivity[];
};

const BACKGROUND_INTERVAL_MS = 15_000;
const INTERVAL_MS_MIN = 1500;
/** The pause after a sample is at least this multiple of its duration, so that a large cluster is sampled less often. */
const DURATION_FACTOR = 4;
/** How long a request waits for a new sample before it gets the previous one, or none. */
const [WAIT_MS, FIRST_WAIT_MS] = [1000, 10_000];
const HISTORY_MS = 3_600_000;
/** The number of groups whose own lag is kept in a point of the history. */
const CHARTED_GROUPS_MAX = 200;
/** The minimum distance of two points. It spans a commit interval, because shorter rates of commits would oscillate. */
const POINT_INTERVAL_MS = 10_000;
/** The distance of the first two points, so that a new page soon has rates. */
const FIRST_POINT_INTERVAL_MS = 2000;

export class ClusterMonitor {
  private readonly options: MonitorOptions;
  private readonly clients: readonly [Client, Client];
  private readonly stallWatch: StallWatch = new StallWatch();
  private state: MonitorState = {
    snapshot: null,
    error: null,
    history: [],
    lags: [],
    activity: [],
  };
  /** The sample of the latest point of the history. */
  private charted: Sample | null = null;
  private sampling: Promise<void> | null = null;
  private dueAtMs = 0;
  private askedAtMs = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(options: MonitorOptions) {
    this.options = options;
    this.clients = [options.newClient(), options.newClient()];
  }

  /** Returns the current state. It never waits long for a cluster that does not respond, and never rejects. */
  async read(): Promise<MonitorState> {
    this.askedAtMs = nowMs();
    if (this.askedAtMs >= this.dueAtMs) {
      const { snapshot, error } = this.state;
      await waitAtMost(
        this.refresh(),
        snapshot === null && error === null ? FIRST_WAIT_MS : WAIT_MS,
      );
    }
    return this.state;
  }

  async close(): Promise<void> {
    clearTimeout(this.timer);
    await Promise.all(this.clients.map((it) => it.close()));
  }

  private refresh(): Promise<void> {
    this.sampling ??= this.sample().finally(() => {
      this.sampling = null;
      clearTimeout(this.timer);
      if (!this.clients[0].isOpen || nowMs() - this.askedAtMs > this.options.idleMsMax) return;
      this.timer = setTimeout(() => void this.refresh(), BACKGROUND_INTERVAL_MS).unref();
    });
    return this.sampling;
  }

  private async sample(): Promise<void> {
    const [client, quorumClient] = this.clients;
    const [admin, quorumAdmin] = [new Admin(client), new Admin(quorumClient)];
    const beganMs = nowMs();
    try {
      const sample = await takeSample({
        client,
        admin,
        quorumAdmin,
        listConnectors: this.options.listConnectors,
      });
      const explanations = explainAll(sample.facts);
      const findings = findingsOf(sample, explanations, await this.findStalls(admin, sample));
      this.state = {
        ...this.state,
        ...this.chart(sample),
        snapshot: { sample, explanations, findings },
        error: null,
      };
    } catch (error) {
      if (!isExpected(error)) this.options.onFailure(error as Error);
      this.state = { ...this.state, error: (error as Error).message };
    }
    const pauseMs = Math.max(INTERVAL_MS_MIN, DURATION_FACTOR * (nowMs() - beganMs));
    this.dueAtMs = nowMs() + Math.min(pauseMs, BACKGROUND_INTERVAL_MS);
  }

  private async findStalls(admin: Admin, { groups, ends, atMs }: Sample): Promise<Stall[]> {
    const stalls = groups === null ? [] : this.stallWatch.note(groups, ends, atMs);
    // A consumer with read_committed is not at fault for the lag behind an open transaction.
    const stable = await inTime(admin.offsets.ends(stalls, { isCommittedOnly: true })).catch(
      ignoreExpected,
    );
    return stalls.filter(
      (it) => (stable?.get(topicPartitionKey(it)) ?? Infinity) - it.offset >= LAG_MIN,
    );
  }

  /** Adds a point to the history, if one is due. */
  private chart(sample: Sample): Pick<MonitorState, 'history' | 'lags' | 'activity'> {
    const { history, lags, activity } = this.state;
    const intervalMs = history.length < 2 ? FIRST_POINT_INTERVAL_MS : POINT_INTERVAL_MS;
    const before = this.charted;
    if (before !== null && sample.atMs - before.atMs < intervalMs)
      return { history, lags, activity };
    this.charted = sample;
    const point = historyPointOf(sample, before, wallMs());
    return {
      history: [...history.filter(({ atMs }) => point.atMs - atMs <= HISTORY_MS), point],
      lags: [
        ...lags.filter(({ atMs }) => sample.atMs - atMs <= HISTORY_MS),
        { atMs: sample.atMs, byGroup: largestLagsOf(sample, CHARTED_GROUPS_MAX) },
      ],
      activity: topicActivityOf(sample, before),
    };
  }
}
