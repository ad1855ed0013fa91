/** Decodes the requests in a recording without a broker. This shows what clients sent even if the replay diverges. */

import { recordedFrames } from '../../broker/recorder/recorded-frames.ts';
import { servedApis } from '../../broker/server/apis.ts';
import { HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../protocol/api-keys.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';

export type RecordedRequest = {
  readonly tickCount: number;
  readonly wallMs: number;
  /** The fields to print for the request, by name. */
  readonly about: Readonly<Record<string, unknown>>;
};

/** Yields the client requests that arrived once `tickCountMin` ticks had completed. */
export function* recordedRequests(path: string, tickCountMin: number): Generator<RecordedRequest> {
  for (const { connectionId, frame, tickCount, wallMs } of recordedFrames(path)) {
    if (connectionId < 0 || tickCount < tickCountMin) continue;
    const sent = readRequest(frame);
    if (sent !== null) yield { tickCount, wallMs, about: { connectionId, ...sent } };
  }
}

/**
 * Decodes a request. Returns null for a frame that the broker would reject, and for the raw SASL token of an old
 * client.
 */
function readRequest(frame: Buffer): object | null {
  if (frame.length < HEADER_PREFIX_BYTES) return null;
  const [apiKey, version] = [frame.readInt16BE(0), frame.readInt16BE(2)];
  const find = (isController: boolean) => servedApis.findAt(apiKey, version, isController);
  const api = find(false) ?? find(true);
  if (api === undefined) return null;
  const reader = new WireReader(frame);
  try {
    const { clientId } = readRequestHeader(reader, requestHeaderVersion(apiKey, version));
    return { clientId, api: api.name, version, request: api.read(reader, version) };
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
