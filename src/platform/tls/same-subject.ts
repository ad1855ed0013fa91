/**
 * Verifies a peer's certificate that has the subject of its CA. Without an authority key identifier, OpenSSL takes such a
 * certificate for self-signed and never looks for its signer, whereas Java checks the signature against the trust store.
 *
 * Node cannot verify a chain outside a handshake, and reports only the last error of one. This file therefore makes every
 * check that OpenSSL would make on the chain of two, and refuses a certificate with an extension that it cannot evaluate.
 */
import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { DerTag, readDer } from '../../base/der/der.ts';
import { messageOf } from '../../base/error-message.ts';
import { wallMs } from '../real-time.ts';
import { certificatesOf, pemOf } from './pem.ts';
import { type Extension, ExtensionId, readSubject } from './x509.ts';

/** OpenSSL's error for a peer's certificate that looks self-signed and is not in the trust store. */
export const LOOKS_SELF_SIGNED = 'DEPTH_ZERO_SELF_SIGNED_CERT';

/** The peer's side of the TLS connection. */
export type TlsRole = 'client' | 'server';

/** `problem` is null if the certificate really is self-signed, so that OpenSSL's error needs no explanation. */
export type SameSubjectVerdict =
  | { readonly isTrusted: true }
  | { readonly isTrusted: false; readonly problem: string | null };

const NETSCAPE_TYPE = '2.16.840.1.113730.1.1';
/** For each role: its extended key usage, and the bits of which a key usage or a Netscape type needs one. */
const PURPOSES = {
  // digitalSignature or keyAgreement
  client: { id: '1.3.6.1.5.5.7.3.2', keyUsage: 0x88, netscapeType: 0x80 },
  // digitalSignature, keyEncipherment or keyAgreement
  server: { id: '1.3.6.1.5.5.7.3.1', keyUsage: 0xa8, netscapeType: 0x40 },
} as const;
/** Extensions that may be critical. Node checks no certificate policies (2.5.29.32). */
const UNDERSTOOD: ReadonlySet<string> = new Set([
  ExtensionId.BASIC_CONSTRAINTS,
  ExtensionId.KEY_USAGE,
  ExtensionId.EXTENDED_KEY_USAGE,
  ExtensionId.ALTERNATIVE_NAME,
  NETSCAPE_TYPE,
  '2.5.29.32',
]);
/** OpenSSL enforces these even if they are not critical: name constraints, RFC 3779's resources, and proxy certificates. */
const RESTRICTING: ReadonlySet<string> = new Set([
  '2.5.29.30',
  '1.3.6.1.5.5.7.1.7',
  '1.3.6.1.5.5.7.1.8',
  '1.3.6.1.5.5.7.1.14',
]);
const EC_PUBLIC_KEY = '1.2.840.10045.2.1';
const RSA_PSS = '1.2.840.113549.1.1.10';
/** RSA and ECDSA with SHA-2, Ed25519 and Ed448. */
const STRONG_SIGNATURE =
  /^(?:1\.2\.840\.113549\.1\.1\.1[1-4]|1\.2\.840\.10045\.4\.3\.[1-4]|1\.3\.101\.11[23])$/;
const SHA_2 = /^2\.16\.840\.1\.101\.3\.4\.2\.[1-4]$/;
/** The DER tag of an optional first field (EXPLICIT [0]), such as a certificate's version. */
const FIRST_FIELD = 0xa0;

export class SameSubjectVerifier {
  private readonly trustStore: SecureContextOptions['ca'];
  /** Parsed at the first use, because most trust stores never meet such a certificate. */
  private trusted: readonly X509Certificate[] | undefined;

  /** Without a trust store, no certificate is trusted: Node's default CAs are not consulted. */
  constructor({ ca }: SecureContextOptions) {
    this.trustStore = ca;
  }

  /** Judges a DER-encoded certificate for which OpenSSL has reported `LOOKS_SELF_SIGNED`. It never throws. */
  verify(certificate: Buffer, role: TlsRole): SameSubjectVerdict {
    try {
      const leaf = new X509Certificate(certificate);
      const signers = this.trustedCertificates().filter(
        (it) => it.subject === leaf.issuer && leaf.verify(it.publicKey),
      );
      const problems = signers.map((signer) => chainProblemOf(leaf, signer, role));
      if (problems.includes(null)) return { isTrusted: true };
      if (leaf.verify(leaf.publicKey)) return { isTrusted: false, problem: null };
      return refusal(problems[0] ?? 'no certificate in the trust store has signed it');
    } catch (error) {
      // This includes OpenSSL's verdict on a short key.
      return refusal(
        `it cannot be used: ${(error as { reason?: string }).reason ?? messageOf(error)}`,
      );
    }
  }

