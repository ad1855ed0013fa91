/**
 * Splits a byte stream into Kafka frames: a 4-byte length followed by that many bytes. A frame within a single chunk is
 * passed on as a view. A frame that spans chunks is assembled in a pooled buffer, or in one that grows as bytes arrive,
 * so that a length prefix alone never causes a large allocation.
 *
 * The caller either passes chunks to `push`, or reads into the buffer that `target` returns and then calls `received`.
 * The rest of a large frame is read directly into its assembly buffer. Everything else is read into a buffer that all
 * connections share.
 */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { FrameBuffers } from './frame-buffers.ts';

const LENGTH_BYTES = 4;
const API_KEY_BYTES = 2;
const FIRST_ASSEMBLY_BYTES = 64 * 1024;
/** A gate has reserved the frame's size. A usual frame then gets its final buffer at once, which leaves no garbage. */
const GATED_ASSEMBLY_BYTES = 2 * 1024 * 1024;
const PRE_AUTH_ASSEMBLY_BYTES = 4 * 1024;
/** The buffer for a partly received frame grows to at most this multiple of the bytes received so far. */
const TRUST_FACTOR = 4;
/** Smallest frame that is copied into a pooled buffer. A smaller frame gets a new allocation. */
const LENT_BYTES_MIN = 16 * 1024;
/** The same for Produce requests, which return their buffers. Below this size, Node allocates from a pool of its own. */
const LENT_PRODUCE_BYTES_MIN = 4 * 1024;
/**
 * If at least this many bytes of a frame are still missing, the socket reads them directly into the frame's own buffer.
 * Otherwise it reads into the buffer that all connections share.
 */
const DIRECT_BYTES_MIN = 8 * 1024;

/** The receive buffer of all connections. Its content is consumed before the next read on any socket. */
const shared: Buffer = Buffer.allocUnsafeSlow(64 * 1024);

/** The first two bytes of a TLS handshake: record type 22 and major version 3. */
const TLS_HANDSHAKE = 0x1603;

export class FrameTooLargeError extends Error {
  /** Whether the supposed size is the start of another protocol, such as TLS. */
  readonly isOtherProtocol: boolean;

  constructor(message: string, isOtherProtocol: boolean = false) {
    super(message);
    this.isOtherProtocol = isOtherProtocol;
  }
}

/** Frame size that is always allowed before authentication. Only unusually large tokens need more. */
const PRE_AUTH_FRAME_BYTES = 64 * 1024;

/**
 * A memory budget for frames above 64 KB that all unauthenticated connections share. The default of
 * `sasl.server.max.receive.size` is eight times that size, so a thousand such clients could otherwise hold half a GB.
 */
export class PreAuthMemory {
  private freeBytes: number;

  constructor(sizeBytes: number) {
    this.freeBytes = sizeBytes;
  }

  /** Reserves `sizeBytes`. Returns false if the budget is exhausted. */
  take(sizeBytes: number): boolean {
    if (sizeBytes > this.freeBytes) return false;
    this.freeBytes -= sizeBytes;
    return true;
  }

  release(sizeBytes: number): void {
    this.freeBytes += sizeBytes;
  }
}

/**
 * Returns 'TLS' or 'HTTP' if an invalid frame length is really the first four bytes of that protocol, otherwise null.
 */
function otherProtocol(frameBytes: number): string | null {
  if (frameBytes >> 16 === TLS_HANDSHAKE) return 'TLS';
  const word = Buffer.alloc(LENGTH_BYTES);
  word.writeInt32BE(frameBytes);
  return /^[A-Z]{3}[A-Z ]$/.test(word.toString('latin1')) ? 'HTTP' : null;
}

/** Returns the bytes in memory that the next read does not overwrite. */
function owned(chunk: Buffer): Buffer {
  return chunk.buffer === shared.buffer ? Buffer.from(chunk) : chunk;
}

/** Decides when large frames may be received. */
export interface FrameGate {
  /** The size up to which a frame needs no permission. */
  readonly freeBytesMax: number;
  /**
   * Returns whether a frame, whose first two bytes are `apiKey`, may be received now. Otherwise the caller of `push` must
   * stop reading, and call `admit` later.
   */
  reserve(frameBytes: number, apiKey: number): boolean;
}

