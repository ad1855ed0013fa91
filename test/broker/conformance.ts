/**
 * Compares this broker's responses in a scripted exchange with those recorded from Apache Kafka.
 *
 * KAFKA_PORT=… records the responses of a single Apache Kafka node with id 1 on that port. BROKER_PORT=… runs the
 * exchange against a broker that is already running (`npm run suite -- clients --suite conformance`).
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { type ConfigOptions, startBroker } from '../../src/index.ts';

type Hold = (port: number) => Promise<readonly string[]>;

/** Runs the exchange and compares it with `fixture`, a path under `test/fixtures`. */
export async function expectSameResponses(
  fixture: string,
  hold: Hold,
  config: ConfigOptions = {},
): Promise<void> {
  const file = new URL(`../fixtures/${fixture}`, import.meta.url);
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await hold(Number(kafkaPort));
    writeFileSync(file, `${lines.join('\n')}\n`);
    return;
  }
  const lines = await holdWithBroker(hold, config);
  expect(lines).toEqual(readFileSync(file, 'utf8').trimEnd().split('\n'));
}

async function holdWithBroker(hold: Hold, config: ConfigOptions): Promise<readonly string[]> {
  const brokerPort = process.env['BROKER_PORT'];
  if (brokerPort !== undefined) return hold(Number(brokerPort));
  const broker = await startBroker({ port: 0, memory: true, config });
  try {
    return await hold(broker.listeners[0]!.port);
  } finally {
    await broker.stop();
  }
}
