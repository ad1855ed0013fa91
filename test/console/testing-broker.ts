/** Starts a broker in the same way as `odradek start --testing --console --memory`. */
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import type { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { LazyPinoLogger } from '../../src/platform/process/pino-logger.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';
import { newTestingProcess } from '../../src/testing/http/testing-process.ts';

export async function startTestingBroker(): Promise<BrokerProcess> {
  const properties = nodeProperties({ port: 0, adminPort: 0, memory: true, console: true });
  const logger = new LazyPinoLogger({ level: 'silent', fd: 2, pretty: false });
  const broker = newTestingProcess({ config: new KafkaConfig(properties), logger });
  await broker.start();
  return broker;
}
