/** Sends a sequence to two peers, one step at a time, until its end or a difference that the list does not accept. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Accepted, accepts, type Exchange, type Scene } from './accepted/entry.ts';
import { compareResponses, type Pair } from './compare.ts';
import { type Call, NO_RESPONSE, type Peer } from './peers/peer.ts';
import type { Setup } from './setups.ts';
import { isRead, mayWait, type RequestStep, type Step } from './step.ts';

/** After this time, a broker counts as not responding. */
const RESPONSE_TIMEOUT_MS = 20_000;
/** A JoinGroup or SyncGroup counts as waiting if neither peer has responded after this pause and `catchUp`. */
const WAITING_PAUSE_MS = 40;
/** The wait for a response that, according to the list of accepted differences, Kafka never sends. */
const ABANDONED_WAIT_MS = 500;
/** No config turns off the ten seconds after which a heartbeat has a group's patterns resolved again. */
const PATTERN_REFRESH_MS = 10_000;

export type Rules = {
  readonly setup: Setup;
  readonly accepted: readonly Accepted[];
  /** Resolves when both brokers have restarted. */
  readonly restart: () => Promise<void>;
};

export type Outcome = {
  /** In the order in which the responses arrived. */
  readonly exchanges: readonly Exchange[];
  readonly accepted: readonly { readonly entry: Accepted; readonly scene: Scene }[];
  /** The differences of the last exchange that no entry accepts. */
  readonly failures: readonly Scene[];
  /** The number of steps that were sent. */
  readonly stepCount: number;
  /** A response about groups came so late that a broker may have refreshed a pattern before it. */
  readonly isOverdue: boolean;
};

type Pending = {
  readonly step: RequestStep;
  readonly index: number;
  readonly calls: readonly [Call, Call];
};

export async function runInLockstep(
  steps: readonly Step[],
  peers: Pair<Peer>,
  rules: Rules,
): Promise<Outcome> {
  const run = new Lockstep([peers.kafka, peers.odradek], rules);
  for (const step of steps) if (!run.hasEnded) await run.take(step);
  await Promise.all([peers.kafka.cleanUp(), peers.odradek.cleanUp()]);
  return run;
}

class Lockstep implements Outcome {
  readonly exchanges: Exchange[] = [];
  readonly accepted: { entry: Accepted; scene: Scene }[] = [];
  readonly failures: Scene[] = [];
  stepCount = 0;
  hasEnded = false;
  isOverdue = false;
  private readonly peers: readonly [Peer, Peer];
  private readonly rules: Rules;
  private readonly sent: Step[] = [];
  private waiting: Pending[] = [];
  private restartIndex = -1;
  private patternRefreshAtMs = Number.POSITIVE_INFINITY;

  constructor(peers: readonly [Peer, Peer], rules: Rules) {
    this.peers = peers;
    this.rules = rules;
  }

  async take(step: Step): Promise<void> {
    const index = this.stepCount++;
    this.sent.push(step);
    if (step.api === 'Restart') {
      this.waiting = [];
      this.restartIndex = index;
      await Promise.all(this.peers.map((peer) => peer.disconnect()));
      return this.restart();
    }
    if (step.request['subscribedTopicRegex'])
      this.patternRefreshAtMs = Math.min(
        this.patternRefreshAtMs,
        performance.now() + PATTERN_REFRESH_MS,
      );
    const [kafka, odradek] = this.peers;
    const pending = {
      step,
      index,
      calls: await Promise.all([kafka.send(step, index), odradek.send(step, index)]),
    };
    if (mayWait(step)) this.waiting.push(pending);
    else await this.finish(pending);
    if (this.waiting.length > 0 && !isRead(step)) await this.finishWoken();
  }

  /** A restart can take any time, so it is made to last until the patterns are due for a refresh on both brokers. */
  private async restart(): Promise<void> {
    const hasPatterns = Number.isFinite(this.patternRefreshAtMs);
    await Promise.all([this.rules.restart(), hasPatterns && sleep(PATTERN_REFRESH_MS)]);
    if (hasPatterns) this.patternRefreshAtMs = performance.now() + PATTERN_REFRESH_MS;
  }

  /** Finishes each waiting request to which a peer has responded. The other peer must then respond too. */
  private async finishWoken(): Promise<void> {
    const unanswered = () =>
      this.waiting.flatMap(({ calls }) => calls).filter((call) => !call.hasArrived);
    await arrival(unanswered(), WAITING_PAUSE_MS);
    if (unanswered().length > 0) await Promise.all(this.peers.map((peer) => peer.catchUp()));
    while (!this.hasEnded) {
      const woken = this.waiting.find(({ calls }) => calls.some((call) => call.hasArrived));
      if (woken === undefined) return;
      this.waiting = this.waiting.filter((other) => other !== woken);
      await this.finish(woken);
    }
  }

  private async finish(pending: Pending): Promise<void> {
    const exchange = await this.exchangeOf(pending);
    this.isOverdue ||= performance.now() > this.patternRefreshAtMs && isAboutGroups(exchange.step);
    for (const { scene, entry } of this.judge(exchange)) {
      if (entry !== undefined) this.accepted.push({ entry, scene });
      else this.failures.push(scene);
      this.hasEnded ||= entry === undefined || entry.endsSequence === true;
    }
    this.exchanges.push(exchange);
  }

  private async exchangeOf({ step, index, calls }: Pending): Promise<Exchange> {
    const sent = { step, index, waitsFor: this.stepCount - 1 - index };
    await arrival(mayWait(step) ? [calls[1]] : calls, RESPONSE_TIMEOUT_MS);
    const odradek = calls[1].finish();
    if (mayWait(step) && !calls[0].hasArrived) {
      const silence = { ...sent, kafka: { outcome: NO_RESPONSE }, odradek: await odradek };
      const isExpected = this.judge(silence).some(({ entry }) => entry !== undefined);
      await arrival([calls[0]], isExpected ? ABANDONED_WAIT_MS : RESPONSE_TIMEOUT_MS);
    }
    const responses = await Promise.all([calls[0].finish(), odradek]);
    return { ...sent, kafka: responses[0], odradek: responses[1] };
  }

  private judge(exchange: Exchange): { scene: Scene; entry: Accepted | undefined }[] {
    const { setup, accepted } = this.rules;
    return compareResponses(exchange).map((difference) => {
      const scene = {
        setup,
        exchange,
        difference,
        history: [...this.exchanges],
        restartIndex: this.restartIndex,
        sent: [...this.sent],
      };
      return { scene, entry: accepted.find((it) => accepts(it, scene)) };
    });
  }
}

function isAboutGroups({ api }: RequestStep): boolean {
  return /Group|^Heartbeat|Offset(Commit|Fetch|Delete)/.test(api);
}

/** Resolves when all responses have arrived, or the time has passed. */
async function arrival(calls: readonly Call[], timeMs: number): Promise<void> {
  const timer = new AbortController();
  const timeout = sleep(timeMs, undefined, { signal: timer.signal }).catch(() => {});
  await Promise.race([Promise.all(calls.map(({ arrived }) => arrived)), timeout]);
  timer.abort();
}
