/**
 * Buffer size classes. Each large one holds a number of megabytes plus overhead: one for a common client's largest Produce
 * request, and up to ten for a follower's Fetch response, which has a megabyte for each partition.
 */
export const BUFFER_SIZE_CLASSES_BYTES: readonly number[] = [
  ...[8, 16, 32, 64, 128, 256, 512].map((kibibytes) => kibibytes * 1024),
  ...[1, 2, 3, 4, 6, 8, 10].map((mebibytes) => (mebibytes * 1024 + 64) * 1024),
];

/** Returns the size of the buffer for a received frame. Using few size classes makes buffers reusable. */
export function frameCapacity(sizeBytes: number): number {
  return BUFFER_SIZE_CLASSES_BYTES.find((one) => one >= sizeBytes) ?? sizeBytes;
}
