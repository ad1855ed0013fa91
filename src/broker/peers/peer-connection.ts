/** One outbound connection to another node. It frames requests, and matches responses to them. */
import { RingQueue } from '../../base/collections/ring-queue.ts';
import type { Api } from '../../protocol/api.ts';
import { ApiKey, responseHeaderVersion } from '../../protocol/api-keys.ts';
import type { PeerRole } from '../../protocol/config/endpoints.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { readResponseHeader } from '../../protocol/generated/headers.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { writeRequest } from '../../protocol/request-frame.ts';
import type { SaslClientAuthenticator } from '../../protocol/sasl/sasl-client-authenticator.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { WireWriter } from '../../protocol/wire-writer.ts';

/** The client side of any API, such as `brokerHeartbeat`. The sender of a request knows the message types. */
export type PeerApi = Api<object, object>;

export type PeerAddress = { readonly host: string; readonly port: number };

export type PeerRequest<Tag> = {
  readonly address: PeerAddress;
  /** The role in which the peer is addressed. It selects the listener and this node's credentials. */
  readonly role: PeerRole;
  /**
   * A name that selects which of this node's connections to the peer carries the request. Each name (lane) has its own
   * connection, so that a long poll does not block other requests.
   */
  readonly lane: string;
  readonly api: PeerApi;
  readonly request: object;
  /** The lowest acceptable API version. The request fails if the peer supports only older ones. */
  readonly minVersion?: number;
  readonly timeoutMs: number;
  /**
   * Identifies the component of this node that sends the request, and carries the state that it needs to handle the
   * response or failure.
   */
  readonly tag: Tag;
};

type InFlight<Tag> = {
  readonly correlationId: number;
  readonly api: PeerApi;
  readonly apiVersion: number;
  readonly deadlineMs: number;
  /** The sender's tag. Null for the connection's own setup requests (ApiVersions and SASL). */
  readonly tag: Tag | null;
};

export type WaitingRequest<Tag> = {
  readonly peerRequest: PeerRequest<Tag>;
  readonly deadlineMs: number;
};

export type PeerReply<Tag> = {
  readonly apiKey: number;
  readonly response: object;
  readonly tag: Tag | null;
};

/** Describes the request that the next frame on a connection responds to. */
export type AwaitedReply = {
  readonly role: PeerRole;
  readonly apiKey: number;
  readonly apiVersion: number;
};

export class PeerConnection<Tag> {
  readonly key: string;
  readonly connectionId: number;
  readonly address: PeerAddress;
  readonly role: PeerRole;
  private readonly clientId: string;
  /** The versions that the peer supports, by API key. Empty until the ApiVersions response arrives. */
  peerVersions: ReadonlyMap<number, Pick<PeerApi, 'minVersion' | 'maxVersion'>> = new Map();
  /** Whether requests can be sent. They wait until versions are negotiated and authentication is complete. */
  isOpen = false;
  /** The authentication in progress, or null. */
  login: SaslClientAuthenticator | null = null;
  /** The time from which the next request triggers re-authentication (KIP-368). */
  renewsAtMs: number = Infinity;
  /** Whether re-authentication is waiting for the requests in flight to complete. */
  isRenewing = false;
  /**
   * When the reconnect backoff after a TLS or SASL failure ends. The queued requests fail at that time, and a new
   * connection is allowed. Infinity if there was no such failure.
   */
  failsAtMs: number = Infinity;
  readonly waiting: RingQueue<WaitingRequest<Tag>> = new RingQueue();
  readonly inFlight: RingQueue<InFlight<Tag>> = new RingQueue();
  outgoing: Uint8Array[] = [];
  private lastCorrelationId = 0;

  constructor(
    key: string,
    connectionId: number,
    { address, role, lane }: Pick<PeerRequest<Tag>, 'address' | 'role' | 'lane'>,
    clientId: string,
  ) {
    this.key = key;
    this.connectionId = connectionId;
    this.address = address;
    this.role = role;
    this.clientId = `${clientId}-${lane}`;
  }

  /** Returns the highest version of the API that both sides support, or undefined if there is none. */
  commonVersion(api: PeerApi): number | undefined {
    const peer = this.peerVersions.get(api.key);
    if (peer === undefined) return undefined;
    const version = Math.min(peer.maxVersion, api.maxVersion);
    return version >= Math.max(peer.minVersion, api.minVersion) ? version : undefined;
  }

  enqueue(
    api: PeerApi,
    apiVersion: number,
    request: object,
    tag: Tag | null,
    deadlineMs: number,
  ): void {
    this.lastCorrelationId = (this.lastCorrelationId + 1) & 0x7fff_ffff;
    const correlationId = this.lastCorrelationId;
    const writer = new WireWriter();
    writer.beginFrame();
    writeRequest(writer, api, apiVersion, correlationId, this.clientId, request);
    for (const chunk of writer.endFrame()) this.outgoing.push(chunk);
    this.inFlight.push({ correlationId, api, apiVersion, deadlineMs, tag });
  }

  /**
   * Decodes the response to the oldest request in flight. Throws a `ProtocolError` if it is invalid, and leaves the
   * request in flight.
   */
  takeReply(frame: Buffer): PeerReply<Tag> {
    const inFlight = this.inFlight.peek();
    if (inFlight === undefined)
      throw new ProtocolError('received a response with no request in flight');
    const { api, tag } = inFlight;
    const apiKey = api.key;
    let { apiVersion } = inFlight;
    const reader = new WireReader(frame);
    const header = readResponseHeader(reader, responseHeaderVersion(apiKey, apiVersion));
    if (header.correlationId !== inFlight.correlationId) {
      throw new ProtocolError(
        `response has correlation id ${header.correlationId}, expected ${inFlight.correlationId}`,
      );
    }
    // Every ApiVersions response starts with the error code. An error response is encoded as version 0.
    const isRefused =
      apiKey === ApiKey.ApiVersions &&
      new WireReader(frame, reader.position).int16() !== ErrorCode.NONE;
    if (isRefused) apiVersion = 0;
    const response = api.read(reader, apiVersion);
    // The request is removed only after decoding, so that it fails with the connection if the response is malformed.
    this.inFlight.shift();
    return { apiKey, response, tag };
  }

  /** Returns the earliest deadline. Responses arrive in request order, but deadlines may be in any order. */
  oldestDeadlineMs(): number {
    let deadlineMs = this.failsAtMs;
    for (let i = 0; i < this.inFlight.size; i++) {
      deadlineMs = Math.min(deadlineMs, this.inFlight.at(i)!.deadlineMs);
    }
    for (let i = 0; i < this.waiting.size; i++) {
      deadlineMs = Math.min(deadlineMs, this.waiting.at(i)!.deadlineMs);
    }
    return deadlineMs;
  }

  /** Removes all queued and in-flight requests, and returns their tags. */
  takeTags(): Tag[] {
    const tags: Tag[] = [];
    for (let it = this.inFlight.shift(); it !== undefined; it = this.inFlight.shift()) {
      if (it.tag !== null) tags.push(it.tag);
    }
    for (let it = this.waiting.shift(); it !== undefined; it = this.waiting.shift()) {
      tags.push(it.peerRequest.tag);
    }
    return tags;
  }
}
