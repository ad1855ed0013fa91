// A windowed count runs in Java, then in TypeScript with each group protocol, then in Java again. Each adds to the same
// windows.

import { deepStrictEqual } from 'node:assert';
import { join } from 'node:path';
import { streams, text, topic, tumbling } from 'odradek/streams';
import { kafkaJava } from '../../support/kafka/java.js';
import { Program } from '../../support/process/program.js';
import { until } from '../../support/until.js';
import { createTopics, follow, produce, TIMEOUT_MS } from './cluster.js';

const PARTITIONS = 2;
const CLICKS_PER_ROUND = 3000;
const ROUNDS = [
  ['Java', 'classic'],
  ['TypeScript', 'classic'],
  ['TypeScript', 'streams'],
  ['Java', 'classic'],
];
const START_MS = Date.now() - (Date.now() % 60_000) - 600_000;

function startTypeScript(bootstrapServers, groupProtocol) {
  const app = streams('moving', { names: 'java', defaultCodecs: { key: text, value: text } });
  app
    .stream(topic('clicks', { key: text, value: text }))
    .groupBy((user) => user)
    .windowedBy(tumbling('1m', { grace: '1h' }))
    .count()
    .toStream()
    .map((count, window) => [`${window.key}@${window.start}`, String(count)])
    .to(topic('counts', { key: text, value: text }));
  return app.start({ bootstrapServers, groupProtocol, exactlyOnce: true });
}

function startJava(bootstrapServers, stateDir) {
  const source = join(import.meta.dirname, 'WindowedCount.java');
  const program = new Program('Java', kafkaJava()(source, bootstrapServers, stateDir));
  const close = () => {
    program.isExpectedToEnd = true;
    program.command('stop');
    return program.ended;
  };
  return { program, close };
}

export async function checkMove({ client, bootstrapServers }, directory, { log }) {
  await createTopics(client, ['clicks', 'counts'], PARTITIONS);
  const [expected, actual] = [new Map(), new Map()];
  const output = follow(bootstrapServers, ['counts'], PARTITIONS, ({ key, value }) =>
    actual.set(String(key), Number(value)),
  );
  try {
    for (const [language, groupProtocol] of ROUNDS) {
      const clicks = Array.from({ length: CLICKS_PER_ROUND }, (_, at) => [
        `${at}`,
        `user-${at % 11}`,
        START_MS + at * 100,
      ]);
      for (const [, user, timeMs] of clicks) {
        const window = `${user}@${timeMs - (timeMs % 60_000)}`;
        expected.set(window, (expected.get(window) ?? 0) + 1);
      }
      await produce(client, 'clicks', clicks);
      const running =
        language === 'Java'
          ? startJava(bootstrapServers, join(directory, 'java'))
          : await startTypeScript(bootstrapServers, groupProtocol);
      try {
        await until(`the counts of ${language}`, TIMEOUT_MS, () => {
          running.program?.assertAlive();
          return [...expected].every(([window, count]) => actual.get(window) >= count);
        });
      } finally {
        await running.close();
      }
      await output.drain();
      deepStrictEqual(actual, expected);
      log(`${language} has counted in a ${groupProtocol} group`);
    }
  } finally {
    await output.stop();
  }
}
