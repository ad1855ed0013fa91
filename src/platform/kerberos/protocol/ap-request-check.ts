/** Verifies a client's AP-REQ with the service's keys (RFC 4120, section 3.2.3). It never contacts the KDC. */
import * as asn1 from './asn1.ts';
import { MessageType, MUTUAL_REQUIRED } from './credential.ts';
import { checkEncryptionType, decrypt, encryptionName, type Key, KeyUsage } from './encryption.ts';
import { BINDINGS_BYTES, GSS_CHECKSUM_BYTES, GSS_CHECKSUM_TYPE } from './gss-tokens.ts';
import { KerberosError } from './kerberos-error.ts';
import type { KeytabEntry } from './keytab.ts';
import { isSamePrincipal, type Principal, principalText } from './principal.ts';
import type { ReplayCache } from './replay-cache.ts';

export type Service = {
  readonly principal: Principal;
  readonly keys: readonly KeytabEntry[];
  readonly clockSkewMs: number;
  readonly replays: ReplayCache;
};

export type VerifiedRequest = {
  /** The client's name from the encrypted part of the ticket. */
  readonly client: Principal;
  readonly wantsReply: boolean;
  readonly sessionKey: Key;
  readonly subkey: Key | null;
  readonly sequenceNumber: number;
  readonly timeMs: number;
  readonly microseconds: number;
};

const INVALID = asn1.flag(7);
const TRANSITED_POLICY_CHECKED = asn1.flag(12);

/** Throws a `KerberosError` if the request must be refused, and a `DerError` if it is malformed. */
export function verifyApRequest(bytes: Buffer, service: Service, wallMs: number): VerifiedRequest {
  const request = asn1.readMessage(bytes, MessageType.AP_REQUEST);
  if (request.integer(0) !== asn1.PROTOCOL_VERSION) {
    throw new KerberosError('the request is not for Kerberos 5');
  }
  const ticket = openTicket(request.value(3).bytes, service);
  const [sessionKey, client] = [ticket.key(1), ticket.principal(2)];
  const { cipher } = request.encrypted(4);
  const plain = decrypt(sessionKey, KeyUsage.AP_AUTHENTICATOR, cipher);
  if (plain === null) throw refusal(client, "the ticket's key does not decrypt the authenticator");
  const authenticator = asn1.readMessage(plain, MessageType.AUTHENTICATOR);
  checkNames(client, authenticator.principal(1));
  checkGssChecksum(client, authenticator);
  const timeMs = authenticator.timeMs(5);
  if (Math.abs(timeMs - wallMs) > service.clockSkewMs) {
    const seconds = Math.round(Math.abs(timeMs - wallMs) / 1000);
    throw refusal(client, `the clock skew of ${seconds} s is too great`);
  }
  checkValidity(client, ticket, service.clockSkewMs, wallMs);
  checkTransit(client, ticket, service.principal.realm);
  service.replays.add(principalText(client), cipher, timeMs + service.clockSkewMs, wallMs);
  return {
    client,
    wantsReply: (request.flags(2) & MUTUAL_REQUIRED) !== 0,
    sessionKey,
    subkey: authenticator.has(6) ? authenticator.key(6) : null,
    sequenceNumber: authenticator.has(7) ? authenticator.unsigned(7) : 0,
    timeMs,
    microseconds: authenticator.unsigned(4),
  };
}

function openTicket(bytes: Buffer, { principal, keys }: Service): asn1.Fields {
  const ticket = asn1.readMessage(bytes, MessageType.TICKET);
  const [named, own] = [principalText(ticket.principal(1)), principalText(principal)];
  // Active Directory ignores case, and issues a ticket in the spelling that the client has used.
  if (named.toLowerCase() !== own.toLowerCase()) {
    throw new KerberosError(`the ticket is for ${named}, not for ${own}`);
  }
  const { type, keyVersion, cipher } = ticket.encrypted(3);
  checkEncryptionType(type);
  const ofType = keys.filter(({ key }) => key.type === type);
  const ofVersion = ofType.filter(({ version }) => version === keyVersion);
  // Keytabs for Active Directory often have the right key under a wrong version, so Java falls back to another one too.
  for (const { key } of ofVersion.length > 0 ? ofVersion : ofType) {
    const plain = decrypt(key, KeyUsage.TICKET, cipher);
    if (plain !== null) return asn1.readMessage(plain, MessageType.TICKET_CONTENT);
  }
  const wanted = `${encryptionName(type)} key of ${own} with version ${keyVersion}`;
  throw new KerberosError(
    ofVersion.length > 0
      ? `the keytab's ${wanted} does not decrypt the ticket`
      : `the keytab has no ${wanted}`,
  );
}

function checkNames(client: Principal, claimed: Principal): void {
  if (!isSamePrincipal(client, claimed)) {
    throw refusal(client, `the authenticator is for ${principalText(claimed)}`);
  }
  // Such a name could not be told from another principal's once it is formatted.
  const parts = [client.realm, ...client.components];
  if (parts.length === 1 || parts.some((part) => /^$|[/@]/.test(part))) {
    throw refusal(client, 'a part of the name is empty or contains / or @');
  }
}

/** Rejects an authenticator that the client made for a protocol other than GSS-API (RFC 4121, section 4.1.1). */
function checkGssChecksum(client: Principal, authenticator: asn1.Fields): void {
  const checksum = authenticator.has(3) ? authenticator.fields(3) : null;
  if (checksum?.integer(0) === GSS_CHECKSUM_TYPE) {
    const value = checksum.bytes(1);
    if (value.length >= GSS_CHECKSUM_BYTES && value.readUInt32LE() === BINDINGS_BYTES) return;
  }
  throw refusal(client, 'the authenticator has no GSS-API checksum');
}

function checkValidity(
  client: Principal,
  ticket: asn1.Fields,
  skewMs: number,
  wallMs: number,
): void {
  const flags = ticket.flags(0);
  const [startMs, endMs] = [ticket.timeMs(ticket.has(6) ? 6 : 5), ticket.timeMs(7)];
  if (startMs - wallMs > skewMs || (flags & INVALID) !== 0) {
    throw refusal(client, 'the ticket is not valid yet', true);
  }
  if (wallMs - endMs > skewMs) {
    throw refusal(client, `the ticket expired at ${new Date(endMs).toISOString()}`);
  }
}

/**
 * Like Java, accepts any path between realms, so the principal rules decide which realms have access. But the service's
 * own realm has no such path: another realm's KDC could have made up that client.
 */
function checkTransit(client: Principal, ticket: asn1.Fields, ownRealm: string): void {
  const isChecked = (ticket.flags(0) & TRANSITED_POLICY_CHECKED) !== 0;
  if (isChecked || client.realm !== ownRealm || ticket.fields(4).bytes(1).length === 0) return;
  throw refusal(
    client,
    'the ticket has passed through other realms, which the KDC has not checked',
  );
}

function refusal(client: Principal, why: string, isRetriable = false): KerberosError {
  return new KerberosError(`${principalText(client)}: ${why}`, isRetriable);
}
