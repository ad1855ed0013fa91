/**
 * The two exchanges in which a client gets tickets from a KDC (RFC 4120, sections 3.1 and 3.3). Each is a generator that
 * yields a request and is resumed with the KDC's reply, so the caller does the I/O.
 */
import { readDer } from '../../../base/der/der.ts';
import * as asn1 from './asn1.ts';
import {
  type Credential,
  encodeApRequest,
  MessageType,
  microsecondsOf,
  RENEWABLE,
  randomNumber,
} from './credential.ts';
import {
  checksum,
  checksumTypeOf,
  decrypt,
  ENCRYPTION_TYPES,
  encrypt,
  type Key,
  KeyUsage,
  type RandomBytes,
} from './encryption.ts';
import { KerberosError } from './kerberos-error.ts';
import {
  grantedRealmOf,
  isSamePrincipal,
  type Principal,
  principalText,
  ticketGrantingService,
} from './principal.ts';

/** Throws a `KerberosError` if the KDC refuses, and a `DerError` if its reply is malformed. */
export type KdcExchange = Generator<Buffer, Credential, Buffer>;
export type Ambient = { readonly wallMs: () => number; readonly randomBytes: RandomBytes };

const PreauthType = { TGS_REQUEST: 1, TIMESTAMP: 2, KEY_INFO: 19, COOKIE: 133 } as const;
/** Lets the KDC refer the client to another realm (RFC 6806). */
const CANONICALIZE = asn1.flag(15);
const RENEW = asn1.flag(30);
const BAD_OPTION = 13;
const PREAUTH_REQUIRED = 25;
const SERVICE_UNAVAILABLE = 29;
const CLIENT_NOT_YET_VALID = 21;
const WRONG_KEY = "the keytab's key is wrong or outdated";
const ERROR_TEXTS: ReadonlyMap<number, string> = new Map([
  [1, "the client's entry has expired"],
  [2, "the service's entry has expired"],
  [6, 'the client is not in the Kerberos database'],
  [7, 'the service is not in the Kerberos database'],
  [12, "the KDC's policy forbids the request"],
  [BAD_OPTION, 'the KDC does not allow a requested option'],
  [14, 'the KDC has no AES key in common with the client'],
  [18, 'the client is disabled or locked out'],
  [CLIENT_NOT_YET_VALID, 'the client is not valid yet'],
  [23, "the client's key has expired"],
  [24, `pre-authentication failed: ${WRONG_KEY}`],
  [PREAUTH_REQUIRED, 'the KDC requires a kind of pre-authentication that is not supported'],
  [SERVICE_UNAVAILABLE, 'the KDC is unavailable'],
  [31, 'the KDC cannot decrypt the request'],
  [32, 'the ticket has expired'],
  [37, 'the clock skew is too great'],
  [41, 'the checksum of the request is wrong'],
  [68, 'the KDC does not serve this realm'],
]);

/** Gets a TGT with the client's keys, newest first. It pre-authenticates with a timestamp if the KDC asks for that. */
export function* logIn(client: Principal, keys: readonly Key[], ambient: Ambient): KdcExchange {
  const service = ticketGrantingService(client.realm);
  const types = ENCRYPTION_TYPES.filter((type) => keys.some((key) => key.type === type));
  const nonce = randomNumber(ambient.randomBytes);
  const body = encodeBody(0, client, service, nonce, types);
  let reply = yield encodeRequest(MessageType.AS_REQUEST, [], body);
  const error = readError(reply);
  if (error?.integer(6) === PREAUTH_REQUIRED) {
    reply = yield encodeRequest(
      MessageType.AS_REQUEST,
      preauthenticate(error, keys, ambient),
      body,
    );
  }
  const credential = readReply(reply, MessageType.AS_REPLY, { client, service, nonce, keys });
  if (isSamePrincipal(credential.service, service)) return credential;
  throw unexpectedTicket(credential, service);
}

/** Gets a ticket for a service in the TGT's realm. The KDC may instead return a TGT for a realm closer to the service. */
export function* requestTicket(
  tgt: Credential,
  service: Principal,
  types: readonly number[],
  ambient: Ambient,
): KdcExchange {
  const credential = yield* askWithTgt(CANONICALIZE, tgt, service, types, ambient);
  const isReferral = grantedRealmOf(credential.service) !== null;
  if (isReferral || isSamePrincipal(credential.service, service)) return credential;
  throw unexpectedTicket(credential, service);
}

/** Extends the lifetime of a renewable TGT that has not expired. */
export function* renew(tgt: Credential, ambient: Ambient): KdcExchange {
  return yield* askWithTgt(RENEW | RENEWABLE, tgt, tgt.service, [tgt.sessionKey.type], ambient);
}

function* askWithTgt(
  options: number,
  tgt: Credential,
  service: Principal,
  types: readonly number[],
  { wallMs, randomBytes }: Ambient,
): KdcExchange {
  const { client, sessionKey } = tgt;
  const nonce = randomNumber(randomBytes);
  const body = encodeBody(options, null, service, nonce, types);
  const timeMs = wallMs();
  const request = {
    options: 0,
    usage: KeyUsage.TGS_AUTHENTICATOR,
    checksumType: checksumTypeOf(sessionKey),
    checksum: checksum(sessionKey, KeyUsage.TGS_BODY_CHECKSUM, body),
    wallMs: timeMs,
    microseconds: microsecondsOf(timeMs, randomBytes),
    subkey: null,
    sequenceNumber: null,
  };
  const proof = preauthData(PreauthType.TGS_REQUEST, encodeApRequest(tgt, request, randomBytes));
  const reply = yield encodeRequest(MessageType.TGS_REQUEST, [proof], body);
  // A KDC that predates referrals, such as ApacheDS, rejects the option. Java's client repeats the request too.
  if (options === CANONICALIZE && readError(reply)?.integer(6) === BAD_OPTION)
    return yield* askWithTgt(0, tgt, service, types, { wallMs, randomBytes });
  return readReply(reply, MessageType.TGS_REPLY, { client, service, nonce, keys: [sessionKey] });
}

