/** The TLS modes of PostgreSQL, with the meaning that they have in libpq and `psql`. */
import { type ConnectionOptions, checkServerIdentity, type PeerCertificate } from 'node:tls';
import { ConnectError } from '../../data/errors.ts';
import { readIdentity, readStoredIdentity, readTrusted } from './tls-files.ts';

export const SSL_MODES = [
  'disable',
  'allow',
  'prefer',
  'require',
  'verify-ca',
  'verify-full',
] as const;

export type PostgresTls = {
  readonly sslMode: (typeof SSL_MODES)[number];
  /** A path. Null and `system` stand for the certificate authorities that Node trusts. */
  readonly sslRootCert: string | null;
  readonly sslCert: string | null;
  /** A path. Without `sslCert`, the file also contains the certificate. */
  readonly sslKey: string | null;
  readonly sslPassword: string | null;
};

/** Returns the `ssl` option of each attempt to connect, in order. False is a connection without TLS. */
export async function tlsAttempts(tls: PostgresTls): Promise<(ConnectionOptions | false)[]> {
  if (tls.sslMode === 'disable') return [false];
  const options = await tlsOptions(tls);
  if (tls.sslMode === 'allow') return [false, options];
  return tls.sslMode === 'prefer' ? [options, false] : [options];
}

async function tlsOptions(tls: PostgresTls): Promise<ConnectionOptions> {
  const { sslMode, sslRootCert, sslCert, sslKey, sslPassword } = tls;
  const hasRoots = Boolean(sslRootCert) && sslRootCert !== 'system';
  // Anyone can get a certificate from a public authority, so only the host name makes it mean something.
  if (!hasRoots && (sslMode === 'verify-ca' || (sslRootCert && sslMode !== 'verify-full')))
    throw new ConnectError(`sslmode=${sslMode} needs a file in sslrootcert; or use verify-full`);
  if (sslCert && !sslKey) throw new ConnectError('sslcert needs sslkey');
  const password = sslPassword || null;
  return {
    // With root certificates, every mode verifies the chain.
    rejectUnauthorized: hasRoots || sslMode === 'verify-full',
    checkServerIdentity: sslMode === 'verify-full' ? checkHost : () => undefined,
    ...(hasRoots ? { ca: await readTrusted(sslRootCert!, null) } : {}),
    ...(sslKey && sslCert ? await readIdentity(sslCert, sslKey, password) : {}),
    ...(sslKey && !sslCert ? await readStoredIdentity(sslKey, password) : {}),
  };
}

/** Unlike Node, libpq also accepts an IP address as the common name of a certificate that lists no address. */
function checkHost(host: string, certificate: PeerCertificate): Error | undefined {
  const isAddress = /^[\d.]+$|:/.test(host);
  const listsAddresses = certificate.subjectaltname?.includes('IP Address:') ?? false;
  if (isAddress && !listsAddresses && certificate.subject?.CN === host) return undefined;
  return checkServerIdentity(host, certificate);
}
