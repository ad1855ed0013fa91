// Tests `odradek groups` and `odradek kafka-streams-groups` with a word-count topology.
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { describeGroup } from '../../../src/console/groups.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeat,
} from '../../../src/protocol/generated/streams-group-heartbeat.ts';
import { streamsGroupTopologyDescriptionUpdate } from '../../../src/protocol/generated/streams-group-topology-description-update.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;
let client: Client;

const CONFIG = {
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.min.assignment.interval.ms': '0',
  'group.streams.assignment.interval.ms': '0',
};

beforeEach(async () => {
  broker = await startBroker({ port: 0, memory: true, config: CONFIG });
  client = new Client(broker);
  await run('topics create lines --partitions 2');
  await run('produce lines a b c --partition 0');
});
afterEach(async () => {
  await client.close();
  await broker.stop();
  process.exitCode = undefined;
});

/** Runs a command and returns its standard output, followed by standard error unless it exits with code 0. */
async function run(line: string): Promise<string> {
  const words = [...line.split(' '), '--bootstrap-server', broker.bootstrapServers];
  const { stdout, stderr } = await runCommand(words, [], () => runCommandLine(words));
  return stdout.toString() + (process.exitCode === 0 ? '' : stderr);
}

async function runJson(line: string): Promise<unknown> {
  return JSON.parse(await run(`${line} --json`));
}

const topic = (name: string): { name: string } & Record<string, unknown> => ({
  name,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
});

const parts = { sourceTopicRegex: [], copartitionGroups: [], stateChangelogTopics: [] };
const TOPOLOGY = {
  epoch: 0,
  subtopologies: [
    {
      ...parts,
      subtopologyId: '0',
      sourceTopics: ['lines'],
      repartitionSinkTopics: ['words-by-key-repartition'],
      repartitionSourceTopics: [],
    },
    {
      ...parts,
      subtopologyId: '1',
      sourceTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [topic('words-by-key-repartition')],
      stateChangelogTopics: [topic('words-counts-changelog')],
    },
  ],
} as unknown as NonNullable<StreamsGroupHeartbeatRequest['topology']>;

async function beat(
  changes: Partial<StreamsGroupHeartbeatRequest>,
): Promise<StreamsGroupHeartbeatResponse> {
  const coordinatorId = await client.findGroupCoordinator('words');
  return client.requestFrom(coordinatorId, streamsGroupHeartbeat, {
    groupId: 'words',
    memberId: 'member-1',
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: -1,
    topology: null,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
    processId: null,
    userEndpoint: null,
    clientTags: null,
    taskOffsets: null,
    taskEndOffsets: null,
    shutdownApplication: false,
    ...changes,
  });
}

const JOIN: Partial<StreamsGroupHeartbeatRequest> = {
  rebalanceTimeoutMs: 60_000,
  topology: TOPOLOGY,
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  processId: 'process-1',
};

/** Joins the group and waits until the member has its tasks. The broker must create the internal topics first. */
async function join(): Promise<void> {
  let { memberEpoch } = await beat(JOIN);
  await vi.waitFor(
    async () => {
      const reply = await beat({ memberEpoch });
      expect(reply.errorCode).toBe(0);
      memberEpoch = reply.memberEpoch;
      expect(reply.activeTasks?.length).toBe(2);
    },
    { timeout: 60_000, interval: 100 },
  );
  const tasks = ['0', '1'].map((subtopologyId) => ({ subtopologyId, partitions: [0, 1] }));
  await beat({ memberEpoch, activeTasks: tasks, standbyTasks: [], warmupTasks: [] });
}

/** Returns the lines of a table, with the columns separated by a single space. */
function columns(text: string): string[] {
  return text
    .trim()
    .split('\n')
    .map((line) => line.trim().replace(/ +/g, ' '));
}

