// What the kafkajs programs of ../testing/reported-pairs.js share. Their usage: FILE NAME VERSION [regression]
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

export const [name, version, selection] = process.argv.slice(2);
export const isBuggy = version === 'buggy';
const brokers = process.env['KAFKA_BROKERS'].split(',');
export const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING });
export const PATIENCE_MS = 20_000;

export async function until(condition) {
  const endMs = performance.now() + PATIENCE_MS;
  while (!(await condition())) {
    assert.ok(performance.now() < endMs, `timed out: ${condition}`);
    await sleep(20);
  }
}

export async function send(topic, values) {
  const producer = kafka.producer();
  const messages = Object.entries(values).map(([key, it]) => ({ key, value: JSON.stringify(it) }));
  await producer.connect();
  await producer.send({ topic, messages }).finally(() => producer.disconnect());
}

/** Creates the topic if necessary, and starts a consumer in a group that is named after it. It stops when the test ends. */
export async function consume(context, topic, optionsOf) {
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic }] }).finally(() => admin.disconnect());
  const consumer = kafka.consumer({ groupId: `${topic}-service` });
  context.after(() => consumer.disconnect());
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run(optionsOf(consumer));
  return consumer;
}

/** Runs a program's ordinary tests, or its regression test. */
export function runTests({ regression, ...ordinary }) {
  const selected = selection === 'regression' ? { regression } : ordinary;
  for (const [title, body] of Object.entries(selected)) test(title, body);
}
