/**
 * One tick of a broker. The steps run in a fixed order, which makes the broker deterministic (docs/internals/design.md):
 * completions, frames, deadlines, then writing and advancing until nothing changes, then sending. Large responses and
 * responses to woken Fetch requests are sent earlier, together with any others that are ready on their connection. A
 * producer's acknowledgement that is ready always leaves before them.
 *
 * A tick handles a bounded number of frames and bytes. The bound is a count, never a time, and limits how long one busy
 * connection can delay the others.
 */
import { assert, unreachable } from '../base/assert.ts';
import { type Connection, isFetchNext, isProduce } from './connections/connection.ts';
import { resumeFetch } from './handlers/records/fetch.ts';
import { updatePressure } from './handlers/records/fetch-memory.ts';
import { serveShareFetch } from './handlers/share-records/share-fetch-read.ts';
import type { Parts } from './parts.ts';
import type { PeerOutcome } from './peers/peers.ts';
import { applyCommitted } from './publish-metadata.ts';
import { onRaftOutcome } from './quorum/quorum-ports.ts';
import type { ParkedFetch } from './replication/produce-fetch-purgatory.ts';
import { deliver, deliverDue, nextDueMs } from './server/deliver-responses.ts';
import { dispatchFrame, holdForFault } from './server/dispatch.ts';

const FRAMES_PER_CONNECTION_MAX = 64;
/**
 * The maximum number of requests that one tick handles. It spreads a burst, such as a thousand group members that join
 * or commit on separate connections, over several ticks. Each such request takes 50 to 150 us (`npm run bench --
 * groups`).
 */
const FRAMES_PER_TICK_MAX = 128;
/**
 * The maximum request bytes, received plus decompressed, that one tick handles for one connection. With
 * `BYTES_PER_TICK_MAX` it keeps a tick below 20 ms: validating, copying and writing a megabyte takes 1 to 2 ms, and
 * decompressing it as long again.
 */
const BYTES_PER_CONNECTION_MAX = 1024 * 1024;
const BYTES_PER_TICK_MAX = 4 * 1024 * 1024;
/**
 * The response bytes per tick after which further fetches wait for the next tick. New fetches and resumed parked
 * fetches each have this budget. Reading and sending a megabyte takes 0.6 ms.
 */
const REPLY_BYTES_PER_TICK_MAX = 8 * 1024 * 1024;
/**
 * The maximum number of rounds of the `settle` loop, which normally needs two or three. Exceeding it indicates an
 * endless loop.
 */
const SETTLE_ROUNDS_MAX = 1000;

export function tickBroker(broker: Parts, nowMs: number, wallMs: number): number {
  broker.nowMs = nowMs;
  broker.wallMs = wallMs;
  broker.logs.beginTick(nowMs, wallMs);
  broker.quorum.beginTick(nowMs, wallMs);
  const hasCompletions = takeCompletions(broker);
  broker.quotas.onDeadlines(nowMs);
  broker.admission.advance(nowMs);
  if (broker.logs.store.coldReads.isScarce) updatePressure(broker);
  wakeStarvedFetches(broker);
  takeFrames(broker);
  runDeadlines(broker, hasCompletions);
  const repliedBytesMax = broker.connections.repliedBytes + REPLY_BYTES_PER_TICK_MAX;
  settle(broker, repliedBytesMax);
  expireWaiting(broker, repliedBytesMax);
  broker.follower.onDeadlines(nowMs);
  broker.voterWatch.advance(nowMs);
  broker.connections.sendReady(nowMs);
  broker.peers.sendQueued();
  broker.dueAtMs = nextDeadlineMs(broker);
  return broker.dueAtMs;
}

function forgetClosed(broker: Parts): void {
  const { nowMs, wallMs } = broker;
  for (const connection of broker.connections.takeClosed()) {
    broker.admission.forget(connection);
    for (const ticket of connection.abandonedTickets) {
      broker.waiting.forget(ticket);
      broker.deletions.forget(ticket);
      broker.searches.forget(ticket);
      broker.quorum.onRequestGone(ticket);
      broker.quotas.requestTime.forget(ticket);
      broker.faultPort?.forget(ticket);
    }
    broker.audit?.onClosed(connection.requester);
    const { connectionId } = connection.requester;
    for (const it of broker.coordinators)
      it.onConnectionClosed(connectionId, nowMs, wallMs, connection.isClosedByBroker);
    broker.clientInstances.onConnectionClosed(connectionId);
    broker.lastFetches.onConnectionClosed(connectionId);
    broker.earlyFetches?.onConnectionClosed(connectionId);
    broker.clientWatch?.onConnectionClosed(connectionId);
    if (connection.requester.isController) broker.controller.onConnectionClosed(connectionId);
  }
}

