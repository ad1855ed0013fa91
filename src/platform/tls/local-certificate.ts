/**
 * Generates a certificate for a local broker, and the CA that signs it (RFC 5280). The CA's key is discarded after
 * signing, so trusting the CA trusts only this certificate.
 *
 * `@peculiar/x509` needs a global `reflect-metadata` polyfill, which a test library must not install in its user's
 * process. `node-forge` supports only RSA certificates, whose keys are slow to generate. Node itself cannot issue
 * certificates.
 */
import {
  createHash,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { DerTag } from '../../base/der/der.ts';
import { DerWriterTag, encodeDer, encodeObjectIdentifier } from '../../base/der/der-writer.ts';
import { addressBytes } from '../../base/text/java-address.ts';
import { pemOf } from './pem.ts';

/** A certificate with its private key and its CA, all PEM-encoded. */
export type LocalCertificate = {
  /** The CA certificate that clients must trust. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
};

/** The names under which clients reach a broker on their own machine. */
const LOCAL_NAMES: readonly string[] = ['localhost', '127.0.0.1', '::1'];
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/**
 * Validity of a generated certificate. Some systems reject a server certificate that is valid for more than 825 days.
 */
const VALID_DAYS = 820;
/** A stored certificate is regenerated this many days before it expires. */
const SPARE_DAYS = 30;

const { SEQUENCE, SET, OCTET_STRING, INTEGER } = DerTag;
const { BOOLEAN, BIT_STRING, UTF8_STRING, UTC_TIME } = DerWriterTag;
const ECDSA_WITH_SHA256 = encodeDer(SEQUENCE, encodeObjectIdentifier('1.2.840.10045.4.3.2'));
const COMMON_NAME = '2.5.4.3';
const SUBJECT_KEY_IDENTIFIER = '2.5.29.14';
const KEY_USAGE = '2.5.29.15';
const SUBJECT_ALTERNATIVE_NAME = '2.5.29.17';
const BASIC_CONSTRAINTS = '2.5.29.19';
const AUTHORITY_KEY_IDENTIFIER = '2.5.29.35';
const EXTENDED_KEY_USAGE = '2.5.29.37';
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';

type Party = { readonly name: string; readonly publicKey: KeyObject };

/** Generates a certificate for the loopback names and for the host names and addresses in `names`. */
export function newLocalCertificate(names: readonly string[], wallMs: number): LocalCertificate {
  const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const [caKeys, keys] = [newKeys(), newKeys()];
  // Give the CA a unique name, because clients look up a CA by name and may trust several generated CAs.
  const caName = `Odradek CA ${randomBytes(4).toString('hex')}`;
  const issuer: Party = { name: caName, publicKey: caKeys.publicKey };
  const issue = (subject: Party, extensions: readonly Buffer[]): string =>
    pemOf(issueCertificate(issuer, caKeys.privateKey, subject, extensions, wallMs));
  return {
    ca: issue(issuer, [
      extension(BASIC_CONSTRAINTS, true, encodeDer(SEQUENCE, encodeDer(BOOLEAN, Buffer.of(0xff)))),
      // Key usage bits: keyCertSign and cRLSign.
      extension(KEY_USAGE, true, encodeDer(BIT_STRING, Buffer.of(1, 0b0000_0110))),
    ]),
    certificate: issue({ name: 'localhost', publicKey: keys.publicKey }, [
      // Key usage bit: digitalSignature.
      extension(KEY_USAGE, true, encodeDer(BIT_STRING, Buffer.of(7, 0b1000_0000))),
      extension(
        EXTENDED_KEY_USAGE,
        false,
        encodeDer(SEQUENCE, encodeObjectIdentifier(SERVER_AUTH)),
      ),
      extension(SUBJECT_ALTERNATIVE_NAME, false, alternativeNames([...LOCAL_NAMES, ...names])),
    ]),
    key: keys.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** Whether an existing certificate matches its CA, covers `names` and is not about to expire. */
export function isUsable(
  { ca, certificate }: LocalCertificate,
  names: readonly string[],
  wallMs: number,
): boolean {
  const parsed = new X509Certificate(certificate);
  const hasName = (name: string): boolean =>
    (isIP(name) === 0 ? parsed.checkHost(name) : parsed.checkIP(name)) !== undefined;
  return (
    parsed.checkIssued(new X509Certificate(ca)) &&
    Date.parse(parsed.validTo) - SPARE_DAYS * DAY_MS > wallMs &&
    names.every(hasName)
  );
}

function issueCertificate(
  issuer: Party,
  issuerKey: KeyObject,
  subject: Party,
  extensions: readonly Buffer[],
  wallMs: number,
): Buffer {
  const serial = randomBytes(16);
  // Make the serial number positive and minimally encoded, as DER requires.
  serial[0] = (serial[0]! & 0x3f) | 0x40;
  const keyIds = [
    extension(SUBJECT_KEY_IDENTIFIER, false, encodeDer(OCTET_STRING, keyIdOf(subject))),
    extension(
      AUTHORITY_KEY_IDENTIFIER,
      false,
      encodeDer(SEQUENCE, encodeDer(0x80, keyIdOf(issuer))),
    ),
  ];
  const signed = encodeDer(
    SEQUENCE,
    encodeDer(0xa0, encodeDer(INTEGER, Buffer.of(2))), // X.509 version 3 is encoded as 2.
    encodeDer(INTEGER, serial),
    ECDSA_WITH_SHA256,
    nameOf(issuer),
    // The validity period starts an hour ago, because a client's clock may be behind.
    encodeDer(SEQUENCE, utcTime(wallMs - HOUR_MS), utcTime(wallMs + VALID_DAYS * DAY_MS)),
    nameOf(subject),
    subject.publicKey.export({ type: 'spki', format: 'der' }),
    encodeDer(0xa3, encodeDer(SEQUENCE, ...extensions, ...keyIds)),
  );
  const signature = sign('sha256', signed, issuerKey);
  const signatureBits = encodeDer(BIT_STRING, Buffer.of(0), signature);
  return encodeDer(SEQUENCE, signed, ECDSA_WITH_SHA256, signatureBits);
}

function keyIdOf({ publicKey }: Party): Buffer {
  const key = publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest().subarray(0, 20);
}

function nameOf({ name }: Party): Buffer {
  const text = encodeDer(UTF8_STRING, Buffer.from(name));
  const attribute = encodeDer(SEQUENCE, encodeObjectIdentifier(COMMON_NAME), text);
  return encodeDer(SEQUENCE, encodeDer(SET, attribute));
}

function extension(id: string, isCritical: boolean, value: Buffer): Buffer {
  const critical = isCritical ? [encodeDer(BOOLEAN, Buffer.of(0xff))] : [];
  const content = encodeDer(OCTET_STRING, value);
  return encodeDer(SEQUENCE, encodeObjectIdentifier(id), ...critical, content);
}

function alternativeNames(names: readonly string[]): Buffer {
  const encoded = [...new Set(names)].map((name) =>
    isIP(name) === 0 ? encodeDer(0x82, Buffer.from(name)) : encodeDer(0x87, addressBytes(name)),
  );
  return encodeDer(SEQUENCE, ...encoded);
}

/** Encodes a time as an ASN.1 UTCTime, whose two-digit year is valid until 2049. */
function utcTime(wallMs: number): Buffer {
  const digits = new Date(wallMs).toISOString().replace(/\D/g, '').slice(2, 14);
  return encodeDer(UTC_TIME, Buffer.from(`${digits}Z`));
}
