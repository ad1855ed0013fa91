/**
 * Copies a small response into a single buffer. One buffer is cheaper to write than two, and a copy needs no completion
 * callback, unlike a slice of a large buffer (`UnsentChunks`).
 */

/**
 * Responses of this size or more are not copied: Node 20 allocates such buffers outside its pool, which costs more than
 * writing a second buffer.
 */
const UNPOOLED_BYTES_MIN = 4 * 1024;

/**
 * Returns the chunks of a response as one buffer, or null if they are too large to copy. A single chunk is returned
 * without a copy. That is safe because the first chunk (length and header) is never a slice of a reused buffer.
 */
export function coalesceSmallChunks(chunks: readonly Uint8Array[]): Uint8Array | null {
  let sizeBytes = 0;
  for (let i = 0; i < chunks.length; i++) {
    sizeBytes += chunks[i]!.length;
    if (sizeBytes >= UNPOOLED_BYTES_MIN) return null;
  }
  if (chunks.length === 1) return chunks[0]!;
  const joined = Buffer.allocUnsafe(sizeBytes);
  let at = 0;
  for (let i = 0; i < chunks.length; i++) {
    joined.set(chunks[i]!, at);
    at += chunks[i]!.length;
  }
  return joined;
}