function encodeBody(
  options: number,
  client: Principal | null,
  service: Principal,
  nonce: number,
  types: readonly number[],
): Buffer {
  return asn1.sequence({
    0: asn1.flags(options),
    1: client === null ? null : asn1.name(client),
    2: asn1.text(service.realm),
    3: asn1.name(service),
    // An end time of 0 asks for the longest lifetime that the KDC allows.
    5: asn1.time(0),
    7: asn1.integer(nonce),
    8: asn1.list(types.map(asn1.integer)),
  });
}

function encodeRequest(messageType: number, preauth: readonly Buffer[], body: Buffer): Buffer {
  return asn1.message(messageType, {
    1: asn1.integer(asn1.PROTOCOL_VERSION),
    2: asn1.integer(messageType),
    3: preauth.length === 0 ? null : asn1.list(preauth),
    4: body,
  });
}

function preauthData(type: number, value: Buffer): Buffer {
  return asn1.sequence({ 1: asn1.integer(type), 2: asn1.octets(value) });
}

/** Returns a timestamp, encrypted with a key of a type that the KDC's error lists, and the KDC's cookie if it sent one. */
function preauthenticate(
  error: asn1.Fields,
  keys: readonly Key[],
  { wallMs, randomBytes }: Ambient,
): Buffer[] {
  const listOf = (bytes: Buffer | undefined): asn1.Fields[] =>
    (bytes === undefined ? [] : readDer(bytes).children()).map((it) => new asn1.Fields(it));
  const hints = listOf(error.has(12) ? error.bytes(12) : undefined);
  const hint = (type: number): Buffer | undefined =>
    hints.find((it) => it.integer(1) === type)?.bytes(2);
  const types = listOf(hint(PreauthType.KEY_INFO)).map((it) => it.integer(0));
  const key = keys.find(({ type }) => types.includes(type)) ?? keys[0]!;
  const timeMs = wallMs();
  const microseconds = microsecondsOf(timeMs, randomBytes);
  const timestamp = asn1.sequence({ 0: asn1.time(timeMs), 1: asn1.integer(microseconds) });
  const cipher = encrypt(key, KeyUsage.PREAUTH_TIMESTAMP, timestamp, randomBytes);
  const proof = preauthData(PreauthType.TIMESTAMP, asn1.encrypted(key.type, cipher));
  const cookie = hint(PreauthType.COOKIE);
  return cookie === undefined ? [proof] : [preauthData(PreauthType.COOKIE, cookie), proof];
}

function readError(reply: Buffer): asn1.Fields | null {
  const isError = asn1.messageTypeOf(reply) === MessageType.ERROR;
  return isError ? asn1.readMessage(reply, MessageType.ERROR) : null;
}

type Request = {
  readonly client: Principal;
  readonly service: Principal;
  readonly nonce: number;
  /** The keys with which the reply may be encrypted. */
  readonly keys: readonly Key[];
};

function readReply(bytes: Buffer, messageType: number, request: Request): Credential {
  const code = readError(bytes)?.integer(6);
  if (code !== undefined) {
    const isRetriable = code === SERVICE_UNAVAILABLE || code === CLIENT_NOT_YET_VALID;
    const why = `${ERROR_TEXTS.get(code) ?? 'the KDC refused'} (Kerberos error ${code})`;
    throw noTicket(request, why, isRetriable);
  }
  const reply = asn1.readMessage(bytes, messageType);
  const { type, cipher } = reply.encrypted(6);
  const isLogin = messageType === MessageType.AS_REPLY;
  const plain = request.keys
    .filter((key) => key.type === type)
    .map((key) => decrypt(key, isLogin ? KeyUsage.AS_REPLY : KeyUsage.TGS_REPLY, cipher))
    .find((it) => it !== null);
  if (plain === undefined) {
    throw noTicket(request, `cannot decrypt the KDC's reply${isLogin ? `: ${WRONG_KEY}` : ''}`);
  }
  // MIT's KDC tags the content of an AS reply as that of a TGS reply.
  const isTaggedAs = asn1.messageTypeOf(plain) === MessageType.AS_REPLY_CONTENT;
  const tag = isTaggedAs ? MessageType.AS_REPLY_CONTENT : MessageType.TGS_REPLY_CONTENT;
  const content = asn1.readMessage(plain, tag);
  if (content.unsigned(2) !== request.nonce) {
    throw noTicket(request, "the KDC's reply belongs to another request");
  }
  return {
    client: reply.principal(3),
    service: content.principal(9),
    sessionKey: content.key(0),
    ticket: reply.value(5).bytes,
    startMs: content.timeMs(content.has(6) ? 6 : 5),
    endMs: content.timeMs(7),
    renewUntilMs: content.has(8) && (content.flags(4) & RENEWABLE) !== 0 ? content.timeMs(8) : 0,
  };
}

function noTicket({ client, service }: Request, why: string, isRetriable = false): KerberosError {
  const names = `${principalText(client)} cannot get a ticket for ${principalText(service)}`;
  return new KerberosError(`${names}: ${why}`, isRetriable);
}

function unexpectedTicket({ service }: Credential, wanted: Principal): KerberosError {
  const names = `${principalText(service)} instead of ${principalText(wanted)}`;
  return new KerberosError(`the KDC returned a ticket for ${names}`);
}
