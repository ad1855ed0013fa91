/** Computes a fingerprint of a TLS config, which changes when the config changes or a store file is modified. */
import { statSync } from 'node:fs';
import type { TlsConfig } from '../../../protocol/config/tls-config.ts';

export function tlsFingerprint(tls: TlsConfig): string {
  const modifiedAtMs = [tls.keyStore, tls.trustStore].map((source) =>
    source?.kind === 'file' ? statSync(source.path, { throwIfNoEntry: false })?.mtimeMs : null,
  );
  return JSON.stringify([tls, modifiedAtMs]);
}
