// Runs in Node for Windows, in a project that has installed the package. Each scenario gets an empty data directory.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { startBroker } from 'odradek';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { BrokerProcess, killBrokers, odradek, untilWhileRunning } from './broker-process.js';
import { serveFromExecutable } from './executable.js';
import {
  detachAndStop,
  killRunOfExecutable,
  runBatchFile,
  seedStackFromExecutable,
} from './run.js';

const SCENARIO_TIMEOUT_MS = 120_000;
const VALUES = ['one', 'two', 'three'];

async function brokerWithOrders(dataDir, configs, options) {
  const broker = await BrokerProcess.start(dataDir, options);
  await broker.createTopic('orders', configs);
  await broker.produce('orders', VALUES);
  return broker;
}

const scenarios = {
  'the single executable serves clients and the testing API': serveFromExecutable,
  'odradek run finds a batch file, and exits with its code': runBatchFile,
  'no broker outlives a killed odradek run of the executable': killRunOfExecutable,
  "the executable runs Kafka's tools and Connect in a Compose stack": seedStackFromExecutable,
  'odradek stop shuts a detached broker down cleanly': detachAndStop,

  async 'produce and consume with each native codec'(dataDir) {
    const broker = await brokerWithOrders(dataDir);
    assert.deepEqual(await broker.consume('orders'), VALUES);
    const codecs = ['snappy', 'lz4', 'zstd'];
    for (const codec of codecs)
      await odradek('produce', 'codecs', '-z', codec, codec, '-b', broker.address);
    const output = await odradek(
      'consume',
      'codecs',
      '--from-beginning',
      '--exit',
      '-b',
      broker.address,
    );
    assert.equal(output, `${codecs.join('\n')}\n`);
  },

  async 'delete a topic during writes, and create it again'(dataDir) {
    const broker = await brokerWithOrders(dataDir);
    const writes = VALUES.map((value) => broker.produce('orders', [value.repeat(50_000)]));
    const settled = Promise.allSettled(writes);
    await broker.admin.deleteTopics({ topics: ['orders'] });
    await untilWhileRunning(() => !readdirSync(dataDir).some((name) => name.startsWith('orders-')));
    await settled;
    await broker.createTopic('orders');
    await broker.produce('orders', ['new']);
    assert.deepEqual(await broker.consume('orders'), ['new']);
  },

  async 'retention deletes segments'(dataDir) {
    const broker = await brokerWithOrders(dataDir, { 'retention.ms': '1' });
    await untilWhileRunning(async () => (await broker.offsets('orders')).start === VALUES.length);
    await untilWhileRunning(
      () => !readdirSync(join(dataDir, 'orders-0')).some((name) => name.startsWith('0'.repeat(20))),
    );
    await broker.shutDown();
  },

  async 'compaction replaces segments'(dataDir) {
    const broker = await BrokerProcess.start(dataDir);
    await broker.createTopic('prices', {
      'cleanup.policy': 'compact',
      'segment.ms': '1',
      'min.cleanable.dirty.ratio': '0',
    });
    await broker.produce('prices', VALUES, 'key');
    // A later record closes the segment, so that the cleaner may take it.
    await untilWhileRunning(async () => {
      await broker.produce('prices', ['later'], 'other key');
      return !(await broker.consume('prices')).includes('one');
    });
    await broker.shutDown();
    const values = await (await BrokerProcess.start(dataDir)).consume('prices');
    assert.deepEqual(
      values.filter((value) => value !== 'later'),
      ['three'],
    );
  },

  async 'kill and restart, then shut down on Ctrl-Break'(dataDir) {
    await (await brokerWithOrders(dataDir)).kill();
    const broker = await BrokerProcess.start(dataDir);
    assert.deepEqual(await broker.consume('orders'), VALUES);
    await broker.shutDown({ signal: 'SIGBREAK' });
  },

  async 'a topic whose name differs only in case is refused'(dataDir) {
    const broker = await brokerWithOrders(dataDir);
    await assert.rejects(
      odradek('topics', 'create', 'Orders', '-b', broker.address),
      /collides with existing topic: orders/,
    );
    await broker.shutDown();
    assert.deepEqual(await (await BrokerProcess.start(dataDir)).consume('orders'), VALUES);
  },

  async 'a checkpoint that another process has open is replaced later'(dataDir) {
    const broker = await brokerWithOrders(dataDir);
    const path = join(dataDir, 'replication-offset-checkpoint');
    const hasOffset = (offset) =>
      existsSync(path) && readFileSync(path, 'utf8').includes(`orders 0 ${offset}`);
    await untilWhileRunning(() => hasOffset(3));
    const file = openSync(path);
    await broker.produce('orders', ['four']);
    // The broker lists a refused rename in this file.
    await untilWhileRunning(() => existsSync(join(dataDir, '.pending-changes')));
    await broker.produce('orders', ['five']);
    assert.ok(!hasOffset(5));
    closeSync(file);
    await untilWhileRunning(() => hasOffset(5));
    await broker.shutDown();
  },

  async 'an unread stderr pipe blocks neither requests nor shutdown'(dataDir) {
    // Each unknown setting causes a warning: over 300 KB in all.
    const settings = Array.from({ length: 2000 }, (_, at) => `${'x'.repeat(80)}${at}=1\n`);
    writeFileSync('unknown.properties', settings.join(''));
    const broker = await brokerWithOrders(
      dataDir,
      {},
      { args: ['--config', 'unknown.properties'], readsLog: false },
    );
    await untilWhileRunning(() => broker.child.stderr.readableLength > 0);
    assert.deepEqual(await broker.consume('orders'), VALUES);
    // The shutdown is clean, but only termination ends the blocked write.
    await broker.shutDown({ exitCode: 1 });
  },

  async 'a broker in a worker thread does not take the directory lock'(dataDir) {
    const workerData = { port: 0, dataDir, config: { 'odradek.lock.timeout.ms': 0 } };
    const broker = await startBroker(workerData);
    const code = `import('node:worker_threads').then(async ({ workerData }) =>
      (await (await import('odradek')).startBroker(workerData)).stop())`;
    try {
      await assert.rejects(
        once(new Worker(code, { eval: true, workerData }), 'exit'),
        /is in use by/,
      );
    } finally {
      await broker.stop();
    }
  },

  async 'an unusable data directory is reported with its config'(dataDir) {
    writeFileSync(dataDir, '');
    await assert.rejects(
      startBroker({ port: 0, dataDir: join(dataDir, 'below') }),
      /log\.dirs: .* cannot be used/,
    );
  },
};

assert.equal(process.platform, 'win32');
const cases = Object.entries(scenarios).map(([name, scenario], at) => ({
  name,
  async run() {
    const timeout = setTimeout(SCENARIO_TIMEOUT_MS).then(() => assert.fail('timed out'));
    try {
      await Promise.race([scenario(resolve(`data-${at}`)), timeout]);
    } finally {
      await killBrokers();
    }
  },
}));
const options = parseOptions();
await runSuite({ cases: selectByPattern(cases, options) }, options);
process.exit();
