/** Both brokers of one set-up, on which many sequences run at once. */
import { ACCEPTED } from './accepted/list.ts';
import { interfere } from './interference.ts';
import { type Outcome, runInLockstep } from './lockstep.ts';
import { Deployment } from './peers/deployment.ts';
import { LivePeer } from './peers/live-peer.ts';
import { newNamespace } from './peers/names.ts';
import { RecordedPeer } from './peers/recorded-peer.ts';
import type { Setup } from './setups.ts';
import type { Step } from './step.ts';
import type { RecordedStep } from './stored.ts';

/** A sequence mostly waits for its brokers to settle, and in a cluster twice as long. */
const CONCURRENT_SEQUENCES = 12;

/** What repeating and shrinking a sequence need of an arena. */
export type Runner = Pick<Arena, 'setup' | 'capacity' | 'run'>;

export class Arena {
  readonly setup: Setup;
  /** The number of sequences that run at once. */
  readonly capacity: number;
  sequenceCount = 0;
  restartCount = 0;
  private readonly kafka: Deployment;
  private readonly odradek: Deployment;
  private readonly running: (readonly Step[])[] = [];
  private queued: (() => void)[] = [];
  private awaitingRestart: ((restart: Promise<void>) => void)[] = [];
  private isRestarting = false;
  /** The number of sequences that run alone, or wait to. No others start meanwhile. */
  private aloneCount = 0;

  constructor(setup: Setup) {
    this.setup = setup;
    this.capacity = setup.isExclusive ? 1 : CONCURRENT_SEQUENCES * (setup.nodeCount > 1 ? 2 : 1);
    this.kafka = new Deployment('kafka', setup);
    this.odradek = new Deployment('odradek', setup);
  }

  async start(): Promise<void> {
    await this.explaining(Promise.all([this.kafka.start(), this.odradek.start()]));
  }

  async stop(): Promise<void> {
    await Promise.all([this.kafka.stop(), this.odradek.stop()]);
  }

  /** Compares the brokers. A sequence is several times faster if it runs alone. */
  run(steps: readonly Step[], isAlone = false): Promise<Outcome> {
    return this.admit(steps, isAlone, () => {
      const namespace = newNamespace();
      const peers = {
        kafka: new LivePeer(this.kafka, namespace),
        odradek: new LivePeer(this.odradek, namespace),
      };
      return runInLockstep(steps, peers, {
        setup: this.setup,
        accepted: ACCEPTED,
        restart: () => this.restart(),
      });
    });
  }

  /** Compares Apache Kafka with a recording of itself. Kafka takes Odradek's place in the outcome. */
  checkRecording(steps: readonly RecordedStep[]): Promise<Outcome> {
    return this.admit(steps, false, () => {
      const peers = {
        kafka: new RecordedPeer(steps),
        odradek: new LivePeer(this.kafka, newNamespace()),
      };
      return runInLockstep(steps, peers, {
        setup: this.setup,
        accepted: [],
        restart: () => this.restart(),
      });
    });
  }

  private async admit(
    steps: readonly Step[],
    isAlone: boolean,
    run: () => Promise<Outcome>,
  ): Promise<Outcome> {
    if (isAlone) this.aloneCount++;
    while (
      this.running.length === this.capacity ||
      (isAlone ? this.running.length : this.aloneCount) > 0 ||
      this.isRestarting ||
      this.running.some((other) => interfere(this.setup, steps, other))
    )
      await new Promise<void>((resolve) => this.queued.push(resolve));
    this.running.push(steps);
    this.sequenceCount++;
    try {
      return await this.explaining(run());
    } finally {
      if (isAlone) this.aloneCount--;
      this.running.splice(this.running.indexOf(steps), 1);
      // The callers first get their turn to start more sequences, which can then share the next restart.
      setImmediate(() => this.restartIfAllWait());
      this.wakeQueued();
    }
  }

  /** The brokers restart once every running sequence has reached a restart. */
  private restart(): Promise<void> {
    return new Promise((resolve) => {
      this.awaitingRestart.push(resolve);
      this.restartIfAllWait();
    });
  }

  private restartIfAllWait(): void {
    if (this.awaitingRestart.length === 0 || this.awaitingRestart.length < this.running.length)
      return;
    this.isRestarting = true;
    this.restartCount++;
    const restart = Promise.all([this.kafka.restart(), this.odradek.restart()]).finally(() => {
      this.isRestarting = false;
      this.wakeQueued();
    });
    for (const resume of this.awaitingRestart.splice(0)) resume(restart.then(() => {}));
  }

  private wakeQueued(): void {
    for (const wake of this.queued.splice(0)) wake();
  }

  /** Adds the brokers' logs to an error. */
  private async explaining<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (cause) {
      throw new Error(
        `${(cause as Error).stack}\n${this.kafka.logTails()}\n${this.odradek.logTails()}`,
        { cause },
      );
    }
  }
}
