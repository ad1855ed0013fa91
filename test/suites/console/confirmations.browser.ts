/** Tests that each destructive dialog keeps its target while another client changes the data behind it. */
import { readdirSync, readFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { ConsolePage, NARROW } from './console-page.ts';
import { avroRecord, OtherClient } from './other-client.ts';
import { startTestingConsole, type TestingConsole } from './testing-console.ts';

let kafka: TestingConsole;
const ui = new ConsolePage(() => kafka.adminUrl);
const other = new OtherClient(() => kafka);

beforeAll(async () => {
  kafka = await startTestingConsole({
    services: [
      { kind: 'schemaRegistry', port: 0 },
      { kind: 'connect', port: 0 },
    ],
    overrides: new Map([
      ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
      ['super.users', 'User:ANONYMOUS'],
    ]),
  });
  for (const topic of ['alpha', 'beta']) await fill(topic, 'a', 'b', 'c');
});
afterAll(() => kafka?.stop());

function fill(topic: string, ...values: string[]): Promise<void> {
  return fillTopic(
    kafka,
    topic,
    1,
    values.map((value) => ({ value })),
  );
}

async function recreate(topic: string): Promise<void> {
  await withClient(kafka, (_, admin) => admin.topics.delete([topic]));
  await fill(topic, 'new');
}

function commit(group: string, offset: number, ...topics: string[]): Promise<void> {
  const places = topics.map((topic) => ({ topic, partition: 0, offset }));
  return withClient(kafka, (it) => commitOffsets(it, group, places));
}

async function offsetsOf(group: string): Promise<string[]> {
  const offsets = await withClient(kafka, (_, admin) => admin.groups.offsets(group));
  return offsets.map((it) => `${it.topic} ${it.offset}`).sort();
}

function deleteOffsets(group: string, topic: string): Promise<unknown> {
  return withClient(kafka, (_, admin) =>
    admin.groups.deleteOffsets(group, [{ topic, partitions: [0] }]),
  );
}

/** Calls the console's API as a second user of the console. */
async function api<Body>(method: string, path: string, body?: object): Promise<Body> {
  const response = await callApi<Body>(
    kafka,
    method,
    path,
    { 'x-odradek-token': await tokenOf(kafka) },
    body,
  );
  expect(response.status).toBe(200);
  return response.body;
}

async function rowsOf(table: string): Promise<string[]> {
  return (await api<{ rows: unknown[][] }>('GET', `sheet?name=${table}`)).rows.map((it) =>
    it.join(' '),
  );
}

async function configOf(path: string, config: string): Promise<string> {
  const { configs } = await api<{ configs: { name: string; value: string }[] }>('GET', path);
  return configs.find(({ name }) => name === config)!.value;
}

async function registerVersions(subject: string, ...fields: string[]): Promise<void> {
  for (const field of fields) await other.register(subject, avroRecord('R', field));
}

async function takeSnapshot(): Promise<void> {
  await fetch(`${kafka.adminUrl}/testing/snapshots`, { method: 'POST' });
}

async function snapshotIds(): Promise<number[]> {
  const response = await fetch(`${kafka.adminUrl}/testing/snapshots`);
  return ((await response.json()) as { items: { id: number }[] }).items.map(({ id }) => id);
}

const valuesOf = (topic: string) => () => other.run(`consume ${topic} -x -f %s;`);
const select = (label: string, value: string) => () =>
  ui.dialog.getByLabel(label).selectOption(value);
const type = (label: string, value: string) => () => ui.dialog.getByLabel(label).fill(value);
const removeButton = (row: string) => () =>
  ui.row(row).getByRole('button', { name: 'Remove' }).click();

const CHANGED = /has changed .* did nothing/;
const GONE = /no longer exists, so this attempt did nothing/;
const USER = { mechanism: 'SCRAM-SHA-256', password: 'secret' };
const ACL = {
  host: '*',
  permission: 'ALLOW',
  operation: 'READ',
  resourceType: 'TOPIC',
  resourceName: 'alpha',
  patternType: 'LITERAL',
};
const QUOTA = { clientId: 'importer', quota: 'producer_byte_rate' };

type Case = {
  /** The dialog's component, and what happens while it is open. */
  readonly name: `${string}Dialog: ${string}`;
  readonly arrange: () => Promise<unknown>;
  readonly path: string;
  /** The label of the button that opens the dialog, or a function that clicks it. */
  readonly open: string | (() => Promise<unknown>);
  readonly choose?: () => Promise<unknown>;
  /** What the title and the submit button must both contain. */
  readonly names: readonly string[];
  readonly change: () => Promise<unknown>;
  /** The dialog's refusal. Without it, the dialog must succeed. */
  readonly refusal?: RegExp;
  readonly read: () => Promise<unknown>;
  readonly left: unknown;
};

const DIALOGS: readonly Case[] = [
  {
    name: 'DeleteTopicDialog: the topic is created again',
    arrange: () => fill('deleted', 'old'),
    path: 'topics/deleted',
    open: 'Delete',
    names: ['deleted'],
    change: () => recreate('deleted'),
    refusal: CHANGED,
    read: valuesOf('deleted'),
    left: 'new;',
  },
  {
    name: 'EmptyDialog: a record arrives',
    arrange: () => fill('emptied', 'a', 'b'),
    path: 'topics/emptied',
    open: 'Empty',
    names: ['emptied'],
    change: () => fill('emptied', 'late'),
    read: valuesOf('emptied'),
    left: 'late;',
  },
  {
    name: 'EmptyDialog: the topic is created again',
    arrange: () => fill('renewed', 'old'),
    path: 'topics/renewed',
    open: 'Empty',
    names: ['renewed'],
    change: () => recreate('renewed'),
    refusal: CHANGED,
    read: valuesOf('renewed'),
    left: 'new;',
  },
  {
    name: 'AddPartitionsDialog: partitions are added',
    arrange: () => fill('grown'),
    path: 'topics/grown',
    open: 'Add partitions',
    choose: type('Partitions', '3'),
    names: ['grown'],
    change: () => api('PATCH', 'topic?name=grown', { partitions: 2 }),
    refusal: CHANGED,
    read: async () => (await api<{ partitions: [] }>('GET', 'topic?name=grown')).partitions.length,
    left: 2,
  },
  {
    name: "ConfigDialog: the topic's config is set",
    arrange: () => fill('kept'),
    path: 'topics/kept/configs',
    open: 'retention.ms',
    choose: type('Value', '1'),
    names: ['retention.ms', 'kept'],
    change: () => api('PATCH', 'topic?name=kept', { configs: { 'retention.ms': '-1' } }),
    refusal: CHANGED,
    read: () => configOf('topic?name=kept', 'retention.ms'),
    left: '-1',
  },
  {
    name: "ConfigDialog: the broker's config is set",
    arrange: async () => {},
    path: 'cluster/configs?search=retention.bytes',
    open: 'log.retention.bytes',
    choose: type('Value', '5000000'),
    names: ['log.retention.bytes', 'broker 1'],
    change: () => api('PATCH', 'broker?name=1', { configs: { 'log.retention.bytes': '7000000' } }),
    refusal: CHANGED,
    read: () => configOf('broker?name=1', 'log.retention.bytes'),
    left: '7000000',
  },
  {
    name: 'ResendDialog: the records are deleted',
    arrange: () => Promise.all([fill('letters', 'a'), fill('inbox')]),
    path: 'topics/letters',
    open: 'Resend',
    choose: type('Target topic', 'inbox'),
    names: [],
    change: () => api('DELETE', 'topic/records?name=letters'),
    refusal: /changed from 1 to 0 records/,
    read: valuesOf('inbox'),
    left: '',
  },
  {
    name: 'ResendDialog: the topic is created again',
    arrange: () => Promise.all([fill('parcels', 'old'), fill('depot')]),
    path: 'topics/parcels',
    open: 'Resend',
    choose: type('Target topic', 'depot'),
    names: [],
    change: () => recreate('parcels'),
    refusal: CHANGED,
    read: valuesOf('depot'),
    left: '',
  },
  {
    name: 'DeleteGroupDialog: the group commits in another topic',
    arrange: () => commit('busy', 1, 'alpha'),
    path: 'groups/busy',
    open: 'Delete',
    names: ['busy'],
    change: () => commit('busy', 2, 'beta'),
    refusal: CHANGED,
    read: () => offsetsOf('busy'),
    left: ['alpha 1', 'beta 2'],
  },
  {
    name: 'DeleteOffsetsDialog: the offsets are deleted',
    arrange: () => commit('both', 1, 'alpha', 'beta'),
    path: 'groups/both',
    open: 'Delete offsets',
    choose: select('Topic', 'beta'),
    names: ['both', 'beta'],
    change: () => deleteOffsets('both', 'beta'),
    refusal: GONE,
    read: () => offsetsOf('both'),
    left: ['alpha 1'],
  },
  {
    name: 'ResetOffsetsDialog: the offsets are deleted',
    arrange: () => commit('rewound', 1, 'alpha', 'beta'),
    path: 'groups/rewound',
    open: 'Reset offsets',
    choose: select('Topic', 'beta'),
    names: ['rewound', 'beta'],
    change: () => deleteOffsets('rewound', 'beta'),
    refusal: CHANGED,
    read: () => offsetsOf('rewound'),
    left: ['alpha 1'],
  },
  {
    name: 'ResetOffsetsDialog: a record arrives after the preview',
    arrange: () => fill('skipped', 'a', 'b').then(() => commit('skipping', 0, 'skipped')),
    path: 'groups/skipping',
    open: 'Reset offsets',
    choose: () =>
      select('Reset to', 'latest')().then(() =>
        ui.dialog.getByRole('row', { name: '0 0 2' }).waitFor(),
      ),
    names: ['skipping', 'skipped'],
    change: () => fill('skipped', 'late'),
    read: () => offsetsOf('skipping'),
    left: ['skipped 2'],
  },
  {
    name: 'DeleteVersionDialog: a version is registered',
    arrange: () => registerVersions('growing', 'a', 'b', 'c'),
    path: 'schemas/growing',
    open: 'Delete version 3',
    names: ['version 3 of growing'],
    change: () => registerVersions('growing', 'd'),
    read: () => other.versions('growing'),
    left: [1, 2, 4],
  },
  {
    name: 'DeleteVersionDialog: the version is deleted',
    arrange: () => registerVersions('shrinking', 'a', 'b', 'c'),
    path: 'schemas/shrinking',
    open: 'Delete version 3',
    names: ['version 3 of shrinking'],
    change: () => other.registry('DELETE', '/subjects/shrinking/versions/3'),
    refusal: GONE,
    read: () => other.versions('shrinking'),
    left: [1, 2],
  },
  {
    name: 'DeleteSubjectDialog: a version is registered',
    arrange: () => registerVersions('revived', 'a'),
    path: 'schemas/revived',
    open: 'Delete subject',
    names: ['revived'],
    change: () => registerVersions('revived', 'b'),
    refusal: CHANGED,
    read: () => other.versions('revived'),
    left: [1, 2],
  },
  {
    name: 'CompatibilityDialog: the level is set',
    arrange: () => registerVersions('strict', 'a'),
    path: 'schemas/strict',
    open: 'Set compatibility',
    choose: select('Level', 'NONE'),
    names: ['strict'],
    change: () => other.registry('PUT', '/config/strict', { compatibility: 'FULL' }),
    refusal: CHANGED,
    read: () => other.registry('GET', '/config/strict'),
    left: { compatibilityLevel: 'FULL' },
  },
  {
    name: 'DeleteConnectorDialog: the config is replaced',
    arrange: () =>
      other.connect('PUT', '/connectors/archive/config', {
        'connector.class': 'FileStreamSink',
        topics: 'unused',
        file: devNull,
      }),
    path: 'connect/archive',
    open: 'Delete',
    names: ['archive'],
    change: () => other.changeConnector('archive', { topics: 'other' }),
    refusal: CHANGED,
    read: () => other.connect('GET', '/connectors'),
    left: ['archive'],
  },
  {
    name: 'RemoveDialog: the user is removed',
    arrange: () =>
      Promise.all(['ada', 'bob'].map((user) => api('POST', 'sheet?name=users', { user, ...USER }))),
    path: 'cluster/users',
    open: removeButton('ada'),
    names: ['ada', 'SCRAM-SHA-256'],
    change: () => api('DELETE', 'sheet?name=users', { user: 'ada', ...USER }),
    refusal: GONE,
    read: () => rowsOf('users'),
    left: [expect.stringMatching(/^bob/)],
  },
  {
    name: 'RemoveDialog: another ACL is added',
    arrange: () => api('POST', 'sheet?name=acls', { principal: 'User:bob', ...ACL }),
    path: 'cluster/acls',
    open: removeButton('User:bob'),
    names: ['User:bob', 'READ', 'alpha'],
    change: () => api('POST', 'sheet?name=acls', { principal: 'User:ada', ...ACL }),
    read: () => rowsOf('acls'),
    left: [expect.stringMatching(/^User:ada/)],
  },
  {
    name: 'RemoveDialog: the quota is set',
    arrange: () => api('POST', 'sheet?name=quotas', { ...QUOTA, value: 1000 }),
    path: 'cluster/quotas',
    open: removeButton('importer'),
    names: ['importer', 'producer_byte_rate'],
    change: () => api('POST', 'sheet?name=quotas', { ...QUOTA, value: 2000 }),
    refusal: CHANGED,
    read: () => rowsOf('quotas'),
    left: ['client-id importer producer_byte_rate 2000'],
  },
  {
    name: 'RestoreSnapshotDialog: the snapshot is deleted',
    arrange: () => takeSnapshot().then(() => fill('newer', 'kept')),
    path: 'testing/snapshots',
    open: 'Restore',
    names: ['snapshot 1'],
    change: () => fetch(`${kafka.adminUrl}/testing/snapshots/1`, { method: 'DELETE' }),
    refusal: GONE,
    read: valuesOf('newer'),
    left: 'kept;',
  },
  {
    name: 'DeleteSnapshotDialog: a snapshot is taken',
    arrange: takeSnapshot,
    path: 'testing/snapshots',
    open: 'Delete',
    names: ['snapshot 2'],
    change: takeSnapshot,
    read: snapshotIds,
    left: [3],
  },
];

async function labels(): Promise<(string | null)[]> {
  return [await ui.dialog.getByRole('heading').textContent(), await ui.submitButton.textContent()];
}

it.each(DIALOGS.map((it) => [it.name, it] as const))('%s', async (name, it) => {
  await it.arrange();
  await ui.open(it.path);
  await (typeof it.open === 'string' ? ui.click(it.open) : it.open());
  await ui.dialog.waitFor();
  await it.choose?.();
  await ui.submitButton.and(ui.page.locator(':enabled')).waitFor();
  const opened = await labels();
  await it.change();
  await ui.poll();
  expect(await labels()).toEqual(opened);
  await ui.confirm();
  const outcome = await ui.outcome();
  await ui.review(name.replace(/\W+/g, '-'));
  expect(await it.read()).toEqual(it.left);
  expect(outcome).toMatch(it.refusal ?? 'closed');
  for (const label of opened) for (const part of it.names) expect(label).toContain(part);
});

it('has a row for every dialog that is marked as dangerous, or has a target', () => {
  const page = join(import.meta.dirname, '../../../src/console/page');
  const destructive = readdirSync(page, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.tsx'))
    .flatMap((file) => readFileSync(join(page, file), 'utf8').split(/^(?:export )?function /m))
    .filter((source) => /<Dialog\s/.test(source) && /isDangerous|target=/.test(source))
    .map((source) => /^\w+/.exec(source)![0]);
  // A power loss has no target that could change, and its own test follows.
  const listed = ['PowerLossDialog', ...DIALOGS.map(({ name }) => name.split(':')[0])];
  expect(new Set(destructive)).toEqual(new Set(listed));
});

it('deletes no other offsets when the user confirms again after a lost response', async () => {
  const topic = 'warehouse.replenishment_notifications.international.v2_deadletter';
  await fill(topic);
  await commit('retried', 0, 'alpha', topic);
  await ui.useWindow(NARROW);
  await ui.open('groups/retried');
  await ui.click('Delete offsets');
  await select('Topic', topic)();
  await ui.loseResponse('group/offsets', (it) => it.method() === 'DELETE');
  await ui.confirm();
  const lost = await ui.outcome();
  await ui.review('lost-response');
  await ui.poll();
  await ui.confirm();
  const repeated = await ui.outcome();
  expect(await offsetsOf('retried')).toEqual(['alpha 0']);
  expect([lost, repeated]).toEqual([
    expect.stringContaining('may have been made'),
    expect.stringMatching(GONE),
  ]);
  expect(await labels()).toEqual([expect.stringContaining(topic), expect.stringContaining(topic)]);
});

it('asks before a power loss, whatever is written meanwhile', async () => {
  await ui.open('testing/snapshots');
  const posted: string[] = [];
  ui.page.on('request', (it) => it.method() === 'POST' && posted.push(new URL(it.url()).pathname));
  await ui.click('Simulate power loss');
  await ui.dialog.waitFor();
  await fill('alpha', 'unflushed');
  await ui.poll();
  expect(posted).toEqual([]);
  await ui.complete();
  expect(posted).toEqual(['/testing/power-cut']);
  await ui.page.getByText('Simulated a power loss').waitFor();
});
