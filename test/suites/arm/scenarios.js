// The scenarios for arm64. Each takes the command line of `odradek`, and an empty directory.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { freePort } from '../../support/free-port.js';
import { Child } from '../../support/process/child.js';
import { run } from '../../support/run.js';
import { checkSendfileUse, sendfileConfigs } from '../../support/sendfile-use.js';

const WITH_QEMU = join(import.meta.dirname, 'with-qemu.sh');
/** The timeout only catches hangs. */
const TIMEOUT_MS = 10 * 60_000;
/** In the order of their codes in a batch's attributes. */
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const CODEC_POSITION = 22;
const CODEC_MASK = 7;
const ROUNDS_MAX = 10;
/** Makes many fetches, each large enough for sendfile (256 KiB). */
const SIZES = { batch: 'batch.size=100000', fetch: 'fetch.message.max.bytes=400000' };

/** Returns distinct lines of 1 KB. Each is compressible alone, because librdkafka does not compress a batch that would grow. */
function lines(count) {
  const line = (_, at) => `${createHash('sha256').update(String(at)).digest('hex').repeat(16)}\n`;
  return Array.from({ length: count }, line).join('');
}

/** Starts a broker on the directory's data, calls `work`, and kills the broker unless `work` has stopped it. */
async function withBroker(command, directory, configs, work) {
  const dataDir = join(directory, 'data');
  const overrides = Object.entries(configs).flatMap((it) => ['--override', it.join('=')]);
  const args = ['start', '--json', '--with-stdin', '--port', '0', '--data-dir', dataDir];
  args.push('--log-level', 'info');
  const child = new Child(WITH_QEMU, [...command, ...args, ...overrides], { cwd: directory });
  try {
    const [, address] = await child.printed(/"bootstrapServers":"(.+?)"/, TIMEOUT_MS);
    assert.match(readlinkSync(`/proc/${child.pid}/exe`), /qemu-aarch64/);
    const stop = async () => {
      assert.equal(await child.stop('SIGTERM', TIMEOUT_MS), 0);
      assert.ok(existsSync(join(dataDir, '.kafka_cleanshutdown')));
    };
    await work({ address, dataDir, directory, stop });
  } catch (error) {
    console.log(child.output);
    throw error;
  } finally {
    await child.kill();
  }
}

async function createTopic({ address }, topic, compression = 'producer') {
  const logLevel = kafkajs.logLevel.NOTHING;
  const timeouts = { connectionTimeout: TIMEOUT_MS, requestTimeout: TIMEOUT_MS };
  const admin = new kafkajs.Kafka({ brokers: [address], logLevel, ...timeouts }).admin();
  const configEntries = [{ name: 'compression.type', value: compression }];
  await admin.connect();
  await admin
    .createTopics({ topics: [{ topic, numPartitions: 1, configEntries }], timeout: TIMEOUT_MS })
    .finally(() => admin.disconnect());
}

function kcat({ address }, topic, ...args) {
  // kcat exits when a connection times out, and the emulated broker compiles each request's code at its first use.
  const timeouts = ['socket', 'socket.connection.setup', 'api.version.request'];
  const patient = ['-m', '120', ...timeouts.flatMap((it) => ['-X', `${it}.timeout.ms=300000`])];
  return run('kcat', ['-b', address, '-t', topic, '-q', ...patient, ...args], {
    timeoutMs: TIMEOUT_MS,
  });
}

function produce(broker, topic, text, codec = 'none') {
  const file = join(broker.directory, 'input');
  writeFileSync(file, text);
  // On a busy machine, the emulated broker can miss its heartbeats and be fenced. A plain retry would duplicate records.
  const configs = [`compression.codec=${codec}`, 'enable.idempotence=true', SIZES.batch];
  return kcat(broker, topic, '-P', ...configs.flatMap((it) => ['-X', it]), '-l', file);
}

async function assertTopicHas(broker, topic, text) {
  const read = await kcat(broker, topic, '-C', '-e', '-X', 'check.crcs=true', '-X', SIZES.fetch);
  // A diff of megabytes would hide the failure.
  assert.ok(
    read === text,
    `${topic}: read ${read.length} bytes that differ: ${read.slice(0, 200)}`,
  );
}

/** Produces in one codec to a topic with that `compression.type`, and checks the first stored batch and all records. */
async function checkConversion(broker, sent, compression, stored) {
  const [topic, text] = [`${sent}-to-${compression}`, lines(300)];
  await createTopic(broker, topic, compression);
  await produce(broker, topic, text, sent);
  await assertTopicHas(broker, topic, text);
  const path = join(broker.dataDir, `${topic}-0`, `${'0'.repeat(20)}.log`);
  assert.equal(CODECS[readFileSync(path)[CODEC_POSITION] & CODEC_MASK], stored, topic);
}

export const SCENARIOS = {
  'compresses and decompresses with each codec': (command, directory) =>
    withBroker(command, directory, {}, async (broker) => {
      for (const codec of CODECS.slice(1)) {
        // The first conversion shows that kcat really compresses.
        await checkConversion(broker, codec, 'producer', codec);
        await checkConversion(broker, codec, 'uncompressed', 'none');
        await checkConversion(broker, 'none', codec, codec);
      }
    }),

  async 'serves a large topic with sendfile, and again after a kill'(command, directory) {
    const configs = sendfileConfigs(true, await freePort());
    const text = lines(12_000);
    await withBroker(command, directory, configs, async (broker) => {
      // The broker copies its first 4 MiB. QEMU lacks cachestat(2), so after a slow read the broker also takes the page cache
      // for cold, and copies the next 16 reads or more. Only new records cause such reads, because it caches the others.
      for (let round = 1; ; round++) {
        await createTopic(broker, `large${round}`);
        await produce(broker, `large${round}`, text);
        await assertTopicHas(broker, `large${round}`, text);
        try {
          return console.log(`${await checkSendfileUse([configs])} in round ${round}`);
        } catch (error) {
          if (round === ROUNDS_MAX) throw error;
        }
      }
    });
    await withBroker(command, directory, configs, async (broker) => {
      await produce(broker, 'large1', 'later\n');
      await assertTopicHas(broker, 'large1', `${text}later\n`);
      await broker.stop();
    });
  },

  async 'runs a command with odradek run, and exits with its code'(command, directory) {
    const kcat = 'kcat -b "$KAFKA_BROKERS" -t orders -q -m 120';
    const script = `echo one | ${kcat} -P && ${kcat} -C -e -f 'read %s\\n' && exit 3`;
    const args = [...command, 'run', '--topic', 'orders', '--', 'sh', '-c', script];
    const options = { cwd: directory, exitCode: 3, timeoutMs: TIMEOUT_MS };
    assert.match(await run(WITH_QEMU, args, options), /^read one$/m);
  },
};
