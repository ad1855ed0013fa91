/** The state of early fencing: the brokers that have lost their connection to the active controller. */

/** A fetch from `countsFromMs` on shows that the broker is alive. At `endMs`, a silent broker is fenced. */
type Disconnect = { readonly countsFromMs: number; readonly endMs: number };

/** Soft state of the active controller. */
export class Disconnects {
  /** The brokers without a heartbeat since they disconnected. All have the same timeout, so the first expires first. */
  readonly byBroker: Map<number, Disconnect> = new Map();
  /** The epoch of each broker that was fenced early. If that broker was alive, only its session timeout applies from now on. */
  readonly fencedEpochs: Map<number, number> = new Map();

  nextExpiryAtMs(): number {
    for (const { endMs } of this.byBroker.values()) return endMs;
    return Number.POSITIVE_INFINITY;
  }
}
