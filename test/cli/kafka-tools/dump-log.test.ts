// Compares `kafka-dump-log` with the recorded output of Apache Kafka's tool, and tests `kafka-run-class`.
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { FileDisk } from '../../../src/broker/runtime/disk/file-disk.ts';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { KAFKA_TOOL_NAMES, runKafkaTool } from '../../../src/cli/kafka-tools/tools.ts';
import { findToolOfClass } from '../../../src/containers/shell/tool-classes.ts';
import { goldenDumps, unpackGolden } from '../../broker/log/golden.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

type Dump = { paths: string[]; options: string; printed: string };

const root = temporaryDirectory();
const recording = new URL('../../fixtures/kafka-tools/streams-dumps.json.gz', import.meta.url);
const streams: { files: [string, string][]; dumps: Dump[] } = JSON.parse(
  gunzipSync(readFileSync(recording)).toString(),
);
for (const [path, content] of streams.files) write(path, Buffer.from(content, 'base64'));
unpackGolden(new FileDisk(() => {}), 'clean-stop', join(root, 'data'));
const SEGMENT = 'data/txn-0/00000000000000000000.log';

function write(path: string, content: Buffer): string {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
  return path;
}

async function run(tool: string, words: string[]) {
  let code = -1;
  const { stdout, stderr } = await runCommand(words, [], async () => {
    code = await runKafkaTool(tool, words, async () => {});
  });
  const [out, err] = [stdout.toString(), stderr].map((it) => it.replaceAll(join(root, '/'), ''));
  return { out: out!, err: err!, code };
}

function dump(paths: string[], options = '') {
  const files = paths.map((it) => join(root, it)).join();
  return run('kafka-dump-log.sh', ['--files', files, ...options.split(' ').filter(Boolean)]);
}

it.each(streams.dumps)(
  "kafka-dump-log $options prints Kafka's lines for a Streams application's topics",
  async ({ paths, options, printed }) => {
    const { out, code } = await dump(paths, options);
    expect(`${out.replace(/[^\S\n]+$/gm, '').trimEnd()}\n[${code}]`).toBe(printed);
  },
);

it.each([...goldenDumps().keys()])("kafka-dump-log prints Kafka's %s", async (name) => {
  const recorded = goldenDumps().get(name)!.toString();
  const paths = [...recorded.matchAll(/^Dumping (.*)$/gm)].map(([, path]) => path!);
  // Kafka printed the records of the internal topics with decoders that Odradek's tool lacks.
  const isInternal = name.startsWith('__');
  const { out, err } = await dump(paths, isInternal ? '--deep-iteration' : '--print-data-log');
  expect(out + err).toBe(isInternal ? recorded.replace(/ (?:key|payload): .*/g, '') : recorded);
});

it('kafka-dump-log reports a wrong checksum, an incomplete batch and gaps as Kafka does', async () => {
  const content = readFileSync(join(root, SEGMENT));
  content[content.readInt32BE(8) + 10]! ^= 1;
  const { out, code } = await dump([write('torn/0.log', content.subarray(0, -1))]);
  expect(out.match(/(?<=isvalid: )\w+/g)!.slice(0, 2)).toEqual(['false', 'true']);
  expect(out).toMatch(/\nFound \d+ invalid bytes at the end of 0.log\n$/);
  expect(code).toBe(0);
  const { err } = await dump(['data/compacted-0/00000000000000000160.log'], '--deep-iteration');
  expect(err).toMatch(/^Non-consecutive offsets in data\S+\n {2}-1 is followed by 160\n/);
});

it('kafka-dump-log prints the batches before a corrupt one, and fails', async () => {
  const path = write('zeros/0.log', readFileSync(join(root, SEGMENT)));
  appendFileSync(join(root, path), Buffer.alloc(100));
  expect(await dump([path])).toEqual({
    out: expect.stringContaining('lastOffset: 36 '),
    err: expect.stringContaining('cannot dump zeros/0.log: at position 1240'),
    code: 1,
  });
});

it('kafka-dump-log compares an index with its segment', async () => {
  write('wrong/0.log', readFileSync(join(root, SEGMENT)));
  const index = write('wrong/0.index', Buffer.from('0000006300000000', 'hex'));
  const times = write('wrong/0.timeindex', Buffer.from('000000000000000700000024', 'hex'));
  expect((await dump([index, times], '--verify-index-only')).err).toBe(
    'Mismatches in :wrong/0.index\n  Index offset: 99, log offset: 4\n' +
      'Found timestamp mismatch in :wrong/0.timeindex\n  Index timestamp: 7, log timestamp: 1795198942912\n',
  );
  const odd = write('wrong/1.index', Buffer.alloc(9));
  expect(await dump([odd], '--index-sanity-check')).toMatchObject({ code: 1 });
});

it.each([
  ['absent/0.log', '', 'no such file'],
  [SEGMENT, '--offsets-decoder', 'use odradek dump-log --records --decoder offsets'],
  [SEGMENT, '--value-decoder-class com.example.Decoder', 'is not supported'],
  [SEGMENT, '--max-bytes -1', 'at least 0'],
])('kafka-dump-log of %s %s fails', async (path, options, message) => {
  expect(await dump([path], options)).toMatchObject({
    err: expect.stringContaining(message),
    code: 1,
  });
});

it.each(['org.apache.kafka.tools', 'kafka.tools'])(
  'kafka-run-class runs %s.DumpLogSegments',
  async (name) => {
    const words = [`${name}.DumpLogSegments`, '--print-data-log', '--files', join(root, SEGMENT)];
    expect(await run('kafka-run-class.sh', words)).toEqual(
      await dump([SEGMENT], '--print-data-log'),
    );
  },
);

it("odradek dump-log takes the options of Kafka's tool with --files", async () => {
  const words = ['dump-log', '--deep-iteration', '--files', join(root, SEGMENT)];
  const { stdout } = await runCommand(words, [], runCommandLine);
  expect(stdout.toString()).toContain('| offset: 0 CreateTime:');
});

it.each(['kafka.tools.JmxTool', 'com.example.TopicCommand', '-daemon'])(
  'kafka-run-class refuses %s',
  async (word) => {
    await expect(run('kafka-run-class', [word])).rejects.toThrow(`${word} is not supported`);
  },
);

it("kafka-run-class knows the class that each of Kafka's scripts runs", () => {
  const classes =
    `AclCommand BrokerApiVersionsCommand ClusterTool ConfigCommand consumer.ConsoleConsumer ConsoleProducer
    consumer.ConsoleShareConsumer consumer.group.ConsumerGroupCommand ConsumerPerformance DeleteRecordsCommand DumpLogSegments
    GetOffsetShell LeaderElectionCommand LogDirsCommand MetadataQuorumCommand ProducerPerformance
    reassign.ReassignPartitionsCommand ShareConsumerPerformance consumer.group.ShareGroupCommand StorageTool StreamsResetter
    streams.StreamsGroupCommand TopicCommand TransactionsCommand`.split(/\s+/);
  expect(classes.map((it) => findToolOfClass(`org.apache.kafka.tools.${it}`))).toEqual(
    KAFKA_TOOL_NAMES,
  );
});
