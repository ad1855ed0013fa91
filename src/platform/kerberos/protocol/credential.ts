/** A ticket as its client holds it, and the AP-REQ with which the client presents it (RFC 4120, section 5.5.1). */
import * as asn1 from './asn1.ts';
import { encrypt, type Key, type RandomBytes } from './encryption.ts';
import type { Principal } from './principal.ts';

export type Credential = {
  readonly client: Principal;
  readonly service: Principal;
  readonly sessionKey: Key;
  /** The encoded ticket, which only the service can decrypt. */
  readonly ticket: Buffer;
  readonly startMs: number;
  readonly endMs: number;
  /** The time until which the ticket can be renewed; 0 if it is not renewable. */
  readonly renewUntilMs: number;
};

export const MessageType = {
  TICKET: 1,
  AUTHENTICATOR: 2,
  TICKET_CONTENT: 3,
  AS_REQUEST: 10,
  AS_REPLY: 11,
  TGS_REQUEST: 12,
  TGS_REPLY: 13,
  AP_REQUEST: 14,
  AP_REPLY: 15,
  AS_REPLY_CONTENT: 25,
  TGS_REPLY_CONTENT: 26,
  AP_REPLY_CONTENT: 27,
  ERROR: 30,
} as const;

export const MUTUAL_REQUIRED: number = asn1.flag(2);
export const RENEWABLE: number = asn1.flag(8);

export type ApRequest = {
  readonly options: number;
  /** The key usage with which the authenticator is encrypted. */
  readonly usage: number;
  readonly checksumType: number;
  readonly checksum: Buffer;
  readonly wallMs: number;
  readonly microseconds: number;
  readonly subkey: Key | null;
  readonly sequenceNumber: number | null;
};

export function encodeApRequest(
  { client, sessionKey, ticket }: Credential,
  request: ApRequest,
  randomBytes: RandomBytes,
): Buffer {
  const { subkey, sequenceNumber } = request;
  const authenticator = asn1.message(MessageType.AUTHENTICATOR, {
    0: asn1.integer(asn1.PROTOCOL_VERSION),
    1: asn1.text(client.realm),
    2: asn1.name(client),
    3: asn1.sequence({ 0: asn1.integer(request.checksumType), 1: asn1.octets(request.checksum) }),
    4: asn1.integer(request.microseconds),
    5: asn1.time(request.wallMs),
    6: subkey === null ? null : asn1.key(subkey),
    7: sequenceNumber === null ? null : asn1.integer(sequenceNumber),
  });
  const cipher = encrypt(sessionKey, request.usage, authenticator, randomBytes);
  return asn1.message(MessageType.AP_REQUEST, {
    0: asn1.integer(asn1.PROTOCOL_VERSION),
    1: asn1.integer(MessageType.AP_REQUEST),
    2: asn1.flags(request.options),
    3: ticket,
    4: asn1.encrypted(sessionKey.type, cipher),
  });
}

/**
 * Returns the microseconds of a timestamp. The last three digits are random, because some servers take two
 * authenticators with the same time for a replay.
 */
export function microsecondsOf(wallMs: number, randomBytes: RandomBytes): number {
  return (Math.floor(wallMs) % 1000) * 1000 + (randomBytes(2).readUInt16BE() % 1000);
}

/** Returns a nonce or an initial sequence number. It has 30 bits, because some peers read it as a signed integer. */
export function randomNumber(randomBytes: RandomBytes): number {
  return randomBytes(4).readUInt32BE() >>> 2;
}
