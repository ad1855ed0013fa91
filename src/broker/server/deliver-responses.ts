/**
 * Delivers each queued response. A client gets it as encoded bytes. For an internal request of this node, the function
 * that continues with the response is called (`follow-ups.ts`). That function can produce more responses, and requests
 * for the controller in this process. This module handles those as well, so nothing deliverable remains when `deliver`
 * returns.
 */
import { assert, unreachable } from '../../base/assert.ts';
import { ApiKey, responseHeaderVersion } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { areInMemory, type Chunk } from '../../protocol/file-range.ts';
import { writeResponseHeader } from '../../protocol/generated/headers.ts';
import { WireWriter } from '../../protocol/wire-writer.ts';
import type { InnerRequest, ReplySlot } from '../connections/connection.ts';
import type { ServedApi } from '../handlers/served-api.ts';
import { NO_TICKET, type QueuedResponse } from '../node/response-queue.ts';
import type { ApiTable } from './api-table.ts';
import { envelopeErrorResponse } from './envelope.ts';
import type { ResponseDelivery } from './fault-port.ts';
import { runFollowUp } from './follow-ups.ts';
import { serveLocal } from './local-requests.ts';
import type { RequestPorts } from './request-ports.ts';

/**
 * The size from which a response is sent immediately instead of at the end of the tick. Its bytes are then still in the
 * CPU cache, and the next response can reuse its memory.
 */
const SEND_NOW_BYTES = 128 * 1024;
const NO_CHUNKS: readonly Uint8Array[] = [];

/**
 * Delivers all queued responses. Returns whether it handled the response to an internal request or served a request to
 * the local controller, since either may have appended records that the tick must write.
 */
export function deliver(broker: RequestPorts): boolean {
  const { responses, tickets, channel } = broker;
  let hasRunFollowUp = false;
  for (;;) {
    const answer = responses.take();
    if (answer === undefined) {
      const asked = channel.takeLocal();
      if (asked === undefined) return hasRunFollowUp;
      hasRunFollowUp = true;
      serveLocal(broker, asked);
    } else if (answer.ticket > NO_TICKET) {
      deliverToClient(broker, answer);
    } else {
      const due = tickets.close(answer.ticket, answer.response);
      if (due === undefined) continue;
      hasRunFollowUp = true;
      runFollowUp(broker, due);
    }
  }
}

/** Delivers the responses that fault injection delayed and that are now due. At shutdown all of them are due. */
export function deliverDue(broker: RequestPorts): void {
  if (broker.faultPort === null) return;
  const dueMs = broker.isStopping ? Infinity : broker.nowMs;
  for (const leaving of broker.faultPort.takeDue(dueMs)) {
    const slot = broker.connections.findSlot(leaving.answer.ticket);
    if (slot !== undefined) deliverWithFault(broker, slot, leaving);
  }
}

/** Returns when `deliverDue` is next due. */
export function nextDueMs({ faultPort, isStopping, nowMs }: RequestPorts): number {
  const dueMs = faultPort?.nextDeadlineMs() ?? Infinity;
  return isStopping && dueMs < Infinity ? nowMs : dueMs;
}

function deliverToClient(broker: RequestPorts, answer: QueuedResponse): void {
  const slot = broker.connections.findSlot(answer.ticket);
  if (slot === undefined) return;
  const { faultPort } = broker;
  if (faultPort === null) {
    reply(broker, slot, answer);
    return;
  }
  const leaving = faultPort.onAnswer(slot, answer, broker.nowMs);
  if (leaving?.answer !== answer) broker.clientWatch?.onFault(slot);
  if (leaving !== null) deliverWithFault(broker, slot, leaving);
}

/** Delivers a response as fault injection specifies: whole, truncated, or never. */
function deliverWithFault(
  broker: RequestPorts,
  slot: ReplySlot,
  { answer, arrives }: ResponseDelivery,
): void {
  const { connections, apis } = broker;
  const connection = connections.find(slot.connectionId);
  if (arrives === 'whole' || connection === undefined) {
    reply(broker, slot, answer);
    return;
  }
  if (arrives === 'never') {
    connections.silence(connection);
    return;
  }
  const { kind, response } = answer;
  const chunks =
    kind === 'frame' ? withLength(response as Buffer) : encodeReply(apis, slot, response!);
  assert(areInMemory(chunks));
  const whole = Buffer.concat(chunks);
  connections.fillAndClose(slot, [whole.subarray(0, whole.length >> 1)]);
}

