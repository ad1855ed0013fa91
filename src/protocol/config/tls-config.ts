/**
 * Reads the `ssl.*` configs that listeners and clients have in common (SslFactory, DefaultSslEngineFactory). This file
 * only resolves the paths of the stores; it does not read them.
 */

import type { ConfigError } from './config-value.ts';

/** A source of `ssl.*` configs: a listener's configs, or a client's properties (`client-properties.ts`). */
export interface SslConfigs {
  text(key: string): string | null;
  list(key: string): readonly string[];
  /** Returns the full config key, including any listener prefix, that set the effective value of `key`. */
  setKeyOf(key: string): string;
  refuse(key: string, why: string, valid: string): ConfigError;
}

/** A key store or trust store. `password` is null if none is set. If `keyPassword` is null, the key uses `password`. */
export type StoreSource =
  | {
      readonly kind: 'file';
      /** The config key that set the store, for error messages. */
      readonly key: string;
      readonly path: string;
      readonly password: string | null;
      readonly keyPassword: string | null;
    }
  | {
      /** A store given inline as PEM text. */
      readonly kind: 'text';
      readonly key: string;
      readonly certificates: string;
      /** The private key in PEM format; null for a trust store. */
      readonly privateKey: string | null;
      readonly keyPassword: string | null;
    };

export type ClientAuth = 'required' | 'requested' | 'none';

export type TlsConfig = {
  readonly keyStore: StoreSource | null;
  /** The trust store; null to use the default CA certificates. */
  readonly trustStore: StoreSource | null;
  readonly clientAuth: ClientAuth;
  /** `ssl.enabled.protocols`: the enabled TLS versions, by their Java names, such as `TLSv1.3`. */
  readonly protocols: readonly string[];
  /** `ssl.cipher.suites`: the enabled cipher suites, by their Java names; empty for the defaults. */
  readonly cipherSuites: readonly string[];
  /** True if the server's certificate must match the host name that the client connected to. */
  readonly checksHostName: boolean;
};

/** Returns the TLS config for outgoing connections only. Throws a `ConfigError` if it is invalid. */
export function readClientTlsConfig(configs: SslConfigs): TlsConfig {
  if (configs.text('ssl.engine.factory.class') !== null) {
    throw configs.refuse('ssl.engine.factory.class', 'Odradek cannot load Java classes', 'not set');
  }
  return {
    keyStore: readKeyStoreSource(configs),
    trustStore: readTrustStoreSource(configs),
    clientAuth: 'none',
    protocols: configs.list('ssl.enabled.protocols'),
    cipherSuites: configs.list('ssl.cipher.suites'),
    checksHostName: checksHostName(configs),
  };
}

/** Returns whether host name verification is enabled. Like Java, it accepts only `https` or an empty value. */
function checksHostName(configs: SslConfigs): boolean {
  const key = 'ssl.endpoint.identification.algorithm';
  const algorithm = configs.text(key)?.trim().toLowerCase() ?? '';
  if (algorithm === '' || algorithm === 'https') return algorithm !== '';
  throw configs.refuse(key, `unknown algorithm ${algorithm}`, 'https, or an empty value');
}

function readKeyStoreSource(listener: SslConfigs): StoreSource | null {
  const locationKey = 'ssl.keystore.location';
  const passwordKey = 'ssl.keystore.password';
  const path = listener.text(locationKey);
  const password = listener.text(passwordKey);
  const keyPassword = listener.text('ssl.key.password');
  const privateKey = listener.text('ssl.keystore.key');
  const certificates = listener.text('ssl.keystore.certificate.chain');
  const isPem = listener.text('ssl.keystore.type') === 'PEM';
  const refuse = (key: string, why: string): ConfigError => listener.refuse(key, why, 'not set');
  if (isPem && password !== null) {
    const why =
      'SSL key store password cannot be specified with PEM format, only key password may be specified.';
    throw refuse(passwordKey, why);
  }
  if (privateKey !== null || certificates !== null) {
    const key = privateKey === null ? 'ssl.keystore.certificate.chain' : 'ssl.keystore.key';
    if (!isPem) throw refuse(key, 'it can be specified only with ssl.keystore.type=PEM.');
    if (privateKey === null) {
      throw refuse(key, 'SSL certificate chain is specified, but private key is not specified');
    }
    if (certificates === null) {
      throw refuse(key, 'SSL private key is specified, but certificate chain is not specified.');
    }
    if (path !== null) {
      throw refuse(
        locationKey,
        'Both SSL key store location and separate private key are specified.',
      );
    }
    return { kind: 'text', key: listener.setKeyOf(key), certificates, privateKey, keyPassword };
  }
  if (path === null) {
    if (password === null) return null;
    const why = 'SSL key store is not specified, but key store password is specified.';
    throw refuse(passwordKey, why);
  }
  if (password === null && !isPem) {
    const why = 'SSL key store is specified, but key store password is not specified.';
    throw listener.refuse(locationKey, why, `${passwordKey}, or ssl.keystore.type=PEM`);
  }
  return { kind: 'file', key: listener.setKeyOf(locationKey), path, password, keyPassword };
}

function readTrustStoreSource(listener: SslConfigs): StoreSource | null {
  const locationKey = 'ssl.truststore.location';
  const passwordKey = 'ssl.truststore.password';
  const certificatesKey = 'ssl.truststore.certificates';
  const path = listener.text(locationKey);
  const password = listener.text(passwordKey);
  const certificates = listener.text(certificatesKey);
  const isPem = listener.text('ssl.truststore.type') === 'PEM';
  const refuse = (key: string, why: string): ConfigError => listener.refuse(key, why, 'not set');
  if (isPem && password !== null) {
    throw refuse(passwordKey, 'SSL trust store password cannot be specified for PEM format.');
  }
  if (certificates !== null) {
    if (!isPem) {
      throw refuse(certificatesKey, 'it can be specified only with ssl.truststore.type=PEM.');
    }
    if (path !== null) {
      const why = 'Both SSL trust store location and separate trust certificates are specified.';
      throw refuse(locationKey, why);
    }
    const key = listener.setKeyOf(certificatesKey);
    return { kind: 'text', key, certificates, privateKey: null, keyPassword: null };
  }
  if (path === null) {
    if (password === null) return null;
    const why = 'SSL trust store is not specified, but trust store password is specified.';
    throw refuse(passwordKey, why);
  }
  return { kind: 'file', key: listener.setKeyOf(locationKey), path, password, keyPassword: null };
}