describe('a streams group', () => {
  it('rejects a topology whose repartition topic is never written', async () => {
    const topology = { epoch: 0, subtopologies: TOPOLOGY.subtopologies.slice(1) };
    expect(await beat({ ...JOIN, topology })).toMatchObject({
      errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY,
      errorMessage: expect.stringContaining('is never used as a sink topic'),
    });
  });

  it('describes a streams group with its tasks', async () => {
    await join();
    const active = ['0_0', '0_1', '1_0', '1_1'];
    expect(await runJson('groups describe words')).toMatchObject([
      {
        group: 'words',
        state: 'Stable',
        type: 'streams',
        members: [
          {
            memberId: 'member-1',
            processId: 'process-1',
            protocol: 'streams',
            partitions: [
              'lines-0',
              'lines-1',
              'words-by-key-repartition-0',
              'words-by-key-repartition-1',
            ],
            tasks: { active, standby: [] },
            targetTasks: { active, standby: [] },
          },
        ],
        offsets: [{ topic: 'lines', partition: 0, endOffset: 3 }, {}, {}, {}],
      },
    ]);
    expect(await run('groups describe words')).toContain(active.join(' '));
  });

  it('describes a streams group in the format of kafka-streams-groups', async () => {
    await join();
    const describe = 'kafka-streams-groups --describe --group words';
    expect(await run('kafka-streams-groups --list')).toBe('words\n');
    expect(columns(await run('kafka-streams-groups --list --state stable'))).toEqual([
      'GROUP STATE',
      'words Stable',
    ]);
    expect(columns(await run(describe))).toEqual([
      'GROUP TOPIC PARTITION OFFSET-LAG',
      'words lines 0 3',
      'words lines 1 0',
      'words words-by-key-repartition 0 0',
      'words words-by-key-repartition 1 0',
    ]);
    expect(columns(await run(`${describe} --members`))).toEqual([
      'GROUP MEMBER PROCESS CLIENT-ID ASSIGNMENTS',
      'words member-1 process-1 odradek-cli ACTIVE: 0:[0,1]; 1:[0,1];',
    ]);
    expect(await run(`${describe} --members --verbose`)).toMatch(
      / 0 {14}member-1 +streams +\d+ +process-1 .*TARGET-ACTIVE: 0:\[0,1\]; 1:\[0,1\]; \n/,
    );
    expect(columns(await run(`${describe} --state`))[1]).toMatch(
      /^words 127\.0\.0\.1:\d+ \(1\) sticky Stable 1$/,
    );
  });

  it('shows the instance id of a static member, and the topology description once it is sent', async () => {
    expect((await beat({ ...JOIN, instanceId: 'pod-0' })).topologyDescriptionRequired).toBe(true);
    expect(await run('groups describe words --members')).toMatch(/INSTANCE\n +member-1 .* pod-0\n/);
    const describe = 'kafka-streams-groups --describe --group words --topology';
    expect(await run(describe)).toContain(
      "No topology description is stored for streams group 'words'.",
    );
    expect(process.exitCode).toBe(1);
    const none = { sourceTopics: [], sinkTopic: null, stores: [], successors: [] };
    const source = {
      ...none,
      name: 'in',
      nodeType: 1,
      sourceTopics: ['sg-in'],
      successors: ['map'],
    };
    const processor = { ...none, name: 'map', nodeType: 2, stores: ['s'], successors: ['out'] };
    const sink = { ...none, name: 'out', nodeType: 3, sinkTopic: 'sg-out' };
    const subtopologies = [{ subtopologyId: '0', nodes: [source, processor, sink] }];
    await client.requestFrom(1, streamsGroupTopologyDescriptionUpdate, {
      groupId: 'words',
      memberId: 'member-1',
      topologyEpoch: 0,
      topologyDescription: { subtopologies, globalStores: [{ source, processor }] },
    });
    // The file has the output of Apache Kafka 4.4.0's tool for this description.
    const printed = new URL('../../fixtures/groups/streams/topology.txt', import.meta.url);
    expect(await run(describe)).toBe(readFileSync(printed, 'utf8'));
    expect(await describeGroup(new Admin(client), 'words')).toMatchObject({
      assignor: 'sticky',
      members: [{ instanceId: 'pod-0' }],
      topology: readFileSync(printed, 'utf8').trimEnd(),
    });
  });

  it('says that a broker before Kafka 4.4 cannot describe the topology', async () => {
    await client.close();
    await broker.stop();
    broker = await startBroker({ port: 0, memory: true, config: CONFIG, kafkaVersion: '4.3' });
    client = new Client(broker);
    await run('topics create lines --partitions 2');
    await join();
    expect(await run('kafka-streams-groups --describe --group words --topology')).toContain(
      'The broker does not support topology descriptions, which need Apache Kafka 4.4.',
    );
    expect(process.exitCode).toBe(1);
    expect(await describeGroup(new Admin(client), 'words')).toMatchObject({ topology: null });
  });

  it('has its tasks in the console', async () => {
    await join();
    expect(await describeGroup(new Admin(client), 'words')).toMatchObject({
      members: [{ instanceId: null, tasks: { active: ['0_0', '0_1', '1_0', '1_1'], standby: [] } }],
      topology: null,
    });
  });

  it('neither resets nor deletes a streams group while it has members', async () => {
    await join();
    const reset = '--reset-offsets --group words --input-topic lines --to-latest --execute';
    expect(await run(`kafka-streams-groups ${reset}`)).toContain('but the current state is Stable');
    await expect(
      run('groups reset-offsets words --topic lines --to-latest --execute'),
    ).rejects.toThrow('group words is active (Stable)');
    expect(await run('kafka-streams-groups --delete --group words')).toContain(
      "GroupNotEmptyException: Streams group 'words' is not EMPTY.",
    );
    await expect(run('groups delete words')).rejects.toThrow('still has members');
    await expect(run('groups remove-members words --all')).rejects.toThrow(
      'members of a streams group cannot be removed',
    );
  });

  it('resets the offsets of a streams group', async () => {
    await join();
    await beat({ memberEpoch: -1 });
    expect(await run('groups reset-offsets words --topic lines --to-latest --execute')).toMatch(
      /words +lines +0 +- +3/,
    );
    const reset = 'kafka-streams-groups --reset-offsets --group words --all-input-topics';
    expect(columns(await run(`${reset} --to-earliest --dry-run`))).toEqual([
      'GROUP TOPIC PARTITION NEW-OFFSET',
      'words lines 0 0',
      'words lines 1 0',
    ]);
    expect(await run(`${reset} --shift-by -1 --export --execute`)).toBe('lines,0,2\nlines,1,0\n\n');
    expect(await run(`${reset} --to-earliest`)).toContain(
      'Option [reset-offsets] takes the option: [execute] or [dry-run]',
    );
    const words = 'groups reset-offsets words --all-input-topics --to-earliest';
    await expect(run(`${words} --delete-all-internal-topics`)).rejects.toThrow(
      'requires --execute',
    );
    await run(`${words} --delete-internal-topic words-counts-changelog --execute`);
    expect(await run('topics list')).not.toContain('changelog');
  });

  it('deletes the input topic offsets of a streams group', async () => {
    await join();
    await beat({ memberEpoch: -1 });
    await run('groups reset-offsets words --topic lines --to-latest --execute');
    expect(
      await run('kafka-streams-groups --delete-offsets --group words --input-topic lines:1'),
    ).toContain('Request succeeded for deleting offsets from group words.');
    expect(await runJson('groups delete-offsets words --all-input-topics')).toEqual([
      { group: 'words', topic: 'lines', partition: 0, error: null },
    ]);
  });

  it('deletes a streams group with the topics of the application', async () => {
    await join();
    await beat({ memberEpoch: -1 });
    await run('topics delete words-counts-changelog');
    expect(
      (await run('kafka-streams-groups --delete --group words --delete-all-internal-topics')).split(
        '\n',
      ),
    ).toEqual([
      'Failed to delete internal topic: words-counts-changelog',
      "Deletion of requested streams groups ('words') was successful.",
      'Deletion of some associated internal topics failed:',
      expect.stringMatching(/^\* Internal topics .*\.UnknownTopicOrPartitionException: /),
      '',
    ]);
    expect(await run('groups list')).toBe('no groups\n');
    expect(await run('topics list')).not.toContain('repartition');
    expect(await run('kafka-streams-groups --describe --group words')).toContain(
      'Error: Executing streams group command failed due to org.apache.kafka.common.errors.GroupIdNotFoundException: Group words not found.',
    );
  });
});
