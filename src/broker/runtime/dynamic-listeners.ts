/**
 * Applies a running broker's config to its listeners and their connection limits. A listener is closed in the tick that
 * removes it, and opened only once its key stores, keytab and issuer's keys are loaded.
 */
import { messageOf } from '../../base/error-message.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { ApiKey, HEADER_PREFIX_BYTES } from '../../protocol/api-keys.ts';
import { hostAndPortText, type Listener } from '../../protocol/config/endpoints.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { isSameListener, LISTENERS_KEY } from '../core/config/listener-change.ts';
import { checkListener } from '../security/authentication/check-access-config.ts';
import { readConnectionLimits } from './net/connection-limits.ts';
import { listenAddressOf, protectedListenerOf } from './net/node-sockets.ts';
import type { PrepareRequest } from './net/socket-event-relay.ts';
import type { TcpServer } from './net/tcp-server.ts';
import type { ThreadSaslWorker } from './sasl-worker.ts';
import type { NodeTls } from './tls/node-tls.ts';

type Ports = {
  readonly server: TcpServer;
  readonly tls: NodeTls;
  readonly saslWorker: ThreadSaslWorker;
  readonly logger: BrokerLogger;
  /** Schedules a tick. */
  readonly wake: () => void;
};

export class DynamicListeners {
  private readonly ports: Ports;
  private readonly queue: SerialQueue = new SerialQueue();
  /** The listeners that the server has. */
  private readonly open: Set<Listener>;
  private config: KafkaConfig;
  /** The config from which the connection limits were read. */
  private limitsConfig: KafkaConfig | null = null;
  private limitsApplied: Promise<void> = Promise.resolve();
  private hasValidators = false;

  constructor(config: KafkaConfig, ports: Ports) {
    this.ports = ports;
    this.open = new Set(config.listeners);
    this.config = config;
  }

  /**
   * Loads the TLS and Kerberos modules before the first request that may add a listener. The broker validates the
   * listener's key stores and keytab within a tick, which cannot wait for an import.
   */
  readonly prepareRequest: PrepareRequest = (frame) =>
    this.hasValidators || !mayChangeListeners(frame) ? null : this.loadValidators();

  private async loadValidators(): Promise<void> {
    const { tls, saslWorker, logger } = this.ports;
    try {
      await Promise.all([tls.loadListenerClass(), saslWorker.loadKerberos()]);
    } catch (error) {
      logger.error(`cannot validate the key stores of new listeners: ${messageOf(error)}`);
    }
    this.hasValidators = true;
  }

  /** Resolves when every change so far has been applied or has failed. */
  async settled(): Promise<void> {
    await this.queue.run(() => this.limitsApplied);
  }

  applyLimits(config: KafkaConfig): void {
    if (config === this.limitsConfig) return;
    this.limitsConfig = config;
    this.limitsApplied = readConnectionLimits(config, this.ports.logger).then((limits) => {
      if (this.limitsConfig !== config) return;
      this.ports.server.changeLimits(limits);
      this.ports.wake();
    });
  }

  /** Opens and closes listeners. A listener that cannot be opened is logged, and tried again at the next call. */
  apply(config: KafkaConfig): void {
    const { server, tls, saslWorker, logger } = this.ports;
    const isOpen = config.listeners.length === this.open.size;
    if (config === this.config && isOpen) return;
    this.config = config;
    server.protect(protectedListenerOf(config));
    for (const listener of this.open) {
      if (config.listeners.some((it) => isSameListener(it, listener))) continue;
      this.open.delete(listener);
      server.remove(listener.name);
      tls.removeListener(listener.name);
      saslWorker.closeListener(listener.name);
      logger.info(`Closed the listener ${listener.name}`);
    }
    void this.queue.run(async () => {
      for (const listener of config.listeners) {
        await this.prepare(config, listener).catch((error: unknown) => {
          logger.error(`cannot set up the listener ${listener.name}: ${messageOf(error)}`);
        });
      }
    });
  }

  /** Does nothing more once a newer config has arrived, because that config's own turn follows. */
  private async prepare(config: KafkaConfig, listener: Listener): Promise<void> {
    const { server, tls, saslWorker, logger } = this.ports;
    const { name, host, securityProtocol } = listener;
    if (config !== this.config) return;
    if (securityProtocol.startsWith('SASL_')) await saslWorker.openListener(config, name);
    if ([...this.open].some((it) => it.name === name)) return;
    checkListener(config, listener);
    const listenerTls = securityProtocol.endsWith('SSL') ? await tls.load(config, name) : null;
    if (config !== this.config) return;
    this.open.add(listener);
    if (listenerTls !== null) tls.addListener(listenerTls);
    try {
      await server.add(listenAddressOf(config, listener));
    } catch (error) {
      this.open.delete(listener);
      server.remove(name);
      tls.removeListener(name);
      throw error;
    }
    if (!this.open.has(listener)) return;
    logger.info(`Opened the listener ${name}://${hostAndPortText(host, server.boundPort(name))}`);
  }
}

/** Searches the undecoded request, so a topic with such a name matches too. That only loads the modules needlessly. */
function mayChangeListeners(frame: Buffer): boolean {
  if (frame.length < HEADER_PREFIX_BYTES) return false;
  const apiKey = frame.readInt16BE(0);
  const altersConfigs = apiKey === ApiKey.IncrementalAlterConfigs || apiKey === ApiKey.AlterConfigs;
  return altersConfigs && frame.includes(LISTENERS_KEY);
}