/** Handles completed disk operations, object store requests and peer responses. Returns whether there were any. */
function takeCompletions(broker: Parts): boolean {
  const { logs, waiting } = broker;
  forgetClosed(broker);
  const completions = broker.disk.takeCompletions();
  if (completions.length > 0) logs.onCompletions(completions);
  noteFailedDirectories(broker);
  // A read can also end without a disk completion, if its file was deleted or could not be opened.
  const completedReads = logs.takeCompletedReads();
  for (const { readId } of completedReads) waiting.onReadCompleted(readId);
  broker.quorum.onCompletions(completedReads);
  broker.searches.advance();
  const hasRemoteCompletions = broker.tier?.takeCompletions() === true;
  const hasCompletions =
    hasRemoteCompletions ||
    completions.length > 0 ||
    completedReads.length > 0 ||
    broker.peers.hasOutcomes;
  takeOutcomes(broker);
  broker.authenticator.takeDoneWork();
  deliverDue(broker);
  deliver(broker);
  return hasCompletions;
}

/** Routes each peer response or failure to the part that sent the request. */
function takeOutcomes(broker: Parts): void {
  for (const outcome of broker.peers.takeOutcomes()) {
    const { tag } = outcome;
    switch (tag.kind) {
      case 'controller':
        broker.channel.onOutcome(tag, outcome);
        break;
      case 'follower':
        takeFetched(broker, tag.leaderId, outcome);
        break;
      case 'followerRange':
        broker.follower.onRange(tag.rangeAsk, outcome);
        break;
      case 'raft':
        onRaftOutcome(broker.quorum, tag, outcome);
        // A new leader has no heartbeat connection to a voter that died before the election, such as its predecessor.
        if (
          tag.request.kind === 'BeginQuorumEpoch' &&
          outcome.kind === 'failed' &&
          outcome.reason === 'disconnected'
        ) {
          broker.controller.onDisconnected(tag.request.voterId);
        }
        break;
      case 'endOffset':
        broker.endOffsets.onOutcome(tag, outcome);
        break;
      case 'leaderEndOffsets':
        broker.leaderEndOffsets.onOutcome(tag, outcome);
        break;
      case 'logEndProbe':
        broker.logEnds.onOutcome(tag, outcome);
        break;
      case 'repair':
      case 'lostStart':
        broker.missing.onOutcome(tag, outcome);
        break;
      case 'schemas':
        broker.schemas.onOutcome(outcome);
        break;
      case 'tier':
        broker.tier?.onOutcome(tag, outcome);
        break;
      case 'shareState':
        broker.shareStateClient.onOutcome(tag, outcome);
        break;
      case 'deadLetters':
        broker.sharePartitions.deadLetters.onOutcome(tag, outcome);
        break;
      case 'markers':
      case 'addPartitions':
      case 'producerLookup':
        broker.transactions.onOutcome(tag, outcome);
        break;
      default:
        unreachable(tag);
    }
  }
}

/** Passes a leader's Fetch response to the follower. The log writes its records from the buffer that received them. */
function takeFetched(broker: Parts, leaderId: number, outcome: PeerOutcome<unknown>): void {
  const frame = outcome.kind === 'replied' ? outcome.frame : null;
  if (frame !== null) broker.logs.offer(frame, 'untilWritten');
  broker.follower.onFetched(leaderId, outcome);
  if (frame !== null && !broker.logs.endOffer()) broker.connections.release(frame);
  // A follower fills its memory without a producer of its own.
  broker.memorySpace?.check(broker.nowMs);
}

/** Reports newly failed log directories, and wakes the requests that wait for their partitions. */
function noteFailedDirectories(broker: Parts): void {
  for (const directory of broker.logs.takeFailedDirectories()) {
    broker.lifecycle?.onDirectoryFailed();
    for (const partition of broker.partitions.values()) {
      if (partition.log?.logDirectory === directory) broker.partitions.touch(partition);
    }
  }
}

function hasMemoryForStarved({ waiting, sharePartitions, connections }: Parts): boolean {
  const hasStarved = waiting.hasStarved || sharePartitions.waiting.hasStarved;
  return hasStarved && !connections.isMemoryExhausted();
}

function wakeStarvedFetches(broker: Parts): void {
  if (!hasMemoryForStarved(broker)) return;
  broker.waiting.wakeStarved();
  broker.sharePartitions.waiting.wakeStarved();
}

