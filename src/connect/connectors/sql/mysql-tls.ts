/** The TLS modes of MySQL, with the meaning that they have in Connector/J and the `mysql` client. */
import { checkServerIdentity, type TLSSocket } from 'node:tls';
import type mysql from 'mysql2';
import { readStoredIdentity, readTrusted } from './tls-files.ts';

/** The modes of Connector/J, and their names in MariaDB's driver. */
export const MYSQL_SSL_MODES = {
  disabled: 'disabled',
  preferred: 'preferred',
  required: 'required',
  verify_ca: 'verify_ca',
  verify_identity: 'verify_identity',
  disable: 'disabled',
  trust: 'required',
  'verify-ca': 'verify_ca',
  'verify-full': 'verify_identity',
} as const;

export type KeyStore = { readonly path: string; readonly password: string | null };

export type MysqlTls = {
  readonly sslMode: 'disabled' | 'preferred' | 'required' | 'verify_ca' | 'verify_identity';
  readonly trustStore: KeyStore | null;
  readonly keyStore: KeyStore | null;
  readonly minTlsVersion: 'TLSv1.2' | 'TLSv1.3';
};

type Upgrading = {
  readonly stream: TLSSocket;
  startTLS(done: (error?: Error) => void): void;
};

export async function tlsOptions(address: MysqlTls): Promise<mysql.SslOptions> {
  const { sslMode, trustStore, keyStore, minTlsVersion } = address;
  const verifies = sslMode.startsWith('verify');
  return {
    rejectUnauthorized: verifies,
    minVersion: minTlsVersion,
    ...(trustStore && verifies
      ? { ca: await readTrusted(trustStore.path, trustStore.password) }
      : {}),
    ...(keyStore ? await readStoredIdentity(keyStore.path, keyStore.password) : {}),
  };
}

/**
 * Checks the server's name between the TLS handshake and the authentication. The driver's `verifyIdentity` checks an IP
 * address against the name `localhost`. Returns a function that throws if the driver has skipped the check.
 */
export function verifyIdentity(connection: mysql.Connection, host: string): () => void {
  const upgrading = connection as unknown as Upgrading;
  const startTls = upgrading.startTLS.bind(upgrading);
  let isChecked = false;
  upgrading.startTLS = (done) =>
    startTls((error) => {
      isChecked = true;
      done(error ?? checkServerIdentity(host, upgrading.stream.getPeerCertificate()));
    });
  return () => {
    if (!isChecked) throw new Error("this version of mysql2 cannot verify the server's name");
  };
}
