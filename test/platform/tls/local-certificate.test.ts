/** Checks generated certificates with OpenSSL. The client suites show that Java, Go and librdkafka accept them. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { subjectOf } from '../../../src/platform/tls/distinguished-name.ts';
import { isUsable, newLocalCertificate } from '../../../src/platform/tls/local-certificate.ts';

const DAY_MS = 86_400_000;
const NOW_MS = Date.parse('2026-12-19T12:00:00Z');
const made = newLocalCertificate(['broker.test', '10.1.2.3', 'localhost'], NOW_MS);
const certificate = new X509Certificate(made.certificate);
const ca = new X509Certificate(made.ca);

describe('a local certificate', () => {
  it('a local certificate covers the loopback names and the additional names', () => {
    expect(certificate.subjectAltName?.split(', ')).toEqual([
      'DNS:localhost',
      'IP Address:127.0.0.1',
      'IP Address:0:0:0:0:0:0:0:1',
      'DNS:broker.test',
      'IP Address:10.1.2.3',
    ]);
    expect(subjectOf(certificate.raw)).toBe('CN=localhost');
    expect(certificate.checkPrivateKey(createPrivateKey(made.key))).toBe(true);
  });

  it('a local certificate is signed by its self-signed CA', () => {
    expect(ca.ca).toBe(true);
    expect(certificate.ca).toBe(false);
    expect(certificate.checkIssued(ca)).toBe(true);
    expect(certificate.verify(ca.publicKey)).toBe(true);
    expect(ca.verify(ca.publicKey)).toBe(true);
    const other = new X509Certificate(newLocalCertificate([], NOW_MS).ca);
    expect(certificate.verify(other.publicKey)).toBe(false);
  });

  it('a local certificate is valid from now on, for as long as every system allows', () => {
    expect(Date.parse(certificate.validFrom)).toBe(NOW_MS - 3_600_000);
    expect(Date.parse(certificate.validTo)).toBe(NOW_MS + 820 * DAY_MS);
  });

  it('a local certificate is not reused if it expires soon or lacks a name', () => {
    expect(isUsable(made, ['broker.test', '10.1.2.3'], NOW_MS + 700 * DAY_MS)).toBe(true);
    expect(isUsable(made, [], NOW_MS + 800 * DAY_MS)).toBe(false);
    expect(isUsable(made, ['other.test'], NOW_MS)).toBe(false);
    expect(isUsable(made, ['10.1.2.4'], NOW_MS)).toBe(false);
    expect(isUsable({ ...made, ca: newLocalCertificate([], NOW_MS).ca }, [], NOW_MS)).toBe(false);
  });
});
