/**
 * The client side of one GSS-API context, and of the SASL exchange that `sasl-acceptor.ts` describes. It always asks for
 * mutual authentication, so the server must prove that it has the service's key.
 */
import * as asn1 from './asn1.ts';
import {
  type ApRequest,
  type Credential,
  encodeApRequest,
  MessageType,
  MUTUAL_REQUIRED,
  microsecondsOf,
  randomNumber,
} from './credential.ts';
import { decrypt, type Key, KeyUsage, type RandomBytes, randomKeyLike } from './encryption.ts';
import {
  BINDINGS_BYTES,
  encodeContextToken,
  GSS_CHECKSUM_BYTES,
  GSS_CHECKSUM_TYPE,
  NO_SECURITY_LAYER,
  readContextToken,
  readSpnegoReply,
  TokenId,
  unwrap,
  type WrapContext,
  wrap,
} from './gss-tokens.ts';
import { KerberosError, parsing } from './kerberos-error.ts';
import { principalText } from './principal.ts';

const GssFlag = { MUTUAL: 2, SEQUENCE: 8, INTEGRITY: 32 } as const;

export class Initiator {
  readonly credential: Credential;
  readonly firstToken: Buffer;
  private readonly request: ApRequest & { readonly subkey: Key; readonly sequenceNumber: number };
  /** Null until the server's AP-REP is verified. */
  private context: WrapContext | null = null;

  constructor(credential: Credential, wallMs: number, randomBytes: RandomBytes) {
    const checksum = Buffer.alloc(GSS_CHECKSUM_BYTES);
    checksum.writeUInt32LE(BINDINGS_BYTES);
    checksum.writeUInt32LE(GssFlag.MUTUAL | GssFlag.SEQUENCE | GssFlag.INTEGRITY, 20);
    this.credential = credential;
    this.request = {
      options: MUTUAL_REQUIRED,
      usage: KeyUsage.AP_AUTHENTICATOR,
      checksumType: GSS_CHECKSUM_TYPE,
      checksum,
      wallMs,
      microseconds: microsecondsOf(wallMs, randomBytes),
      subkey: randomKeyLike(credential.sessionKey, randomBytes),
      sequenceNumber: randomNumber(randomBytes),
    };
    const request = encodeApRequest(credential, this.request, randomBytes);
    this.firstToken = encodeContextToken(TokenId.AP_REQUEST, request);
  }

  /** Handles a SASL token of the server, and returns the response. Throws a `KerberosError` if the token is invalid. */
  next(token: Buffer): { readonly token: Buffer; readonly isLast: boolean } {
    if (this.context === null) {
      this.context = parsing("the server's token", () => this.verifyReply(token));
      return { token: Buffer.alloc(0), isLast: false };
    }
    const [layers = 0] = unwrap(this.context, token);
    if ((layers & NO_SECURITY_LAYER[0]!) === 0) {
      throw new KerberosError('the server requires a SASL security layer');
    }
    return { token: wrap(this.context, NO_SECURITY_LAYER), isLast: true };
  }

  /** Verifies the SPNEGO token in an HTTP response. Throws a `KerberosError` if it is invalid. */
  verifySpnegoReply(token: Buffer): void {
    parsing("the server's token", () => this.verifyReply(readSpnegoReply(token)));
  }

  private verifyReply(token: Buffer): WrapContext {
    const { wallMs, microseconds, subkey, sequenceNumber } = this.request;
    const { sessionKey, service } = this.credential;
    const reply = asn1.readMessage(readContextToken(TokenId.AP_REPLY, token), MessageType.AP_REPLY);
    const plain = decrypt(sessionKey, KeyUsage.AP_REPLY, reply.encrypted(2).cipher);
    const content = plain === null ? null : asn1.readMessage(plain, MessageType.AP_REPLY_CONTENT);
    const secondMs = Math.floor(wallMs / 1000) * 1000;
    if (content?.timeMs(0) !== secondMs || content.integer(1) !== microseconds) {
      throw new KerberosError(`the server has not proved that it is ${principalText(service)}`);
    }
    const isAcceptorSubkey = content.has(2);
    const key = isAcceptorSubkey ? content.key(2) : subkey;
    return { key, isAcceptor: false, isAcceptorSubkey, sequenceNumber };
  }
}