export class FrameSplitter {
  private frameBytesMax: number;
  /**
   * The memory budget that all unauthenticated connections share for large frames. Null once this connection has
   * authenticated, and on listeners without SASL.
   */
  private preAuthMemory: PreAuthMemory | null = null;
  /** Bytes that the current frame has reserved from `preAuthMemory`. */
  private preAuthBytes = 0;
  private readonly onFrame: (frame: Buffer) => void;
  /** The part of a length prefix received so far, if it spans chunks. `prefixBytes` is its length. */
  private prefix = 0;
  private prefixBytes = 0;
  /** Size of the current frame, or -1 if its length prefix is incomplete. */
  private frameBytes = -1;
  private assembly: Buffer | null = null;
  private assembledBytes = 0;
  private readonly buffers: FrameBuffers | null;
  private isTargetShared = true;
  private readonly gate: FrameGate | null;
  /** What the current frame still needs from `gate`. */
  private permission: 'none' | 'unasked' | 'awaited' = 'none';
  /** The bytes that have arrived since the length prefix of a frame without permission. */
  private held: Buffer[] | null = null;

  constructor(
    frameBytesMax: number,
    onFrame: (frame: Buffer) => void,
    buffers: FrameBuffers | null = null,
    gate: FrameGate | null = null,
  ) {
    this.gate = gate;
    this.frameBytesMax = frameBytesMax;
    this.onFrame = onFrame;
    this.buffers = buffers;
  }

  /**
   * Sets the maximum frame size. Before authentication, pass `preAuthMemory`: frames above 64 KB then count against
   * that budget, and receive buffers start smaller. After authentication, pass null.
   */
  limitFrames(frameBytesMax: number, preAuthMemory: PreAuthMemory | null): void {
    this.frameBytesMax = frameBytesMax;
    this.preAuthMemory = preAuthMemory;
  }

  /** The bytes of the current frame that have arrived. */
  get receivedBytes(): number {
    return this.assembledBytes;
  }

  /** Continues with the frame that `gate` has delayed. Throws like `push`. */
  admit(): void {
    const { held } = this;
    this.permission = 'none';
    this.held = null;
    for (const chunk of held ?? []) this.push(chunk);
  }

  /** Releases the memory of an incomplete frame, after the connection has closed. */
  close(): void {
    this.releasePreAuthBytes();
    if (this.assembly !== null) this.buffers?.release(this.assembly);
    this.assembly = null;
    this.held = null;
  }

  private releasePreAuthBytes(): void {
    this.preAuthMemory?.release(this.preAuthBytes);
    this.preAuthBytes = 0;
  }

  /** Returns the buffer for the next read. It is valid until the next call. */
  target(): Buffer {
    const wanted = this.frameBytes - this.assembledBytes;
    this.isTargetShared = this.assembly === null || wanted < DIRECT_BYTES_MIN;
    if (this.isTargetShared) return shared;
    const assembly = this.roomFor(Math.min(wanted, DIRECT_BYTES_MIN));
    return assembly.subarray(this.assembledBytes, Math.min(this.frameBytes, assembly.length));
  }

  /** Processes `sizeBytes` bytes that were read into the buffer from `target`. Throws like `push`. */
  received(sizeBytes: number): void {
    if (this.isTargetShared) {
      this.push(shared.subarray(0, sizeBytes));
      return;
    }
    this.assembledBytes += sizeBytes;
    if (this.assembledBytes === this.frameBytes) this.finishAssembly();
  }

  /**
   * Splits a received chunk and passes each complete frame to `onFrame`. Throws `FrameTooLargeError` for a frame length
   * that is negative or above the limit.
   */
  push(chunk: Buffer): void {
    if (this.held !== null) {
      if (this.permission === 'awaited') {
        this.held.push(owned(chunk));
        return;
      }
      // The API key was incomplete.
      chunk = Buffer.concat([...this.held, chunk]);
      this.held = null;
    }
    let position = 0;
    while (position < chunk.length) {
      if (this.frameBytes < 0) {
        position = this.readLength(chunk, position);
        if (this.frameBytes < 0) return;
      }
      if (this.permission !== 'none' && !this.askPermission(chunk, position)) {
        this.held = [owned(chunk.subarray(position))];
        return;
      }
      const wanted = this.frameBytes - this.assembledBytes;
      const available = chunk.length - position;
      if (this.assembly === null && available >= wanted) {
        const frame = chunk.subarray(position, position + wanted);
        this.finish(chunk.buffer === shared.buffer ? this.copyOf(frame) : frame);
        position += wanted;
        continue;
      }
      const taken = Math.min(wanted, available);
      this.assemble(chunk, position, taken);
      position += taken;
    }
    // An empty frame is complete as soon as its length is known.
    if (this.frameBytes === 0) this.finish(Buffer.alloc(0));
  }

