/**
 * Reads the topics from a classic consumer's subscription (ConsumerProtocolSubscription).
 *
 * Version 0 is a prefix of every later version, so the coordinator reads only that. The bytes are opaque client data:
 * if they do not parse, the topics are unknown, and no error is raised.
 */

/** Returns the subscribed topics, or `null` if the bytes are not a valid subscription. */
export function readSubscribedTopics(metadata: Buffer): readonly string[] | null {
  // A subscription starts with an int16 version and an int32 topic count, followed by names with an int16 length.
  if (metadata.length < 6 || metadata.readInt16BE(0) < 0) return null;
  const count = metadata.readInt32BE(2);
  const topics: string[] = [];
  let position = 6;
  for (let i = 0; i < count; i++) {
    if (position + 2 > metadata.length) return null;
    const sizeBytes = metadata.readInt16BE(position);
    position += 2;
    if (sizeBytes < 0 || position + sizeBytes > metadata.length) return null;
    topics.push(metadata.toString('utf8', position, position + sizeBytes));
    position += sizeBytes;
  }
  return count < 0 ? null : topics;
}
