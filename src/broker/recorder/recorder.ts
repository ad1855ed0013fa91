/** Records the successive broker instances of one process to files that `Replay` can run. */
import { lstatSync, renameSync } from 'node:fs';
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { VERSION } from '../../base/version.ts';
import type { Broker } from '../../broker/broker.ts';
import type { BrokerOptions } from '../../broker/node-parts.ts';
import { isSharingViolation } from '../../platform/files/sharing-violation.ts';
import type { EndPoint } from '../core/metadata/image.ts';
import { systemSecrets } from '../runtime/secrets.ts';
import { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import { ConnectRedactor } from './connect-redactor.ts';
import { EMPTY_BYTES, EventWriter } from './event-writer.ts';
import { RecordedBroker } from './recorded-broker.ts';
import { RecordingFile } from './recording-file.ts';
import { RecordingTape } from './recording-tape.ts';
import { Entry } from './tape.ts';
import type { DiskTraits } from './taped-disk.ts';
import { tapedOptions } from './taped-ports.ts';
import { WrittenFiles } from './written-files.ts';
import { ZeroCopyFrames } from './zero-copy-frames.ts';

const KEY_BYTES = 32;
/** Suffix of the older file of a size-limited recording. A full file is renamed to it, as in log rotation. */
const BEFORE = '.before';

/** The inputs with which a broker instance starts. */
export type RecordedStart = DiskTraits & {
  /** The odradek version that made the recording. `nodeVersion` is the Node version. */
  readonly version: string;
  readonly nodeVersion: string;
  readonly nowMs: number;
  readonly wallMs: number;
  readonly seed: number;
  readonly properties: ReadonlyMap<string, string>;
  readonly hostName: string;
  readonly endPoints: readonly EndPoint[];
  readonly controllerEndPoints: readonly EndPoint[];
  readonly absoluteLogDirs?: BrokerOptions['absoluteLogDirs'];
  readonly intactEpochs?: BrokerOptions['intactEpochs'];
  readonly logLevel: string | null;
  readonly hasFaultPort: boolean;
  /** Whether the transport had a memory budget. */
  readonly hasMemoryBudget: boolean;
};

type Part = {
  readonly file: RecordingFile;
  readonly writer: EventWriter;
  /** Bytes recorded during startup, or Infinity while startup is in progress. */
  startBytes: number;
};

/**
 * Writes a recording. With a size limit, it rotates between two files (parts): the current one and the previous one.
 * Each holds half the limit plus the data read at startup. Every part begins with a broker startup, so it can be
 * replayed on its own.
 */
export class Recorder {
  private readonly path: string;
  private readonly logger: BrokerLogger;
  /** Size at which the recording file is rotated, not counting startup data. `Infinity` if there is no size limit. */
  private readonly partBytesMax: number;
  private readonly passwords: PasswordRedactor;
  private readonly connect: ConnectRedactor;
  private readonly lentFrames: ZeroCopyFrames;
  /** The recording file that is being written. Null after `close`, or if a rotation could not open the next file. */
  private part: Part | null;
  /** One promise for each finished recording file that still has writes in flight. `close` waits for them. */
  private readonly ending: Set<Promise<void>>;

  /**
   * Opens the recording. `sizeBytesMax` limits the total size of the current file and the `.before` file. Throws a
   * `UserError` if the file cannot be written.
   */
  constructor(path: string, logger: BrokerLogger, sizeBytesMax: number = Infinity) {
    this.path = path;
    this.logger = logger;
    this.partBytesMax = sizeBytesMax / 2;
    this.passwords = new PasswordRedactor(systemSecrets.randomBytes(KEY_BYTES));
    this.connect = new ConnectRedactor((reason) => {
      this.part?.writer.flush();
      this.part?.file.stop(new Error(reason));
    });
    this.lentFrames = new ZeroCopyFrames();
    this.ending = new Set();
    this.part = null;
    try {
      this.openPart();
    } catch (error) {
      throw new UserError(`the recording cannot be written: ${(error as Error).message}`, {
        cause: error,
      });
    }
  }

  /**
   * Whether the recording file has reached its size limit. The caller then restarts the broker and calls `beginPart`.
   */
  get isPartFull(): boolean {
    const { part, partBytesMax } = this;
    if (part === null || part.file.hasFailed) return false;
    return part.file.appendedBytes - part.startBytes >= partBytesMax;
  }

  /**
   * Notes that the broker has finished startup. Only bytes recorded from now on count towards the file's size limit.
   */
  onReady(): void {
    if (this.part !== null) this.part.startBytes = this.part.file.appendedBytes;
  }

  /**
   * Rotates the recording: renames the current file to `.before` and opens a new one. Call it after the current broker
   * instance has shut down.
   */
  beginPart(): void {
    try {
      this.keepAsBefore();
    } catch (error) {
      // Another program has a recording file open, so it cannot be rotated. Keep writing this file until it is full
      // again.
      if (isSharingViolation(error)) return;
    }
    this.endPart();
    try {
      this.openPart();
    } catch (error) {
      this.tellEnd(error as Error);
    }
  }

  /**
   * Opens a new recording file and writes its first line immediately, so that the file is valid even if the process is
   * killed right away.
   */
  private openPart(): void {
    const part = this.newPart();
    this.part = part;
    part.file.writeNow();
  }

  private keepAsBefore(): void {
    const { path } = this;
    const isOneOfTwo = this.partBytesMax < Infinity;
    const there = isOneOfTwo ? lstatSync(path, { throwIfNoEntry: false }) : undefined;
    // Rename the existing file to `.before` only if it has events, so that an empty file never replaces a useful one.
    if (there?.isFile() === true && there.size > EMPTY_BYTES) renameSync(path, path + BEFORE);
  }

  private newPart(): Part {
    this.keepAsBefore();
    const file = new RecordingFile(this.path, (error) => {
      if (file === this.part?.file) this.tellEnd(error);
      else this.tellLoss(error);
    });
    return { file, writer: new EventWriter(file), startBytes: Infinity };
  }

  private endPart(): void {
    const { part } = this;
    if (part === null) return;
    this.part = null;
    part.writer.byte(Entry.end);
    part.writer.flush();
    const ending = part.file.close().catch((error: Error) => this.tellLoss(error));
    this.ending.add(ending);
    void ending.then(() => this.ending.delete(ending));
  }

  private tellEnd(error: Error): void {
    this.tell(`recording has stopped until the next startup: ${error.message}`);
  }

  /** Reports a write error in a recording file that was already rotated or closed. The current file is not affected. */
  private tellLoss(error: Error): void {
    this.tell(`the last events of a recording are missing: ${error.message}`);
  }

  private tell(message: string): void {
    const { logger, path } = this;
    logger.error(message, { path });
    // An embedded broker does not log by default, so emit a process warning.
    if (logger.level === 'silent') process.emitWarning(`${path}: ${message}`, 'OdradekWarning');
  }

  /** Creates a recorded broker, or returns null if recording has stopped. `seed` is the seed of `options.prng`. */
  newBroker(options: BrokerOptions, seed: number, nowMs: number, wallMs: number): Broker | null {
    if (this.part === null) return null;
    const { writer } = this.part;
    const { config, endPoints, controllerEndPoints, disk, logger, faultPort } = options;
    const start: RecordedStart = {
      version: VERSION,
      nodeVersion: process.version,
      nowMs,
      wallMs,
      seed,
      properties: this.passwords.redactProperties(config.staticProperties),
      hostName: config.hostName,
      endPoints,
      controllerEndPoints,
      absoluteLogDirs: options.absoluteLogDirs ?? new Map(),
      intactEpochs: options.intactEpochs,
      openFilesMax: disk.openFilesMax,
      spaceLimitBytes: disk.space && (disk.space.isFixed ? disk.space.limitBytes : -1),
      hasMemoryBudget: options.transport.memory !== undefined,
      caseInsensitiveDirs: [...config.logDirs, config.metadataLogDir].filter((it) =>
        disk.ignoresCase?.(it),
      ),
      logLevel: logger.level ?? null,
      hasFaultPort: faultPort != null,
    };
    writer.byte(Entry.start);
    writer.value(start);
    const tape = new RecordingTape(writer, this.lentFrames);
    const { passwords, connect } = this;
    const taped = tapedOptions(tape, options, new WrittenFiles(), start, passwords, connect);
    return tape.enter(() => new RecordedBroker(tape, passwords, connect, taped, nowMs, wallMs));
  }

  /** Ends the recording and resolves when all of it has been written. */
  async close(): Promise<void> {
    this.endPart();
    await Promise.all(this.ending);
  }
}
