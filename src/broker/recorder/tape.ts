/**
 * The flight recorder captures every input of a broker, in order. The broker is deterministic, so the same inputs
 * reproduce the same behavior.
 *
 * There are two kinds of input:
 *
 * - `Entry`: a call into the broker. This covers startup (config, endpoints and random seed), transport events
 *   (connections, frames from clients and other nodes, disconnects), the two clock values of each tick, the steps of
 *   shutdown, connections above a limit, and a test's interventions between ticks.
 * - `PortResult`: the result of a port call. This covers the disk (names, sizes, bytes read, write status, completions,
 *   failures), the transport (ids of outgoing connections, unsent bytes), keys and nonces, results of asynchronous
 *   authentication, key store errors, the quota stopwatch, and injected faults.
 *
 * Outputs (`Action`) are recorded too, so that a replay can detect where it diverges.
 *
 * Two things are not recorded. Whether a socket still holds memory (`Transport.holds`) affects only which buffer is
 * used. The log level is part of the recorded start, and after that only the broker changes it.
 *
 * Each port is wrapped once (`taped-disk.ts`, `taped-ports.ts`) and called through a `Tape`, which either records the
 * port's results (`recording-tape.ts`) or plays them back (`replay-tape.ts`).
 */
export const Entry = {
  /** Not an event: the reader returns this code when the recording has no more data. */
  none: 0,
  start: 1,
  tick: 2,
  connected: 3,
  frame: 4,
  closed: 5,
  drained: 6,
  closeExcess: 7,
  beginControlledShutdown: 8,
  beginStop: 9,
  beginClose: 10,
  close: 11,
  /** The broker threw a fatal error, which follows this code. */
  failed: 12,
  /** The recorder was closed, so the recording is complete. */
  end: 13,
  intervene: 14,
  /** Only early releases recorded this entry, so it is skipped but not replayed. */
  takeClientsOfLast: 15,
  /** During a port call, the disk asked the broker to close a file. */
  closeFile: 16,
  /**
   * The host called the `hasShutDown` getter. The call is recorded because it has a side effect: it can make the broker
   * start leaving the quorum.
   */
  askShutDown: 17,
  turnedAway: 18,
  /** A broker instance takes over the clients of another one. The clients follow this code. */
  takeClients: 19,
} as const;

export const PortResult = {
  diskOpen: 32,
  diskClose: 33,
  diskSize: 34,
  diskWrite: 35,
  diskRead: 36,
  diskRequest: 37,
  diskFlush: 38,
  diskTruncate: 39,
  diskExists: 40,
  diskMakeDirectory: 41,
  diskList: 42,
  diskRename: 43,
  diskRemove: 44,
  diskReadFile: 45,
  diskWriteFile: 46,
  diskSpace: 47,
  diskCompletions: 48,
  connect: 49,
  unsentBytes: 50,
  secret: 51,
  loginsDone: 52,
  stopwatch: 53,
  faultOnRequest: 54,
  faultOnAnswer: 55,
  faultsDue: 56,
  faultDeadline: 57,
  /** The size of a read of bytes that the broker wrote itself. The content is not recorded. */
  diskReadOwn: 58,
  /** The result of comparing a client's proof with the stored credential. */
  areEqual: 59,
  /** The result of validating a listener's key stores. */
  keyStores: 60,
  /** Fault injection holds a request. Nothing is recorded for a request that it does not hold. */
  faultHolds: 61,
  /** The findings of a test broker's audit, when a client asks for diagnostics. Nothing is recorded for none. */
  auditFacts: 62,
  memoryPressure: 63,
  /** Fault injection denies a Fetch its early response. Nothing is recorded if it does not. */
  faultWholeWait: 64,
  /** The records of a write or a response are not sampled (`connect-redactor.ts`). Nothing is recorded if they are. */
  recordsHidden: 65,
} as const;

/** Event codes for the broker's outputs, such as sending bytes or writing a file. A replay compares them. */
export const Action = {
  /** The deadline that a tick returned. */
  sleep: 80,
  send: 81,
  closeConnection: 82,
  pause: 83,
  resume: 84,
  connect: 85,
  /** A send that contains a secret or data derived from one. As with `writeSecret`, the bytes are not recorded. */
  sendSecret: 86,
  openFile: 87,
  write: 88,
  truncate: 89,
  makeDirectory: 90,
  rename: 91,
  remove: 92,
  replaceFile: 93,
  writeSecret: 94,
} as const;

export type EntryCode = (typeof Entry)[keyof typeof Entry];
export type PortResultCode = (typeof PortResult)[keyof typeof PortResult];
export type ActionCode = (typeof Action)[keyof typeof Action];

/** Flag that is added to an `PortResult` code in the recording if the I/O call threw an error instead of returning. */
export const THREW = 0x80;

export interface Tape {
  /**
   * Records an output of the broker or, in a replay, checks that it matches the recording. `what` identifies the
   * output: a connection id, a file path or a time.
   */
  output(action: ActionCode, what: number | string): void;
  /**
   * Like `output`, for an output that carries bytes. For a long chunk, only both ends are recorded in full; its middle is
   * reduced to a checksum or omitted (`chunk-sample.ts`).
   */
  outputWithBytes(action: ActionCode, what: number | string, chunks: readonly Uint8Array[]): void;
  /**
   * While recording, calls `ask` and records the number that it returns. In a replay, returns the recorded number
   * instead. Errors from `ask` are recorded and rethrown in both cases, as they are by `value` and `read`.
   */
  number(answer: PortResultCode, ask: () => number): number;
  /**
   * Like `number`, for a condition that is rarely true. Only true is recorded.
   */
  flag(answer: PortResultCode, ask: () => boolean): boolean;
  /**
   * Like `number`, for a result that is a string, a buffer, or an array, map or object of such values. `hide` redacts
   * the recorded copy.
   */
  value<Value>(answer: PortResultCode, ask: () => Value, hide?: (value: Value) => Value): Value;
  /**
   * Records or plays back a read. `ask` fills `target` and returns the byte count, or null if the read would block.
   * `hide` redacts the recorded copy.
   */
  read(
    answer: PortResultCode,
    target: Uint8Array,
    ask: () => number | null,
    hide?: (bytes: Uint8Array) => Uint8Array,
  ): number | null;
  /**
   * Calls `free` as soon as the frame's memory may be reused, which is after any pending write of it to the recording.
   */
  release(frame: Buffer, free: () => void): void;
  /** Wraps the disk's `closeOne` callback, so that its calls are recorded and replayed. */
  closingFiles(close: () => boolean): () => boolean;
}

export function tapedBoolean(tape: Tape, answer: PortResultCode, ask: () => boolean): boolean {
  return tape.number(answer, () => Number(ask())) === 1;
}

/** Whether the records that the broker writes or sends now are secret. A replay has no `redactor`. */
export function hidesRecords(
  tape: Tape,
  redactor: { readonly hasRedacted: boolean } | null,
): boolean {
  return tape.flag(PortResult.recordsHidden, () => redactor?.hasRedacted === true);
}

/** Runs a port call that has no result, so only its success or failure is recorded. */
export function tapedVoid(tape: Tape, answer: PortResultCode, act: () => void): void {
  tape.number(answer, () => {
    act();
    return 0;
  });
}

/** Returns the name of a code, such as `diskRead`, for messages. */
export function codeName(code: number): string {
  const all: Readonly<Record<string, number>> = { ...Entry, ...PortResult, ...Action };
  const name = Object.keys(all).find((it) => all[it] === (code & ~THREW)) ?? `code ${code}`;
  return (code & THREW) === 0 ? name : `a failure of ${name}`;
}
