// Tests `odradek groups` with share groups: their lag, members and start offsets.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { Client } from '../../../src/client/client.ts';
import { ShareConsumer } from '../../../src/client/share/share-consumer.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

let broker: TestBroker;
let client: Client;
let consumer: ShareConsumer;

beforeEach(async () => {
  broker = await startTestBroker();
  client = new Client(broker);
  await run('topics', 'create', 'jobs', '-p', '2');
  await run('produce', 'jobs', 'a', 'b', 'c', '-p', '0');
  await run('groups', 'reset-offsets', 'workers', '--share', ...FROM_START, '--execute');
  consumer = new ShareConsumer(client, 'workers', ['jobs']);
  await consumer.join();
  while ((await consumer.poll(2)).length === 0);
});
afterEach(async () => {
  await consumer.close();
  await client.close();
  await broker.stop();
});

const FROM_START = ['--topic', 'jobs', '--to-earliest'];

async function run(...words: string[]): Promise<string> {
  const all = [...words, '-b', broker.bootstrapServers];
  const { stdout } = await runCommand(all, [], () =>
    newProgram().parseAsync(all, { from: 'user' }),
  );
  return stdout.toString();
}

it('shows members, start offsets and lag', async () => {
  const [group] = JSON.parse(await run('groups', 'describe', 'workers', '--json'));
  expect(group).toMatchObject({
    group: 'workers',
    state: 'Stable',
    type: 'share',
    members: [{ clientId: 'odradek-cli', protocol: 'share', partitions: ['jobs-0', 'jobs-1'] }],
    offsets: [
      { topic: 'jobs', partition: 0, startOffset: 0, lag: 3 },
      { topic: 'jobs', partition: 1, startOffset: 0, lag: 0 },
    ],
  });
  const text = await run('groups', 'describe', 'workers');
  expect(text).toMatch(/^workers {2}Stable, share group, coordinator 1, .*, 1 member\n/);
  expect(text).toMatch(/\n {2}TOPIC +PARTITION +START +LAG\n {2}jobs +0 +0 +3\n/);
  expect(text).toMatch(/ jobs\(0,1\)\n$/);
  expect(await run('groups', 'list', '--type', 'share')).toContain('workers');
});

it('looks up the group type only once before resetting offsets', async () => {
  const { length } = broker.requests();
  await run('groups', 'reset-offsets', 'once', ...FROM_START, '--execute');
  const names = broker
    .requests()
    .slice(length)
    .map(({ api }) => api);
  expect(names.filter((name) => name === 'ShareGroupDescribe')).toHaveLength(1);
  expect(names).toContain('OffsetCommit');
});

it('changes nothing while the group has members', async () => {
  const reset = run('groups', 'reset-offsets', 'workers', ...FROM_START, '--execute');
  await expect(reset).rejects.toThrow('group workers is active (Stable)');
  await expect(run('groups', 'delete', 'workers')).rejects.toThrow('still has members');
  const deleted = run('groups', 'delete-offsets', 'workers', '--topic', 'jobs');
  await expect(deleted).rejects.toThrow('NON_EMPTY_GROUP');
  await run('groups', 'reset-offsets', 'consumers', ...FROM_START, '--execute');
  const wrong = run('groups', 'reset-offsets', 'consumers', '--share', ...FROM_START);
  await expect(wrong).rejects.toThrow('group consumers is a classic group, not a share group');
  const removed = run('groups', 'remove-members', 'workers', '--all');
  await expect(removed).rejects.toThrow('members of a share group cannot be removed');
});

it('resets, deletes offsets, deletes the group', async () => {
  await consumer.close();
  const reset = ['groups', 'reset-offsets', 'workers', '--json'];
  const dry = JSON.parse(await run(...reset, '--topic', 'jobs', '--to-offset', '1'));
  expect(dry).toMatchObject([
    { topic: 'jobs', partition: 0, currentOffset: 0, newOffset: 1, done: false },
    { topic: 'jobs', partition: 1, currentOffset: 0, newOffset: 0, done: false },
  ]);
  await run(...reset, '--topic', 'jobs:0', '--to-offset', '2', '--execute');
  const shifted = JSON.parse(await run(...reset, '--all-topics', '--to-current'));
  expect(shifted).toMatchObject([{ newOffset: 2 }, { newOffset: 0 }]);
  expect(await run('consume', 'jobs', '--share', 'workers', '-n', '1')).toBe('c\n');
  const partition = run('groups', 'delete-offsets', 'workers', '--topic', 'jobs:0');
  await expect(partition).rejects.toThrow('can only be deleted for a whole topic');
  const deleted = await run('groups', 'delete-offsets', 'workers', '--topic', 'jobs');
  expect(deleted).toBe('TOPIC  STATUS\njobs   deleted\n');
  expect(JSON.parse(await run('groups', 'describe', 'workers', '--json'))[0].offsets).toEqual([]);
  expect(await run('groups', 'delete', 'workers')).toBe('deleted workers\n');
  await expect(run('groups', 'describe', 'workers')).rejects.toThrow('does not exist');
});
