/** Creates a node's TCP server and TCP client from its config. */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { Listener } from '../../../protocol/config/endpoints.ts';
import { memoryLimits } from '../../connections/memory-limits.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { ListenerConfig } from '../../core/config/listener-config.ts';
import type { Disk } from '../../log/disk.ts';
import type { PreAuthLimits } from './server-connection.ts';
import { TcpClient } from './tcp-client.ts';
import { type ListenAddress, TcpServer } from './tcp-server.ts';

const LISTEN_BACKLOG = 511;

export function newServer(
  config: KafkaConfig,
  logger: BrokerLogger,
  unref: boolean,
  disk: () => Disk,
): TcpServer {
  return new TcpServer({
    listeners: config.listeners.map((listener) => listenAddressOf(config, listener)),
    frameBytesMax: config.int('socket.request.max.bytes'),
    protectedListener: protectedListenerOf(config),
    backlog: Math.max(LISTEN_BACKLOG, config.int('socket.listen.backlog.size')),
    addsIpv6Loopback: config.boolean('odradek.ipv6.loopback'),
    memoryLimits: memoryLimits(config),
    usesSendfile: config.boolean('odradek.sendfile') && !config.boolean('odradek.memory'),
    readSync: (file, positionBytes, target) => disk().readSync(file, positionBytes, target),
    unref,
    logger,
  });
}

export function listenAddressOf(
  config: KafkaConfig,
  { name, host, port, securityProtocol }: Listener,
): ListenAddress {
  return {
    name,
    host,
    port,
    isController: config.controllerListenerNames.includes(name),
    logins: securityProtocol.startsWith('SASL_') ? preAuthLimits(config, name) : null,
  };
}

export function protectedListenerOf(config: KafkaConfig): string | null {
  return config.brokerListeners.length > 1 ? config.interBrokerListenerName : null;
}

function preAuthLimits(config: KafkaConfig, listenerName: string): PreAuthLimits {
  return {
    frameBytesMax: new ListenerConfig(config, listenerName).number('sasl.server.max.receive.size'),
    failureDelayMs: config.int('connection.failed.authentication.delay.ms'),
  };
}

export function newClient(config: KafkaConfig, logger: BrokerLogger, unref: boolean): TcpClient {
  return new TcpClient({
    frameBytesMax: config.int('socket.request.max.bytes'),
    setupTimeoutMs: config.long('socket.connection.setup.timeout.ms'),
    setupTimeoutMaxMs: config.long('socket.connection.setup.timeout.max.ms'),
    unref,
    logger,
  });
}
