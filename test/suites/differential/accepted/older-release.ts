/** The accepted differences that concern `--kafka-version 3.9` and Apache Kafka 3.9.2 alone. */
import type { Accepted } from './entry.ts';

export const OLDER_RELEASE_DIFFERENCES: readonly Accepted[] = [];
