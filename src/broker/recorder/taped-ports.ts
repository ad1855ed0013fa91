/**
 * Wraps a broker's I/O interfaces (ports) for record and replay. Calls go through a `Tape`, which records their results
 * or plays them back. In a replay, the underlying ports are stubs that do no I/O. The disk wrapper is in `taped-disk.ts`.
 */
import { withOtherBytes } from '../../base/map-buffers.ts';
import { isSecretReply, type ReplySlot } from '../../broker/connections/connection.ts';
import type { Transport } from '../../broker/connections/transport.ts';
import type { BrokerOptions } from '../../broker/node-parts.ts';
import type { PeerRole } from '../../protocol/config/endpoints.ts';
import type { SaslWork } from '../../protocol/sasl/sasl-work.ts';
import type { Answer as BrokerAnswer } from '../node/response-queue.ts';
import type { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import { isOwnLogin, isPassedOn } from '../security/authentication/redact-requests.ts';
import type { SaslWorkDone, SaslWorker } from '../security/authentication/sasl-worker.ts';
import type { Secrets } from '../security/authentication/secrets.ts';
import type { FaultPort, ResponseDelivery, TakenRequest } from '../server/fault-port.ts';
import { Action, Answer, type Tape, tapedBoolean } from './tape.ts';
import { type DiskTraits, TapedDisk } from './taped-disk.ts';
import type { OwnFiles } from './written-files.ts';

/**
 * What fault injection did with a request or response: withheld it (`none`), passed it on unchanged (`same`), or
 * changed it (`other`).
 */
const Fate = { none: 0, same: 1, other: 2 } as const;

/**
 * Returns broker options whose disk, transport and other ports are recorded or replayed through `tape`. `passwords`
 * redacts secrets in their results. It is null when replaying an older recording, which still contains some secrets.
 */
export function tapedOptions(
  tape: Tape,
  options: BrokerOptions,
  own: OwnFiles,
  diskTraits: DiskTraits,
  passwords: PasswordRedactor | null,
): BrokerOptions {
  const { disk, transport, secrets, saslWorker, peerLoginWorker, stopwatch, faultPort } = options;
  const { findKeyStoreProblem } = options;
  const hidesSecrets = passwords !== null;
  return {
    ...options,
    disk: new TapedDisk(tape, disk, own, diskTraits, passwords),
    transport: new TapedTransport(tape, transport, hidesSecrets),
    secrets: tapedSecrets(tape, secrets, hidesSecrets),
    saslWorker: new TapedSaslWorker(tape, saslWorker),
    peerLoginWorker: new TapedSaslWorker(tape, peerLoginWorker),
    stopwatch: { micros: () => tape.number(Answer.stopwatch, () => stopwatch.micros()) },
    findKeyStoreProblem: (...args) =>
      tape.value(Answer.keyStores, () => findKeyStoreProblem(...args)),
    faultPort: faultPort == null ? null : new TapedFaultPort(tape, faultPort),
  };
}

function tapedSecrets(tape: Tape, secrets: Secrets, hidesSecrets: boolean): Secrets {
  const { areEqual } = secrets;
  return {
    randomBytes: (sizeBytes) => tape.value(Answer.secret, () => secrets.randomBytes(sizeBytes)),
    saltPassword: (...args) =>
      tape.value(Answer.secret, () => secrets.saltPassword(...args), emptied),
    areEqual: hidesSecrets
      ? (...args) => tapedBoolean(tape, Answer.areEqual, () => areEqual(...args))
      : areEqual,
  };
}

/**
 * Returns zeros to record in place of a value derived from a password. A replay does not need the value, because the
 * result of each comparison with it is recorded (`Secrets.areEqual`).
 */
function emptied(secret: Buffer): Buffer {
  return Buffer.alloc(secret.length);
}

class TapedTransport implements Transport {
  readonly hidesSecrets: boolean;
  private readonly tape: Tape;
  private readonly transport: Transport;

  constructor(tape: Tape, transport: Transport, hidesSecrets: boolean) {
    this.tape = tape;
    this.transport = transport;
    this.hidesSecrets = hidesSecrets;
  }

  connect(host: string, port: number, role: PeerRole): number {
    this.tape.does(Action.connect, `${host}:${port}`);
    return this.tape.number(Answer.connect, () => this.transport.connect(host, port, role));
  }

  send(connectionId: number, chunks: readonly Uint8Array[], hasSecrets: boolean = false): void {
    const isSecret = this.isSecret(connectionId, chunks, hasSecrets);
    if (isSecret) this.tape.does(Action.sendSecret, connectionId);
    else this.tape.doesWith(Action.send, connectionId, chunks);
    this.transport.send(connectionId, chunks);
  }

  private isSecret(
    connectionId: number,
    chunks: readonly Uint8Array[],
    hasSecrets: boolean,
  ): boolean {
    const isToNode = connectionId < 0;
    if (isToNode && isOwnLogin(chunks[0]!)) return true;
    return this.hidesSecrets && (hasSecrets || (isToNode && chunks.some(isPassedOn)));
  }

  close(connectionId: number): void {
    this.tape.does(Action.closeConnection, connectionId);
    this.transport.close(connectionId);
  }

  pause(connectionId: number): void {
    this.tape.does(Action.pause, connectionId);
    this.transport.pause(connectionId);
  }

  resume(connectionId: number): void {
    this.tape.does(Action.resume, connectionId);
    this.transport.resume(connectionId);
  }

  onLoggedIn(connectionId: number): void {
    this.transport.onLoggedIn(connectionId);
  }

  unsentBytes(connectionId: number): number {
    return this.tape.number(Answer.unsentBytes, () => this.transport.unsentBytes(connectionId));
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
    return tapedBoolean(this.tape, Answer.loginsDone, () => this.worker.hasDone);
  }

  takeDone(): readonly SaslWorkDone[] {
    return this.tape.value(Answer.loginsDone, () => this.worker.takeDone(), withoutSalted);
  }
}

function withoutSalted(done: readonly SaslWorkDone[]): readonly SaslWorkDone[] {
  return done.map(({ workId, outcome }) => ({
    workId,
    outcome: Buffer.isBuffer(outcome) ? emptied(outcome) : outcome,
  }));
}

class TapedFaultPort implements FaultPort {
  private readonly tape: Tape;
  private readonly port: FaultPort;
  /** Tickets of responses that contain secrets and that an injected fault is delaying. */
  private readonly secretTickets: Set<number>;

  constructor(tape: Tape, port: FaultPort) {
    this.tape = tape;
    this.port = port;
    this.secretTickets = new Set();
  }

  onRequest(taken: TakenRequest): object | null {
    let handled: object | null = null;
    const fate = this.tape.number(Answer.faultOnRequest, () => {
      handled = this.port.onRequest(taken);
      if (handled === null) return Fate.none;
      return handled === taken.request ? Fate.same : Fate.other;
    });
    if (fate === Fate.none) return null;
    if (fate === Fate.same) return taken.request;
    return this.tape.value(Answer.faultOnRequest, () => handled);
  }

  onAnswer(slot: ReplySlot, answer: BrokerAnswer, nowMs: number): ResponseDelivery | null {
    let leaving: ResponseDelivery | null = null;
    const fate = this.tape.number(Answer.faultOnAnswer, () => {
      leaving = this.port.onAnswer(slot, answer, nowMs);
      if (leaving === null) return Fate.none;
      return leaving.answer === answer && leaving.arrives === 'whole' ? Fate.same : Fate.other;
    });
    const isSecret = isSecretReply(slot);
    if (fate === Fate.none) {
      if (isSecret) this.secretTickets.add(slot.ticket);
      return null;
    }
    if (fate === Fate.same) return { answer, arrives: 'whole' };
    const hide = isSecret ? withoutBytes<ResponseDelivery | null> : undefined;
    return this.tape.value(Answer.faultOnAnswer, () => leaving, hide);
  }

  takeDue(nowMs: number): readonly ResponseDelivery[] {
    let due: readonly ResponseDelivery[] = [];
    const count = this.tape.number(Answer.faultsDue, () => {
      due = this.port.takeDue(nowMs);
      return due.length;
    });
    if (count === 0) return due;
    const taken = this.tape.value(
      Answer.faultsDue,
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
    return this.tape.number(Answer.faultDeadline, () => this.port.nextDeadlineMs());
  }
}

/** Returns a copy of a response with its byte fields zeroed, so that it has the same size but no credentials. */
function withoutBytes<Value>(answer: Value): Value {
  return withOtherBytes(answer, emptied);
}
