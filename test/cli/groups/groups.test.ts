// Tests `odradek groups` against an in-process broker, with classic and consumer protocol groups.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseOffsetsFile } from '../../../src/cli/groups/group-reset.ts';
import { newProgram } from '../../../src/cli/program.ts';
import { parseDatetime, parseDuration } from '../../../src/cli/times.ts';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeat,
} from '../../../src/protocol/generated/consumer-group-heartbeat.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let directory: string;
let broker: Broker;
let client: Client;

beforeEach(async () => {
  directory = temporaryDirectory();
  const config = {
    'offsets.topic.num.partitions': '3',
    'group.min.session.timeout.ms': '1',
    ...POSTPONED_RETENTION,
    // Silent members must not expire, however slow the machine is.
    'group.consumer.max.session.timeout.ms': '600000',
    'group.consumer.session.timeout.ms': '600000',
  };
  broker = await startBroker({ port: 0, dataDir: join(directory, 'data'), config });
  client = new Client(broker);
  await run('topics', 'create', 'orders', '-p', '3');
  await run('topics', 'create', 'bills', '-p', '1');
  for (const [timestamp, value] of [
    ['1000000', 'a'],
    ['2000000', 'b'],
    ['3000000', 'c'],
    ['4000000', 'd'],
  ] as const) {
    await run('produce', 'orders', value, '-p', '0', '-t', timestamp, '--allow-expiry');
  }
  await run('produce', 'orders', 'e', 'f', '-p', '1');
  await run('produce', 'bills', 'x');
  const { memberEpoch } = await beat('modern', 'member-1', { instanceId: 'one' });
  await beat('modern', 'member-1', { memberEpoch, instanceId: 'one' });
});

afterEach(async () => {
  await client.close();
  await broker.stop();
});

async function run(...words: string[]): Promise<string> {
  let text = '';
  const take = (chunk: string | Uint8Array): boolean => {
    text += String(chunk);
    return true;
  };
  const stdout = vi.spyOn(process.stdout, 'write').mockImplementation(take);
  const stderr = vi.spyOn(process.stderr, 'write').mockImplementation(() => true);
  try {
    await newProgram().parseAsync([...words, '-b', broker.bootstrapServers], { from: 'user' });
  } finally {
    stdout.mockRestore();
    stderr.mockRestore();
  }
  return text;
}

async function runJson(...words: string[]): Promise<unknown> {
  return JSON.parse(await run(...words, '--json'));
}

/** Runs `groups reset-offsets` and returns the new offsets by `topic-partition`. */
async function reset(...words: string[]): Promise<Record<string, number>> {
  const rows = (await runJson('groups', 'reset-offsets', ...words)) as {
    topic: string;
    partition: number;
    newOffset: number;
  }[];
  return Object.fromEntries(
    rows.map(({ topic, partition, newOffset }) => [`${topic}-${partition}`, newOffset]),
  );
}

async function committed(group: string): Promise<Record<string, number>> {
  const [described] = (await runJson('groups', 'describe', group)) as {
    offsets: { topic: string; partition: number; committedOffset: number }[];
  }[];
  return Object.fromEntries(
    described!.offsets.map((one) => [`${one.topic}-${one.partition}`, one.committedOffset]),
  );
}

async function beat(
  groupId: string,
  memberId: string,
  changes: Partial<ConsumerGroupHeartbeatRequest> = {},
): Promise<ConsumerGroupHeartbeatResponse> {
  const coordinatorId = await client.findGroupCoordinator(groupId);
  return client.requestFrom(coordinatorId, consumerGroupHeartbeat, {
    groupId,
    memberId,
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['orders'],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
    ...changes,
  });
}

