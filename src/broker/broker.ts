/**
 * One broker, as a deterministic state machine between its ports. The host queues events in the inbox (the `on…`
 * methods) and calls `tick`; nothing runs between ticks. Given the same ports, times and seed, the same events produce
 * the same bytes on disk and on the wire.
 *
 * The constructor loads the on-disk state synchronously. Later ticks make `isReady` true: a controller is known, the
 * broker is registered and unfenced, and its partitions have logs. A controller-only node is ready immediately.
 */

import { type HandoverClient, takeClients } from './connection-handover.ts';
import type { ConnectionInfo, TransportEvents } from './connections/transport.ts';
import { offerBatches } from './handlers/records/offer-batches.ts';
import { type Intervention, intervene } from './interventions.ts';
import type { BrokerOptions } from './node-parts.ts';
import { Parts } from './parts.ts';
import { tickBroker } from './tick.ts';

/** Upper bound for controlled shutdown. `KafkaBroker.shutdown` waits 5 min. */
const CONTROLLED_SHUTDOWN_TIMEOUT_MS = 10_000;
/** How long a former leader waits for its successors. It covers a fetch in flight and a default backoff. */
const HANDOVER_TIMEOUT_MS = 2000;
/** How long a quorum leader that shuts down waits for a successor to be elected. */
const QUORUM_SHUTDOWN_TIMEOUT_MS = 2000;

const NO_EPOCHS: readonly number[] = [];

export class Broker extends Parts implements TransportEvents {
  private isLeavingQuorum: boolean;
  private stopsWholeCluster: boolean;

  /** Loads all state from disk. The node joins the quorum in its first tick. */
  constructor(options: BrokerOptions, nowMs: number, wallMs: number) {
    super(options, nowMs, wallMs);
    this.isLeavingQuorum = false;
    this.stopsWholeCluster = false;
  }

  /** Runs one tick. Returns when the next tick is due, on the clock of `nowMs`. */
  tick(nowMs: number, wallMs: number): number {
    return tickBroker(this, nowMs, wallMs);
  }

  get isLoading(): boolean {
    return this.coordinators.some((it) => it.isLoading);
  }

  /**
   * The broker epochs since which the log directories have lost no write. The host stores them after each tick, where they
   * outlast this process but not the page cache. The array is replaced when it changes.
   */
  get intactEpochs(): readonly number[] {
    if (this.lifecycle === null || this.config.isStandalone) return NO_EPOCHS;
    for (const { error } of this.logs.directories) if (error !== null) return NO_EPOCHS;
    return this.lifecycle.intactEpochs;
  }

  // --- shutdown ---

  /** Whether other brokers are registered, which could take over this broker's partitions. */
  get hasOthers(): boolean {
    return this.image.brokers.size > 1;
  }

  /**
   * Starts controlled shutdown: asks the controller to move partition leadership away while this broker keeps serving.
   * The controller is not asked if `controlled.shutdown.enable` is false, or if `stopsWholeCluster` is set, in which
   * case every node restarts with its current leaderships.
   */
  beginControlledShutdown(stopsWholeCluster: boolean = false): void {
    this.stopsWholeCluster = stopsWholeCluster;
    const isControlled = !stopsWholeCluster && this.config.boolean('controlled.shutdown.enable');
    if (!isControlled) this.lifecycle?.skipControlledShutdown();
    else this.lifecycle?.beginControlledShutdown(this.nowMs + CONTROLLED_SHUTDOWN_TIMEOUT_MS);
  }

  /** Whether controlled shutdown has ended: the controller approved it, it timed out, or it was not needed. */
  get isControlledShutdownDone(): boolean {
    const { lifecycle } = this;
    if (lifecycle === null) return true;
    if (lifecycle.phase !== 'stopped') return false;
    return (
      this.nowMs >= lifecycle.approvedAtMs + HANDOVER_TIMEOUT_MS || !this.follower.isHandingOver
    );
  }

  /**
   * Begins shutdown: from the next tick on, requests in the purgatory complete without further waiting. Requests in
   * flight still get responses.
   */
  beginStop(): void {
    // The next tick unloads the groups, whose members the instance that replaces this one must know.
    this.earlyFetches?.retainMembers(Infinity);
    this.isStopping = true;
  }

  /** Whether every accepted client request has its response and no disk operation is in flight. */
  get isDrained(): boolean {
    return !this.connections.hasClientTickets && this.logs.pendingIoCount === 0;
  }

  /** Stops taking requests and starts to fsync all logs. Call this method after the client connections have closed. */
  beginClose(): void {
    this.takesRequests = false;
    // Start all fsyncs now so that they run concurrently in the thread pool, which is much faster than one by one.
    this.logs.requestFlushAll();
  }

  /** Whether shutdown is complete: disk I/O has ended, and another node leads the quorum if one can. */
  get hasShutDown(): boolean {
    if (!this.isControlledShutdownDone || this.logs.pendingIoCount > 0) return false;
    if (this.stopsWholeCluster || this.lifecycle?.hasGivenUp === true) return true;
    if (this.controller.parkedCount > 0) return false;
    if (!this.isLeavingQuorum) {
      this.isLeavingQuorum = true;
      this.quorum.shutDown(this.nowMs + QUORUM_SHUTDOWN_TIMEOUT_MS);
    }
    return this.quorum.hasShutDown;
  }

  /** Closes peer connections and logs, and marks the log directories as cleanly shut down. Must be the last call. */
  close(): void {
    this.peers.closeAll();
    this.logs.closeCleanly(this.brokerEpoch);
  }

  // --- inbox ---

  onConnected(connection: ConnectionInfo): void {
    const isController = this.config.controllerListenerNames.includes(connection.listenerName);
    const session = this.authenticator.newSession(connection.listenerName);
    const opened = this.connections.open(connection, isController, session, this.nowMs);
    // A client listener can be removed while its connection is being accepted. A controller listener cannot.
    if (!isController && !this.authenticator.knowsListener(connection.listenerName)) {
      this.connections.close(opened);
      return;
    }
    this.authenticator.authenticateByCertificate(opened);
    this.admission.onConnected(opened);
  }

  onFrame(connectionId: number, frame: Buffer): void {
    if (connectionId < 0) this.peers.onFrame(connectionId, frame);
    else this.connections.onFrame(connectionId, frame);
    if (this.summarizer?.wants(frame.length) === true) {
      offerBatches(this, this.summarizer, this.connections.find(connectionId), frame);
    }
  }

  onClosed(connectionId: number, problem: string | null = null): void {
    if (connectionId < 0) this.peers.onClosed(connectionId, problem);
    else this.connections.onGone(connectionId, problem !== null);
  }

  onTurnedAway(host: string, listenerName: string, reason: string): void {
    const client = { clientId: '', host, listenerName };
    this.connections.turnedAway.note(client, reason, this.nowMs);
  }

  onDrained(connectionId: number): boolean {
    return this.connections.onDrained(connectionId);
  }

  isAwaitingRequest(connectionId: number, isProduce: boolean): boolean {
    return this.connections.isAwaitingRequest(connectionId, isProduce);
  }

  /**
   * Closes `excessCount` connections to bring the connection count down to `max.connections`. `ConnectionAdmission`
   * chooses them.
   */
  closeExcess(excessCount: number): void {
    this.admission.closeExcess(excessCount);
  }

  // --- tests and recordings ---

  intervene(intervention: Intervention): void {
    intervene(this, intervention);
  }

  /** Adopts the client connections of the `Broker` instance that this one replaces (see `clientsOf`). */
  takeClients(clients: readonly HandoverClient[]): void {
    takeClients(this, clients);
  }
}