  private askPermission(chunk: Buffer, position: number): boolean {
    if (chunk.length - position < API_KEY_BYTES) return false;
    const isAllowed = this.gate!.reserve(this.frameBytes, chunk.readInt16BE(position));
    this.permission = isAllowed ? 'none' : 'awaited';
    return isAllowed;
  }

  private readLength(chunk: Buffer, start: number): number {
    let position = start;
    if (this.prefixBytes === 0 && chunk.length - position >= LENGTH_BYTES) {
      this.begin(chunk.readInt32BE(position));
      return position + LENGTH_BYTES;
    }
    while (this.prefixBytes < LENGTH_BYTES && position < chunk.length) {
      this.prefix = (this.prefix << 8) | chunk[position++]!;
      this.prefixBytes++;
    }
    if (this.prefixBytes === LENGTH_BYTES) {
      this.prefixBytes = 0;
      this.begin(this.prefix);
    }
    return position;
  }

  private begin(frameBytes: number): void {
    if (frameBytes < 0 || frameBytes > this.frameBytesMax) {
      const isPreAuth = this.preAuthMemory !== null;
      const key = isPreAuth ? 'sasl.server.max.receive.size' : 'socket.request.max.bytes';
      const problem = `invalid frame size of ${frameBytes} bytes; ${key} is ${this.frameBytesMax}`;
      const other = otherProtocol(frameBytes);
      throw new FrameTooLargeError(
        other === null ? problem : `${other}, which this listener does not accept (${problem})`,
        other !== null,
      );
    }
    if (this.preAuthMemory !== null && frameBytes > PRE_AUTH_FRAME_BYTES) {
      if (!this.preAuthMemory.take(frameBytes)) {
        throw new FrameTooLargeError(
          `a frame of ${frameBytes} bytes exceeds the memory left for unauthenticated connections`,
        );
      }
      this.preAuthBytes = frameBytes;
    }
    const isLarge = this.gate !== null && frameBytes > this.gate.freeBytesMax;
    if (isLarge && this.preAuthMemory === null) this.permission = 'unasked';
    this.frameBytes = frameBytes;
    this.assembledBytes = 0;
  }

  private assemble(chunk: Buffer, position: number, sizeBytes: number): void {
    const assembly = this.roomFor(sizeBytes);
    chunk.copy(assembly, this.assembledBytes, position, position + sizeBytes);
    this.assembledBytes += sizeBytes;
    if (this.assembledBytes === this.frameBytes) this.finishAssembly();
  }

  /** Returns the buffer that collects the partly received frame, grown if necessary to hold `sizeBytes` more bytes. */
  private roomFor(sizeBytes: number): Buffer {
    const needed = this.assembledBytes + sizeBytes;
    const { assembly, buffers } = this;
    if (assembly !== null && assembly.length >= needed) return assembly;
    const usualBytes = this.gate !== null ? GATED_ASSEMBLY_BYTES : FIRST_ASSEMBLY_BYTES;
    const firstBytes = this.preAuthMemory !== null ? PRE_AUTH_ASSEMBLY_BYTES : usualBytes;
    const trusted = Math.max(needed, firstBytes, TRUST_FACTOR * this.assembledBytes);
    const size = Math.min(trusted, this.frameBytes);
    const grown =
      buffers === null || this.preAuthMemory !== null
        ? Buffer.allocUnsafeSlow(size)
        : (buffers.take(this.frameBytes) ?? buffers.take(size) ?? buffers.make(size));
    if (assembly !== null) {
      assembly.copy(grown, 0, 0, this.assembledBytes);
      buffers?.release(assembly);
    }
    this.assembly = grown;
    return grown;
  }

  private copyOf(frame: Buffer): Buffer {
    const { buffers } = this;
    const isLent =
      frame.length >= LENT_BYTES_MIN ||
      (frame.length >= LENT_PRODUCE_BYTES_MIN && frame.readInt16BE(0) === ApiKey.Produce);
    if (buffers === null || !isLent) return Buffer.from(frame);
    const lent = buffers.take(frame.length) ?? buffers.make(frame.length);
    frame.copy(lent);
    return lent.subarray(0, frame.length);
  }

  private finishAssembly(): void {
    this.finish(this.assembly!.subarray(0, this.frameBytes));
  }

  private finish(frame: Buffer): void {
    this.frameBytes = -1;
    this.assembly = null;
    this.assembledBytes = 0;
    if (this.preAuthBytes > 0) this.releasePreAuthBytes();
    this.onFrame(frame);
  }
}
