/** Creates a node's TCP server and TCP client from its config. */
import type { BrokerLogger } from '../../../base/logger.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { ListenerConfig } from '../../core/config/listener-config.ts';
import type { PreAuthLimits } from './server-connection.ts';
import { TcpClient } from './tcp-client.ts';
import { TcpServer } from './tcp-server.ts';

const LISTEN_BACKLOG = 511;

export function newServer(config: KafkaConfig, logger: BrokerLogger, unref: boolean): TcpServer {
  const { brokerListeners, interBrokerListenerName } = config;
  return new TcpServer({
    listeners: config.listeners.map(({ name, host, port, securityProtocol }) => ({
      name,
      host,
      port,
      isController: config.controllerListenerNames.includes(name),
      logins: securityProtocol.startsWith('SASL_') ? preAuthLimits(config, name) : null,
    })),
    frameBytesMax: config.int('socket.request.max.bytes'),
    protectedListener: brokerListeners.length > 1 ? interBrokerListenerName : null,
    backlog: Math.max(LISTEN_BACKLOG, config.int('socket.listen.backlog.size')),
    addsIpv6Loopback: config.boolean('odradek.ipv6.loopback'),
    unref,
    logger,
  });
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
