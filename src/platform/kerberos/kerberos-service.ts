/** Authenticates the clients of one listener with the keys in its keytab. */
import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { messageOf } from '../../base/error-message.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import type { AcceptGssapi, GssapiResult } from '../../protocol/sasl/sasl-work.ts';
import { wallMs } from '../real-time.ts';
import { Krb5Config, krb5ConfigPaths } from './krb5-config.ts';
import { findKeytab, type Keytab, readKeys } from './login-options.ts';
import type { Service } from './protocol/ap-request-check.ts';
import { KerberosError } from './protocol/kerberos-error.ts';
import type { ReplayCache } from './protocol/replay-cache.ts';
import { SaslAcceptor } from './protocol/sasl-acceptor.ts';
import { ShortNames } from './protocol/short-names.ts';

export class KerberosService {
  private readonly keytab: Keytab;
  private readonly shortNames: ShortNames;
  private readonly logger: BrokerLogger;
  private service: Service;
  /** Identifies the content of the keytab that was last read. */
  private fingerprint: string;
  /** Identifies the content of the keytab whose failure was last logged. */
  private failedFingerprint: string | null = null;

  /** Reads `krb5.conf` and the keytab. Throws a `UserError` if they or the listener's settings are unusable. */
  constructor(listener: AcceptGssapi['listener'], replays: ReplayCache, logger: BrokerLogger) {
    const krb5 = new Krb5Config(krb5ConfigPaths(process.env));
    const keytab = findKeytab(listener.options, krb5);
    if (keytab === null) {
      throw new KerberosError('a listener requires useKeyTab=true, keyTab and principal');
    }
    const { principal, path } = keytab;
    this.keytab = keytab;
    this.shortNames = new ShortNames(listener.rules, krb5.defaultRealm ?? principal.realm);
    this.logger = logger;
    this.fingerprint = fingerprintOf(path);
    this.service = { principal, keys: readKeys(keytab), clockSkewMs: krb5.clockSkewMs, replays };
  }

  /** Handles a client's next token. Throws a `KerberosError` if the client is refused. */
  step(context: object | null, token: Buffer): GssapiResult {
    if (!(context instanceof SaslAcceptor)) {
      this.followRotation();
      const acceptor = new SaslAcceptor(token, this.service, wallMs(), randomBytes);
      return { status: 'continued', token: acceptor.firstToken, context: acceptor };
    }
    const step = context.next(token);
    if ('token' in step) return { status: 'continued', token: step.token, context };
    return { status: 'completed', token: Buffer.alloc(0), name: this.shortNames.map(step.client) };
  }

  /**
   * Reads the keytab again if it has changed, so that added keys work and removed keys stop working at once. A read that
   * fails is repeated for the next client, because its cause may be temporary, such as a lack of file descriptors.
   */
  private followRotation(): void {
    const { path } = this.keytab;
    const fingerprint = fingerprintOf(path);
    if (fingerprint === this.fingerprint) return;
    try {
      this.service = { ...this.service, keys: readKeys(this.keytab) };
      this.fingerprint = fingerprint;
      this.failedFingerprint = null;
      this.logger.info('loaded a new keytab', { path });
    } catch (error) {
      if (fingerprint === this.failedFingerprint) return;
      this.failedFingerprint = fingerprint;
      this.logger.error(`keeping the old Kerberos keys: ${messageOf(error)}`);
    }
  }
}

function fingerprintOf(path: string): string {
  try {
    const { ino, size, ctimeNs } = statSync(path, { bigint: true });
    return `${ino} ${size} ${ctimeNs}`;
  } catch (error) {
    return messageOf(error);
  }
}
