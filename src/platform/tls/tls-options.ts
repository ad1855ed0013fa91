/** Converts a listener's `ssl.*` configs to Node's TLS options. It reads the store files, also on each reload. */

import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { messageOf } from '../../base/error-message.ts';
import { orElse } from '../../base/or-else.ts';
import { UserError } from '../../base/user-error.ts';
import { ConfigError } from '../../protocol/config/config-value.ts';
import type { StoreSource, TlsConfig } from '../../protocol/config/tls-config.ts';
import { readUserFile } from '../files/user-file.ts';
import { cipherName, protocolOptions, SERVER_OPTIONS } from './cipher-suites.ts';
import { type KeyEntries, type KeyEntry, KeyStoreError } from './key-entries.ts';
import { chooseKeys } from './key-selection.ts';
import { readKeyStore } from './key-store.ts';
import { certificatesOf, pemOf, privateKeyOf } from './pem.ts';

export type TlsOptions = {
  readonly context: SecureContextOptions;
  /** The DER-encoded leaf certificate of each key in the key store. */
  readonly ownCertificates: readonly Buffer[];
};

/**
 * Reads the stores and returns Node's TLS options. Throws a `ConfigError` that names the config whose file is unusable.
 */
export function loadTlsOptions(config: TlsConfig, isServer: boolean): TlsOptions {
  const keys = config.keyStore === null ? [] : readKeys(config.keyStore);
  if (isServer && keys.length === 0) {
    const key = config.keyStore?.key ?? 'ssl.keystore.location';
    const why =
      config.keyStore === null ? 'no key store is set' : 'the key store contains no private key';
    const message = `${key}: ${why}, so no client could connect over TLS`;
    throw new ConfigError(key, null, message, 'a key store with a private key and its certificate');
  }
  const protocols = protocolOptions(config.protocols);
  if (protocols === undefined) {
    const key = 'ssl.enabled.protocols';
    const value = config.protocols.join(',');
    const message = `${key}: ${value} contains no supported TLS version`;
    throw new ConfigError(key, value, message, 'TLSv1.2, TLSv1.3');
  }
  const ciphers =
    (isServer ? null : findOpenSslCiphers(config.cipherSuites)) ?? ciphersOf(config.cipherSuites);
  const context: SecureContextOptions = {
    ...protocols,
    ...(ciphers === '' ? {} : { ciphers }),
    ...identityOf(keys),
    // Without a trust store, Node's default CAs and NODE_EXTRA_CA_CERTS apply.
    // Java trusts every certificate in the store. By default, OpenSSL trusts only self-signed ones.
    ...(config.trustStore === null
      ? {}
      : { ca: trustedBy(config.trustStore), allowPartialTrustChain: true }),
    secureOptions: isServer ? SERVER_OPTIONS : 0,
  };
  return { context, ownCertificates: keys.flatMap(({ chain }) => chain.slice(0, 1)) };
}

/** OpenSSL's trust settings in DER, which follow a certificate: it is trusted for serverAuth and clientAuth. */
const TRUST_SETTINGS: Buffer = Buffer.from(
  '3016301406082b0601050507030106082b06010505070302',
  'hex',
);

/**
 * Java ignores the extended key usage of a trusted CA, and OpenSSL must be told to. Other certificates get no trust
 * settings, because OpenSSL would then accept more of them as issuers, which Java refuses.
 */
export function withTrustAnchors(context: SecureContextOptions): SecureContextOptions {
  if (context.ca === undefined) return context;
  const ca = certificatesOf([context.ca].flat().join('')).map((it) =>
    new X509Certificate(it).ca
      ? pemOf(Buffer.concat([it, TRUST_SETTINGS])).replaceAll(
          ' CERTIFICATE-',
          ' TRUSTED CERTIFICATE-',
        )
      : pemOf(it),
  );
  return { ...context, ca };
}

function identityOf(keys: readonly KeyEntry[]): Pick<SecureContextOptions, 'key' | 'cert'> {
  return {
    key: keys.map(({ key }) => key.export({ type: 'pkcs8', format: 'pem' })),
    cert: keys.map(({ chain }) => chain.map(pemOf).join('')),
  };
}

/** Returns the keys to use. OpenSSL refuses a key that does not belong to its certificate, or that is too short. */
function readKeys(source: StoreSource): KeyEntry[] {
  const keys = chooseKeys(readStore(source).keys);
  try {
    createSecureContext(identityOf(keys));
    return keys;
  } catch (error) {
    const { reason, message } = error as Error & { reason?: string };
    const text = `${source.key}: the private key and its certificate cannot be used: ${reason ?? message}`;
    throw new ConfigError(source.key, null, text, 'a private key with its own certificate');
  }
}

function trustedBy(source: StoreSource): string[] {
  const { keys, trusted } = readStore(source);
  // Like Java's trust managers, also trust the leaf certificate of each key in the store.
  const ofKeys = keys.flatMap(({ chain }) => chain.slice(0, 1));
  const certificates = [...trusted.map(({ certificate }) => certificate), ...ofKeys];
  if (certificates.length > 0) return certificates.map(pemOf);
  const message = `${source.key}: the trust store contains no certificate, so no peer would be trusted`;
  throw new ConfigError(source.key, null, message, 'a trust store with certificates');
}

function readStore(source: StoreSource): KeyEntries {
  const where = source.kind === 'file' ? ` ${source.path}` : '';
  const refuse = (why: string): ConfigError => {
    const value = source.kind === 'file' ? source.path : null;
    const valid = 'a key store as PKCS12, JKS or PEM, and its password';
    return new ConfigError(source.key, value, `${source.key}:${where} ${why}`, valid);
  };
  try {
    if (source.kind === 'file') {
      return readKeyStore(readUserFile(source.path), source.password, source.keyPassword);
    }
    const chain = certificatesOf(source.certificates);
    if (source.privateKey === null) {
      return { keys: [], trusted: chain.map((certificate) => ({ alias: 'kafka', certificate })) };
    }
    const key = privateKeyOf(source.privateKey, source.keyPassword);
    return { keys: [{ alias: 'kafka', key, chain }], trusted: [] };
  } catch (error) {
    if (error instanceof KeyStoreError) throw refuse(`cannot be used: ${error.message}`);
    if (error instanceof UserError)
      throw refuse(`cannot be read: ${messageOf(error.cause ?? error)}`);
    throw error;
  }
}

/** Obsolete suites that Java still lists but OpenSSL lacks. They are ignored instead of rejected. */
const GONE = /_DSS_|_EMPTY_RENEGOTIATION_/;

/** Returns the list if it has OpenSSL's syntax, as in librdkafka's files, and selects a cipher. */
function findOpenSslCiphers(suites: readonly string[]): string | null {
  if (suites.every((it) => /^(?:TLS|SSL)_\w+$/.test(it))) return null;
  const ciphers = suites.join(':');
  if (/(?:TLS|SSL)_\w+_WITH_/.test(ciphers)) return null;
  return orElse(() => createSecureContext({ ciphers }), null) === null ? null : ciphers;
}

function ciphersOf(suites: readonly string[]): string {
  const names: string[] = [];
  for (const suite of suites) {
    const name = cipherName(suite);
    if (name !== undefined) names.push(name);
    else if (!GONE.test(suite)) {
      const key = 'ssl.cipher.suites';
      const message = `${key}: unknown cipher suite ${suite}`;
      throw new ConfigError(key, suite, message, 'TLS_AES_256_GCM_SHA384, …, separated by commas');
    }
  }
  return names.join(':');
}
