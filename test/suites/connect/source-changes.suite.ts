/**
 * Every component that stores a position, or caches by a name or an id, against a source that changes under it. Each
 * copy must be right, or the component must say that it is not. `source-changes/sources.ts` defines the changes.
 *
 * Datagen has no source. The suites `debezium-recovery`, `debezium-slot` and `debezium-mysql-recovery` test change
 * capture against real databases.
 */
import { describe, expect, it } from 'vitest';
import { POLL_OPTIONS } from '../../connect/worker/tasks/task-fixture.ts';
import { sqliteDriverProject } from './servers/install.js';
import * as components from './source-changes/components.ts';
import * as schemaUsers from './source-changes/schema-users.ts';
import type { Change } from './source-changes/sources.ts';

// The connectors look for their driver in the project of the working directory.
process.chdir(sqliteDriverProject());

/** The names in the copy afterwards, and the message that is due. Without one, there must be no message. */
type Result = readonly [copy: string, says?: RegExp];
/** A string says why the cell has no test. */
type Cell = Result | { readonly anyOf: readonly Result[] } | string;
/** A change happens while the component is stopped, except in the last column. */
type Row = { readonly [column in Change | 'recreated while running']: Cell };

const NO_RENAME = 'Kafka cannot rename a topic';
const RECREATED = /topic orders was deleted and recreated/;
const LOST = /offset 3 of orders-0 is not in the log/;
const GAP = /compaction has removed records of orders-0 .* missed tombstones/;
const OTHER_CONTENT = /in has other content before the offset 6: reading it from the start/;
const OTHER_ROW = /the row 3 of the table orders has changed after it was read/;
const OTHER_OBJECT = /FAILED: .*The object topics\/orders\/\S+ has other records/s;
const OTHER_RECORD = /FAILED: .*orders-0 has another record at offset 2 than the sink has stored/s;
const OTHER_SCHEMA = /the registry has another schema with the id 3 of subject "c"/;
const MISMATCH = /does not match its changelogs, and is restored from the start/;
const TOO_OLD = /older than delete.retention.ms .* is restored from the start/;

/** A sink's offsets are in its source's cluster, so they are deleted with the topic and restored with the cluster. */
const SINK: Row = {
  recreated: ['abc vwxyz'],
  renamed: NO_RENAME,
  truncated: ['abc e', LOST],
  compacted: ['abc de', GAP],
  restored: ['abc vwxyz'],
  'recreated while running': ['abc vwxyz', RECREATED],
};

const STATE: Row = {
  recreated: ['vwxyz', MISMATCH],
  renamed: NO_RENAME,
  truncated: ['e', MISMATCH],
  compacted: ['ac de', TOO_OLD],
  restored: ['a vwxyz', MISMATCH],
  'recreated while running':
    'a running task only writes its changelog, so its next start is the column "recreated"',
};

const SCHEMA_CACHE: Row = {
  recreated: 'the cache is in memory, so a stopped process has none',
  renamed: NO_RENAME,
  truncated: 'a broker deletes no records of _schemas',
  compacted: 'compaction gives no id another schema',
  restored: ['a vwxyz'],
  'recreated while running': ['vwxyz'],
};

