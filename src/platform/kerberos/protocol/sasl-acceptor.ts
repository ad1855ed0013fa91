/**
 * The server side of one SASL GSSAPI exchange (RFC 4752):
 *
 * 1. The client sends an AP-REQ.
 * 2. If the client asks for mutual authentication, the server returns an AP-REP, and the client sends an empty token.
 * 3. The server offers no security layer, in a wrap token.
 * 4. The client accepts the offer, in a wrap token.
 */
import { type Service, type VerifiedRequest, verifyApRequest } from './ap-request-check.ts';
import * as asn1 from './asn1.ts';
import { MessageType, randomNumber } from './credential.ts';
import { encrypt, KeyUsage, type RandomBytes } from './encryption.ts';
import {
  encodeContextToken,
  NO_SECURITY_LAYER,
  readContextToken,
  TokenId,
  unwrap,
  type WrapContext,
  wrap,
} from './gss-tokens.ts';
import { KerberosError, parsing } from './kerberos-error.ts';
import type { Principal } from './principal.ts';

/** Active Directory's tickets list the user's groups. Windows limits them to 48,000 bytes by default, and 65,535 at most. */
const TOKEN_BYTES_MAX = 65_536;

export class SaslAcceptor {
  /** The response to the client's first token. */
  readonly firstToken: Buffer;
  private readonly client: Principal;
  private readonly context: WrapContext;
  private hasOffered: boolean;

  /** Verifies the client's first token. Throws a `KerberosError` if it must be refused. */
  constructor(token: Buffer, service: Service, wallMs: number, randomBytes: RandomBytes) {
    if (token.length > TOKEN_BYTES_MAX) {
      throw new KerberosError(`the token has more than ${TOKEN_BYTES_MAX} bytes`);
    }
    const request = parsing('the token', () =>
      verifyApRequest(readContextToken(TokenId.AP_REQUEST, token), service, wallMs),
    );
    // Without an AP-REP, the server cannot announce a sequence number of its own.
    const sequenceNumber = request.wantsReply ? randomNumber(randomBytes) : request.sequenceNumber;
    const key = request.subkey ?? request.sessionKey;
    this.client = request.client;
    this.context = { key, isAcceptor: true, isAcceptorSubkey: false, sequenceNumber };
    this.hasOffered = false;
    this.firstToken = request.wantsReply
      ? encodeApReply(request, sequenceNumber, randomBytes)
      : this.offer();
  }

  /** Handles a later token. Returns the response, or the client's name once the exchange is complete. */
  next(token: Buffer): { readonly token: Buffer } | { readonly client: Principal } {
    if (!this.hasOffered) {
      if (token.length > 0) throw new KerberosError('expected an empty token after the AP-REP');
      return { token: this.offer() };
    }
    // An authorization id may follow the choice. Apache Kafka ignores it too.
    const choice = unwrap(this.context, token);
    if (choice.length < NO_SECURITY_LAYER.length || choice[0] !== NO_SECURITY_LAYER[0]) {
      throw new KerberosError('the client chose a SASL security layer: use SASL_SSL instead');
    }
    return { client: this.client };
  }

  private offer(): Buffer {
    this.hasOffered = true;
    return wrap(this.context, NO_SECURITY_LAYER);
  }
}

function encodeApReply(
  { sessionKey, timeMs, microseconds }: VerifiedRequest,
  sequenceNumber: number,
  randomBytes: RandomBytes,
): Buffer {
  const content = asn1.message(MessageType.AP_REPLY_CONTENT, {
    0: asn1.time(timeMs),
    1: asn1.integer(microseconds),
    3: asn1.integer(sequenceNumber),
  });
  const cipher = encrypt(sessionKey, KeyUsage.AP_REPLY, content, randomBytes);
  const reply = asn1.message(MessageType.AP_REPLY, {
    0: asn1.integer(asn1.PROTOCOL_VERSION),
    1: asn1.integer(MessageType.AP_REPLY),
    2: asn1.encrypted(sessionKey.type, cipher),
  });
  return encodeContextToken(TokenId.AP_REPLY, reply);
}
