/** Runs a sink connector in a worker process that is killed repeatedly, and through an outage of its server. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { freePort } from '../../support/free-port.js';
import type { HttpServer } from './servers/storage-servers.ts';

/** The timeout of a test that calls `expectSurvivesFailures`, which starts four workers and restarts the server. */
export const FAILURES_TIMEOUT_MS = 900_000;
/** The topic has this many records, `{"n": 0}` and so on, spread evenly over two partitions. */
export const RECORD_COUNT = 12_000;
const ROUNDS = 4;

type Scenario = {
  topic: string;
  config: Record<string, string>;
  server: HttpServer;
  /** Returns the `n` of every record that the server has. */
  stored(): Promise<number[]>;
  /** Returns a number that grows as records are stored. Default: the length of `stored`, which is slow to poll. */
  progress?(): Promise<number>;
};

/** Expects that the server ends up with each record exactly once. */
export async function expectSurvivesFailures(scenario: Scenario): Promise<void> {
  const {
    topic,
    config,
    server,
    stored,
    progress = async () => (await stored()).length,
  } = scenario;
  const kafka = await startTestBroker({
    topics: { [topic]: { partitions: 2 } },
    timeoutMs: 120_000,
  });
  const directory = mkdtempSync(join(tmpdir(), 'odradek-sink-'));
  onTestFinished(async () => {
    await kafka.stop();
    rmSync(directory, { recursive: true });
  });
  writeConfigs(directory, topic, config);
  const args = [
    'connect',
    '-b',
    kafka.bootstrapServers,
    '-p',
    String(await freePort()),
    '--worker',
    'worker.properties',
    'sink.json',
  ];
  let output = '';
  onTestFailed(() => console.error(`The workers' output:\n${output}`));
  const startWorker = () => {
    const child = spawn(process.execPath, [join(process.cwd(), 'bin', 'odradek.js'), ...args], {
      cwd: directory,
    });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (output += text));
    onTestFinished(() => void child.kill('SIGKILL'));
    return child;
  };
  const produce = (round: number) => {
    const numbers = Array.from(
      { length: RECORD_COUNT / ROUNDS },
      (_, index) => (round * RECORD_COUNT) / ROUNDS + index,
    );
    return kafka.produce(
      topic,
      numbers.map((n) => ({ key: String(n), value: { n }, partition: n % 2 })),
    );
  };

  for (let round = 0; round < ROUNDS - 1; round++) {
    await produce(round);
    const before = await progress();
    const worker = startWorker();
    await expect.poll(progress, { interval: 20 }).toBeGreaterThan(before);
    worker.kill('SIGKILL');
    await once(worker, 'exit');
  }
  startWorker();
  await kafka.group('connect-sink').caughtUp();
  await server.stop();
  output = '';
  await produce(ROUNDS - 1);
  await expect.poll(() => output).toContain('retrying');
  await server.start();
  await kafka.group('connect-sink').caughtUp();
  await expect
    .poll(async () => (await stored()).sort((a, b) => a - b))
    .toEqual(Array.from({ length: RECORD_COUNT }, (_, n) => n));
}

/** Returns the `n` of each line of JSON files. */
export function numbersIn(files: ReadonlyMap<string, Buffer>): number[] {
  return [...files.values()].flatMap((bytes) =>
    bytes
      .toString()
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line).n),
  );
}

function writeConfigs(directory: string, topic: string, config: Record<string, string>): void {
  const converters = {
    'key.converter': 'StringConverter',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
  };
  writeFileSync(
    join(directory, 'sink.json'),
    JSON.stringify({ name: 'sink', topics: topic, 'tasks.max': '2', ...converters, ...config }),
  );
  // Offsets are committed rarely, so that a restarted worker receives records again that are already stored.
  writeFileSync(
    join(directory, 'worker.properties'),
    'offset.flush.interval.ms=700\noffset.storage.file.filename=offsets.json\n',
  );
}
