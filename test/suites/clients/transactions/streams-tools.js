// Compares Apache Kafka's kafka-streams-application-reset and kafka-dump-log with Odradek's, on the topics of a Java Streams
// application with the classic protocol. Both reset tools start from the same state, and must print and leave the same.
//
// With UPDATE=1, it records the files and Kafka's dumps for test/cli/kafka-tools/dump-log.test.ts.
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { launcher } from '../../../support/process/odradek.js';
import { expectEqual } from '../cluster/quorum.js';
import { runCase } from '../run-case.js';
import { group, inputTopic, KillRun, outputTopic } from './kill-run.js';
import { checkCounts } from './streams.js';
import { KafkaTool } from './streams-groups.js';

const RESET = 'org.apache.kafka.tools.StreamsResetter';
const DUMP = 'org.apache.kafka.tools.DumpLogSegments';
const RECORDING = new URL('../../../fixtures/kafka-tools/streams-dumps.json.gz', import.meta.url);
const INTERNAL = [`${group}-by-key-repartition`, `${group}-counts-changelog`];
/** The names of these topics resemble those of the internal ones. */
const OTHERS = [`${group}-results`, `${group}cat-counts-changelog`];
const DUMP_OPTIONS = [
  '',
  '--deep-iteration',
  '--print-data-log',
  '--print-data-log --skip-record-metadata',
  '--max-bytes 500',
  '--verify-index-only',
  '--index-sanity-check',
];

class Comparison {
  constructor(context, program, toolProgram) {
    this.context = context;
    this.run = new KillRun(context, program, checkCounts, { 'log.index.interval.bytes': '100' });
    this.tool = new KafkaTool(toolProgram);
  }

  async theirs(...words) {
    const lines = await this.tool.print(words);
    return `${lines.join('\n').trimEnd()}\n[${this.tool.exitCode}]`;
  }

  ours(...words) {
    return new Promise((resolve) => {
      const args = [launcher, 'kafka-run-class.sh', ...words];
      execFile(process.execPath, args, { maxBuffer: 2 ** 26 }, (error, stdout) =>
        resolve(`${stdout.replace(/[^\S\n]+$/gm, '').trimEnd()}\n[${error?.code ?? 0}]`),
      );
    });
  }

  resetWords(options) {
    const { bootstrap } = this.context.server;
    const line = `--bootstrap-server ${bootstrap} --application-id ${group} ${options}`;
    return [RESET, ...line.trim().split(' ')];
  }

  state() {
    return this.run.withKafkaJs(async ({ admin }) => {
      const offsets = (await admin.fetchOffsets({ groupId: group }))
        .flatMap(({ topic, partitions }) =>
          partitions.map((it) => `${topic}-${it.partition}=${it.offset}`),
        )
        .filter((it) => !INTERNAL.some((topic) => it.startsWith(topic)));
      return [...(await admin.listTopics()), ...offsets].sort().join(' ');
    });
  }

  /** Starts the application without local state, and waits until it has committed all of its input. */
  async process(name) {
    this.run.startInstance(name);
    await this.run.withKafkaJs(({ admin }) =>
      this.run.until('all counts to be committed', async () => {
        const committed = await admin.fetchOffsets({ groupId: group });
        const input = committed.find((it) => it.topic === inputTopic)?.partitions ?? [];
        const sum = input.reduce((all, it) => all + Number(it.offset), 0);
        return sum === this.run.recordCount && this.run.movedCount >= sum;
      }),
    );
  }

