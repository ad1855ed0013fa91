/** KafkaJS consumers with the faults that `odradek why` and the console must find. */
import { type Consumer, Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { until } from '../support/until.js';

export type Running = { stop(): Promise<void> };
export type Cluster = { readonly bootstrapServers: string; readonly sasl?: KafkaConfig['sasl'] };

export function kafkaOf({ bootstrapServers, sasl }: Cluster, clientId: string): Kafka {
  // KafkaJS stores authentication state in its options, so each client gets a copy.
  const login = sasl === undefined ? {} : { sasl: { ...sasl } };
  const brokers = bootstrapServers.split(',');
  return new Kafka({ clientId, brokers, logLevel: logLevel.NOTHING, ...login });
}

async function subscribed(
  cluster: Cluster,
  groupId: string,
  clientId: string,
  topic: string,
): Promise<Consumer> {
  const consumer = kafkaOf(cluster, clientId).consumer({
    groupId,
    maxWaitTimeInMs: 500,
    heartbeatInterval: 500,
    sessionTimeout: 600_000,
    retry: { retries: 5, initialRetryTime: 200, maxRetryTime: 1000 },
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  return consumer;
}

/** Starts a consumer whose handler never returns from its first record, so the group never commits. */
export async function startHungConsumer(
  cluster: Cluster,
  groupId: string,
  topic: string,
): Promise<Running> {
  const consumer = await subscribed(cluster, groupId, `${groupId}-1`, topic);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await consumer.run({ eachMessage: () => released });
  return {
    stop: () => {
      release();
      return consumer.disconnect();
    },
  };
}

/** Starts a consumer that throws on the value `poison`. KafkaJS retries, and restarts the consumer after five retries. */
export async function startFailingConsumer(
  cluster: Cluster,
  groupId: string,
  topic: string,
  poison: string,
): Promise<Running & { failureCount(): number }> {
  const consumer = await subscribed(cluster, groupId, `${groupId}-1`, topic);
  let [failureCount, isStopping, isRunning] = [0, false, false];
  consumer.on(consumer.events.GROUP_JOIN, () => {
    isRunning = true;
  });
  consumer.on(consumer.events.CRASH, () => {
    isRunning = false;
  });
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (isStopping || !message.value?.toString().includes(poison)) return;
      failureCount++;
      throw new Error('cannot parse the record');
    },
  });
  return {
    failureCount: () => failureCount,
    stop: async () => {
      isStopping = true;
      // A disconnect does not cancel a pending restart.
      await until('the restart of the consumer', 60_000, () => isRunning);
      await consumer.disconnect();
    },
  };
}