describe('the groups commands against one broker', () => {
  describe('groups describe', () => {
    it('shows a consumer group: epochs, members, assignments and offsets', async () => {
      const [group] = (await runJson('groups', 'describe', 'modern')) as [Record<string, unknown>];
      expect(group).toMatchObject({
        group: 'modern',
        state: 'Stable',
        type: 'consumer',
        protocolType: 'consumer',
        assignor: 'uniform',
        members: [
          {
            memberId: 'member-1',
            instanceId: 'one',
            protocol: 'consumer',
            partitions: ['orders-0', 'orders-1', 'orders-2'],
            target: ['orders-0', 'orders-1', 'orders-2'],
          },
        ],
        offsets: [
          {
            topic: 'orders',
            partition: 0,
            committedOffset: null,
            endOffset: 4,
            lag: null,
            memberId: 'member-1',
          },
          { partition: 1, endOffset: 2 },
          { partition: 2, endOffset: 0 },
        ],
      });
      const text = await run('groups', 'describe', 'modern', '--verbose');
      expect(text).toMatch(
        /^modern {2}Stable, consumer group, coordinator 1, assignor uniform, epoch \d/,
      );
      expect(text).toMatch(/ {2}orders +0 +- +4 +- +member-1 +\S* +\/127\.0\.0\.1\n/);
      expect(text).toMatch(/ {2}member-1 +one .*orders\(0,1,2\) +consumer +\d+ +orders\(0,1,2\)\n/);
      expect(await run('groups', 'describe', '--group', 'modern', '--state')).not.toContain(
        'TOPIC',
      );
      expect(await run('groups', 'describe', 'modern', '--offsets')).not.toContain('INSTANCE');
    });

    it('shows a classic group, and offsets without a group', async () => {
      const member = new GroupMember(client, 'classic', ['bills']);
      await member.join();
      expect(await runJson('groups', 'describe', 'classic')).toMatchObject([
        {
          state: 'Stable',
          type: 'classic',
          assignor: 'range',
          epoch: null,
          members: [{ protocol: 'classic', partitions: ['bills-0'], target: null }],
          offsets: [{ topic: 'bills', partition: 0, committedOffset: null, endOffset: 1 }],
        },
      ]);
      await member.leave();
      await reset('simple', '--topic', 'bills', '--to-earliest', '--execute');
      expect(await runJson('groups', 'describe', 'simple')).toMatchObject([
        { state: 'Empty', members: [], offsets: [{ committedOffset: 0, endOffset: 1, lag: 1 }] },
      ]);
      const all = (await runJson('groups', 'describe', '--all-groups')) as { group: string }[];
      expect(all.map(({ group }) => group)).toEqual(['classic', 'modern', 'simple']);
    });

    it('rejects an unknown group and invalid arguments', async () => {
      await expect(run('groups', 'describe', 'nobody')).rejects.toThrow(
        'group nobody does not exist',
      );
      await expect(run('groups', 'describe')).rejects.toThrow('specify a group id');
      await expect(run('groups', 'describe', 'a', '--all-groups')).rejects.toThrow('not both');
    });
  });

  describe('groups list', () => {
    it('filters by state and type', async () => {
      await reset('simple', '--topic', 'bills', '--to-earliest', '--execute');
      const names = async (...words: string[]): Promise<string[]> =>
        ((await runJson('groups', 'list', ...words)) as { group: string }[]).map(
          ({ group }) => group,
        );
      expect(await names('--type', 'consumer')).toEqual(['modern']);
      expect(await names('--state', 'stable')).toEqual(['modern']);
      expect(await names('--state', 'Empty,Dead', '--type', 'classic')).toContain('simple');
      await expect(names('--type', 'shared')).rejects.toThrow('unknown group type "shared"');
      await expect(names('--state', 'Empty,full')).rejects.toThrow('unknown group state "full"');
    });
  });

  describe('groups reset-offsets', () => {
    it('reset-offsets is a dry run by default, and commits with --execute', async () => {
      const group = ['r1', '--topic', 'orders'];
      expect(await reset(...group, '--to-latest')).toEqual({
        'orders-0': 4,
        'orders-1': 2,
        'orders-2': 0,
      });
      await expect(run('groups', 'describe', 'r1')).rejects.toThrow('does not exist');
      await reset(...group, '--to-latest', '--execute');
      expect(await committed('r1')).toEqual({ 'orders-0': 4, 'orders-1': 2, 'orders-2': 0 });
      const text = await run(
        'groups',
        'reset-offsets',
        '--group',
        'r1',
        '--all-topics',
        '--to-earliest',
      );
      expect(text).toMatch(/^GROUP +TOPIC +PARTITION +COMMITTED +NEW-OFFSET\n/);
      expect(text).toMatch(/\nr1 +orders +0 +4 +0\n/);
    });

    it('supports every reset target', async () => {
      const commit = ['r2', '--topic', 'orders:0', '--topic', 'bills', '--to-offset', '1'];
      await reset(...commit, '--execute');
      expect(await committed('r2')).toEqual({ 'bills-0': 1, 'orders-0': 1 });
      const all = ['r2', '--all-topics'];
      expect(await reset(...all, '--to-earliest')).toEqual({ 'bills-0': 0, 'orders-0': 0 });
      expect(await reset(...all, '--to-latest')).toEqual({ 'bills-0': 1, 'orders-0': 4 });
      expect(await reset(...all, '--to-current')).toEqual({ 'bills-0': 1, 'orders-0': 1 });
      // An offset outside the log is clamped to the log's bounds.
      expect(await reset(...all, '--shift-by', '2')).toEqual({ 'bills-0': 1, 'orders-0': 3 });
      expect(await reset(...all, '--shift-by', '-5')).toEqual({ 'bills-0': 0, 'orders-0': 0 });
      expect(await reset(...all, '--to-offset', '99')).toEqual({ 'bills-0': 1, 'orders-0': 4 });
      const orders = ['r2', '--topic', 'orders:0,1'];
      expect(await reset(...orders, '--to-current')).toEqual({ 'orders-0': 1, 'orders-1': 2 });
      const since = ['--to-datetime', '1970-01-01T00:41:40.000'];
      expect(await reset(...orders, ...since)).toEqual({ 'orders-0': 2, 'orders-1': 0 });
      expect(await reset(...orders, '--to-datetime', '2999-01-01T00:00:00Z')).toEqual({
        'orders-0': 4,
        'orders-1': 2,
      });
      expect(await reset(...orders, '--by-duration', 'P1D')).toEqual({
        'orders-0': 4,
        'orders-1': 0,
      });
    });

    it('reads the files that it exports, also for several groups', async () => {
      const file = join(directory, 'offsets.csv');
      const at = ['--topic', 'orders:0', '--to-offset', '3', '--export'];
      writeFileSync(file, await run('groups', 'reset-offsets', 'r3', ...at));
      expect(await reset('r3', '--from-file', file, '--execute')).toEqual({ 'orders-0': 3 });
      expect(await committed('r3')).toEqual({ 'orders-0': 3 });
      const text = await run('groups', 'reset-offsets', 'r3', 'r4', ...at);
      expect(text).toBe('"r3","orders",0,3\n"r4","orders",0,3\n');
      writeFileSync(file, `${text}r4,orders,1,1\n`);
      await run('groups', 'reset-offsets', 'r3', 'r4', '--from-file', file, '--execute');
      expect(await committed('r4')).toEqual({ 'orders-0': 3, 'orders-1': 1 });
      await expect(
        run('groups', 'reset-offsets', 'r5', '--from-file', file, '--execute'),
      ).rejects.toThrow('the file has no offsets for group r5');
      await expect(
        run('groups', 'reset-offsets', 'r5', '--from-file', `${file}.no`),
      ).rejects.toThrow(/^cannot read .*\.no: ENOENT/);
    });

    it('rejects invalid resets without changing any offset', async () => {
      const attempt = (...words: string[]): Promise<string> =>
        run('groups', 'reset-offsets', ...words, '--execute');
      const where = ['--topic', 'orders', '--to-earliest'];
      await expect(attempt('modern', ...where)).rejects.toThrow('group modern is active (Stable)');
      const member = new GroupMember(client, 'busy', ['orders']);
      await member.join();
      await expect(attempt('busy', ...where)).rejects.toThrow('group busy is active (Stable)');
      await member.leave();
      await expect(attempt('r', '--to-earliest', '--topic', 'nowhere')).rejects.toThrow(
        'topic nowhere does not exist',
      );
      await expect(attempt('r', '--to-earliest', '--topic', 'orders:7')).rejects.toThrow(
        'orders has no partition 7',
      );
      await expect(attempt('r', '--to-earliest', '--topic', 'orders:x')).rejects.toThrow(
        'expected',
      );
      await expect(attempt('r', '--to-earliest')).rejects.toThrow('either --topic or --all-topics');
      await expect(attempt('r', '--to-earliest', '--all-topics')).rejects.toThrow(
        'group r has no committed offsets',
      );
      await expect(attempt('r', '--topic', 'orders')).rejects.toThrow(
        'exactly one of --to-earliest',
      );
      await expect(attempt('r', ...where, '--to-latest')).rejects.toThrow(
        'exactly one of --to-earliest',
      );
      await expect(attempt('r', '--topic', 'orders', '--shift-by', '1')).rejects.toThrow(
        'orders-0 cannot be shifted: it has no committed offset',
      );
      await expect(attempt('r', ...where, '--dry-run')).rejects.toThrow('not both');
      await expect(run('groups', 'describe', 'r')).rejects.toThrow('does not exist');
    });

    it('parses times, durations and files in the formats of Apache Kafka', () => {
      expect(parseDatetime('2026-11-20T12:00:00.000')).toBe(Date.UTC(2026, 10, 20, 12));
      expect(parseDatetime('2026-11-20T12:00:00.000+02:00')).toBe(Date.UTC(2026, 10, 20, 10));
      expect(parseDatetime('2026-11-20')).toBe(Date.UTC(2026, 10, 20));
      expect(parseDatetime('1700000000000')).toBe(1_700_000_000_000);
      expect(() => parseDatetime('yesterday')).toThrow('invalid time');
      expect(parseDuration('P7D')).toBe(7 * 24 * 3_600_000);
      expect(parseDuration('1h30m')).toBe(5_400_000);
      expect(parseDuration('P1DT2H3M4.5S')).toBe(93_784_500);
      expect(parseDuration('PT90M')).toBe(5_400_000);
      for (const text of ['P', 'PT', 'P1DT', '1y', 'PT1D', '']) {
        expect(() => parseDuration(text)).toThrow('invalid duration');
      }
      expect(parseOffsetsFile('"t",0,5\r\n\r\nt,1,6\n', ['g'])).toEqual(
        new Map([
          [
            '',
            new Map([
              [
                't',
                new Map([
                  [0, 5],
                  [1, 6],
                ]),
              ],
            ]),
          ],
        ]),
      );
      for (const text of ['t,0', 't,x,1', 't,0,-1', 'g,t,0,1,2', ',0,1', '']) {
        expect(() => parseOffsetsFile(text, ['g'])).toThrow();
      }
      expect(() => parseOffsetsFile('t,0,1', ['g', 'h'])).toThrow('a group id is required');
    });
  });

  describe('groups delete-offsets', () => {
    it('deletes the offsets of the given partitions, and reports failures', async () => {
      await reset('d', '--topic', 'orders', '--topic', 'bills', '--to-earliest', '--execute');
      expect(await runJson('groups', 'delete-offsets', 'd', '--topic', 'orders:1')).toEqual([
        { group: 'd', topic: 'orders', partition: 1, error: null },
      ]);
      expect(await committed('d')).toEqual({ 'bills-0': 0, 'orders-0': 0, 'orders-2': 0 });
      await run('groups', 'delete-offsets', '--group', 'd', '--topic', 'orders');
      expect(await committed('d')).toEqual({ 'bills-0': 0 });
      const attempt = (...words: string[]): Promise<string> =>
        run('groups', 'delete-offsets', ...words);
      await expect(attempt('d', '--topic', 'orders')).rejects.toThrow(
        'group d has no offsets for topic orders',
      );
      await expect(attempt('nobody', '--topic', 'orders')).rejects.toThrow('does not exist');
      await expect(attempt('nobody', '--topic', 'orders:0')).rejects.toThrow('does not exist');
      await expect(attempt('modern', '--topic', 'orders:0')).rejects.toThrow(
        '1 of 1 offsets were not deleted',
      );
      await expect(attempt('d')).rejects.toThrow('specify either --topic or');
      await expect(attempt('--topic', 'orders')).rejects.toThrow('specify exactly one group id');
    });
  });

  describe('groups remove-members', () => {
    it('removes members by id, by instance, or all of them', async () => {
      const attempt = (...words: string[]): Promise<string> =>
        run('groups', 'remove-members', ...words);
      const member = new GroupMember(client, 'leavers', ['orders']);
      await member.join();
      expect(await attempt('leavers', '--all')).toMatch(/removed\n$/);
      expect(await runJson('groups', 'describe', 'leavers')).toMatchObject([{ state: 'Empty' }]);
      await member.leave();
      await beat('fixed', 'm1', { instanceId: 'i1' });
      expect(await runJson('groups', 'remove-members', 'fixed', '--instance', 'i1')).toEqual([
        { group: 'fixed', member: null, instance: 'i1', error: null },
      ]);
      await expect(attempt('fixed', '--member', 'm7')).rejects.toThrow(
        '1 of 1 members were not removed',
      );
      await expect(attempt('fixed')).rejects.toThrow('specify members with --member');
      await expect(attempt('fixed', '--all')).rejects.toThrow('has no members');
      await expect(attempt('nobody', '--all')).rejects.toThrow('does not exist');
    });
  });

  describe('groups delete', () => {
    it('deletes groups without members', async () => {
      await reset('d', 'fixed', '--topic', 'bills', '--to-earliest', '--execute');
      expect(await run('groups', 'delete', 'd', 'fixed')).toBe('deleted d\ndeleted fixed\n');
      await expect(run('groups', 'delete', 'd')).rejects.toThrow('group d does not exist');
      await expect(run('groups', 'delete', 'modern')).rejects.toThrow('still has members');
    });

    it('continues after a group that cannot be deleted', async () => {
      await run('groups', 'reset-offsets', 'late', '--topic', 'orders', '--to-latest', '--execute');
      await expect(run('groups', 'delete', 'nobody', 'modern', 'late')).rejects.toThrow(
        'group nobody does not exist; group modern still has members (NON_EMPTY_GROUP)',
      );
      await expect(run('groups', 'delete', 'late')).rejects.toThrow('group late does not exist');
    });
  });
});
