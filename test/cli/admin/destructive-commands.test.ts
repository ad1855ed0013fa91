/**
 * Tests that a command deletes or resets exactly what it names. Each row starts from the same cluster, and lists everything that
 * has changed in it afterwards.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

/** A command line, the changes that it makes, a part of its output or its error, and what it must not say. */
type Row = [line: string, changes: string, said?: string, unsaid?: string];

const NOTHING = '';
const MEMBER = { memberId: 'member', memberEpoch: 0, rebalanceTimeoutMs: 3_600_000 };
const CONFIG = {
  ...POSTPONED_RETENTION,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  // The members of the active groups send one heartbeat, and must not expire.
  ...Object.fromEntries(
    ['consumer', 'streams'].flatMap((type) =>
      ['max.', ''].map((it) => [`group.${type}.${it}session.timeout.ms`, '3600000']),
    ),
  ),
};
const FILES: Record<string, string> = {
  'own.csv': 'orders,0,1\nidle,orders,1,0\nother,orders,0,0',
  'beyond.csv': 'orders,0,0\norders,2,0',
  'offsets.json': '{"partitions": [{"topic": "orders", "partition": 1, "offset": 2}]}',
  'beyond.json': '{"partitions": [{"topic": "orders", "partition": 1, "offset": 4}]}',
  'fraction.json': '{"partitions": [{"topic": "orders", "partition": 1, "offset": 1.5}]}',
  'no-offset.json': '{"partitions": [{"topic": "orders", "partition": 1}]}',
  'version.json':
    '{"version": 2, "partitions": [{"topic": "orders", "partition": 1, "offset": 2}]}',
};

const directory = temporaryDirectory('commands');
let kafka: Awaited<ReturnType<typeof startTestBroker>>;
let snapshot: Awaited<ReturnType<typeof kafka.snapshot>>;
let connection: TcpClient;
let before: Map<string, string>;

/** Returns the output of a command, and then its error. What follows ` <<< ` is its input. */
async function run(text: string): Promise<string> {
  const [line = '', input = ''] = text.split(' <<< ');
  const given = line.split(' ').map((it) => (it in FILES ? join(directory, it) : it));
  const words = [...given, '--bootstrap-server', kafka.bootstrapServers];
  let failure = '';
  const { stdout, stderr } = await runCommand(words, [Buffer.from(input)], (all) =>
    runCommandLine(all).catch((error: Error) => {
      failure = error.message;
    }),
  );
  process.exitCode = undefined;
  return stdout.toString() + stderr + failure;
}

/** Returns the first offset of each partition, each group with its offsets, and each ACL. */
function stateOf(): Promise<Map<string, string>> {
  return withClient(kafka, async (_, admin) => {
    const state = new Map<string, string>();
    const topics = (await admin.topics.list()).filter(({ isInternal }) => !isInternal);
    for (const [partition, { start }] of await admin.offsets.ranges(topics))
      state.set(partition, String(start));
    for (const { groupId, groupType } of await admin.groups.list()) {
      state.set(groupId, 'exists');
      const offsets =
        groupType === 'share'
          ? (await admin.offsetResets.inspect(groupId)).offsets
          : await admin.groups.offsetsByTopic(groupId);
      for (const [topic, byPartition] of offsets)
        for (const [partition, it] of byPartition)
          state.set(`${groupId}/${topic}-${partition}`, String(it));
    }
    for (const { resource, entries } of await admin.acls.list())
      for (const { principal } of entries)
        state.set(`${resource.resourceName}/${principal}`, 'exists');
    return state;
  });
}

/** A streams group has two internal topics of its own, and one with a foreign name. */
function changelogsOf(groupId: string): string[] {
  return [`${groupId}-a-changelog`, `${groupId}-b-changelog`, 'shared-changelog'];
}

async function joinStreams(groupId: string): Promise<void> {
  const stateChangelogTopics = changelogsOf(groupId).map((name) => ({ name }));
  const subtopology = { subtopologyId: '0', sourceTopics: ['lines'], stateChangelogTopics };
  const { errorCode } = await connection.request('StreamsGroupHeartbeat', 0, {
    ...{ ...MEMBER, groupId, processId: 'process', topology: { subtopologies: [subtopology] } },
    ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
  });
  expect(errorCode).toBe(ErrorCode.NONE);
}

