/**
 * Resolves subscriptions by regular expression (RE2 syntax, matched against whole topic names).
 *
 * As in Apache Kafka, resolution is asynchronous: a heartbeat only schedules it. The result is written as a record, and
 * bumps the group epoch if the subscribed topics changed. An expression is resolved again when topics are created and
 * every `group.consumer.regex.refresh.interval.ms`. A heartbeat within ten seconds of the group's last result schedules
 * nothing, even for a new expression.
 */
import { compileRe2, RE2_PATTERN_CHARS_MAX } from '../../../../base/text/patterns/re2.ts';
import type {
  ConsumerWorkingState,
  Decision,
  GroupSoft,
  ModernSoft,
  RegexMatching,
  RegexReader,
} from '../group-state.ts';
import { modernSoftOf } from '../modern/member-timers.ts';
import { hashOfTopics, markMetadataCurrent } from '../modern/modern-epochs.ts';
import { bumpGroupEpoch } from './consumer-epochs.ts';
import type { ConsumerMember } from './consumer-hard.ts';
import {
  emit,
  openConsumerWorkingState,
  subscribedTopicIds,
  subscribedTopicNames,
} from './consumer-working-state.ts';
import { matchedTopics, matchSlice, startMatching } from './regex-matching.ts';

const REFRESH_INTERVAL_MS_MIN = 10_000;

/** Returns the error message for an invalid pattern, or null if the pattern is valid. */
export function findRegexError(pattern: string): string | null {
  if (pattern.length > RE2_PATTERN_CHARS_MAX) {
    return `SubscribedTopicRegex has ${pattern.length} characters; ${RE2_PATTERN_CHARS_MAX} are allowed.`;
  }
  const compiled = compileRe2(pattern);
  return typeof compiled === 'string'
    ? `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${compiled}.`
    : null;
}

export type RegexChange = 'none' | 'updated' | 'updatedAndResolved';

/**
 * Handles a change in a member's subscribed regex: deletes the old regex if no member uses it any more, and schedules
 * matching against the topic names if needed. `before` is the member before the update, or undefined if it is new.
 * Returns `'none'` if the regex is unchanged, `'updatedAndResolved'` if it was removed or its topics are already known,
 * and `'updated'` otherwise.
 */
export function updateRegexSubscription(
  work: ConsumerWorkingState,
  before: ConsumerMember | undefined,
  after: ConsumerMember,
  principal: string,
): RegexChange {
  const oldPattern = before?.subscribedTopicRegex ?? '';
  const newPattern = after.subscribedTopicRegex ?? '';
  let change: RegexChange = 'none';
  // The result of a regex that this request abandons counts too.
  const mayResolve = !hasRecentResult(work);
  let isNew = false;
  if (oldPattern !== newPattern) {
    change = 'updated';
    forgetUnusedRegexes(work, [oldPattern]);
    if (newPattern === '') {
      if (oldPattern !== '') change = 'updatedAndResolved';
    } else if (work.group.memberCountByRegex.get(newPattern) === 1) {
      isNew = true;
    } else if (work.group.regexByPattern.has(newPattern)) {
      change = 'updatedAndResolved';
    }
  }
  if (mayResolve && (isNew || mustRefresh(work))) {
    scheduleResolution(work, { principal, clientHost: after.clientHost });
  }
  return change;
}

export function forgetUnusedRegexes(work: ConsumerWorkingState, patterns: Iterable<string>): void {
  const { groupId } = work;
  for (const pattern of new Set(patterns)) {
    if (pattern === '' || work.group.memberCountByRegex.has(pattern)) continue;
    emit(work, { kind: 'consumerRegex', groupId, pattern, value: null });
  }
}

function hasRecentResult({ d, group }: ConsumerWorkingState): boolean {
  for (const { timestampMs } of group.regexByPattern.values()) {
    // The age is negative if the wall clock was set back.
    const ageMs = d.wallMs - timestampMs;
    if (ageMs >= 0 && ageMs < REFRESH_INTERVAL_MS_MIN) return true;
  }
  return false;
}

function mustRefresh({ d, group }: ConsumerWorkingState): boolean {
  const patternCount = group.memberCountByRegex.size;
  if (patternCount === 0) return false;
  if (patternCount !== group.regexByPattern.size) return true;
  for (const { version, timestampMs } of group.regexByPattern.values()) {
    if (version < d.soft.newTopicsVersion) return true;
    if (d.wallMs > timestampMs + d.soft.config.consumer.regexRefreshIntervalMs) return true;
  }
  return false;
}

