/**
 * Wraps a broker's I/O interfaces (ports) for record and replay. Calls go through a `Tape`, which records their results
 * or plays them back. In a replay, the underlying ports are stubs that do no I/O. The disk wrapper is in `taped-disk.ts`.
 */
import { mapBuffers } from '../../base/bytes/map-buffers.ts';
import { isSensitiveResponse, type ReplySlot } from '../../broker/connections/connection.ts';
import type { MemoryPressure } from '../../broker/connections/memory-limits.ts';
import type { Transport, TransportMemory } from '../../broker/connections/transport.ts';
import type { BrokerOptions } from '../../broker/node-parts.ts';
import type { PeerRole } from '../../protocol/config/endpoints.ts';
import type { SaslWork } from '../../protocol/sasl/sasl-work.ts';
import type { AuditPort } from '../node/audit-port.ts';
import type { QueuedResponse as BrokerAnswer } from '../node/response-queue.ts';
import type { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import {
  isEnvelopeRequest,
  isSaslAuthenticateRequest,
} from '../security/authentication/redact-requests.ts';
import type { SaslWorkDone, SaslWorker } from '../security/authentication/sasl-worker.ts';
import type { Secrets } from '../security/authentication/secrets.ts';
import type {
  FaultPort,
  ResponseDelivery,
  TakenRequest,
  WaitingRequest,
} from '../server/fault-port.ts';
import type { ConnectRedactor } from './connect-redactor.ts';
import { Action, hidesRecords, PortResult, type Tape, tapedBoolean } from './tape.ts';
import { type DiskTraits, TapedDisk } from './taped-disk.ts';
import type { WrittenFiles } from './written-files.ts';

/**
 * What fault injection did with a request or response: withheld it (`none`), passed it on unchanged (`same`), or
 * changed it (`other`).
 */
const FaultOutcome = { none: 0, same: 1, other: 2 } as const;

/**
 * Returns broker options whose disk, transport and other ports are recorded or replayed through `tape`. `passwords`
 * redacts secrets in their results. `connect` is null in a replay.
 */
export function tapedOptions(
  tape: Tape,
  options: BrokerOptions,
  own: WrittenFiles,
  diskTraits: DiskTraits,
  passwords: PasswordRedactor,
  connect: ConnectRedactor | null,
): BrokerOptions {
  const { disk, transport, secrets, saslWorker, peerLoginWorker, stopwatch, faultPort } = options;
  const { findKeyStoreProblem } = options;
  return {
    ...options,
    disk: new TapedDisk(tape, disk, own, diskTraits, passwords, connect),
    transport: new TapedTransport(tape, transport, connect),
    secrets: tapedSecrets(tape, secrets),
    saslWorker: new TapedSaslWorker(tape, saslWorker),
    peerLoginWorker: new TapedSaslWorker(tape, peerLoginWorker),
    stopwatch: { micros: () => tape.number(PortResult.stopwatch, () => stopwatch.micros()) },
    findKeyStoreProblem: (...args) =>
      tape.value(PortResult.keyStores, () => findKeyStoreProblem(...args)),
    faultPort: faultPort == null ? null : new TapedFaultPort(tape, faultPort, connect),
  };
}

function tapedSecrets(tape: Tape, secrets: Secrets): Secrets {
  const { areEqual } = secrets;
  return {
    randomBytes: (sizeBytes) => tape.value(PortResult.secret, () => secrets.randomBytes(sizeBytes)),
    saltPassword: (...args) =>
      tape.value(PortResult.secret, () => secrets.saltPassword(...args), emptied),
    areEqual: (...args) => tapedBoolean(tape, PortResult.areEqual, () => areEqual(...args)),
  };
}

/**
 * Returns zeros to record in place of a value derived from a password. A replay does not need the value, because the
 * result of each comparison with it is recorded (`Secrets.areEqual`).
 */
function emptied(secret: Buffer): Buffer {
  return Buffer.alloc(secret.length);
}

function tapedMemory(tape: Tape, memory: TransportMemory): TransportMemory {
  return {
    get usage() {
      return memory.usage;
    },
    pressure: () =>
      tape.number(PortResult.memoryPressure, () => memory.pressure()) as MemoryPressure,
    onStarved: () => memory.onStarved(),
    onQueued: (sizeBytes) => memory.onQueued(sizeBytes),
  };
}

class TapedTransport implements Transport {
  readonly hidesSecrets = true;
  readonly hidesRecords: () => boolean;
  readonly memory: TransportMemory | undefined;
  private readonly tape: Tape;
  private readonly transport: Transport;

  constructor(tape: Tape, transport: Transport, connect: ConnectRedactor | null) {
    this.hidesRecords = () => hidesRecords(tape, connect);
    this.tape = tape;
    this.transport = transport;
    this.memory = transport.memory && tapedMemory(tape, transport.memory);
  }

  connect(host: string, port: number, role: PeerRole): number {
    this.tape.output(Action.connect, `${host}:${port}`);
    return this.tape.number(PortResult.connect, () => this.transport.connect(host, port, role));
  }

  send(connectionId: number, chunks: readonly Uint8Array[], hasSecrets: boolean = false): void {
    const isSecret = this.isSecret(connectionId, chunks, hasSecrets);
    if (isSecret) this.tape.output(Action.sendSecret, connectionId);
    else this.tape.outputWithBytes(Action.send, connectionId, chunks);
    this.transport.send(connectionId, chunks);
  }

  private isSecret(
    connectionId: number,
    chunks: readonly Uint8Array[],
    hasSecrets: boolean,
  ): boolean {
    const isToNode = connectionId < 0;
    if (isToNode && isSaslAuthenticateRequest(chunks[0]!)) return true;
    return hasSecrets || (isToNode && chunks.some(isEnvelopeRequest));
  }

  close(connectionId: number): void {
    this.tape.output(Action.closeConnection, connectionId);
    this.transport.close(connectionId);
  }

  pause(connectionId: number): void {
    this.tape.output(Action.pause, connectionId);
    this.transport.pause(connectionId);
  }

  resume(connectionId: number): void {
    this.tape.output(Action.resume, connectionId);
    this.transport.resume(connectionId);
  }

  onLoggedIn(connectionId: number): void {
    this.transport.onLoggedIn(connectionId);
  }

  unsentBytes(connectionId: number): number {
    return this.tape.number(PortResult.unsentBytes, () => this.transport.unsentBytes(connectionId));
  }

  holds(memory: ArrayBufferLike): boolean {
    return this.transport.holds(memory);
  }

  release(frame: Buffer): void {
    this.tape.release(frame, () => this.transport.release(frame));
  }
}

class TapedSaslWorker implements SaslWorker {
  private readonly tape: Tape;
  private readonly worker: SaslWorker;

  constructor(tape: Tape, worker: SaslWorker) {
    this.tape = tape;
    this.worker = worker;
  }

  start(workId: number, work: SaslWork): void {
    this.worker.start(workId, work);
  }

  get hasDone(): boolean {
    return tapedBoolean(this.tape, PortResult.loginsDone, () => this.worker.hasDone);
  }

  takeDone(): readonly SaslWorkDone[] {
    return this.tape.value(PortResult.loginsDone, () => this.worker.takeDone(), withoutSecrets);
  }
}

/** Removes salted passwords, Kerberos tokens and the session keys of Kerberos contexts. */
function withoutSecrets(done: readonly SaslWorkDone[]): readonly SaslWorkDone[] {
  return done.map(({ workId, outcome }) => {
    if (Buffer.isBuffer(outcome)) return { workId, outcome: emptied(outcome) };
    if (!('token' in outcome)) return { workId, outcome };
    const token = emptied(outcome.token);
    const hidden = 'context' in outcome ? { token, context: null } : { token };
    return { workId, outcome: { ...outcome, ...hidden } };
  });
}

/** Only the findings are an input of the broker. A replay has no audit, and reads them from the recording. */
function tapedAudit(tape: Tape, audit: AuditPort | undefined): AuditPort {
  return {
    onAppend: (append) => audit?.onAppend(append),
    onUnsentErrors: (ticket, response) => audit?.onUnsentErrors(ticket, response),
    onClosed: (requester) => audit?.onClosed(requester),
    facts: (wallMs) => {
      const facts = audit?.facts(wallMs) ?? [];
      if (!tape.flag(PortResult.auditFacts, () => facts.length > 0)) return [];
      return tape.value(PortResult.auditFacts, () => facts);
    },
  };
}

class TapedFaultPort implements FaultPort {
  readonly audit: AuditPort;
  private readonly tape: Tape;
  private readonly port: FaultPort;
  private readonly connect: ConnectRedactor | null;
  /** Tickets of responses that contain secrets and that an injected fault is delaying. */
  private readonly secretTickets: Set<number>;

  constructor(tape: Tape, port: FaultPort, connect: ConnectRedactor | null) {
    this.connect = connect;
    this.tape = tape;
    this.port = port;
    this.secretTickets = new Set();
    this.audit = tapedAudit(tape, port.audit);
  }

  holds(waiting: WaitingRequest): boolean {
    return this.tape.flag(PortResult.faultHolds, () => this.port.holds(waiting));
  }

  needsWholeWait(ticket: number): boolean {
    return this.tape.flag(PortResult.faultWholeWait, () => this.port.needsWholeWait(ticket));
  }

  onRequest(taken: TakenRequest): object | null {
    let handled: object | null = null;
    const fate = this.tape.number(PortResult.faultOnRequest, () => {
      handled = this.port.onRequest(taken);
      if (handled === null) return FaultOutcome.none;
      return handled === taken.request ? FaultOutcome.same : FaultOutcome.other;
    });
    if (fate === FaultOutcome.none) return null;
    if (fate === FaultOutcome.same) return taken.request;
    return this.tape.value(
      PortResult.faultOnRequest,
      () => handled,
      (request) => this.connect!.redactDecoded(request),
    );
  }

  onAnswer(slot: ReplySlot, answer: BrokerAnswer, nowMs: number): ResponseDelivery | null {
    let leaving: ResponseDelivery | null = null;
    const fate = this.tape.number(PortResult.faultOnAnswer, () => {
      leaving = this.port.onAnswer(slot, answer, nowMs);
      if (leaving === null) return FaultOutcome.none;
      return leaving.answer === answer && leaving.arrives === 'whole'
        ? FaultOutcome.same
        : FaultOutcome.other;
    });
    const isSecret = isSensitiveResponse(slot, () => hidesRecords(this.tape, this.connect));
    if (fate === FaultOutcome.none) {
      if (isSecret) this.secretTickets.add(slot.ticket);
      return null;
    }
    if (fate === FaultOutcome.same) return { answer, arrives: 'whole' };
    const hide = isSecret ? withoutBytes<ResponseDelivery | null> : undefined;
    return this.tape.value(PortResult.faultOnAnswer, () => leaving, hide);
  }

  takeDue(nowMs: number): readonly ResponseDelivery[] {
    let due: readonly ResponseDelivery[] = [];
    const count = this.tape.number(PortResult.faultsDue, () => {
      due = this.port.takeDue(nowMs);
      return due.length;
    });
    if (count === 0) return due;
    const taken = this.tape.value(
      PortResult.faultsDue,
      () => due,
      (all) => all.map((it) => (this.secretTickets.has(it.answer.ticket) ? withoutBytes(it) : it)),
    );
    for (const { answer } of taken) this.secretTickets.delete(answer.ticket);
    return taken;
  }

  forget(ticket: number): void {
    this.secretTickets.delete(ticket);
    this.port.forget(ticket);
  }

  nextDeadlineMs(): number {
    return this.tape.number(PortResult.faultDeadline, () => this.port.nextDeadlineMs());
  }
}

/** Returns a copy of a response with its byte fields zeroed, so that it has the same size but no credentials. */
function withoutBytes<Value>(answer: Value): Value {
  return mapBuffers(answer, emptied);
}