/** Gives the groups `live` and `busy` a member, which a restore removes. */
async function joinActiveGroups(): Promise<void> {
  await joinStreams('live');
  const { errorCode } = await connection.request('ConsumerGroupHeartbeat', 1, {
    ...{ ...MEMBER, groupId: 'busy', subscribedTopicNames: ['orders'], topicPartitions: [] },
  });
  expect(errorCode).toBe(ErrorCode.NONE);
}

beforeAll(async () => {
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);
  kafka = await startTestBroker({ config: CONFIG });
  const records = (partition: number, seconds: number[]) =>
    seconds.map((it) => ({ value: '', partition, timestampMs: it * 100_000 }));
  await fillTopic(kafka, 'orders', 2, [...records(0, [1, 2, 3, 4]), ...records(1, [1, 1, 1])]);
  for (const name of ['orders-eu', 'lines']) await fillTopic(kafka, name, 1, records(0, [1, 2, 3]));
  const commit = '--to-offset 2 --execute';
  await run(`groups reset-offsets idle --topic orders --topic lines ${commit}`);
  await run(`groups reset-offsets other busy --topic orders:0 ${commit}`);
  await run(`groups reset-offsets workers --share --topic orders:0 --topic lines ${commit}`);
  await run(`topics create ${[...new Set(['app', 'live'].flatMap(changelogsOf))].join(' ')}`);
  connection = await TcpClient.open(Number(kafka.bootstrapServers.split(':')[1]));
  await joinStreams('app');
  const leave = { groupId: 'app', memberId: MEMBER.memberId, memberEpoch: -1 };
  await connection.request('StreamsGroupHeartbeat', 0, leave);
  await run(`groups reset-offsets app --topic lines --topic orders:0 ${commit}`);
  const principals = '--allow-principal User:ann --allow-principal User:bob';
  await run(`acls add --topic orders --topic lines ${principals} --operation Read`);
  snapshot = await kafka.snapshot();
  await joinActiveGroups();
  before = await stateOf();
});
afterAll(async () => {
  await connection.close();
  await kafka.stop();
});

async function check(...[line, expected, said = '', unsaid]: Row): Promise<void> {
  const output = await run(line);
  const after = await stateOf();
  const changes = [...new Set([...before.keys(), ...after.keys()])]
    .filter((it) => before.get(it) !== after.get(it))
    .map((it) => (after.has(it) ? `${it}=${after.get(it)}` : `-${it}`));
  if (changes.length > 0) await kafka.restore(snapshot).then(joinActiveGroups);
  expect(changes.sort(), output).toEqual(expected.split(' ').filter(Boolean).sort());
  expect(output).toContain(said);
  if (unsaid !== undefined) expect(output).not.toContain(unsaid);
}

const RECORDS = 'topics delete-records';
const RECORDS_TOOL = 'kafka-delete-records --offset-json-file';

