/** A broker that records every incoming call before executing it. It covers all `Entry` codes except `start`. */

import { Broker } from '../../broker/broker.ts';
import type { ConnectionInfo } from '../../broker/connections/transport.ts';
import { findBatchHeaders } from '../../broker/inspect/batch-headers.ts';
import type { Intervention } from '../../broker/interventions.ts';
import type { BrokerOptions } from '../../broker/node-parts.ts';
import type { HandoverClient } from '../connection-handover.ts';
import { redactResponse } from '../peers/redact-responses.ts';
import type { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import { redactRequest } from '../security/authentication/redact-requests.ts';
import type { ConnectRedactor } from './connect-redactor.ts';
import type { RecordingTape } from './recording-tape.ts';
import { Action, Entry } from './tape.ts';

/** Smallest frame that is recorded without a copy. Copying a smaller one is cheaper than locating its batch headers. */
const LENT_BYTES_MIN = 32 * 1024;

export class RecordedBroker extends Broker {
  private readonly tape: RecordingTape;
  private readonly passwords: PasswordRedactor;
  private readonly connect: ConnectRedactor;

  /**
   * Creates the broker. Call this inside `tape.enter`, with `options` from `tapedOptions`, so that the I/O that the
   * constructor does is recorded.
   */
  constructor(
    tape: RecordingTape,
    passwords: PasswordRedactor,
    connect: ConnectRedactor,
    options: BrokerOptions,
    nowMs: number,
    wallMs: number,
  ) {
    super(options, nowMs, wallMs);
    this.tape = tape;
    this.passwords = passwords;
    this.connect = connect;
  }

  override tick(nowMs: number, wallMs: number): number {
    const { writer } = this.tape;
    writer.byte(Entry.tick);
    writer.number(nowMs);
    writer.number(wallMs);
    return this.tape.enter(() => {
      const deadlineMs = super.tick(nowMs, wallMs);
      this.tape.output(Action.sleep, deadlineMs);
      return deadlineMs;
    });
  }

  override onConnected(connection: ConnectionInfo): void {
    this.tape.writer.byte(Entry.connected);
    this.tape.writer.value(connection);
    this.tape.enter(() => super.onConnected(connection));
  }

  override onFrame(connectionId: number, frame: Buffer): void {
    const redacted = this.withoutSecrets(connectionId, frame);
    const { writer } = this.tape;
    writer.byte(Entry.frame);
    writer.number(connectionId);
    // Only a large Produce request on an inbound connection (positive id) is recorded without a copy. Frames on
    // outbound connections are responses from other nodes. They may contain passwords, and their bytes could be
    // mistaken for a Produce request, so they are always copied and redacted.
    const mayBeLent = redacted === frame && connectionId > 0 && frame.length >= LENT_BYTES_MIN;
    const headers = mayBeLent ? findBatchHeaders(frame) : null;
    if (headers !== null) this.tape.lendFrame(frame, headers);
    else this.tape.copyFrame(redacted);
    this.tape.enter(() => super.onFrame(connectionId, frame));
  }

  private withoutSecrets(connectionId: number, frame: Buffer): Buffer {
    if (connectionId < 0) {
      const awaited = this.peers.nextExpectedResponse(connectionId);
      // The broker does not read an unexpected response, so record zeros.
      if (awaited === null) return Buffer.alloc(frame.length);
      const redacted = redactResponse(frame, awaited, this.passwords, this.config);
      return this.connect.redactResponse(redacted, awaited, this);
    }
    const { session = null } = this.connections.find(connectionId) ?? {};
    if (session?.takesRawToken !== true) return this.redactedRequest(frame);
    const token = Buffer.from(frame);
    this.passwords.redactSaslMessage(token);
    return token;
  }

  private redactedRequest(frame: Buffer): Buffer {
    return this.connect.redactRequest(redactRequest(frame, this.passwords, this), this);
  }

  override onClosed(connectionId: number, problem: string | null = null): void {
    const { writer } = this.tape;
    writer.byte(Entry.closed);
    writer.number(connectionId);
    writer.value(problem);
    this.tape.enter(() => super.onClosed(connectionId, problem));
  }

  override onDrained(connectionId: number): boolean {
    this.tape.writer.byte(Entry.drained);
    this.tape.writer.number(connectionId);
    return this.tape.enter(() => super.onDrained(connectionId));
  }

  override onTurnedAway(host: string, listenerName: string, reason: string): void {
    this.tape.writer.byte(Entry.turnedAway);
    this.tape.writer.value([host, listenerName, reason]);
    this.tape.enter(() => super.onTurnedAway(host, listenerName, reason));
  }

  override closeExcess(excessCount: number): void {
    this.tape.writer.byte(Entry.closeExcess);
    this.tape.writer.number(excessCount);
    this.tape.enter(() => super.closeExcess(excessCount));
  }

  override beginControlledShutdown(stopsWholeCluster: boolean = false): void {
    this.tape.writer.byte(Entry.beginControlledShutdown);
    this.tape.writer.number(Number(stopsWholeCluster));
    this.tape.enter(() => super.beginControlledShutdown(stopsWholeCluster));
  }

  override beginStop(): void {
    this.tape.writer.byte(Entry.beginStop);
    this.tape.enter(() => super.beginStop());
  }

  override beginClose(): void {
    this.tape.writer.byte(Entry.beginClose);
    this.tape.enter(() => super.beginClose());
  }

  override get hasShutDown(): boolean {
    this.tape.writer.byte(Entry.askShutDown);
    return this.tape.enter(() => super.hasShutDown);
  }

  override close(): void {
    this.tape.writer.byte(Entry.close);
    this.tape.enter(() => super.close());
  }

  override intervene(intervention: Intervention): void {
    this.tape.writer.byte(Entry.intervene);
    this.tape.writer.value(intervention);
    this.tape.enter(() => super.intervene(intervention));
  }

  override takeClients(clients: readonly HandoverClient[]): void {
    const noted = clients.map((client) => ({
      ...client,
      frames: client.frames.map((frame) => this.redactedRequest(frame)),
    }));
    this.tape.writer.byte(Entry.takeClients);
    this.tape.writer.value(noted);
    this.tape.enter(() => super.takeClients(clients));
  }
}
