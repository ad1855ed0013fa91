import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { freePort } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true });
});
afterAll(() => broker.stop());

async function run(...words: string[]): Promise<string> {
  const all = [...words, '-b', broker.bootstrapServers];
  const { stdout } = await runCommand(all, [], () =>
    newProgram().parseAsync(all, { from: 'user' }),
  );
  return stdout.toString();
}

/**
 * Creates a topic with these records, and configures a share group of the same name to start at the earliest offset.
 */
async function fill(topic: string, ...values: string[]): Promise<void> {
  await run('configs', 'alter', '--group', topic, '--set', 'share.auto.offset.reset=earliest');
  await run('produce', topic, ...values);
}

it('accepts only --max-records records, and leaves the rest', async () => {
  await fill('accepted', 'a', 'b', 'c', 'd');
  const take = ['consume', 'accepted', '--share', 'accepted'];
  expect(await run(...take, '-n', '2')).toBe('a\nb\n');
  expect(await run(...take, '-n', '1', '--show', 'offset,delivery')).toBe('#2\tx1\tc\n');
  const json = JSON.parse(await run(...take, '-n', '1', '--json'));
  expect(json).toMatchObject({ topic: 'accepted', offset: 3, deliveryCount: 1, value: 'd' });
  expect(await run(...take, '--exit')).toBe('');
  const asConsumerGroup = run('consume', 'accepted', '--group', 'accepted', '--exit');
  await expect(asConsumerGroup).rejects.toThrow('the group is of another type');
});

it('redelivers a released record, but not a rejected one', async () => {
  await fill('given-back', 'a', 'b');
  const take = ['consume', 'given-back', '--share', 'given-back', '--show', 'delivery'];
  expect(await run(...take, '-n', '1', '--reject')).toBe('x1\ta\n');
  expect(await run(...take, '-n', '4', '--release')).toBe('x1\tb\nx2\tb\nx3\tb\nx4\tb\n');
  expect(await run(...take, '-n', '1')).toBe('x5\tb\n');
});

it('resumes after its broker restarts', async () => {
  const directory = temporaryDirectory();
  const port = await freePort();
  let own = await startBroker({ port, dataDir: directory });
  const runThere = (...words: string[]): Promise<unknown> =>
    newProgram().parseAsync([...words, '-b', own.bootstrapServers], { from: 'user' });
  const { stdout, stderr } = await runCommand([], [], async () => {
    await runThere('produce', 'jobs', 'first');
    const begin = ['--share', '--topic', 'jobs', '--to-earliest', '--execute'];
    await runThere('groups', 'reset-offsets', 'g', ...begin);
    const consuming = runThere('consume', 'jobs', '--share', 'g', '-n', '2', '-f', '<%o=%s>');
    const { calls } = vi.mocked(process.stdout.write).mock;
    await vi.waitFor(() => expect(calls.map(String).join('')).toContain('<0=first>'), 60_000);
    await own.stop();
    own = await startBroker({ port, dataDir: directory });
    await runThere('produce', 'jobs', 'second');
    await consuming;
  });
  await own.stop();
  expect(stdout.toString()).toMatch(/<0=first>(<0=first>|<1=second>)$/);
  expect(stderr).toContain(': waiting');
});

describe('rejects unsupported options', () => {
  const cases: readonly (readonly [string, string])[] = [
    [
      '--share g --from-beginning',
      'configs alter --group g --set share.auto.offset.reset=earliest',
    ],
    ['--share g --offset 5', 'odradek groups reset-offsets'],
    ['--share g --read-committed', 'share.isolation.level=read_committed'],
    ['--share g --partition 0', '--partition cannot be combined with --share'],
    ['--share g --key a', '--key cannot be combined with --share'],
    ['--share g --group h', '--group or --share, not both'],
    ['--share g --release --reject', '--release or --reject, not both'],
    ['--share g --release --exit', 'use --max-records'],
    ['--release', 'require --share GROUP'],
    ['--share g', 'topic nowhere does not exist'],
  ];
  for (const [options, problem] of cases) {
    it(options, async () => {
      await expect(run('consume', 'nowhere', ...options.split(' '))).rejects.toThrow(problem);
    });
  }
});