it.each<Row>([
  ['topics empty orders', 'orders-0=4 orders-1=3'],
  ['topics empty lines orders-eu', 'lines-0=3 orders-eu-0=3'],
  ['topics empty orders typo', NOTHING, 'topic typo does not exist'],
  [`${RECORDS} orders --before-offset 2`, 'orders-0=2 orders-1=2'],
  [`${RECORDS} orders --before-offset 0`, NOTHING, 'deleted'],
  [`${RECORDS} orders --before-offset 4`, 'orders-0=4', 'failed for 1 of 2 partitions'],
  [`${RECORDS} orders:1 lines --before-offset 1`, 'orders-1=1 lines-0=1'],
  [`${RECORDS} orders:1 orders:0 --before-offset 1`, 'orders-0=1 orders-1=1'],
  [`${RECORDS} orders:0,2 --before-offset 1`, NOTHING, 'orders has no partition 2'],
  [`${RECORDS} orders: --before-offset 1`, NOTHING, 'invalid topic "orders:"'],
  [`${RECORDS} orders:0,x --before-offset 1`, NOTHING, 'invalid topic'],
  [`${RECORDS} orders --before-offset -1`, NOTHING, '--before-offset'],
  [`${RECORDS} orders --before-time 100000`, NOTHING, 'deleted'],
  [`${RECORDS} orders --before-time 300000`, 'orders-0=2 orders-1=3'],
  [`${RECORDS} orders:0 --before-time 300001`, 'orders-0=3'],
  [`${RECORDS} orders:0 --before-time 1d`, 'orders-0=4'],
  [`${RECORDS} orders --before-time 99999d`, NOTHING, 'deleted'],
  [`${RECORDS} orders --before-time yesterday`, NOTHING, 'invalid time'],
  [`${RECORDS} orders --before-time 1d --before-offset 1`, NOTHING, 'specify either'],
  [`${RECORDS_TOOL} offsets.json`, 'orders-1=2', 'low_watermark: 2'],
  [`${RECORDS_TOOL} beyond.json`, NOTHING, 'error: OFFSET_OUT_OF_RANGE'],
  [`${RECORDS_TOOL} fraction.json`, NOTHING, 'requires a topic, a partition and an offset'],
  [`${RECORDS_TOOL} no-offset.json`, NOTHING, 'requires a topic, a partition and an offset'],
  [`${RECORDS_TOOL} version.json`, NOTHING, 'Not supported version'],
  ['topics delete orders-eu', '-orders-eu-0', 'deleted orders-eu'],
  ['topics delete order', NOTHING, 'topic order does not exist'],
  ['topics delete orders.* --if-exists', NOTHING, 'orders.* does not exist'],
  ['topics delete orders-eu orders-eu --if-exists', NOTHING, 'deleting topic orders-eu'],
  ['kafka-topics --delete --topic eu', NOTHING, "Topic 'eu' does not exist"],
  ['kafka-topics --delete --topic order,rders --if-exists', NOTHING],
  ['kafka-topics --delete --topic orders-.*,shared-changelog', '-orders-eu-0 -shared-changelog-0'],
  ['kafka-topics --delete --topic=', NOTHING],
  ['kafka-topics --list', NOTHING, '__consumer_offsets'],
  ['kafka-topics --list --exclude-internal', NOTHING, 'orders', '__'],
  ['kafka-topics --describe', NOTHING, 'Topic: __'],
  // A random topic id can contain `__` too.
  ['kafka-topics --describe --exclude-internal', NOTHING, 'orders', 'Topic: __'],
  ['kafka-topics --delete --if-exists', NOTHING, 'Missing required argument "[topic]"'],
  ['kafka-topics --delete --list --topic lines', NOTHING, 'exactly one action'],
])('%s changes "%s"', check);

const RESET = 'groups reset-offsets';
const RESET_TOOL = 'kafka-consumer-groups --reset-offsets';
const SHARE_RESET = 'kafka-share-groups --reset-offsets --group workers --to-earliest';
const ALL_IDLE = (offset: string): string =>
  ['orders-0', 'orders-1', 'lines-0'].map((it) => `idle/${it}=${offset}`).join(' ');

it.each<Row>([
  [`${RESET} idle --all-topics --to-earliest`, NOTHING, 'dry run: nothing was changed'],
  [`${RESET} idle --all-topics --to-earliest --dry-run --json`, NOTHING, '"done":false'],
  [`${RESET} idle --all-topics --to-earliest --export`, NOTHING, '"lines",0,0'],
  [`${RESET} idle --all-topics --to-earliest --execute --json`, ALL_IDLE('0'), '"done":true'],
  [`${RESET} other --all-topics --shift-by 1 --execute`, 'other/orders-0=3'],
  [`${RESET} other --all-topics --shift-by 0 --execute`, NOTHING, 'NEW-OFFSET'],
  [`${RESET} other --all-topics --to-offset 0 --execute`, 'other/orders-0=0', 'other', 'the log'],
  [`${RESET} other --all-topics --to-offset 5 --execute`, 'other/orders-0=4', 'after the log end'],
  [`${RESET} other --all-topics --shift-by -3 --execute`, 'other/orders-0=0', 'before the log'],
  [`${RESET} other --all-topics --to-datetime 100000 --execute`, 'other/orders-0=0'],
  [`${RESET} other --all-topics --by-duration 1d --execute`, 'other/orders-0=4'],
  [`${RESET} idle --topic orders:1 --to-latest --execute`, 'idle/orders-1=3'],
  [`${RESET} idle --input-topic lines --to-latest --execute`, 'idle/lines-0=3'],
  [`${RESET} idle --topic lines --all-topics --to-latest --execute`, NOTHING, 'specify either'],
  [`${RESET} idle busy --all-topics --to-earliest --execute`, NOTHING, 'busy is active'],
  [`${RESET} idle other --topic lines --shift-by 1 --execute`, NOTHING, 'cannot be shifted'],
  [`${RESET} idle --all-groups --all-topics --to-latest --execute`, NOTHING, 'not both'],
  [`${RESET} idle --share --all-topics --to-latest --execute`, NOTHING, 'not a share group'],
  [`${RESET} idle --all-input-topics --to-latest --execute`, NOTHING, 'not a streams group'],
  [`${RESET} idle --from-file own.csv --execute`, 'idle/orders-1=0'],
  [`${RESET} busy2 --from-file own.csv --execute`, 'busy2=exists busy2/orders-0=1', 'creates it'],
  [`${RESET} idle --from-file own.csv --topic lines --execute`, NOTHING, 'cannot be combined'],
  [`${RESET} idle --from-file own.csv --all-topics --execute`, NOTHING, 'cannot be combined'],
  [`${RESET} idle --from-file beyond.csv --execute`, NOTHING, 'has no partition 2'],
  [`${RESET} idel --topic lines --to-latest`, NOTHING, 'would create it. Did you mean idle?'],
  [`${RESET} wrokers --share --topic lines --to-latest`, NOTHING, 'would create it'],
  [`${RESET} workers --topic lines --to-latest`, NOTHING, 'dry run'],
  [`${RESET} workers --topic lines --to-latest --execute`, 'workers/lines-0=3'],
  [`${RESET_TOOL} --group idle --all-topics --to-earliest`, NOTHING, 'No action will be'],
  [`${RESET_TOOL} --group idle --all-topics --to-earliest --dry-run`, NOTHING, 'NEW-OFFSET'],
  [`${RESET_TOOL} --group idle --all-topics --to-earliest --dry-run --execute`, NOTHING, 'only'],
  [`${RESET_TOOL} --group busy --group idle --all-topics --to-offset 1 --execute`, ALL_IDLE('1')],
  [
    `${RESET_TOOL} --all-groups --topic orders:0 --to-earliest --execute`,
    'idle/orders-0=0 other/orders-0=0',
  ],
  [`${SHARE_RESET} --topic lines --dry-run`, NOTHING, 'NEW-OFFSET'],
  [`${SHARE_RESET} --topic lines --execute`, 'workers/lines-0=0'],
  [`${SHARE_RESET} --all-topics --execute`, 'workers/lines-0=0 workers/orders-0=0'],
  [`${SHARE_RESET} --topic lines:0,1 --execute`, NOTHING, '"lines-1" do not exist'],
])('%s changes "%s"', check);

