/**
 * Detects the disconnect of a client that is waiting because `max.connections` is reached. A paused socket never sees
 * its peer close, so it would keep its file descriptor. The waiting socket is therefore read, and the bytes are put
 * back into its stream when the broker starts serving the connection.
 */
import type { Socket } from 'node:net';

/**
 * Maximum number of bytes buffered for a connection that waits under `max.connections`; above it the socket is paused.
 * A normal client sends one small request or a TLS ClientHello and then waits.
 */
const HELD_BYTES_MAX = 16 * 1024;

/** Reads a waiting socket to detect a disconnect. Returns a function that pauses the socket and puts the bytes back. */
export function watchWaitingSocket(socket: Socket): () => void {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  const keep = (chunk: Buffer): void => {
    chunks.push(chunk);
    sizeBytes += chunk.length;
    if (sizeBytes > HELD_BYTES_MAX) socket.pause();
  };
  const destroy = (): void => void socket.destroy();
  socket.on('data', keep).on('end', destroy).resume();
  return () => {
    socket.pause().off('data', keep).off('end', destroy);
    if (sizeBytes > 0) socket.unshift(Buffer.concat(chunks));
  };
}
