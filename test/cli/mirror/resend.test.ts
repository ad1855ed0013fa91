/** `odradek resend`, and the headers of dead letters. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { fillTopic, springHeaders, transact } from '../../console/fill-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ port: 0, config: POSTPONED_RETENTION });
  await fillTopic(broker, 'orders', 3, []);
  await fillTopic(broker, 'empty', 2, []);
  const records = [1, 2, 5, 3, 4].map((second, at) => ({
    key: `k${at % 2}`,
    value: `${at}`,
    timestampMs: 1000 * second,
    headers: [...springHeaders('orders', 2), ...springHeaders('orders-retry', 0)],
  }));
  await fillTopic(broker, 'dlt', 1, records);
});
afterAll(() => broker.stop());

async function run(
  line: string,
  stdin: Buffer | string = '',
): Promise<{ stdout: string; stderr: string }> {
  const { stdout, stderr } = await runCommand(
    [...line.split(' '), '-b', broker.bootstrapServers],
    [Buffer.from(stdin)],
  );
  return { stdout: stdout.toString(), stderr };
}

it.each([
  ['-o 1', '1'],
  ['-o 0,3-4 -o 3', '034'],
  ['-o 2-', '234'],
  ['--key k1', '13'],
  ['--key 6b30 -e hex -o 1-', '24'],
  ['--since 4000', '24'],
  ['--since 2000 --until 4000', '13'],
  ['--dry-run', ''],
])('resend %s sends the records "%s"', async (options, expected) => {
  const target = options.replace(/\W/g, '');
  await fillTopic(broker, target, 1, []);
  await run(`resend dlt --to ${target} ${options}`);
  expect((await run(`consume ${target} -x -f %s`)).stdout).toBe(expected);
});

it("Spring's dead letters return unchanged to their first topic and partition, with new timestamps", async () => {
  expect((await run('resend dlt --to-original')).stdout).toBe('sent 5 records of dlt to orders\n');
  const format = '-x -e hex -f %k,%s,%h;';
  expect(await run(`consume orders -p 2 --since 1h ${format}`)).toEqual(
    await run(`consume dlt ${format}`),
  );
});

it("Connect's dead letters return to their topics, and none is sent while a target is missing", async () => {
  const letters = ['first', 'second'].map((it) =>
    JSON.stringify({
      value: null,
      headers: { '__connect.errors.topic': it, '__connect.errors.partition': '1' },
    }),
  );
  await run('produce dlq --json-input', letters.join('\n'));
  await fillTopic(broker, 'first', 2, []);
  await expect(run('resend dlq --to-original')).rejects.toThrow('second');
  await fillTopic(broker, 'second', 1, []);
  await run('resend dlq --to-original');
  expect((await run('consume first second -x -f %t-%p:%S;')).stdout).toBe(
    'first-1:-1;second-0:-1;',
  );
});

it.each([
  ['dlt', 'add --to-original to send 5 records back to orders'],
  ['dlt --to empty -o 1,9', '--offset 9 selects no committed record'],
  ['dlt --to empty -o 3-1', 'invalid --offset'],
  ['dlt --to empty -p 1', 'partition 1 does not exist'],
  ['orders --to empty -o 1', '--offset needs one --partition'],
])('resend %s sends nothing', async (options, reason) => {
  await expect(run(`resend ${options}`)).rejects.toThrow(reason);
  expect((await run('consume empty -x')).stdout).toBe('');
});

it('--to-original refuses a record without an origin, or with an internal one', async () => {
  await fillTopic(broker, 'odd', 1, [
    { value: '', headers: springHeaders('_schemas', 0) },
    { value: '' },
  ]);
  await expect(run('resend odd --to-original')).rejects.toThrow('offset 1 of odd-0 has no header');
  await expect(run('resend odd --to-original -o 0')).rejects.toThrow(
    'is internal or invalid: name the target with --to TOPIC',
  );
});

it('--to-original lists the headers that it knows, and suggests --to', async () => {
  const headers = [{ key: 'source-topic', value: Buffer.from('orders') }];
  await fillTopic(broker, 'own', 1, [{ value: '', headers }]);
  await expect(run('resend own --to-original')).rejects.toThrow(
    'offset 0 of own-0 has no header that names its original topic (kafka_dlt-original-topic, kafka_original-topic, ' +
      'x-original-topic, __connect.errors.topic, __streams.errors.topic or __dlq.errors.topic): ' +
      'name the target with --to TOPIC',
  );
});

it('resend reports aborted records, open transactions and refused records', async () => {
  await transact(broker, 'mixed', ['a', 'aborted', 'open']);
  await run('topics create kept');
  await expect(run('resend mixed --to kept --wait 0s')).rejects.toThrow(
    'nothing was sent, because an open transaction',
  );
  expect((await run('resend mixed --to kept -o 0-3')).stderr).toBe('skipped 1 aborted record\n');
  expect((await run('consume kept -x')).stdout).toBe('a\n');
  await run('topics create keyed --config cleanup.policy=compact');
  await expect(run('resend kept --to keyed')).rejects.toThrow(
    /INVALID_RECORD.*Some records may have been sent.*Acknowledged records: none$/,
  );
});

it("consume --show headers prints Spring's binary numbers in decimal, and leaves text alone", async () => {
  expect((await run('consume dlt -x -n 1 --show headers')).stdout).toContain(
    'partition=2,kafka_dlt-original-offset=200,kafka_dlt-original-timestamp=1700000000000',
  );
  await run('produce text v -H x-original-offset=1234');
  expect((await run('consume text -x --show headers')).stdout).toBe(
    '[x-original-offset=1234]\tv\n',
  );
});
