/**
 * Decodes the requests of a recording that its replay has not reached, without a broker. This shows what clients sent to
 * another version, whose replay diverges.
 */
import { getOrMake } from '../../base/collections/maps.ts';
import type { Api } from '../../protocol/api.ts';
import { HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../protocol/api-keys.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { servedApis } from '../server/apis.ts';
import { type RecordedFrame, recordedFrames } from './recorded-frames.ts';

export type RecordedRequest = RecordedFrame & {
  readonly clientId: string | null;
  readonly api: Api<object, object>;
  readonly version: number;
  readonly request: object;
};

export class UnreplayedRequests {
  private readonly path: string;
  /** How many of the frames that `recordedFrames` yields have arrived in the replay. */
  private frameCount = 0;
  /** The positions of those that the broker has not taken, by connection and header. A request may queue for many ticks. */
  private readonly queued: Map<string, number[]> = new Map();

  constructor(path: string) {
    this.path = path;
  }

  onArrived(connectionId: number, frame: Buffer): void {
    const position = this.frameCount++;
    if (connectionId < 0) return;
    const key = keyOf(connectionId, frame);
    getOrMake(this.queued, key, () => []).push(position);
  }

  onTaken(connectionId: number, frame: Buffer): void {
    const key = keyOf(connectionId, frame);
    const positions = this.queued.get(key);
    positions?.shift();
    if (positions?.length === 0) this.queued.delete(key);
  }

  /** Yields the requests in arrival order. Throws a `RecordingDamagedError` when it reaches damage. */
  *[Symbol.iterator](): Generator<RecordedRequest> {
    const queued = new Set([...this.queued.values()].flat());
    let position = -1;
    for (const recorded of recordedFrames(this.path)) {
      position++;
      if (position < this.frameCount && !queued.has(position)) continue;
      const request = recorded.connectionId < 0 ? null : decode(recorded);
      if (request !== null) yield request;
    }
  }
}

function keyOf(connectionId: number, frame: Buffer): string {
  return `${connectionId} ${frame.toString('hex', 0, HEADER_PREFIX_BYTES)}`;
}

/** Returns null for a frame that the broker would reject, and for the raw SASL token of an old client. */
function decode(recorded: RecordedFrame): RecordedRequest | null {
  const { frame } = recorded;
  if (frame.length < HEADER_PREFIX_BYTES) return null;
  const [apiKey, version] = [frame.readInt16BE(0), frame.readInt16BE(2)];
  const api = servedApis.findAt(apiKey, version, false) ?? servedApis.findAt(apiKey, version, true);
  if (api === undefined) return null;
  const reader = new WireReader(frame);
  try {
    const { clientId } = readRequestHeader(reader, requestHeaderVersion(apiKey, version));
    return { ...recorded, clientId, api, version, request: api.read(reader, version) };
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
