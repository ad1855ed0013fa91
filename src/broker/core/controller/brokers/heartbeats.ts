/**
 * Tracks broker sessions and each broker's offset in the metadata log (BrokerHeartbeatManager, BrokerHeartbeatTracker).
 * This is soft state: heartbeats are not written to the log, so a newly active controller grants every unfenced broker
 * a full session instead of guessing how much of the old one was left.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { MetadataImageView } from '../../metadata/image.ts';

type Session = { readonly brokerEpoch: number; readonly endMs: number };

type Progress = {
  /** The last metadata offset that the broker reported as applied; -1 before its first heartbeat. */
  metadataOffset: number;
  /** The offset of the broker's registration record. The broker stays fenced until it has read this offset. */
  registrationOffset: number;
  /**
   * During controlled shutdown, the metadata offset at which this broker's leaderships were moved. The broker may stop
   * once all active brokers have reached that offset. The value is -1 if the broker is not shutting down.
   */
  shutdownOffset: number;
  /** When this controller accepted the broker's registration, if it did. */
  registeredAtMs?: number;
};

export class Heartbeats {
  /** Sessions by broker id. All have the same timeout, so insertion order is expiry order and no heap is needed. */
  private readonly sessions: Map<number, Session>;
  private readonly progressByBroker: Map<number, Progress>;

  constructor() {
    this.sessions = new Map();
    this.progressByBroker = new Map();
  }

  /** Resets the state when the controller becomes active: every unfenced broker gets a full session. */
  restart(image: MetadataImageView, nowMs: number, timeoutMs: number): void {
    this.sessions.clear();
    this.progressByBroker.clear();
    for (const broker of image.brokers.values()) {
      this.register(broker.brokerId, broker.brokerEpoch);
      if (!broker.fenced) this.touch(broker.brokerId, broker.brokerEpoch, nowMs, timeoutMs);
    }
  }

  /** Records a new registration. The broker has no session until its first heartbeat. */
  register(brokerId: number, registrationOffset: number): void {
    this.sessions.delete(brokerId);
    const progress = { metadataOffset: -1, registrationOffset, shutdownOffset: -1 };
    this.progressByBroker.set(brokerId, progress);
  }

  /**
   * Updates the offset of a broker's registration record when the broker registers again without a restart, for example
   * with different listeners.
   */
  amend(brokerId: number, registrationOffset: number): void {
    this.progressOf(brokerId).registrationOffset = registrationOffset;
  }

  remove(brokerId: number): void {
    this.sessions.delete(brokerId);
    this.progressByBroker.delete(brokerId);
  }

  touch(brokerId: number, brokerEpoch: number, nowMs: number, timeoutMs: number): void {
    // Delete first: setting a key that exists would keep its old place in the expiry order.
    this.sessions.delete(brokerId);
    this.sessions.set(brokerId, { brokerEpoch, endMs: nowMs + timeoutMs });
  }

  endSession(brokerId: number): void {
    this.sessions.delete(brokerId);
  }

  hasSession(brokerId: number, brokerEpoch: number, nowMs: number): boolean {
    const session = this.sessions.get(brokerId);
    return session !== undefined && session.brokerEpoch === brokerEpoch && session.endMs > nowMs;
  }

  /** Removes and returns the session that expired first, or returns null if none has expired. */
  takeExpired(nowMs: number): { readonly brokerId: number; readonly brokerEpoch: number } | null {
    for (const [brokerId, { brokerEpoch, endMs }] of this.sessions) {
      if (endMs > nowMs) return null;
      this.sessions.delete(brokerId);
      return { brokerId, brokerEpoch };
    }
    return null;
  }

  nextExpiryAtMs(): number {
    for (const { endMs } of this.sessions.values()) return endMs;
    return Number.POSITIVE_INFINITY;
  }

  progressOf(brokerId: number): Progress {
    return getOrMake(this.progressByBroker, brokerId, () => ({
      metadataOffset: -1,
      registrationOffset: -1,
      shutdownOffset: -1,
    }));
  }

  isShuttingDown(brokerId: number): boolean {
    return this.progressOf(brokerId).shutdownOffset >= 0;
  }

  /** Returns the lowest metadata offset of the brokers that are unfenced and not shutting down. */
  lowestActiveOffset(image: MetadataImageView): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { brokerId, fenced } of image.brokers.values()) {
      if (fenced || this.isShuttingDown(brokerId)) continue;
      lowest = Math.min(lowest, this.progressOf(brokerId).metadataOffset);
    }
    return lowest;
  }
}
