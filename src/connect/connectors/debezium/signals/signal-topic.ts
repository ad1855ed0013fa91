/** Reads the signals of one connector from the first partition of a Kafka topic, as Debezium does. */

import { messageOf } from '../../../../base/error-message.ts';
import type { Client } from '../../../../client/client.ts';
import { Consumer } from '../../../../client/consumer/consumer.ts';
import { sleep } from '../../../../platform/timers.ts';
import { newClient } from '../common/kafka-client.ts';
import type { CommonConfig } from '../common/settings.ts';

export type SignalMessage = { readonly offset: number; readonly text: string };

/** It reads in the background, so that an outage of the signals' cluster does not stop the capture of changes. */
export class SignalTopic {
  private readonly config: CommonConfig;
  private readonly warn: (message: string) => void;
  private readonly client: Client;
  private readonly closing = new AbortController();
  private messages: SignalMessage[] = [];
  private nextOffset: number | null;

  /** Without `nextOffset`, it starts where Debezium's consumer group has stopped, or else at the beginning. */
  constructor(config: CommonConfig, nextOffset: number | null, warn: (message: string) => void) {
    this.config = config;
    this.warn = warn;
    this.nextOffset = nextOffset;
    const clientId = `${config['topic.prefix']}-signals`;
    this.client = newClient(
      config['signal.kafka.bootstrap.servers']!,
      clientId,
      config.originals,
      'signal.consumer.',
    );
    void this.run();
  }

  take(): SignalMessage[] {
    return this.messages.splice(0);
  }

  close(): void {
    this.closing.abort();
    void this.client.close();
  }

  private async run(): Promise<void> {
    const { config, closing } = this;
    const topic = config['signal.kafka.topic'] ?? `${config['topic.prefix']}-signal`;
    let lastProblem = '';
    while (!closing.signal.aborted) {
      try {
        await this.read(topic);
      } catch (error) {
        const problem = `cannot read signals from ${topic}, retrying: ${messageOf(error)}`;
        if (problem !== lastProblem && !closing.signal.aborted) this.warn(problem);
        lastProblem = problem;
        await sleep(config['signal.poll.interval.ms'], closing.signal);
      }
    }
  }

  private async read(topic: string): Promise<void> {
    const { config, closing } = this;
    const groupId = config['signal.kafka.groupId'];
    const consumer = new Consumer(this.client, {
      groupId,
      offsetReset: 'earliest',
      maxWaitMs: 5000,
    });
    consumer.setTopic(await this.client.getTopic(topic, true));
    const { nextOffset } = this;
    consumer.assign([{ topic, partition: 0, ...(nextOffset !== null && { nextOffset }) }]);
    while (!closing.signal.aborted) {
      for (const { key, value, offset } of await consumer.pollRecords()) {
        this.nextOffset = offset + 1;
        if (value !== null && key?.toString() === config['topic.prefix'])
          this.messages.push({ offset, text: value.toString() });
      }
      while (this.messages.length > 0 && !closing.signal.aborted)
        await sleep(config['signal.poll.interval.ms'], closing.signal);
    }
  }
}
