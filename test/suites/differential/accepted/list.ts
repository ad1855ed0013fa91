/**
 * The accepted differences between Odradek in strict mode and Apache Kafka. The suite fails on any other.
 *
 * A difference is fixed instead if an ordinary call of a released client can reach it, and an application could act on it.
 * Kafka's crashes and hangs are never imitated, and neither is anything that would lose, repeat or reorder a record.
 */
import { ADMIN_DIFFERENCES } from './admin.ts';
import { CLUSTER_DIFFERENCES } from './cluster.ts';
import { CONSUMER_GROUP_DIFFERENCES } from './consumer-groups.ts';
import { CRASH_DIFFERENCES } from './crashes.ts';
import type { Accepted } from './entry.ts';
import { GROUP_DIFFERENCES } from './groups.ts';
import { OLDER_GROUP_DIFFERENCES } from './older-groups.ts';
import { OLDER_RECORD_DIFFERENCES } from './older-records.ts';
import { OLDER_RELEASE_DIFFERENCES } from './older-release.ts';
import { RECORD_DIFFERENCES } from './records.ts';
import { SHARE_DIFFERENCES } from './share-groups.ts';
import { STREAMS_DIFFERENCES } from './streams-groups.ts';
import { TRANSACTION_DIFFERENCES } from './transactions.ts';

export const ACCEPTED: readonly Accepted[] = [
  ...ADMIN_DIFFERENCES,
  ...RECORD_DIFFERENCES,
  ...TRANSACTION_DIFFERENCES,
  ...GROUP_DIFFERENCES,
  ...CONSUMER_GROUP_DIFFERENCES,
  ...SHARE_DIFFERENCES,
  ...STREAMS_DIFFERENCES,
  ...CLUSTER_DIFFERENCES,
  ...OLDER_RELEASE_DIFFERENCES,
  ...OLDER_RECORD_DIFFERENCES,
  ...OLDER_GROUP_DIFFERENCES,
  ...CRASH_DIFFERENCES,
];