const OTHER = '-other -other/orders-0';
const IDLE = '-idle -idle/orders-0 -idle/orders-1 -idle/lines-0';
const WORKERS = '-workers -workers/orders-0 -workers/lines-0';
const APP = '-app -app/lines-0 -app/orders-0';

it.each<Row>([
  ['groups delete other', OTHER],
  ['groups delete busy other', OTHER, 'busy still has members', 'deleted busy'],
  ['groups delete typo other', OTHER, 'deleted other', 'deleted typo'],
  ['groups delete', NOTHING, 'specify a group id'],
  ['groups delete other --all-groups', NOTHING, 'not both'],
  ['groups delete --all-groups', `${OTHER} ${IDLE} ${WORKERS} ${APP}`, 'live still has members'],
  ['groups delete-offsets idle --topic orders', '-idle/orders-0 -idle/orders-1'],
  ['groups delete-offsets idle --topic orders:1 --topic lines', '-idle/orders-1 -idle/lines-0'],
  ['groups delete-offsets idle --topic lines --topic orders-eu', NOTHING, 'has no offsets'],
  ['groups delete-offsets idle --group other --topic orders', NOTHING, 'exactly one group id'],
  ['groups delete-offsets idle --all-input-topics', NOTHING, 'not a streams group'],
  ['groups delete-offsets app --all-input-topics', '-app/lines-0'],
  ['groups delete-offsets app --all-input-topics --topic orders', NOTHING, 'specify either'],
  ['groups delete-offsets busy --topic orders', NOTHING, '1 of 1 offsets were not deleted'],
  ['groups delete-offsets workers --topic lines', '-workers/lines-0'],
  ['groups delete-offsets workers --topic orders:1', NOTHING, 'only be deleted for a whole topic'],
  ['groups delete-offsets workers --topic typo', NOTHING, '1 of 1 offsets were not deleted'],
  ['kafka-consumer-groups --delete --all-groups', `${OTHER} ${IDLE}`, "'busy' could not be"],
  ['kafka-consumer-groups --delete --group idle --topic lines', NOTHING, 'topic-specific'],
  ['kafka-consumer-groups --delete --group idle --all-groups', NOTHING, "can't be used"],
  ['kafka-consumer-groups --delete-offsets --group idle --topic orders:1', '-idle/orders-1'],
  ['kafka-share-groups --delete --group idle --group workers', WORKERS, 'not a share group'],
  ['kafka-share-groups --delete --all-groups', WORKERS],
  ['kafka-share-groups --delete-offsets --group workers --topic lines', '-workers/lines-0'],
  ['kafka-streams-groups --delete --group idle', NOTHING, 'is not a streams group'],
  ['kafka-streams-groups --delete-offsets --group app --all-input-topics', '-app/lines-0'],
  ...[
    'kafka-consumer-groups --delete --group idle',
    'kafka-consumer-groups --delete-offsets --group idle --topic lines',
    'kafka-share-groups --delete --group workers',
    'kafka-streams-groups --delete --group app',
  ].map((it): Row => [`${it} --dry-run`, NOTHING, 'Only Option [reset-offsets] accepts']),
])('%s changes "%s"', check);

