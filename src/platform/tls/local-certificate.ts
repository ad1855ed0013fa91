/**
 * Generates a certificate for a local broker, and the CA that signs it (RFC 5280). The CA's key is discarded after
 * signing, so trusting the CA trusts only this certificate.
 */
import { generateKeyPairSync, randomBytes, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { orElse } from '../../base/or-else.ts';
import { pemOf } from './pem.ts';
import { issueCertificate, type Subject } from './x509.ts';
import {
  alternativeNames,
  basicConstraints,
  encodeName,
  extendedKeyUsage,
  keyUsage,
} from './x509-fields.ts';

/** A certificate with its private key and its CA, all PEM-encoded. */
export type LocalCertificate = {
  /** The CA certificate that clients must trust. */
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
};

/** The names under which clients reach a broker on their own machine. */
const LOCAL_NAMES: readonly string[] = ['localhost', '127.0.0.1', '::1'];
const CA_NAME = 'Odradek CA';
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/**
 * Validity of a generated certificate. Some systems reject a server certificate that is valid for more than 825 days.
 */
const VALID_DAYS = 820;
/** A stored certificate is regenerated this many days before it expires. */
const SPARE_DAYS = 30;

/** Generates a certificate for the loopback names and for the host names and addresses in `names`. */
export function newLocalCertificate(names: readonly string[], wallMs: number): LocalCertificate {
  const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const [caKeys, keys] = [newKeys(), newKeys()];
  // Give the CA a unique name, because clients look up a CA by name and may trust several generated CAs.
  const caName = `${CA_NAME} ${randomBytes(4).toString('hex')}`;
  const issuer: Subject = {
    name: encodeName([['CN', caName]]),
    publicKey: caKeys.publicKey,
    extensions: [basicConstraints(true, true), keyUsage(['keyCertSign', 'cRLSign'], true)],
  };
  // The validity period starts an hour ago, because a client's clock may be behind.
  const terms = { startMs: wallMs - HOUR_MS, endMs: wallMs + VALID_DAYS * DAY_MS };
  const issue = (subject: Subject): string =>
    pemOf(issueCertificate(subject, issuer, { key: caKeys.privateKey, hash: 'sha256' }, terms));
  const hosts = [...new Set([...LOCAL_NAMES, ...names])].filter((it) => it !== '');
  return {
    ca: issue(issuer),
    certificate: issue({
      name: encodeName([['CN', 'localhost']]),
      publicKey: keys.publicKey,
      extensions: [
        keyUsage(['digitalSignature'], true),
        extendedKeyUsage(['serverAuth'], false),
        alternativeNames(
          hosts.map((it) => [isIP(it) === 0 ? 'DNS' : 'IP', it]),
          false,
        ),
      ],
    }),
    key: keys.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** Whether a text is a certificate or a CA that `newLocalCertificate` has returned. */
export function isGenerated(pem: string): boolean {
  return orElse(() => new X509Certificate(pem).issuer.startsWith(`CN=${CA_NAME} `), false);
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