  async compareDumps() {
    const data = join(this.context.directory, 'data');
    const files = readdirSync(data, { recursive: true })
      .filter((it) => /^(?:input|output|copy-).*\.(?:log|\w*index|snapshot)$/.test(it))
      .map((it) => join(data, it));
    const dumps = [];
    let lineCount = 0;
    const compare = async (paths, options) => {
      const words = [DUMP, ...`--files ${paths.join()} ${options}`.trim().split(' ')];
      const theirs = await this.theirs(...words);
      const [ours, wanted] = [await this.ours(...words), theirs].map((it) => it.split('\n'));
      for (const [at, line] of wanted.entries()) expectEqual(`${options}: ${at}`, ours[at], line);
      expectEqual(options, wanted.at(-1), '[0]');
      lineCount += wanted.length;
      const printed = theirs.replaceAll(`${data}/`, '');
      dumps.push({ paths: paths.map((it) => relative(data, it)), options, printed });
    };
    for (const options of DUMP_OPTIONS) await compare(files, options);
    const changelogs = files.filter((it) => /changelog.*\.log$/.test(it));
    await compare(changelogs, '--value-decoder-class org.apache.kafka.tools.api.LongDecoder');
    if (process.env['UPDATE']) {
      const contents = files.map((it) => [relative(data, it), readFileSync(it, 'base64')]);
      writeFileSync(RECORDING, gzipSync(JSON.stringify({ files: contents, dumps })));
    }
    return `${files.length} files, ${lineCount} lines`;
  }

  /** Runs both tools, and returns what they print. `prepare` restores the state before each. */
  async compareReset(options, prepare = () => {}) {
    const results = [];
    for (const side of ['theirs', 'ours']) {
      await prepare();
      const printed = await this[side](...this.resetWords(options));
      results.push(`${printed}\n${await this.state()}`);
    }
    expectEqual(options, results[1], results[0]);
    return results[0];
  }

  async restore() {
    await this.theirs(
      ...this.resetWords(`--input-topics ${inputTopic},${outputTopic} --to-offset 20`),
    );
    const topics = INTERNAL.map((topic) => ({ topic }));
    await this.run.withKafkaJs(({ admin }) => admin.createTopics({ topics }));
  }

  async compareResets() {
    const plan = join(this.context.directory, 'plan.csv');
    writeFileSync(plan, this.run.input.map((_, at) => `${inputTopic},${at},${at * 20}\n`).join(''));
    const input = `--input-topics ${inputTopic}`;
    const all = [
      '',
      input,
      `${input} --dry-run`,
      `${input} --to-latest`,
      `${input} --to-offset 7`,
      `${input} --shift-by -30`,
      `${input} --by-duration PT1H`,
      `${input} --to-datetime 2100-01-01T00:00:00.000`,
      `${input} --from-file ${plan}`,
      `${input},missing --intermediate-topics ${outputTopic}`,
      `${input},${INTERNAL[0]}`,
      `${input} --internal-topics ${INTERNAL[1]}`,
    ];
    for (const options of all) await this.compareReset(options, () => this.restore());
    return `${all.length} command lines`;
  }
}

export async function runStreamsToolsSuite(context, program, toolProgram) {
  const all = new Comparison(context, program, toolProgram);
  const { run } = all;
  try {
    await run.startFirstBroker();
    await run.withKafkaJs(({ admin }) =>
      admin.createTopics({ topics: OTHERS.map((topic) => ({ topic })) }),
    );
    for (let i = 0; i < 5; i++) await run.produce(40);
    await all.process('a');
    await runCase(context, 'a running application is refused', async () => {
      const result = await all.compareReset(`--input-topics ${inputTopic}`);
      expectEqual('refusal', /^\n\[1\]\n.*counts-changelog.*input-0=50/.test(result), true);
    });
    await runCase(context, 'kafka-dump-log', async () => {
      await run.killInstances();
      await context.server.stop();
      const summary = await all.compareDumps();
      await run.startBroker(context.server.port);
      return summary;
    });
    await runCase(context, 'the application counts from 1 again after a reset', async () => {
      await all.ours(...all.resetWords(`--input-topics ${inputTopic} --force`));
      await run.withKafkaJs(async ({ admin }) => {
        await admin.deleteTopics({ topics: [outputTopic] });
        await admin.createTopics({ topics: [{ topic: outputTopic, numPartitions: 4 }] });
      });
      run.movedCount = 0;
      await all.process('b');
      await run.withKafkaJs((clients, kafka) => checkCounts(run, { ...clients, kafka }));
      await all.theirs(...all.resetWords('--force'));
    });
    await runCase(context, 'kafka-streams-application-reset', () => all.compareResets());
  } finally {
    await run.killInstances();
    await all.tool.program.kill();
  }
}
