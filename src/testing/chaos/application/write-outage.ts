/**
 * Refuses a write with a retriable error until the client gives up, and then lets it work. Some clients treat an error that
 * is not retriable as fatal, so only this fault shows what their handler does when its input arrives again.
 */
import { nowMs } from '../../../platform/real-time.ts';
import type { FaultOptions } from '../../faults/types.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';
import { FailWrite, type Refusal } from './fail-write.ts';

/** This outlasts the default retries of KafkaJS, Sarama and kafka-go. Other clients retry for 40 s or more. */
const OUTAGE_MS_MAX = 15_000;
/** A client that has been silent for this multiple of its longest backoff, plus the margin, has given up. */
const BACKOFF_FACTOR = 2.5;
const BACKOFF_MARGIN_MS = 1000;

type Retries = {
  readonly topic: string;
  readonly startMs: number;
  lastMs: number;
  longestBackoffMs: number;
  state: 'retrying' | 'gaveUp' | 'outlasted';
};

export class WriteOutage extends FailWrite {
  protected override readonly error: NonNullable<FaultOptions['error']> = 'NOT_ENOUGH_REPLICAS';
  /** By the id of the fault. */
  private readonly retries: Map<string, Retries> = new Map();

  override list(): ChaosFault[] {
    return super
      .list()
      .map((it) =>
        this.hasGivenUp(this.retries.get(it.id)!) ? it : { ...it, isIncomplete: true },
      );
  }

  protected override refuses({ plan, topic }: Refusal): boolean {
    const atMs = nowMs();
    const retries: Retries = this.retries.get(plan.id) ?? {
      topic,
      startMs: atMs,
      lastMs: atMs,
      longestBackoffMs: 0,
      state: 'retrying',
    };
    this.retries.set(plan.id, retries);
    if (retries.state !== 'retrying') return false;
    if (this.faults.audit.hasRedeliveredInputOf(topic)) retries.state = 'gaveUp';
    else if (atMs - retries.startMs >= OUTAGE_MS_MAX) retries.state = 'outlasted';
    retries.longestBackoffMs = Math.max(retries.longestBackoffMs, atMs - retries.lastMs);
    retries.lastMs = atMs;
    return retries.state === 'retrying';
  }

  private hasGivenUp({ topic, state, lastMs, longestBackoffMs }: Retries): boolean {
    if (state !== 'retrying') return state === 'gaveUp';
    return (
      this.faults.audit.hasRedeliveredInputOf(topic) ||
      nowMs() - lastMs > BACKOFF_FACTOR * longestBackoffMs + BACKOFF_MARGIN_MS
    );
  }
}
