// The formats are those of ProducerPerformance and ConsumerPerformance in Apache Kafka 4.3.1.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { ProducerStats } from '../../../src/cli/kafka-tools/records/producer-stats.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

let kafka: TestBroker;
beforeAll(async () => {
  kafka = await startTestBroker();
});
afterAll(async () => {
  await kafka.stop();
  process.exitCode = undefined;
});

async function run(line: string): Promise<string> {
  const words = [...line.split(' '), '--bootstrap-server', kafka.bootstrapServers];
  const { stdout, stderr } = await runCommand(words, [], () => runCommandLine(words));
  return process.exitCode === 0 ? stdout.toString() : `failed: ${stderr}`;
}

it('computes rates and percentiles', () => {
  const stats = new ProducerStats(1000);
  for (let latencyMs = 1000; latencyMs > 0; latencyMs--) stats.add(latencyMs, 2048);
  expect(stats.windowText(3000)).toBe(
    '1000 records sent, 500.0 records/sec (0.98 MB/sec), 500.5 ms avg latency, 1000.0 ms max latency.',
  );
  expect(stats.totalText(3000, '')).toBe(
    '1000 records sent, 500.000000 records/sec (0.98 MB/sec), 500.50 ms avg latency, 1000.00 ms max latency, ' +
      '501 ms 50th, 951 ms 95th, 991 ms 99th, 1000 ms 99.9th.',
  );
});

it('produces and consumes the requested number of records, and commits only those', async () => {
  const produced = await run(
    'kafka-producer-perf-test --topic load --num-records 3000 --record-size 1024 --throughput -1 --warmup-records 1000 ' +
      '--producer-props linger.ms=1 compression.type=lz4',
  );
  expect(produced).toMatch(
    /^Warmup first 1000 records.*\nIn steady state.\n(.*\n)*3000 records sent, .*\n2000 steady state records sent, /,
  );
  const consume = 'kafka-consumer-perf-test --include lo.* --group perf --num-records 2048';
  const [header, figures] = (await run(consume)).split('\n').map((line) => line.split(', '));
  expect(Object.fromEntries(header!.map((name, at) => [name, figures![at]]))).toMatchObject({
    'data.consumed.in.MB': '2.0000',
    'data.consumed.in.nMsg': '2048',
    'fetch.nMsg.sec': expect.stringMatching(/^\d+\.\d{4}$/),
  });
  expect(await run('kafka-consumer-groups --describe --group perf')).toMatch(
    /\nperf +load +0 +2048 +3000 +952 /,
  );
  expect(
    await run(
      'kafka-consumer-perf-test --topic load --from-latest --num-records 1 --timeout 1 --hide-header',
    ),
  ).toMatch(
    /^WARNING: Exiting before consuming the expected number of records: timeout \(1 ms\) exceeded/,
  );
});

it('produces in transactions, at a limited rate', async () => {
  const printed = await run(
    'kafka-producer-perf-test --topic counted --num-records 20 --payload-monotonic --throughput 100 --transaction-duration-ms 50',
  );
  expect(Number(/^20 records sent, ([\d.]+) records\/sec/m.exec(printed)![1])).toBeLessThan(110);
  const { stdout } = await runCommand([
    'consume',
    'counted',
    '-x',
    '--read-committed',
    '-b',
    kafka.bootstrapServers,
  ]);
  expect(stdout.toString().trim().split('\n').map(Number)).toEqual([...Array(20).keys()]);
});

it('cycles through the key range, or draws keys from it by the seed', async () => {
  const keysOf = async (topic: string, options: string): Promise<string> => {
    const common = '--num-records 12 --payload-monotonic --throughput -1 --record-key-range 5';
    await run(`kafka-producer-perf-test --topic ${topic} ${common} --key-distribution ${options}`);
    return (await kafka.records(topic)).map(({ key }) => key).join('');
  };
  expect(await keysOf('cycled', 'range')).toBe('012340123401');
  const drawn = await keysOf('drawn', 'random');
  expect(drawn).toMatch(/^[0-4]{12}$/);
  expect(await keysOf('again', 'random --random-seed 0')).toBe(drawn);
  expect(await keysOf('other', 'random --random-seed 1')).not.toBe(drawn);
});

it.each([
  [
    '--num-records 1 --throughput -1 --record-size 1 --key-distribution range',
    '--record-key-range is required',
  ],
  [
    '--num-records 1 --throughput -1 --record-size 1 --record-key-range 2',
    '--key-distribution must be',
  ],
  [
    '--num-records 1 --throughput -1',
    'one of the arguments --record-size --payload-file --payload-monotonic is required',
  ],
  ['--num-records 0 --throughput -1 --record-size 1', '--num-records should be greater than zero.'],
  ['--num-records 1 --throughput fast --record-size 1', '--throughput must be a number'],
  ['--num-records 1 --throughput -1 --record-size 1 --command-property linger.ms=x', 'linger.ms'],
  ['--num-records 1 --throughput -1 --record-size 2000000', 'MESSAGE_TOO_LARGE'],
])('fails for %s', async (options, message) => {
  expect(await run(`kafka-producer-perf-test --topic refused ${options}`)).toMatch(
    new RegExp(`^failed: .*${message}`),
  );
});
