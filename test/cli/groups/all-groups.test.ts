/** `--all-groups` describes many groups with few requests, and prints what naming each group does. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { Connection } from '../../../src/client/connection.ts';
import { UnavailableError } from '../../../src/client/kafka-error.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { consumerGroupHeartbeat } from '../../../src/protocol/generated/consumer-group-heartbeat.ts';
import { runCommand } from '../run-command.ts';

const CONSUMERS = Array.from({ length: 20 }, (_, at) => `group-${10 + at}`);
const SHARES = Array.from({ length: 10 }, (_, at) => `share-${at}`);

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true });
  const client = new Client(broker);
  const admin = new Admin(client);
  await admin.topics.create(CONSUMERS.map((name) => ({ name, partitions: 2 })));
  await run('produce group-10 a b c -p 1');
  for (const [at, groupId] of CONSUMERS.entries()) {
    const offsets = [groupId, 'group-10'].map((topic, partition) => ({
      topic,
      partition,
      offset: at % 3,
    }));
    await admin.groups.alterOffsets(groupId, offsets);
    if (at % 2 === 0) continue;
    await client.requestFrom(await client.findGroupCoordinator(groupId), consumerGroupHeartbeat, {
      groupId,
      memberId: 'member',
      memberEpoch: 0,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [groupId],
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: [],
    });
  }
  for (const groupId of SHARES)
    await admin.shareGroups.alterOffsets(groupId, [{ topic: 'group-10', partition: 1, offset: 1 }]);
  await client.close();
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});
afterAll(() => broker.stop());

async function run(line: string): Promise<string> {
  const words = [...line.split(' '), '--bootstrap-server', broker.bootstrapServers];
  const { stdout, stderr } = await runCommand(words, [], () => runCommandLine(words));
  return `${stdout}${stderr}`;
}

const named = (groupIds: readonly string[]): string =>
  groupIds.map((it) => `--group ${it}`).join(' ');

it.each([
  ['groups describe', [...CONSUMERS, ...SHARES]],
  ['groups describe --json', [...CONSUMERS, ...SHARES]],
  ['kafka-consumer-groups --describe --verbose', CONSUMERS],
  ['kafka-consumer-groups --describe --state', CONSUMERS],
])('%s needs fewer requests than there are groups', async (command, groupIds) => {
  const expected = await run(`${command} ${named(groupIds)}`);
  expect(expected).toContain(groupIds.at(-1));
  const request = vi.spyOn(Connection.prototype, 'request');
  expect(await run(`${command} --all-groups`)).toBe(expected);
  expect(request.mock.calls.length).toBeLessThan(CONSUMERS.length);
});

type Grouped = { groups?: { errorCode: number }[] };

/** Changes the responses about several groups, other than the listing. */
function changeResponses(change: (groups: { errorCode: number }[]) => void): void {
  const { request } = Connection.prototype;
  vi.spyOn(Connection.prototype, 'request').mockImplementation(async function (
    this: Connection,
    api,
    message,
  ) {
    const response = (await request.call(this, api, message)) as Grouped;
    const { groups = [] } = response;
    if (groups.length > 1 && 'errorCode' in groups[0]!) change(groups);
    return response;
  });
}

it.each<[string, Parameters<typeof changeResponses>[0]]>([
  [
    'has moved',
    (groups) =>
      Object.assign(groups[1]!, { errorCode: ErrorCode.NOT_COORDINATOR, topics: [], members: [] }),
  ],
  ['is omitted', (groups) => groups.pop()],
  [
    'is on a lost broker',
    () => {
      throw new UnavailableError('lost');
    },
  ],
])('a group that %s is read alone', async (_, change) => {
  const expected = await run('groups describe --all-groups');
  const spy = vi.fn(change);
  changeResponses(spy);
  expect(await run('groups describe --all-groups')).toBe(expected);
  expect(spy).toHaveBeenCalled();
});
