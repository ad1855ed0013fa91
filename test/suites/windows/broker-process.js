// `odradek start` as a child process on Windows, with a kafkajs client.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import kafkajs from 'kafkajs';
import { running } from '../../support/process/child.js';
import { Odradek } from '../../support/process/odradek.js';
import { until } from '../../support/until.js';

const LAUNCHER = resolve('node_modules/odradek/bin/odradek.js');
const POLL_INTERVAL_MS = 100;
/** Shorter than the timeout of a scenario, so that the failure names the condition. */
const WAIT_TIMEOUT_MS = 100_000;
/** Background tasks run at once, and not after minutes. */
const CONFIG = [
  'log.initial.task.delay.ms=0',
  'log.retention.check.interval.ms=100',
  'log.cleaner.backoff.ms=100',
  'log.segment.delete.delay.ms=0',
  'replica.high.watermark.checkpoint.interval.ms=100',
  'group.initial.rebalance.delay.ms=0',
  'offsets.topic.num.partitions=1',
].flatMap((setting) => ['--override', setting]);

/** Resolves to standard output. */
export async function odradek(...args) {
  return (await promisify(execFile)(process.execPath, [LAUNCHER, ...args])).stdout;
}

/** Polls while a broker of the scenario runs. */
export function untilWhileRunning(condition) {
  const check = async () => {
    const value = await condition();
    assert.ok(value || running.size > 0, 'the broker has exited');
    return value;
  };
  return until(String(condition), WAIT_TIMEOUT_MS, check, POLL_INTERVAL_MS);
}

export function killBrokers() {
  return Promise.all([...running].map((broker) => broker.kill()));
}

export class BrokerProcess extends Odradek {
  static async start(dataDir, { args = [], readsLog = true } = {}) {
    const start = ['start', ...CONFIG, '--port', '0', '--data-dir', dataDir, ...args];
    const broker = new BrokerProcess(start, { script: LAUNCHER });
    if (!readsLog) broker.child.stderr.pause();
    broker.dataDir = dataDir;
    [broker.address] = await broker.serving();
    broker.kafka = new kafkajs.Kafka({
      brokers: [broker.address],
      logLevel: kafkajs.logLevel.NOTHING,
      // The default factory sets TCP keep-alive times, which Wine 8 refuses.
      socketFactory: ({ host, port, onConnect }) => connect(port, host, onConnect),
    });
    broker.admin = broker.kafka.admin();
    broker.producer = broker.kafka.producer({ allowAutoTopicCreation: false });
    await Promise.all([broker.admin.connect(), broker.producer.connect()]);
    return broker;
  }

  createTopic(topic, configs = {}) {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
    return this.admin.createTopics({ topics: [{ topic, configEntries }] });
  }

  produce(topic, values, key = null) {
    return this.producer.send({ topic, messages: values.map((value) => ({ key, value })) });
  }

  async offsets(topic) {
    const [{ low, high }] = await this.admin.fetchTopicOffsets(topic);
    return { start: Number(low), end: Number(high) };
  }

  /** Reads all values of the topic as a new consumer group. */
  async consume(topic) {
    const { start, end } = await this.offsets(topic);
    if (start === end) return [];
    const consumer = this.kafka.consumer({
      groupId: randomUUID(),
      maxWaitTimeInMs: POLL_INTERVAL_MS,
    });
    const messages = [];
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void messages.push(message) });
    await untilWhileRunning(() => Number(messages.at(-1)?.offset) >= end - 1);
    await consumer.disconnect();
    return messages.map(({ value }) => String(value));
  }

  async shutDown({ signal = 'SIGINT', exitCode = 0 } = {}) {
    await this.disconnect();
    assert.equal(await this.stop(signal), exitCode, this.tail());
    assert.ok(existsSync(join(this.dataDir, '.kafka_cleanshutdown')), this.tail());
  }

  async kill() {
    await super.kill();
    await this.disconnect();
  }

  disconnect() {
    return Promise.allSettled([this.admin?.disconnect(), this.producer?.disconnect()]);
  }
}
