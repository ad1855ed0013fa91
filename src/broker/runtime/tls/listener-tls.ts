/**
 * The TLS state of one listener, which can be reconfigured at run time with other key stores or renewed files
 * (KIP-226). Like Kafka's SslFactory, it accepts only a certificate with the same subject and at least the same
 * alternative names. Otherwise it keeps the old one.
 */
import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { subjectOf } from '../../../platform/tls/distinguished-name.ts';
import { certificatesOf } from '../../../platform/tls/pem.ts';
import { loadTlsOptions, type TlsOptions } from '../../../platform/tls/tls-options.ts';
import type { TlsConfig } from '../../../protocol/config/tls-config.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { ListenerConfig } from '../../core/config/listener-config.ts';
import { readTlsConfig } from '../../core/config/listener-tls-config.ts';
import { Handshakes } from './handshakes.ts';
import { tlsFingerprint } from './tls-fingerprint.ts';

export class ListenerTls {
  readonly listenerName: string;
  /** It is replaced when `ssl.client.auth` changes, so that no earlier TLS session can be resumed. */
  handshakes: Handshakes;
  /** Fingerprint (`tlsFingerprint`) of the configs and files that were last loaded or rejected. */
  private state: string;
  private options: TlsOptions;

  /** Loads the listener's key store and trust store. Throws a `ConfigError` if they cannot be used. */
  constructor(config: KafkaConfig, listenerName: string) {
    const tls = readTlsConfig(config, listenerName);
    this.listenerName = listenerName;
    this.options = loadTlsOptions(tls, true);
    this.handshakes = new Handshakes(this.options, tls.clientAuth);
    this.state = tlsFingerprint(tls);
  }

  /** Throws if the configured stores cannot be used, or would break inter-broker connections. */
  check(config: KafkaConfig): void {
    const { context } = this.load(config, readTlsConfig(config, this.listenerName));
    createSecureContext(context);
    const { interBrokerListenerName, peerRoles } = config;
    if (interBrokerListenerName !== this.listenerName || !peerRoles.includes('broker')) return;
    const problem = trustProblemOf(this.options.context, context);
    if (problem !== null) throw new Error(problem);
  }

  /** Applies a dynamic config change. Returns true if new handshakes use new settings. Throws if they cannot be used. */
  reconfigure(config: KafkaConfig): boolean {
    const tls = readTlsConfig(config, this.listenerName);
    const state = tlsFingerprint(tls);
    if (state === this.state) return false;
    this.state = state;
    const options = this.load(config, tls);
    if (tls.clientAuth === this.handshakes.clientAuth) this.handshakes.renew(options);
    else this.handshakes = new Handshakes(options, tls.clientAuth);
    this.options = options;
    return true;
  }

  private load(config: KafkaConfig, tls: TlsConfig): TlsOptions {
    const options = loadTlsOptions(tls, true);
    const listener = new ListenerConfig(config, this.listenerName);
    const { ownCertificates } = this.options;
    const problem = certificateProblemOf(ownCertificates, options.ownCertificates, listener);
    if (problem !== null) throw new Error(problem);
    return options;
  }
}

/**
 * Checks that the old and new stores trust each other, because brokers are updated one at a time. Returns the problem,
 * or null.
 */
function trustProblemOf(old: SecureContextOptions, renewed: SecureContextOptions): string | null {
  if (!isTrusted(renewed, old)) return 'the current trust store does not trust the new certificate';
  if (!isTrusted(old, renewed)) return 'the new trust store does not trust the current certificate';
  return null;
}

function isTrusted({ cert }: SecureContextOptions, { ca }: SecureContextOptions): boolean {
  // Without a trust store, assume trust: the system's CAs are checked only when the brokers connect.
  if (ca === undefined) return true;
  const trusted = [ca].flat().map((pem) => new X509Certificate(pem));
  return [cert ?? []].flat().every((chain) =>
    certificatesOf(String(chain)).some((bytes) => {
      const shown = new X509Certificate(bytes);
      return trusted.some(
        (it) => it.raw.equals(bytes) || (shown.checkIssued(it) && shown.verify(it.publicKey)),
      );
    }),
  );
}

function certificateProblemOf(
  old: readonly Buffer[],
  renewed: readonly Buffer[],
  listener: ListenerConfig,
): string | null {
  if (old.length !== renewed.length) return 'the new key store has a different number of keys';
  for (const [i, certificate] of renewed.entries()) {
    const [before, after] = [subjectOf(old[i]!), subjectOf(certificate)];
    const isSame = before.toLowerCase() === after.toLowerCase();
    if (!isSame && listener.find('ssl.allow.dn.changes') !== true) {
      return `the new certificate is for ${after}, the old one for ${before}`;
    }
    const names = namesOf(certificate);
    const missing = namesOf(old[i]!).filter((name) => !names.includes(name));
    if (missing.length > 0 && listener.find('ssl.allow.san.changes') !== true) {
      return `the new certificate lacks ${missing.join(', ')}`;
    }
  }
  return null;
}

function namesOf(certificate: Buffer): string[] {
  return new X509Certificate(certificate).subjectAltName?.split(', ') ?? [];
}
