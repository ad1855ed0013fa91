/** Lets a caller observe requests and responses during a replay without changing them. */
import type { ReplySlot } from '../../broker/connections/connection.ts';
import type { QueuedResponse } from '../node/response-queue.ts';
import type {
  FaultPort,
  ResponseDelivery,
  TakenRequest,
  WaitingRequest,
} from '../server/fault-port.ts';

export type ReplayWatcher = {
  readonly onRequest?: (taken: TakenRequest) => void;
  /**
   * Called with each response. `answer` is null if an injected fault delays it; the callback runs again when it is
   * sent.
   */
  readonly onAnswer?: (slot: ReplySlot, answer: QueuedResponse | null) => void;
  /** Called for each send. The broker owns the chunks and may overwrite them after the call. */
  readonly onSent?: (connectionId: number, chunks: readonly Uint8Array[]) => void;
  /** Called for every log line, regardless of the recorded log level. */
  readonly onLogged?: (level: string, message: string, fields: object) => void;
};

export class WatchedFaultPort implements FaultPort {
  readonly audit: FaultPort['audit'];
  private readonly watcher: ReplayWatcher;
  /** The recorded broker's fault port, or null if it had none. */
  private readonly port: FaultPort | null;
  /** Slots of the responses that an injected fault is delaying, by ticket. */
  private readonly keptSlots: Map<number, ReplySlot>;

  constructor(watcher: ReplayWatcher, port: FaultPort | null) {
    this.watcher = watcher;
    this.port = port;
    this.audit = port?.audit;
    this.keptSlots = new Map();
  }

  holds(waiting: WaitingRequest): boolean {
    return this.port?.holds(waiting) ?? false;
  }

  needsWholeWait(ticket: number): boolean {
    return this.port?.needsWholeWait(ticket) ?? false;
  }

  onRequest(taken: TakenRequest): object | null {
    this.watcher.onRequest?.(taken);
    return this.port === null ? taken.request : this.port.onRequest(taken);
  }

  onAnswer(slot: ReplySlot, answer: QueuedResponse, nowMs: number): ResponseDelivery | null {
    const leaving: ResponseDelivery | null =
      this.port === null ? { answer, arrives: 'whole' } : this.port.onAnswer(slot, answer, nowMs);
    if (leaving === null) this.keptSlots.set(slot.ticket, slot);
    this.watcher.onAnswer?.(slot, leaving?.answer ?? null);
    return leaving;
  }

  takeDue(nowMs: number): readonly ResponseDelivery[] {
    const due = this.port?.takeDue(nowMs) ?? [];
    for (const { answer } of due) {
      const slot = this.keptSlots.get(answer.ticket);
      if (slot !== undefined) this.watcher.onAnswer?.(slot, answer);
      this.keptSlots.delete(answer.ticket);
    }
    return due;
  }

  forget(ticket: number): void {
    this.keptSlots.delete(ticket);
    this.port?.forget(ticket);
  }

  nextDeadlineMs(): number {
    return this.port?.nextDeadlineMs() ?? Infinity;
  }
}
