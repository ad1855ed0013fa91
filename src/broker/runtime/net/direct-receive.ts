/**
 * Makes a socket read into buffers that we provide. By default Node allocates 64 KB for every read, most of which is
 * garbage immediately. With the copying, that takes 40 % of the event loop's time in `npm run bench -- profile
 * produce`.
 *
 * Node offers this as `onread`, but only for outgoing sockets. This module uses a private API to set the same fields on
 * an accepted socket. If a Node version names them differently, or on Windows, where reads are in flight while the loop
 * runs, `receiveDirectly` returns false and the caller uses `data` events.
 */
import type { Socket } from 'node:net';

export interface Receiver {
  /** Returns the buffer for the next read. */
  target(): Buffer;
  /** Called when `sizeBytes` bytes have been read into the buffer that `target` returned. */
  received(sizeBytes: number): void;
}

type StreamHandle = { useUserBuffer?: (buffer: Buffer) => void };

type PrivateApi = {
  readonly buffer: symbol;
  readonly nextBuffer: symbol;
  readonly onBytes: symbol;
};

/** Node's private symbols, which are the same for all sockets. */
let privateApi: PrivateApi | null = null;

/** Starts reading into `receiver`, or returns false if that is unsupported. The socket must not have been read from. */
export function receiveDirectly(socket: Socket, receiver: Receiver): boolean {
  const { _handle: handle } = socket as unknown as { _handle: StreamHandle | null };
  if (process.platform === 'win32' || typeof handle?.useUserBuffer !== 'function') return false;
  privateApi ??= findPrivateApi(socket);
  if (privateApi === null || !(privateApi.buffer in socket)) return false;
  const inner = socket as unknown as Record<symbol, unknown>;
  const first = receiver.target();
  inner[privateApi.buffer] = first;
  inner[privateApi.nextBuffer] = receiver.target.bind(receiver);
  // Node keeps reading unless this callback returns false.
  inner[privateApi.onBytes] = receiver.received.bind(receiver);
  handle.useUserBuffer(first);
  // Start reading with `read(0)`. `resume` would also switch the unused stream to flowing mode, which costs a
  // `nextTick`.
  socket.read(0);
  return true;
}

function findPrivateApi(socket: Socket): PrivateApi | null {
  const symbols = Object.getOwnPropertySymbols(socket);
  const [buffer, nextBuffer, onBytes] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  if (buffer === undefined || nextBuffer === undefined || onBytes === undefined) return null;
  return { buffer, nextBuffer, onBytes };
}
