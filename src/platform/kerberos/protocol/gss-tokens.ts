/** The tokens of Kerberos as a GSS-API mechanism (RFC 4121), as SASL (RFC 4752) and SPNEGO (RFC 4178) use them. */
import { readDer } from '../../../base/der/der.ts';
import { encodeDer, encodeObjectIdentifier } from '../../../base/der/der-writer.ts';
import { areBytesEqual } from '../../../base/hash.ts';
import * as asn1 from './asn1.ts';
import { checksum, type Key, KeyUsage } from './encryption.ts';
import { KerberosError } from './kerberos-error.ts';

export const TokenId = { AP_REQUEST: 0x0100, AP_REPLY: 0x0200, WRAP: 0x0504 } as const;
/** The checksum type of an authenticator that holds GSS-API flags instead of a checksum. */
export const GSS_CHECKSUM_TYPE = 0x8003;
export const GSS_CHECKSUM_BYTES = 24;
/** The size of the hash of the channel bindings, with which such a checksum starts. */
export const BINDINGS_BYTES = 16;
/** SASL's offer or choice of no security layer, and therefore of no buffer size. Kafka relies on TLS instead. */
export const NO_SECURITY_LAYER: Buffer = Buffer.of(1, 0, 0, 0);

const CONTEXT_TOKEN_TAG = 0x60;
const KERBEROS_OID = encodeObjectIdentifier('1.2.840.113554.1.2.2');
const SPNEGO_OID = encodeObjectIdentifier('1.3.6.1.5.5.2');
const HEADER_BYTES = 16;
const WrapFlag = { SENT_BY_ACCEPTOR: 1, SEALED: 2, ACCEPTOR_SUBKEY: 4 } as const;

function prefixOf(tokenId: number): Buffer {
  return Buffer.concat([KERBEROS_OID, Buffer.of(tokenId >> 8, tokenId & 0xff)]);
}

export function encodeContextToken(tokenId: number, message: Buffer): Buffer {
  return encodeDer(CONTEXT_TOKEN_TAG, prefixOf(tokenId), message);
}

/** Returns the Kerberos message in a context token. */
export function readContextToken(tokenId: number, token: Buffer): Buffer {
  const prefix = prefixOf(tokenId);
  const content = token[0] === CONTEXT_TOKEN_TAG ? readDer(token).content : token.subarray(0, 0);
  if (content.subarray(0, prefix.length).equals(prefix)) return content.subarray(prefix.length);
  const expected = tokenId === TokenId.AP_REQUEST ? 'AP-REQ' : 'AP-REP';
  throw new KerberosError(`the token is not a Kerberos ${expected}`);
}

/** Returns the SPNEGO token that offers only Kerberos, and carries its initial token. */
export function encodeSpnegoToken(initialToken: Buffer): Buffer {
  const offer = asn1.sequence({ 0: asn1.list([KERBEROS_OID]), 2: asn1.octets(initialToken) });
  return encodeDer(CONTEXT_TOKEN_TAG, SPNEGO_OID, asn1.tagged(0, offer));
}

/** Returns the Kerberos token in a server's SPNEGO token (NegTokenResp). */
export function readSpnegoReply(token: Buffer): Buffer {
  return asn1.readChoice(token, 1).bytes(2);
}

/** What one side of an established context needs to write and read wrap tokens. */
export type WrapContext = {
  readonly key: Key;
  readonly isAcceptor: boolean;
  /** Whether `key` is the subkey from the acceptor's AP-REP. */
  readonly isAcceptorSubkey: boolean;
  /** The sequence number of this side's token. SASL sends only one in each direction. */
  readonly sequenceNumber: number;
};

/** Returns a wrap token that protects the payload's integrity, without encrypting it. */
export function wrap(context: WrapContext, payload: Buffer): Buffer {
  const { key, isAcceptor, isAcceptorSubkey } = context;
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(TokenId.WRAP);
  header[2] =
    (isAcceptor ? WrapFlag.SENT_BY_ACCEPTOR : 0) |
    (isAcceptorSubkey ? WrapFlag.ACCEPTOR_SUBKEY : 0);
  header[3] = 0xff;
  header.writeUInt32BE(context.sequenceNumber, 12);
  const sum = wrapChecksum(key, isAcceptor, payload, header);
  header.writeUInt16BE(sum.length, 4);
  return Buffer.concat([header, payload, sum]);
}

/**
 * Verifies the peer's wrap token and returns its payload. The sequence number is not compared, as in Java: Go's clients
 * always send 0, and a context accepts only one token.
 */
export function unwrap({ key, isAcceptor }: WrapContext, token: Buffer): Buffer {
  if (token.length <= HEADER_BYTES || token.readUInt16BE() !== TokenId.WRAP) {
    throw new KerberosError('the token is not a GSS-API wrap token');
  }
  if ((token[2]! & WrapFlag.SEALED) !== 0) throw new KerberosError('the wrap token is encrypted');
  const rotated = token.subarray(HEADER_BYTES);
  const rotation = token.readUInt16BE(6) % rotated.length;
  const body = Buffer.concat([rotated.subarray(rotation), rotated.subarray(0, rotation)]);
  const end = Math.max(0, body.length - token.readUInt16BE(4));
  const payload = body.subarray(0, end);
  // The key usage depends on the direction, so a token that is reflected to its sender fails here too.
  const sum = wrapChecksum(key, !isAcceptor, payload, token.subarray(0, HEADER_BYTES));
  if (areBytesEqual(sum, body.subarray(end))) return payload;
  throw new KerberosError('the checksum of the wrap token is wrong');
}

/** The checksum covers the payload and then the header, without the checksum's length and the rotation count. */
function wrapChecksum(key: Key, isFromAcceptor: boolean, payload: Buffer, header: Buffer): Buffer {
  const usage = isFromAcceptor ? KeyUsage.ACCEPTOR_WRAP : KeyUsage.INITIATOR_WRAP;
  return checksum(key, usage, Buffer.concat([payload, Buffer.from(header).fill(0, 4, 8)]));
}
