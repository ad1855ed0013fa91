/**
 * Topic name validation and collisions (org.apache.kafka.common.internals.Topic).
 *
 * Metric names replace dots with underscores, so `a.b` and `a_b` would collide and the second is rejected. As in Apache
 * Kafka, topics in the same request are not compared with each other.
 */

const MAX_NAME_LENGTH = 249;

/** Returns Apache Kafka's error message for an invalid topic name, or null if the name is valid. */
export function topicNameError(name: string): string | null {
  if (name === '') return 'Topic name is invalid: the empty string is not allowed';
  if (name === '.') return "Topic name is invalid: '.' is not allowed";
  if (name === '..') return "Topic name is invalid: '..' is not allowed";
  if (name.length > MAX_NAME_LENGTH) {
    const rule = `is longer than the max allowed length ${MAX_NAME_LENGTH}`;
    return `Topic name is invalid: the length of '${name}' ${rule}`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    const rule = "contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'";
    return `Topic name is invalid: '${name}' ${rule}`;
  }
  return null;
}

export function hasCollisionChars(name: string): boolean {
  return name.includes('_') || name.includes('.');
}

/**
 * Returns the topic name with each `.` replaced by `_`. Two names with the same result collide, because they would have
 * the same metric names.
 */
export function collisionKey(name: string): string {
  return name.replaceAll('.', '_');
}