const TABLE: readonly (readonly [
  name: string,
  open: () => Promise<components.Component>,
  row: Row,
])[] = [
  [
    'mirror --from and --verify',
    components.mirrorCommand,
    {
      recreated: ['abc', /the source's topic orders was recreated after the copy/],
      renamed: NO_RENAME,
      truncated: ['abc', /the source has deleted orders-0 before offset 3/],
      compacted: ['abc', /offset 1 of your orders-0 has a key that the source lacks/],
      restored: [
        'abc',
        /offset 1 of your orders-0 differs in its key from offset 1 of the source's/,
      ],
      'recreated while running':
        'the command does not wait for records; test/cli/mirror/verify-copy.test.ts interrupts it',
    },
  ],
  [
    'MirrorMaker',
    components.mirrorMaker,
    {
      ...SINK,
      recreated: ['abc vwxyz', RECREATED],
      restored: ['abc a vwxyz', /orders-0 has another record at offset 2 than was replicated/],
    },
  ],
  [
    'FileStream source',
    components.fileSourceConnector,
    {
      recreated: ['abc vwxyz', OTHER_CONTENT],
      renamed: ['abc vwxyz', OTHER_CONTENT],
      truncated: ['abc e', /is shorter than the offset 6/],
      compacted: ['abc ac de', OTHER_CONTENT],
      restored: ['abc a vwxyz', OTHER_CONTENT],
      'recreated while running': ['abc vwxyz', /in was replaced/],
    },
  ],
  [
    'JDBC source',
    components.jdbcSourceConnector,
    {
      recreated: ['abc yz', OTHER_ROW],
      renamed: ['abc yz', OTHER_ROW],
      truncated: ['abc', /the row 3 of the table orders was deleted after it was read/],
      // The connector reads only new rows, so it never reports a deletion.
      compacted: ['abc de'],
      restored: ['abc xyz', OTHER_ROW],
      'recreated while running': ['abc yz', OTHER_ROW],
    },
  ],
  ['FileStream sink', components.fileSink, SINK],
  ['JDBC sink', components.jdbcSink, SINK],
  ['Elasticsearch sink', components.elasticsearchSink, SINK],
  [
    'S3 sink',
    components.s3Sink,
    {
      ...SINK,
      recreated: ['abc', OTHER_OBJECT],
      restored: ['abc', OTHER_OBJECT],
      'recreated while running': ['abc', OTHER_OBJECT],
    },
  ],
  [
    'HDFS sink',
    components.hdfsSink,
    {
      ...SINK,
      recreated: ['abc', OTHER_RECORD],
      restored: ['abc', OTHER_RECORD],
      'recreated while running': ['abc', /FAILED: .*has files beyond offset 0 already/s],
    },
  ],
  [
    'Streams, the input of a table',
    () => components.streamsTable('input'),
    {
      ...SINK,
      compacted: ['abc de', /the table of orders-0 is more than delete.retention.ms behind/],
      restored: ['a vwxyz', MISMATCH],
      // The instance fails if it looks for the topic between its deletion and its creation.
      'recreated while running': {
        anyOf: [
          ['abc vwxyz', RECREATED],
          ['', /FAILED: .*topic orders does not exist/],
        ],
      },
    },
  ],
  ['Streams, the changelog of a table', () => components.streamsTable('changelog'), STATE],
  [
    'Streams, a global table',
    () => components.streamsTable('global'),
    {
      ...STATE,
      'recreated while running': [
        '',
        /FAILED: .*topic orders (was deleted and recreated|does not exist)/,
      ],
    },
  ],
  [
    'schema registry',
    components.schemaRegistry,
    {
      recreated: ['vwxyz'],
      renamed: NO_RENAME,
      truncated:
        'the registry requires cleanup.policy=compact, with which a broker deletes no records',
      compacted: ['ac de'],
      restored: ['a vwxyz'],
      'recreated while running': ['vwxyz'],
    },
  ],
  // The proxy keeps no copy. Like Kafka's consumer, it returns the records that exist, by `auto.offset.reset`.
  [
    'REST proxy, a consumer',
    components.restConsumer,
    {
      ...SINK,
      truncated: ['abc e'],
      compacted: ['abc de'],
      'recreated while running': ['abc vwxyz'],
    },
  ],
  ['REST proxy, the schema cache', components.restSchemaCache, SCHEMA_CACHE],
  ["Connect, a converter's schema cache", schemaUsers.readingConverter, SCHEMA_CACHE],
  [
    "Streams, a codec's schema cache",
    schemaUsers.streamsCodecs,
    {
      ...SCHEMA_CACHE,
      restored: ['a', OTHER_SCHEMA],
      'recreated while running': ['', OTHER_SCHEMA],
    },
  ],
];

async function check(
  component: components.Component,
  change: Change,
  isRunning: boolean,
  results: readonly Result[],
): Promise<void> {
  const { source } = component;
  const expectCopy = (names: string) =>
    expect.poll(async () => (await component.read()).join(''), POLL_OPTIONS).toBe(names);
  await source.write('a');
  await component.start(false);
  await expectCopy('a');
  await component.stop();
  await source.backUp();
  await source.write('b', 'c');
  await component.start(false);
  await expectCopy('abc');
  await (isRunning ? component.committed?.() : component.stop());
  expect(await component.messages()).toEqual([]);

  await source[change]!();
  if (!isRunning) await component.start(true);
  const observe = async () => {
    const messages = (await component.messages()).join('\n');
    return [(await component.read()).join(''), messages];
  };
  const allowed = results.map(([copy, says]) => [
    copy.replaceAll(' ', ''),
    says ? expect.stringMatching(says) : '',
  ]);
  await expect.poll(observe, POLL_OPTIONS).toBeOneOf(allowed);
}

describe.each(TABLE)('%s', (_, open, row) => {
  for (const [column, cell] of Object.entries(row)) {
    if (typeof cell === 'string') continue;
    const [change, ...when] = column.split(' ');
    it(`is right or says so if its source is ${column}`, async () =>
      check(
        await open(),
        change as Change,
        when.length > 0,
        'anyOf' in cell ? cell.anyOf : [cell],
      ));
  }
});

it("Connect's converter registers its schema again in a recreated registry", async () => {
  const { source, registry, writtenSchema } = await schemaUsers.writingConverter();
  expect(await writtenSchema()).toBe('"string"');
  await source.recreated!();
  await expect.poll(() => registry.request('GET', '/subjects'), POLL_OPTIONS).toEqual([...'vwxyz']);
  await expect.poll(writtenSchema, POLL_OPTIONS).toBe('"string"');
});