const INTERNAL = '--delete-all-internal-topics';
const CHANGELOGS = '-app-a-changelog-0 -app-b-changelog-0';
const REWIND = '--all-input-topics --to-earliest';
const STREAMS_RESET = 'kafka-streams-groups --reset-offsets';
const ONE_TOPIC = '--delete-internal-topic app-a-changelog';

it.each<Row>([
  ['groups delete app', APP],
  [`groups delete app ${INTERNAL}`, `${APP} ${CHANGELOGS}`, 'keeping shared-changelog'],
  [`groups delete live ${INTERNAL}`, NOTHING, 'still has members'],
  [`groups delete idle ${INTERNAL}`, NOTHING, 'use odradek kafka-streams-application-reset'],
  [`${RESET} app ${REWIND} --execute`, 'app/lines-0=0'],
  [`${RESET} app ${REWIND} ${INTERNAL} --execute`, `app/lines-0=0 ${CHANGELOGS}`],
  [`${RESET} app ${REWIND} ${ONE_TOPIC} --execute`, 'app/lines-0=0 -app-a-changelog-0'],
  [`${RESET} app ${REWIND} ${INTERNAL} --dry-run`, NOTHING, 'requires --execute'],
  [`${RESET} app ${REWIND} ${ONE_TOPIC}`, NOTHING, 'requires --execute'],
  [`${RESET} app --all-input-topics ${INTERNAL} --execute`, NOTHING, 'exactly one of'],
  [`${RESET} live --topic lines --to-earliest ${INTERNAL} --execute`, NOTHING, 'is active'],
  ['kafka-streams-groups --delete --group app', APP, 'was successful', 'internal topics'],
  [
    `kafka-streams-groups --delete --group app ${INTERNAL}`,
    `${APP} ${CHANGELOGS}`,
    "'shared-changelog' is not inferred as internal",
  ],
  [`kafka-streams-groups --delete --all-groups ${INTERNAL}`, `${APP} ${CHANGELOGS}`, 'not EMPTY'],
  [`${STREAMS_RESET} --group app ${REWIND} --execute`, 'app/lines-0=0'],
  [`${STREAMS_RESET} --group app ${REWIND} ${INTERNAL} --execute`, `app/lines-0=0 ${CHANGELOGS}`],
  [
    `${STREAMS_RESET} --group app ${REWIND} ${ONE_TOPIC} --execute`,
    'app/lines-0=0 -app-a-changelog-0',
  ],
  [
    `${STREAMS_RESET} --group app ${REWIND} --delete-internal-topic typo --execute`,
    'app/lines-0=0',
    'failed because the topics do not exist',
  ],
  [`${STREAMS_RESET} --group app ${REWIND} ${INTERNAL} --dry-run`, NOTHING],
  [`${STREAMS_RESET} --group live ${REWIND} ${INTERNAL} --execute`, NOTHING, 'is inactive'],
  [`${STREAMS_RESET} --group typo ${REWIND} ${ONE_TOPIC} --execute`, NOTHING],
  [
    `${STREAMS_RESET} --group app --input-topic orders --to-earliest --execute`,
    NOTHING,
    'not part',
  ],
  [
    `${STREAMS_RESET} --group app --input-topic orders --to-earliest ${INTERNAL} --execute`,
    NOTHING,
    'not part of the group',
  ],
])('%s changes "%s"', check);

const APPLICATION = 'kafka-streams-application-reset --application-id';

