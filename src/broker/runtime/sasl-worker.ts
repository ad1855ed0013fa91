/**
 * Does the slow parts of SASL authentication outside the ticks. Passwords are salted in Node's thread pool, one at a
 * time, so that authentication attempts cannot occupy the threads that disk reads need.
 */
import { pbkdf2 } from 'node:crypto';
import { messageOf } from '../../base/error-message.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import {
  invalidToken,
  type KerberosConfig,
  type SaltPassword,
  type SaslOutcome,
  type SaslWork,
  type VerifyToken,
} from '../../protocol/sasl/sasl-work.ts';
import type { SignedTokenRules } from '../core/authentication/bearer-config.ts';
import { readPeerCredentials } from '../core/authentication/peer-credentials.ts';
import { readSaslConfig } from '../core/authentication/sasl-config.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { ListenerConfig } from '../core/config/listener-config.ts';
import type { SaslWorkDone, SaslWorker } from '../security/authentication/sasl-worker.ts';
import type { KerberosWorker } from './kerberos-worker.ts';
import type { TokenVerifier } from './oauthbearer/token-verifier.ts';

export class ThreadSaslWorker implements SaslWorker {
  private readonly wake: () => void;
  private readonly logger: BrokerLogger;
  private readonly toSalt: { readonly workId: number; readonly work: SaltPassword }[] = [];
  private isSalting = false;
  private done: SaslWorkDone[] = [];
  private readonly verifierByListener: Map<
    string,
    { readonly rules: string; readonly verifier: TokenVerifier }
  > = new Map();
  /** The listeners that are open, or being opened. */
  private readonly listenerNames: Set<string> = new Set();
  private isClosed = false;
  private kerberos: KerberosWorker | null = null;

  /** Creates the worker. `wake` is called when a result is ready, to schedule a tick. */
  constructor(wake: () => void, logger: BrokerLogger) {
    this.wake = wake;
    this.logger = logger;
  }

  /** Loads the issuers' keys and the keytabs that the node's SASL configs name. Throws a `ConfigError`. */
  async open(config: KafkaConfig): Promise<void> {
    for (const { name, securityProtocol } of config.listeners) {
      if (securityProtocol.startsWith('SASL_')) await this.openListener(config, name);
    }
    if (kerberosLoginsOf(config).length > 0) this.checkLogins(config, await this.loadKerberos());
  }

  /**
   * Prepares a listener for its current config. It can be called again after a change, once the previous call has
   * settled. Throws a `ConfigError`, in which case the listener keeps the keys that it had.
   */
  async openListener(config: KafkaConfig, name: string): Promise<void> {
    const { bearerRules, kerberos } = readSaslConfig(config, name);
    this.listenerNames.add(name);
    const worker = kerberos === null ? null : await this.loadKerberos();
    if (kerberos === null || !this.listenerNames.has(name)) this.kerberos?.closeListener(name);
    else worker!.openListener(new ListenerConfig(config, name), kerberos);
    const rules = JSON.stringify(bearerRules);
    if (this.verifierByListener.get(name)?.rules === rules) return;
    const verifier = bearerRules?.kind === 'signed' ? await this.loadVerifier(bearerRules) : null;
    this.closeVerifier(name);
    if (verifier === null) return;
    if (this.isClosed || !this.listenerNames.has(name)) verifier.close();
    else this.verifierByListener.set(name, { rules, verifier });
  }

  closeListener(name: string): void {
    this.listenerNames.delete(name);
    this.kerberos?.closeListener(name);
    this.closeVerifier(name);
  }

  private async loadVerifier(rules: SignedTokenRules): Promise<TokenVerifier> {
    const { TokenVerifier } = await import('./oauthbearer/token-verifier.ts');
    const verifier = new TokenVerifier(rules, this.logger);
    await verifier.open().catch((error: unknown) => {
      verifier.close();
      throw error;
    });
    return verifier;
  }

  private closeVerifier(name: string): void {
    this.verifierByListener.get(name)?.verifier.close();
    this.verifierByListener.delete(name);
  }

  /** Returns why a listener could not use its keytab and Kerberos settings in `config`. Null if none is known. */
  findProblem(config: KafkaConfig, name: string): string | null {
    const listener = config.listeners.find((it) => it.name === name);
    if (listener?.securityProtocol.startsWith('SASL_') !== true) return null;
    try {
      const { kerberos } = readSaslConfig(config, name);
      if (kerberos !== null)
        this.kerberos?.checkListener(new ListenerConfig(config, name), kerberos);
      if (this.kerberos !== null) this.checkLogins(config, this.kerberos);
      return null;
    } catch (error) {
      return messageOf(error);
    }
  }

  private checkLogins(config: KafkaConfig, worker: KerberosWorker): void {
    for (const { listener, kerberos } of kerberosLoginsOf(config))
      worker.checkLogin(listener, kerberos);
  }

  /** Until this has resolved, `findProblem` checks no keytab. */
  async loadKerberos(): Promise<KerberosWorker> {
    const { KerberosWorker } = await import('./kerberos-worker.ts');
    this.kerberos ??= new KerberosWorker(this.logger);
    return this.kerberos;
  }

  close(): void {
    this.isClosed = true;
    for (const { verifier } of this.verifierByListener.values()) verifier.close();
  }

  /**
   * Discards pending work when a new broker instance takes over. The new instance restarts its work ids, so an old
   * result could otherwise be applied to another client's authentication.
   */
  reset(): void {
    this.toSalt.length = 0;
    this.done = [];
  }

  get hasDone(): boolean {
    return this.done.length > 0;
  }

  start(workId: number, work: SaslWork): void {
    if (work.kind === 'saltPassword') {
      this.toSalt.push({ workId, work });
      this.saltNext();
      return;
    }
    const { done } = this;
    const running =
      work.kind === 'verifyToken'
        ? this.verify(work)
        : this.loadKerberos().then((kerberos) => kerberos.run(work));
    void running.then((outcome) => this.finish(done, workId, outcome));
  }

  private async verify({ listenerName, token }: VerifyToken): Promise<SaslOutcome> {
    const verifier = this.verifierByListener.get(listenerName)?.verifier;
    return verifier?.validateToken(token) ?? invalidToken("the issuer's keys are not loaded");
  }

  takeDone(): readonly SaslWorkDone[] {
    return this.done.splice(0);
  }

  /** Delivers a result to `done`, the queue of the broker instance that started the work. */
  private finish(done: SaslWorkDone[], workId: number, outcome: SaslOutcome): void {
    done.push({ workId, outcome });
    this.wake();
  }

  private saltNext(): void {
    if (this.isSalting) return;
    const next = this.toSalt.shift();
    if (next === undefined) return;
    this.isSalting = true;
    const { done } = this;
    const { mechanism, password, salt, iterations } = next.work;
    const { hash, keyBytes } = mechanism;
    pbkdf2(password, salt, iterations, keyBytes, hash, (error, saltedPassword) => {
      if (error !== null) throw error;
      this.isSalting = false;
      this.saltNext();
      this.finish(done, next.workId, saltedPassword);
    });
  }
}

/** Returns the Kerberos settings with which the node authenticates to its peers. */
function kerberosLoginsOf(
  config: KafkaConfig,
): { readonly listener: ListenerConfig; readonly kerberos: KerberosConfig }[] {
  return (config.isAlone ? [] : config.peerRoles).flatMap((role) => {
    const credentials = readPeerCredentials(config, role);
    if (credentials === null || !('kerberos' in credentials)) return [];
    const listener = new ListenerConfig(config, config.peerListenerName(role));
    return [{ listener, kerberos: credentials.kerberos }];
  });
}