function scheduleResolution({ d, groupId }: ConsumerWorkingState, reader: RegexReader): void {
  const modern = modernSoftOf(d.soft, groupId);
  const { regex, regexRetryAtMs } = modern;
  if (d.soft.timers.isScheduled(regex)) return;
  modern.regexReader = reader;
  d.soft.timers.schedule(regex, Math.max(d.nowMs, regexRetryAtMs));
}

/** The pause between matching two slices of topic names against a regex, so that each slice runs in its own tick. */
const SLICE_PAUSE_MS = 1;

/**
 * Runs one step of resolving the group's regex subscriptions: matches a limited number of topic names against one
 * regex, and schedules the next step. The group epoch is bumped after the last regex. Until then, the stored
 * metadata hash is outdated, which tells a new coordinator after a failover that the bump is still due.
 */
export function resolveRegexes(d: Decision, groupId: string): void {
  if (!d.hard.consumerGroupById.has(groupId)) return;
  const work = openConsumerWorkingState(d, groupId);
  const modern = modernSoftOf(d.soft, groupId);
  const { patternsToResolve } = modern;
  const subscribed = work.group.memberCountByRegex;
  const matching = modern.regexMatching ?? nextMatching(d, modern, subscribed);
  if (matching === null) return;
  const isSubscribed = subscribed.has(matching.pattern);
  const isDone = !isSubscribed || matchSlice(d, matching);
  modern.regexMatching = isDone ? null : matching;
  const isLast = isDone && patternsToResolve.length === 0;
  if (!isLast) d.soft.timers.schedule(modern.regex, d.nowMs + SLICE_PAUSE_MS);
  if (!isDone) return;
  const hasChanged = isSubscribed && storeTopics(work, matching);
  const metadataHash = hashOfTopics(d, subscribedTopicNames(work.group));
  const isSameHash = metadataHash === work.group.metadataHash;
  if (isLast && (hasChanged || !isSameHash || hasUnsubscribedTarget(work))) {
    bumpGroupEpoch(work, metadataHash);
    markMetadataCurrent(d, groupId);
  } else if (hasChanged && isSameHash) {
    // This regex matches other topics, but the group as a whole does not. Only another hash shows that a bump is due.
    const value = { groupEpoch: work.group.groupEpoch, metadataHash: ~metadataHash };
    emit(work, { kind: 'consumerGroup', groupId, value });
  }
}

/**
 * Returns true if the current assignment gives a member a topic that it no longer subscribes to. A new regex that matches
 * nothing leaves such an assignment, and Apache Kafka then keeps those partitions without a consumer.
 */
function hasUnsubscribedTarget({ d, group }: ConsumerWorkingState): boolean {
  if (group.assignmentEpoch !== group.groupEpoch) return false;
  for (const [memberId, target] of group.targetByMember) {
    const member = group.memberById.get(memberId);
    // Every other change of a subscription bumps the epoch itself.
    const regex = group.regexByPattern.get(member?.subscribedTopicRegex ?? '');
    if (member === undefined || regex?.topics.length !== 0) continue;
    const subscribed = subscribedTopicIds(d, group, member);
    for (const topicId of target.keys()) if (!subscribed.has(topicId)) return true;
  }
  return false;
}

/**
 * Starts matching the next queued regex against the topic names. An empty queue is first refilled with all subscribed
 * regexes. Returns null if no member subscribes by regex.
 */
function nextMatching(
  d: Decision,
  { patternsToResolve, regexReader }: ModernSoft,
  subscribed: ReadonlyMap<string, number>,
): RegexMatching | null {
  if (patternsToResolve.length === 0) {
    for (const pattern of [...subscribed.keys()].sort().reverse()) patternsToResolve.push(pattern);
  }
  const pattern = patternsToResolve.pop();
  return pattern === undefined ? null : startMatching(d, pattern, regexReader);
}

/** Emits the record that stores the topics matched by a regex. Returns true if they differ from the stored ones. */
function storeTopics(work: ConsumerWorkingState, matching: RegexMatching): boolean {
  const { d, groupId } = work;
  const { pattern, version } = matching;
  const topics = matchedTopics(matching);
  const omittedCount = matching.matched.length - topics.length;
  if (omittedCount > 0) d.soft.truncatedRegexes.push({ groupId, pattern, omittedCount });
  const before = work.group.regexByPattern.get(pattern)?.topics ?? [];
  const value = { topics, version, timestampMs: d.wallMs };
  emit(work, { kind: 'consumerRegex', groupId, pattern, value });
  return topics.join() !== before.join();
}

/**
 * Delays the group's next regex resolution, because the record with the last result could not be written. Without this
 * backoff, every heartbeat would trigger the resolution again.
 */
export function onRegexWriteFailed(soft: GroupSoft, groupId: string, nowMs: number): void {
  modernSoftOf(soft, groupId).regexRetryAtMs = nowMs + REFRESH_INTERVAL_MS_MIN;
}