it.each<Row>([
  [`${APPLICATION} app --input-topics lines`, `app/lines-0=0 ${CHANGELOGS}`],
  [`${APPLICATION} app --input-topics lines --dry-run`, NOTHING, 'app-b-changelog'],
  [`${APPLICATION} app --internal-topics app-a-changelog`, '-app-a-changelog-0'],
  [`${APPLICATION} app --input-topics lines --internal-topics orders`, NOTHING, 'Invalid topic'],
  [`${APPLICATION} app --input-topics lines --from-file beyond.csv`, NOTHING, 'no offset for'],
  [`${APPLICATION} app --input-topics lines --to-datetime noon`, NOTHING, 'invalid time'],
  [`${APPLICATION} ap`, NOTHING, 'internal topics []'],
  [`${APPLICATION}=`, NOTHING, 'Missing required option'],
  [`${APPLICATION} busy --input-topics orders`, NOTHING, "'busy' is still active"],
  [`${APPLICATION} busy --input-topics orders --force --dry-run`, NOTHING, 'Force deleting'],
  [`${APPLICATION} busy`, NOTHING, "'busy' is still active"],
  [`${APPLICATION} busy --input-topics orders --force`, 'busy/orders-0=0 busy/orders-1=0'],
  [`${APPLICATION} live`, NOTHING, "'live' is still active"],
  [`${APPLICATION} live --force`, NOTHING, 'cannot remove the members of a streams group'],
])('%s changes "%s"', check);

it('the reset tool deletes no topic of an application whose id begins with its own', async () => {
  const added = 'app-eu-a-changelog-0=0 app-eu=exists app-eu/lines-0=0';
  const addOther = async (): Promise<void> => {
    await run('topics create app-eu-a-changelog');
    await run('groups reset-offsets app-eu --topic lines --to-earliest --execute');
  };
  const advice = '--internal-topics app-a-changelog,app-b-changelog';
  await addOther();
  await check(`${APPLICATION} app --input-topics lines`, added, advice);
  await addOther();
  await check(`${APPLICATION} app ${advice}`, `${added} ${CHANGELOGS}`);
});

it('the reset tool accepts a consumer group that is named after one of its stores', async () => {
  await run('groups reset-offsets app-a --topic lines --to-earliest --execute');
  await check(`${APPLICATION} app`, `app-a=exists app-a/lines-0=0 ${CHANGELOGS}`);
});

it('the reset tool names an internal topic that it cannot delete', async () => {
  kafka.faults.add({ api: 'DeleteTopics', error: 'TOPIC_DELETION_DISABLED', times: 1 });
  await check(`${APPLICATION} app`, NOTHING, 'ERROR: deleting topic app-a-changelog');
});

it('an internal topic that cannot be deleted fails the reset', async () => {
  kafka.faults.add({ api: 'DeleteTopics', error: 'TOPIC_DELETION_DISABLED', times: 1 });
  await check(`${RESET} app ${REWIND} ${ONE_TOPIC} --execute`, 'app/lines-0=0', 'was not deleted');
});

const REMOVE = 'kafka-acls --remove --topic orders';
const OF_ORDERS = '-orders/User:ann -orders/User:bob';

it.each<Row>([
  ['acls remove --topic orders --allow-principal User:ann --operation Read', '-orders/User:ann'],
  ['acls remove --topic orders --deny-principal User:ann --operation Read', NOTHING, 'removed 0'],
  ['acls remove --topic orders --operation All', OF_ORDERS, 'removed 2'],
  ['acls remove --topic orders --operation All --operation Read', NOTHING, '--operation needs'],
  ['acls remove --topic orders --producer', NOTHING, '--producer needs'],
  [`${REMOVE} --force`, OF_ORDERS],
  [`${REMOVE} --force --operation Write`, NOTHING, '--operation needs'],
  [`${REMOVE} <<< Y \n`, OF_ORDERS, 'delete all ACLs'],
  [`${REMOVE} <<< n\n`, NOTHING, 'delete all ACLs'],
  [`${REMOVE} <<< \n`, NOTHING, 'delete all ACLs'],
  [`${REMOVE} --topic lines <<< y\ny\n`, `${OF_ORDERS} -lines/User:ann -lines/User:bob`],
  [REMOVE, NOTHING, 'add --force'],
])('%j changes "%s"', check);

// A failed lookup has the offset -1, like one that finds every record older.
it('delete-records deletes nothing if it cannot look up the time', async () => {
  const fault = kafka.faults.add({ api: 'ListOffsets', error: 'UNKNOWN_SERVER_ERROR' });
  const output = await run(`${RECORDS} orders --before-time 100000`).finally(() => fault.remove());
  expect(await stateOf()).toEqual(before);
  expect(output).toContain('offsets of orders-0');
});