function servesClients(broker: Parts): boolean {
  return broker.isReady && broker.takesRequests && broker.tier?.holdsRequests !== true;
}

function takeFrames(broker: Parts): void {
  const { connections } = broker;
  if (connections.withFrames.size === 0) return;
  const budget = { frames: FRAMES_PER_TICK_MAX, bytes: BYTES_PER_TICK_MAX };
  const repliedBytesMax = connections.repliedBytes + REPLY_BYTES_PER_TICK_MAX;
  for (const connection of [...connections.withFrames]) {
    if (budget.bytes <= 0 || budget.frames <= 0) break;
    // Once the tick's response budget is used up, defer only fetches, so that heartbeats never wait behind large
    // responses.
    if (connections.repliedBytes >= repliedBytesMax && isFetchNext(connection)) continue;
    // Controller listeners are served from the first tick to the last, whatever the broker's state.
    if (!connection.requester.isController && !servesClients(broker)) continue;
    takeFramesOf(broker, connection, budget, repliedBytesMax);
    if (connection.isGone && connection.frames.size === 0) {
      connections.remove(connection.requester.connectionId);
    }
    // Round robin: the connection moves to the end of the queue for the next tick.
    if (connections.withFrames.delete(connection)) connections.withFrames.add(connection);
  }
  forgetClosed(broker);
}

function takeFramesOf(
  broker: Parts,
  connection: Connection,
  budget: { frames: number; bytes: number },
  repliedBytesMax: number,
): void {
  const { connections, counters } = broker;
  const countMax = Math.min(FRAMES_PER_CONNECTION_MAX, budget.frames);
  let workBytes = 0;
  for (let count = 0; count < countMax; count++) {
    if (workBytes >= BYTES_PER_CONNECTION_MAX) break;
    connections.holdsProduce = broker.logs.isBehind;
    if (!connections.canTakeFrame(connection)) break;
    if (connections.repliedBytes >= repliedBytesMax && isFetchNext(connection)) break;
    if (holdForFault(broker, connection)) break;
    const frame = connections.takeFrame(connection);
    connection.lastActiveAtMs = broker.nowMs;
    budget.frames--;
    const decompressedBytes = counters.decompressedBytes;
    const bringsRecords = isProduce(frame);
    if (bringsRecords) broker.logs.offer(frame, 'cached');
    dispatchFrame(broker, connection, frame);
    workBytes += frame.length + counters.decompressedBytes - decompressedBytes;
    // Release a Produce frame unless the log has kept it. Frames of other APIs may be referenced until the tick ends.
    if (bringsRecords && !broker.logs.endOffer()) connections.release(frame);
  }
  budget.bytes -= workBytes;
}

/**
 * Runs the timers that are due. Most components are polled only if a deadline has passed or I/O has completed, because
 * polling them all would take a twelfth of a tick that handles only a heartbeat. A timer that becomes due because of
 * this tick's requests therefore runs in the next tick, which follows immediately.
 */
function runDeadlines(broker: Parts, hasCompletions: boolean): void {
  const { nowMs, wallMs } = broker;
  broker.memorySpace?.advance(nowMs, wallMs);
  if (broker.logs.nextDeadlineMs() <= nowMs) broker.logs.advance(nowMs, wallMs);
  if (broker.quorum.nextDeadlineMs(broker.image) <= nowMs) {
    broker.quorum.runDeadlines(broker.image);
  }
  broker.peers.onDeadlines(nowMs);
  takeOutcomes(broker);
  broker.follower.advanceTruncations(nowMs);
  if (broker.isReady) broker.repairs.advance();
  if (!hasCompletions && nowMs < broker.dueAtMs && !broker.isStopping) return;
  broker.channel.onDeadlines(nowMs);
  broker.controller.runDeadlines();
  broker.authenticator.onDeadlines(nowMs);
  broker.registrar?.onDeadlines(nowMs);
  broker.lifecycle?.onDeadlines(nowMs);
  broker.replication.onDeadlines(nowMs);
  broker.logEnds.onDeadlines(nowMs);
  broker.shareStateClient.onDeadlines(nowMs);
  broker.replicas.onDeadlines(nowMs);
  if (!broker.isReady) return;
  for (const it of broker.coordinators) it.onDeadlines(nowMs, wallMs);
  if (broker.isStopping) {
    broker.waiting.wakeAll();
    for (const it of broker.coordinators) it.dropAll();
  }
  broker.fetchSessions.dropUnused(nowMs);
  if (broker.connections.nextDeadlineMs() <= nowMs) {
    broker.connections.closeIdle(broker.config.long('connections.max.idle.ms'), nowMs);
  }
}

