/**
 * Manages the services that run in a broker's process. They start after the broker is ready and close before it shuts
 * down.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import type { RunningBroker } from '../../broker/runtime/running-broker.ts';
import type { EmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import type { ListeningBroker } from '../../services/client-listener.ts';
import type { Embedding } from '../../services/embedded-service.ts';
import type { RegistryAddress } from '../../testing/topics/registry-records.ts';
import type { ServiceUrls } from './announce.ts';
import type { SecuredStart } from './start-security.ts';

export type ServiceStartOptions = {
  readonly port: number;
  /** The address to listen on. Default: the host of the client listener. */
  readonly host?: string | undefined;
  /** The listener settings from `--user` and `--tls`. */
  readonly secured?: SecuredStart | undefined;
  /** The environment variables that hold Confluent's settings. Default: `process.env`. */
  readonly environment?: Environment | undefined;
};

/** The broker, or the in-process cluster, beside which the services run. */
type ServedBroker = Pick<RunningBroker, 'restoreCount' | 'stop'> & Omit<ListeningBroker, 'config'>;

export type RunningService = {
  /** The line that announces the service on standard output. */
  readonly line: string;
  /** The service's URL, under its name in the output of `--json`. Services that start later use it too. */
  readonly urls?: ServiceUrls;
  /** Set if the service is a Connect worker. */
  readonly connect?: EmbeddedConnect;
  close(): Promise<void>;
};

/** Starts a service. A startup step that leaves nothing running and nothing to announce resolves to null. */
export type ServiceStarter = (
  embedding: Embedding,
  /** The URLs of the services that are already running. */
  others: ServiceUrls,
  /** Returns how many snapshots the broker has restored. */
  restoreCount: () => number,
  /** Takes the logged warnings that the announcement repeats, for users who do not see the log. */
  warnings: string[],
) => Promise<RunningService | null>;

/** A broker and its embedded services, which shut down together. */
export class ServiceGroup {
  readonly warnings: string[] = [];
  private readonly broker: ServedBroker;
  private readonly services: RunningService[];

  constructor(broker: ServedBroker) {
    this.broker = broker;
    this.services = [];
  }

  get urls(): ServiceUrls {
    return Object.assign({}, ...this.services.map(({ urls }) => urls).reverse());
  }

  /** Returns the schema registry for the testing API, or null if none is running. `ca` is its CA, with `--tls`. */
  findRegistry(ca?: string): RegistryAddress | null {
    const { schemaRegistryUrl: url } = this.urls;
    return url === undefined ? null : { url, ca };
  }

  findConnect(): EmbeddedConnect | null {
    return this.services.find(({ connect }) => connect !== undefined)?.connect ?? null;
  }

  /** Starts the services in order and returns their announcement lines. If one fails, everything is shut down. */
  async start(
    starts: readonly ServiceStarter[],
    config: KafkaConfig,
    logger: BrokerLogger,
  ): Promise<string[]> {
    try {
      for (const start of starts) {
        const { listeners, clusterServers } = this.broker;
        const embedding = { broker: { config, listeners, clusterServers }, logger };
        const service = await start(
          embedding,
          this.urls,
          () => this.broker.restoreCount ?? 0,
          this.warnings,
        );
        if (service !== null) this.services.push(service);
      }
    } catch (error) {
      await this.stop();
      throw error;
    }
    return this.services.map(({ line }) => line);
  }

  async stop(stopsWholeCluster: boolean = false): Promise<void> {
    await this.closeServices();
    await this.broker.stop(stopsWholeCluster);
  }

  /** Closes the services without stopping the broker, which may have halted already. */
  async closeServices(): Promise<void> {
    const services = this.services.splice(0);
    // Connect closes first, because its converters may still need the schema registry.
    await Promise.allSettled(
      services.filter((it) => it.connect !== undefined).map((it) => it.close()),
    );
    await Promise.allSettled(
      services.filter((it) => it.connect === undefined).map((it) => it.close()),
    );
  }
}