  private trustedCertificates(): readonly X509Certificate[] {
    if (this.trustStore === undefined) return [];
    this.trusted ??= certificatesOf([this.trustStore].flat().join('')).map(
      (it) => new X509Certificate(it),
    );
    return this.trusted;
  }
}

function refusal(reason: string): SameSubjectVerdict {
  const remedy = 'Use a valid certificate from a trusted CA, preferably with a subject of its own';
  const problem = `the certificate has its issuer's subject, and ${reason}. ${remedy}`;
  return { isTrusted: false, problem };
}

/** Returns why a trusted certificate whose key has signed `leaf` does not certify it, or null if it does. */
function chainProblemOf(
  leaf: X509Certificate,
  signer: X509Certificate,
  role: TlsRole,
): string | null {
  if (!signer.ca)
    return 'its signer is not a CA, which needs CA:TRUE in its basic constraints, and keyCertSign in any key usage';
  // This compares the encoded names, and also refuses malformed extensions.
  if (!leaf.checkIssued(signer)) return 'it does not match its signer';
  for (const [name, certificate] of [
    ['it', leaf],
    ['its signer', signer],
  ] as const) {
    const problem = certificateProblemOf(certificate);
    if (problem !== null) return `${name} ${problem}`;
  }
  if (!readSubject(leaf.raw).extensions.every((it) => allowsRole(it, role)))
    return `its key usage does not allow a TLS ${role}`;
  if (!hasStrongSignature(leaf)) return 'its signature algorithm is weak or unknown';
  checkKeySizes(leaf, signer);
  return null;
}

function certificateProblemOf({ raw, validFrom, validTo }: X509Certificate): string | null {
  const nowMs = wallMs();
  const isCurrent = Date.parse(validFrom) <= nowMs && nowMs < Date.parse(validTo);
  if (!isCurrent) return 'is expired or not yet valid';
  const unchecked = readSubject(raw).extensions.find(
    ({ id, isCritical }) => RESTRICTING.has(id) || (isCritical && !UNDERSTOOD.has(id)),
  );
  if (unchecked !== undefined)
    return `has the extension ${unchecked.id}, which cannot be checked unless the subjects differ`;
  const fields = readDer(raw).child(0).children();
  const [algorithm, curve] = fields[fields[0]!.tag === FIRST_FIELD ? 6 : 5]!.child(0).children();
  const hasOwnCurve =
    algorithm!.objectIdentifier() === EC_PUBLIC_KEY && curve?.tag === DerTag.SEQUENCE;
  return hasOwnCurve ? 'has a key with explicit curve parameters' : null;
}

function allowsRole({ id, value }: Extension, role: TlsRole): boolean {
  const purpose = PURPOSES[role];
  // The first byte of a bit string counts its unused bits.
  const hasAny = (bits: number): boolean => ((readDer(value).content[1] ?? 0) & bits) !== 0;
  if (id === ExtensionId.KEY_USAGE) return hasAny(purpose.keyUsage);
  if (id === NETSCAPE_TYPE) return hasAny(purpose.netscapeType);
  if (id !== ExtensionId.EXTENDED_KEY_USAGE) return true;
  return readDer(value)
    .children()
    .some((it) => it.objectIdentifier() === purpose.id);
}

function hasStrongSignature({ raw }: X509Certificate): boolean {
  const algorithm = readDer(raw).child(1);
  const id = algorithm.child(0).objectIdentifier();
  if (id !== RSA_PSS) return STRONG_SIGNATURE.test(id);
  // The digest is the first parameter, and SHA-1 if it is absent.
  const [digest] = algorithm.child(1).children();
  return digest?.tag === FIRST_FIELD && SHA_2.test(digest.child(0).child(0).objectIdentifier());
}

/** Throws if a key is too short for OpenSSL's security level, which depends on the Node version. */
function checkKeySizes(leaf: X509Certificate, signer: X509Certificate): void {
  // OpenSSL applies that level when it loads a chain. With `ca`, Node does not load its default CAs.
  createSecureContext({ cert: pemOf(leaf.raw) + pemOf(signer.raw), ca: pemOf(signer.raw) });
}
