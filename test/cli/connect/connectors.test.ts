/** `odradek connectors` against a worker. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import {
  POLL_OPTIONS,
  startWorker,
  type TestWorker,
} from '../../connect/worker/herder/test-worker.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
let kafka: TestBroker;
let worker: TestWorker;

beforeAll(async () => {
  kafka = await startTestBroker({ timeoutMs: POLL_OPTIONS.timeout });
  worker = await startWorker(kafka.bootstrapServers);
});

afterAll(async () => {
  await worker.close();
  await kafka.stop();
});

async function run(...words: readonly string[]): Promise<string> {
  return (await runCommand(['connectors', ...words, '--url', worker.url])).stdout.toString();
}

function write(name: string, content: string | object): string {
  writeFileSync(
    join(directory, name),
    typeof content === 'string' ? content : JSON.stringify(content),
  );
  return join(directory, name);
}

it('manages a connector from its creation to its deletion', async () => {
  expect(await run('list')).toBe('no connectors\n');
  const config = {
    'connector.class': 'FileStreamSource',
    file: write('in', 'one\ntwo\n'),
    topic: 'lines',
  };
  const file = write('lines.json', { name: 'a/b', config });
  expect(await run('apply', file, '--wait')).toBe('a/b: created\n');
  expect(await run('apply', file, '--json')).toBe('[{"name":"a/b","result":"unchanged"}]\n');
  write('lines.json', { name: 'a/b', ...config, 'batch.size': 1 });
  expect(await run('apply', file, '--wait')).toBe('a/b: updated\n');
  expect(await run('list')).toMatch(
    /^NAME +TYPE +STATE +TASKS +CLASS\na\/b +source +RUNNING +1 running +FileStreamSource\n$/,
  );
  expect(await run('pause', 'a/b', '--wait')).toBe('a/b: paused\n');
  expect(await run('status', 'a/b')).toContain(`task 0     PAUSED  ${worker.id}`);
  expect(await run('resume', 'a/b', '--wait')).toBe('a/b: resumed\n');
  expect(await run('restart', 'a/b', '--wait')).toBe('a/b: restarted connector, task 0\n');
  expect(await run('restart', 'a/b', '--only-failed')).toBe('a/b: restarted nothing\n');
  expect(await run('restart', 'a/b', '--task', '0')).toBe('a/b: restarted task 0\n');

  await expect
    .poll(() => run('offsets', 'a/b'), POLL_OPTIONS)
    .toMatch(/^PARTITION +OFFSET\n{"filename":.* {"checksum":"8:\d+","position":8}\n$/);
  await expect(run('offsets', 'a/b', '--reset')).rejects.toThrow('a/b must be stopped');
  expect(await run('stop', 'a/b', '--wait')).toBe('a/b: stopped\n');
  await expect(run('offsets', 'a/b', '--set', write('none.json', '{}'))).rejects.toThrow(
    /^(?!.*must be stopped).*offsets/i,
  );
  const edited = (await run('offsets', 'a/b', '--json')).replace('"position":8', '"position":4');
  expect(
    await run('offsets', 'a/b', '--set', write('offsets.json', `\ufeff${edited}`), '--json'),
  ).toBe(edited);
  const { length } = await kafka.records('lines');
  await run('resume', 'a/b', '--wait');
  const records = await kafka.records('lines', { count: length + 1 });
  expect(JSON.stringify(records[length]!.value)).toContain('two');
  await run('stop', 'a/b', '--wait');
  expect(await run('offsets', 'a/b', '--reset')).toBe('no offsets\n');
  expect(await run('delete', 'a/b')).toBe('a/b: deleted\n');
  await expect(run('status', 'a/b')).rejects.toThrow('No status found for connector a/b');
});

it('shows why a task has failed', async () => {
  const path = join(directory, 'no', 'such').replaceAll('\\', '/');
  const file = write(
    'sink.properties',
    `name=out\r\nconnector.class=FileStreamSink\r\ntopics=t\r\nfile=${path}\r\n`,
  );
  await expect(run('apply', file, '--wait')).rejects.toThrow(
    /^out: task 0 failed:\n.*ENOENT.*\n {2}Wrapped by: .*Couldn't find or create file/,
  );
  const status = await run('status', 'out');
  expect(status).toMatch(/task 0 +FAILED.*\n\ntask 0 failed:\n {2}Error: ENOENT/);
  expect(status).not.toMatch(/\sat .*:\d+/);
  expect(await run('list')).toMatch(/^out +sink +FAILED +1 failed /m);
  await run('delete', 'out');
});

it('reports the file of an invalid config, and an unreachable worker', async () => {
  const file = write('bad.json', { name: 'bad', 'connector.class': 'FileStreamSource' });
  await expect(run('apply', file)).rejects.toThrow(
    /bad.json: .*\nMissing required configuration "topic".*value.$/,
  );
  const unknown = write('unknown.json', { name: 'unknown', 'connector.class': 'No/Such' });
  await expect(run('apply', unknown)).rejects.toThrow(
    /unknown.json: Failed to find any .*No\/Such/,
  );
  await expect(run('delete', '..')).rejects.toThrow('invalid connector name ".."');
  const closed = await startWorker(kafka.bootstrapServers);
  await closed.close();
  await expect(runCommand(['connectors', 'list', '--url', closed.url])).rejects.toThrow(
    `no response from the Connect worker at ${closed.url}`,
  );
});