function reply(broker: RequestPorts, slot: ReplySlot, { kind, response }: QueuedResponse): void {
  const { quotas, connections, apis, counters, nowMs } = broker;
  counters.onCompleted(slot.inner?.apiKey ?? slot.apiKey, slot.takenAtMs, nowMs);
  switch (kind) {
    case 'response':
      if (quotas.isEnabled) quotas.onReply(slot, response!);
      countErrors(broker, slot, response!);
      fill(broker, slot, encodeReply(apis, slot, response!));
      return;
    case 'frame':
      broker.clientWatch?.onForwardedResponse(slot, response as Buffer);
      fill(broker, slot, withLength(response as Buffer));
      return;
    case 'none':
      if (quotas.isEnabled) quotas.onNoReply(slot);
      connections.fill(slot, NO_CHUNKS);
      return;
    case 'refused':
      refuse(broker, slot);
      return;
    default:
      unreachable(kind);
  }
}

function countErrors(broker: RequestPorts, slot: ReplySlot, response: object): void {
  const { counters, connections, clientErrors, nowMs } = broker;
  const { errorCount } = counters;
  counters.onReply(slot.inner?.apiKey ?? slot.apiKey, response);
  const hasErrors = counters.errorCount !== errorCount;
  broker.clientWatch?.onResponse(slot, response, hasErrors);
  const isAwaited = clientErrors.hasUnresolvedErrors(slot);
  if (!hasErrors && !isAwaited) return;
  const requester = connections.find(slot.connectionId)?.requester;
  if (requester === undefined) return;
  if (isAwaited) clientErrors.noteSuccess(slot, requester, response, nowMs);
  if (hasErrors) clientErrors.noteErrors(slot, requester, response, nowMs);
}

function fill(broker: RequestPorts, slot: ReplySlot, chunks: readonly Chunk[]): void {
  const sizeBytes = broker.connections.fill(slot, chunks);
  // A file range of any size must reach the transport before its log can change.
  if (sizeBytes >= SEND_NOW_BYTES || !areInMemory(chunks))
    broker.connections.sendNow(slot.connectionId, broker.nowMs);
}

/** Makes the requester retry. A forwarding broker gets NOT_CONTROLLER, and a client's connection is closed. */
function refuse(broker: RequestPorts, slot: ReplySlot): void {
  const { quotas, connections, apis } = broker;
  if (slot.inner !== null) {
    slot.inner = null;
    const refused = envelopeErrorResponse(ErrorCode.NOT_CONTROLLER);
    connections.fill(slot, encodeReply(apis, slot, refused));
    return;
  }
  if (quotas.isEnabled) quotas.onNoReply(slot);
  connections.fillAndClose(slot, NO_CHUNKS);
}

/** Encodes a response with its length prefix and header. The `records` of a Fetch are not copied. */
function encodeReply(
  apis: ApiTable<RequestPorts>,
  slot: ReplySlot,
  response: object,
): readonly Chunk[] {
  return slot.inner === null
    ? encodeFrame(slot, apis.get(slot.apiKey), response)
    : encodeForwardedReply(apis, slot, slot.inner, response);
}

function encodeFrame(slot: ReplySlot, api: ServedApi<RequestPorts>, response: object): Chunk[] {
  const writer = new WireWriter();
  writer.beginFrame();
  const headerVersion = responseHeaderVersion(slot.apiKey, slot.apiVersion);
  writeResponseHeader(writer, { correlationId: slot.correlationId }, headerVersion);
  api.write(writer, response, slot.apiVersion);
  return writer.endFrameWithRanges();
}

/** Encodes the response to a forwarded request inside an Envelope response (KIP-590). */
function encodeForwardedReply(
  apis: ApiTable<RequestPorts>,
  slot: ReplySlot,
  inner: InnerRequest,
  response: object,
): Chunk[] {
  const { apiKey, apiVersion, correlationId } = inner;
  const writer = new WireWriter();
  writeResponseHeader(writer, { correlationId }, responseHeaderVersion(apiKey, apiVersion));
  apis.get(apiKey).write(writer, response, apiVersion);
  const envelope = { responseData: writer.toBuffer(), errorCode: ErrorCode.NONE };
  return encodeFrame(slot, apis.get(ApiKey.Envelope), envelope);
}

function withLength(frame: Buffer): Buffer[] {
  const length = Buffer.allocUnsafe(4);
  length.writeInt32BE(frame.length, 0);
  return [length, frame];
}