/**
 * Times out the requests in the purgatory. It runs after the tick's log writes, so that a write can still complete a
 * request whose deadline falls in this tick.
 */
function expireWaiting(broker: Parts, repliedBytesMax: number): void {
  if (!broker.isReady) return;
  broker.waiting.onDeadlines(broker.nowMs);
  broker.deletions.advance();
  if (broker.waiting.hasWoken) settle(broker, repliedBytesMax);
  else deliver(broker);
}

/**
 * Writes appended batches, advances high watermarks and completes the requests that this unblocks, until nothing
 * changes. Fetches beyond the response size budget wait for the next tick, which follows immediately.
 */
function settle(broker: Parts, repliedBytesMax: number): void {
  const { counters, nowMs, wallMs } = broker;
  for (let round = 1; ; round++) {
    assert(round <= SETTLE_ROUNDS_MAX, 'the tick did not settle within the round limit');
    if (round > counters.settleRoundsMax) counters.settleRoundsMax = round;
    broker.logs.writeQueued();
    noteFailedDirectories(broker);
    if (broker.isReady) broker.directories.advance();
    let hasMoved = applyCommitted(broker);
    if (broker.replicas.advance()) hasMoved = true;
    if (broker.isReady) {
      for (const it of broker.coordinators) if (it.advance(nowMs, wallMs)) hasMoved = true;
    }
    const { waiting } = broker;
    // The acknowledgements are queued before the fetches that the same records have woken.
    for (const parked of waiting.takeFinishedProduces())
      broker.reply(parked.ticket, parked.response);
    for (const fetch of broker.sharePartitions.waiting.takeWoken()) {
      serveShareFetch(broker, fetch);
    }
    if (waiting.hasWoken && broker.connections.repliedBytes < repliedBytesMax) {
      for (const fetch of waiting.takeWokenFetches()) {
        serveWokenFetch(broker, fetch);
        if (broker.connections.repliedBytes >= repliedBytesMax) break;
      }
    }
    if (deliver(broker)) hasMoved = true;
    if (!hasMoved && !broker.logs.hasQueued) break;
  }
  broker.logs.startFlushes();
}

/**
 * Serves a parked fetch that was woken, and sends its response immediately. This lowers end-to-end latency: the records
 * wait only for the acknowledgements that are ready, and not for the rest of the tick.
 */
function serveWokenFetch(broker: Parts, fetch: ParkedFetch): void {
  const slot = broker.connections.findSlot(fetch.ticket);
  resumeFetch(broker, fetch);
  deliver(broker);
  if (slot !== undefined) broker.connections.sendNow(slot.connectionId, broker.nowMs);
}

function nextDeadlineMs(broker: Parts): number {
  const { nowMs } = broker;
  broker.connections.holdsProduce = broker.logs.isBehind;
  if (broker.connections.hasTakeableFrames(!servesClients(broker))) return nowMs;
  if (broker.peers.hasOutcomes || broker.waiting.hasWoken || broker.replicas.isOpening)
    return nowMs;
  if (hasMemoryForStarved(broker)) return nowMs;
  let deadlineMs = Math.min(
    broker.logs.nextDeadlineMs(),
    broker.memorySpace?.nextDeadlineMs ?? Infinity,
    broker.quorum.nextDeadlineMs(broker.image),
    broker.controller.nextDeadlineMs(),
    broker.peers.nextDeadlineMs(),
    broker.channel.nextDeadlineMs(),
    broker.registrar?.nextDeadlineMs() ?? Infinity,
    broker.lifecycle?.nextDeadlineMs() ?? Infinity,
    nextDueMs(broker),
    broker.replication.nextDeadlineMs(),
    broker.replicas.nextDeadlineMs(),
    broker.logEnds.nextDeadlineMs(),
    broker.shareStateClient.nextDeadlineMs(),
    broker.follower.nextDeadlineMs(),
    broker.quotas.nextDeadlineMs(),
    broker.admission.nextDeadlineMs(),
    broker.authenticator.nextDeadlineMs(),
  );
  if (!broker.isReady) return deadlineMs;
  deadlineMs = Math.min(
    deadlineMs,
    broker.waiting.nextDeadlineMs,
    broker.deletions.nextDeadlineMs(),
    broker.repairs.nextDeadlineMs(),
    broker.connections.nextDeadlineMs(),
    broker.fetchSessions.nextDeadlineMs,
  );
  for (const it of broker.coordinators) deadlineMs = Math.min(deadlineMs, it.nextDeadlineMs(nowMs));
  return deadlineMs;
}
