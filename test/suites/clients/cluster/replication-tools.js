// Runs the same steps with Apache Kafka's kafka-reassign-partitions and kafka-leader-election and with Odradek's, against
// a cluster of Apache Kafka and a cluster of Odradek. All four transcripts must be equal.
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';
import { expectEqual, withCluster } from './quorum.js';
import { QuorumCluster } from './quorum-cluster.js';

const REASSIGN = 'kafka-reassign-partitions';
const ELECT = 'kafka-leader-election';
const WAIT_MS = 120_000;

const plan = (...partitions) => ({
  version: 1,
  partitions: partitions.map(([topic, partition, replicas, log_dirs]) => ({
    topic,
    partition,
    replicas,
    log_dirs,
  })),
});
const topics = (...names) => ({ version: 1, topics: names.map((topic) => ({ topic })) });
const places = (...partitions) => ({
  partitions: partitions.map(([topic, partition]) => ({ topic, partition })),
});

function odradek(args, input = '') {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [launcher, ...args], (error, stdout, stderr) => {
      resolve([String(error?.code ?? 0), stdout, stderr]);
    });
    child.stdin.end(input);
  });
}

/** One run of the steps with one implementation of the tools. */
class Session {
  constructor(cluster, usesKafkaTools) {
    this.cluster = cluster;
    this.usesKafkaTools = usesKafkaTools;
    this.address = cluster.nodes.get(1).bootstrap;
    this.steps = [];
  }

  /** Runs a tool and returns its result as text. An object among `args` is written to a JSON file. */
  async output(tool, ...args) {
    const words = args.flatMap((arg) =>
      typeof arg === 'string' ? arg.split(' ') : this.file(arg),
    );
    const isAddressed = words.includes('--bootstrap-controller');
    if (!isAddressed) words.push('--bootstrap-server', this.address);
    const [status, stdout, stderr] = this.usesKafkaTools
      ? (await this.cluster.tools.run(tool, ...words)).split('\0')
      : await odradek([tool, ...words]);
    // After an error, Kafka's tools print a stack trace and Odradek's print details. Only the first line is compared.
    const printed = stdout.replace(/^(Error: .*\n)[\s\S]*/m, '$1');
    const [problem] =
      status === '0' ? [''] : stderr.replace(/^\d{4}-\d\d-\d\d .*\n/gm, '').split('\n');
    return `${printed}[${status}] ${problem}`.replaceAll(this.cluster.directory, 'DATA');
  }

  file(content) {
    const path = join(this.cluster.directory, 'input.json');
    writeFileSync(path, content.text ?? JSON.stringify(content));
    return path;
  }

  record(args, output) {
    const command = JSON.stringify(args)
      .replaceAll(this.cluster.directory, 'DATA')
      .replace(/127\.0\.0\.1:\d+/, 'HOST');
    this.steps.push({ command, output });
  }

  async step(...args) {
    this.record(args, await this.output(...args));
  }

  /** Repeats a step until its output matches, because a reassignment and its metadata take time. */
  async stepUntil(pattern, ...args) {
    let output;
    await until(
      () => `${pattern} from ${JSON.stringify(args)}, which printed ${output}`,
      WAIT_MS,
      async () => {
        output = await this.output(...args);
        return pattern.test(output);
      },
    );
    this.record(args, output);
  }

  async command(line, input) {
    const [status, stdout, stderr] = await odradek(
      [...line.split(' '), '--bootstrap-server', this.address],
      input,
    );
    if (status !== '0') throw new Error(`${line}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Waits until every running broker describes the topic as `pattern` says. */
  async awaitTopic(topic, pattern) {
    for (const node of this.cluster.nodes.values()) {
      if (!node.isRunning) continue;
      let text;
      await until(
        () => `${pattern} in ${text}`,
        WAIT_MS,
        async () => {
          text = await this.cluster.tools
            .run('describe', node.target, topic)
            .catch((error) => error.message);
          return pattern.test(text);
        },
      );
    }
  }

  /** Records the throttle configs of a topic and of broker 3, once they are set or removed as expected. */
  async throttles(topic, count) {
    let found;
    await until(
      () => `${count} throttle configs, not ${found}`,
      WAIT_MS,
      async () => {
        const texts = [`--topic ${topic}`, '--broker 3'].map((it) =>
          this.command(`kafka-configs --describe ${it}`),
        );
        found =
          (await Promise.all(texts)).join('').match(/(?<=^ +)\S*(?:throttled|io\.max)\S*=\S+/gm) ??
          [];
        return found.length === count;
      },
    );
    this.record(['throttles', topic], found.sort().join('\n'));
  }

  logDir(id, name) {
    return join(this.cluster.directory, `${name}-${id}`);
  }
}

async function invalidInput(it) {
  const execute = (file) => it.step(REASSIGN, '--execute --reassignment-json-file', file);
  const generate = (file, brokers) =>
    it.step(REASSIGN, `--generate --broker-list ${brokers} --topics-to-move-json-file`, file);
  await it.step(REASSIGN, '--list --verify');
  await it.step(REASSIGN, '--execute');
  await it.step(REASSIGN, '--list --throttle 5');
  await execute(plan());
  await execute({ version: 2 });
  await execute(plan(['orders', 0, []]));
  await execute(plan(['orders', 0, [1]], ['orders', 0, [2]]));
  await execute(plan(['orders', 0, [2, 2]], ['orders', 1, [1, 3, 3, 1]]));
  await execute(plan(['orders', 0, [1, 9]]));
  await execute(plan(['orders', 7, [1]]));
  await execute(plan(['missing', 0, [1]]));
  await execute(plan(['orders', 0, [1, 2], ['any']]));
  await generate(topics('orders'), '1,1');
  await generate(topics('orders'), '1,x');
  await generate(topics('orders'), '1');
  await generate(topics('orders', 'orders'), '1,2');
  await generate(topics('missing'), '1,2');
  await generate({ text: 'no JSON' }, '1,2');
  await it.step(ELECT, '--all-topic-partitions');
  await it.step(ELECT, '--election-type best --all-topic-partitions');
  await it.step(ELECT, '--election-type preferred');
  await it.step(ELECT, '--election-type preferred --topic orders');
  await it.step(ELECT, '--election-type preferred --all-topic-partitions --partition 0');
  await it.step(ELECT, '--election-type preferred --path-to-json-file', {});
  await it.step(
    ELECT,
    '--election-type preferred --path-to-json-file',
    places(['orders', 0], ['orders', 0]),
  );
  await it.step(
    ELECT,
    '--election-type preferred --path-to-json-file',
    places(['missing', 0], ['orders', 9], ['orders', 0]),
  );
}

async function movesAndElections(it) {
  // The proposal is random, unless there is only one way to place the replicas.
  await it.step(REASSIGN, '--generate --broker-list 3 --topics-to-move-json-file', topics('bills'));
  await it.step(REASSIGN, '--list');
  const swapped = plan(
    ['orders', 0, [2, 1]],
    ['orders', 1, [3, 2]],
    ['orders', 2, [1, 3]],
    ['bills', 0, [3]],
  );
  await it.step(REASSIGN, '--verify --preserve-throttles --reassignment-json-file', swapped);
  await it.step(REASSIGN, '--execute --reassignment-json-file', swapped);
  await it.awaitTopic('bills', /^bills-0 3 \[3\] \[3\]/);
  await it.step(REASSIGN, '--verify --reassignment-json-file', swapped);
  await it.step(ELECT, '--election-type preferred --topic orders --partition 0');
  await it.step(ELECT, '--election-type PREFERRED --all-topic-partitions');
  await it.step(ELECT, '--election-type preferred --all-topic-partitions');
  const all = places(['orders', 0], ['orders', 1], ['orders', 2], ['bills', 0]);
  await it.step(ELECT, '--election-type unclean --path-to-json-file', all);
  const wider = plan(['orders', 0, [2, 1, 3]]);
  await it.step(
    REASSIGN,
    '--execute --disallow-replication-factor-change --reassignment-json-file',
    wider,
  );
}

async function throttledAndCancelled(it) {
  // The first fetch of 1 MiB is not throttled. The others take far longer than these steps.
  await it.command(
    'kafka-producer-perf-test --topic large --num-records 8000 --record-size 1000 --throughput -1',
  );
  const slow = plan(['large', 0, [3]]);
  await it.step(REASSIGN, '--execute --throttle 1024 --reassignment-json-file', slow);
  await it.throttles('large', 4);
  await it.step(REASSIGN, '--list');
  await it.step(REASSIGN, `--list --bootstrap-controller ${it.cluster.nodes.get(1).address}`);
  await it.step(REASSIGN, '--verify --reassignment-json-file', slow);
  await it.step(REASSIGN, '--execute --reassignment-json-file', slow);
  await it.step(REASSIGN, '--cancel --reassignment-json-file', slow);
  await it.throttles('large', 0);
  await it.awaitTopic('large', /^large-0 1 \[1\]/);
  await it.step(REASSIGN, '--cancel --preserve-throttles --reassignment-json-file', slow);
}

async function logDirectories(it) {
  const moved = plan(['large', 0, [1], [it.logDir(1, 'second')]]);
  await it.step(REASSIGN, '--verify --preserve-throttles --reassignment-json-file', moved);
  await it.step(
    REASSIGN,
    '--execute --reassignment-json-file',
    plan(['large', 0, [1], ['/nowhere']]),
  );
  await it.step(
    REASSIGN,
    '--execute --replica-alter-log-dirs-throttle 100000000 --reassignment-json-file',
    moved,
  );
  await it.stepUntil(
    /completed successfully/,
    REASSIGN,
    '--verify --reassignment-json-file',
    moved,
  );
}

async function stoppedBroker(it) {
  await it.cluster.nodes.get(3).stop();
  await it.awaitTopic('orders', /^orders-1 2 \[3, 2\] \[2\]/m);
  await it.step(ELECT, '--election-type preferred --topic orders --partition 1');
  await it.step(ELECT, '--election-type unclean --topic bills --partition 0');
  await it.step(
    REASSIGN,
    '--generate --broker-list 2,3 --topics-to-move-json-file',
    topics('bills'),
  );
  await it.step(REASSIGN, '--execute --reassignment-json-file', plan(['large', 0, [3]]));
}

async function runSteps(cluster, usesKafkaTools) {
  const it = new Session(cluster, usesKafkaTools);
  const assignments = { orders: '1:2,2:3,3:1', bills: '1', large: '1' };
  for (const [topic, replicas] of Object.entries(assignments)) {
    await it.command(`kafka-topics --create --topic ${topic} --replica-assignment ${replicas}`);
    await it.awaitTopic(topic, /^\w+-0 1 /);
  }
  await invalidInput(it);
  await movesAndElections(it);
  await throttledAndCancelled(it);
  await pinLogDir(it);
  await logDirectories(it);
  await stoppedBroker(it);
  return it;
}

/** A broker chooses the log directory of a new replica. This moves the replica to a known one. */
async function pinLogDir(it) {
  const pinned = plan(['large', 0, [1], [it.logDir(1, 'first')]]);
  await it.output(REASSIGN, '--execute --reassignment-json-file', pinned);
  await it.stepUntil(
    /completed successfully/,
    REASSIGN,
    '--verify --reassignment-json-file',
    pinned,
  );
  it.steps = it.steps.map(({ command, output }) => ({
    command,
    output: output.replaceAll('DATA/second-1', 'DATA/first-1'),
  }));
}

async function start(cluster, kind) {
  for (const id of [1, 2, 3]) {
    const logDirs = (id === 1 ? ['first', 'second'] : ['first']).map((name) =>
      join(cluster.directory, `${name}-${id}`),
    );
    const more = { 'log.dirs': logDirs.join(), 'auto.leader.rebalance.enable': 'false' };
    await cluster.addNode(id, kind, id === 1 ? 'broker,controller' : 'broker', more);
  }
  await cluster.formatAll();
  cluster.startAll();
  await awaitBrokers(cluster);
}

function awaitBrokers(cluster) {
  return until('three brokers', startTimeoutMs, async () => {
    const counts = cluster.all.map(async (node) => {
      const [, stdout] = await odradek([
        'kafka-broker-api-versions',
        '--bootstrap-server',
        node.bootstrap,
      ]);
      return stdout.match(/ \(id: /g)?.length;
    });
    return (await Promise.all(counts)).every((count) => count === 3);
  });
}

/** Returns the steps of Kafka's tools and then those of Odradek's, on a new cluster of `kind`. */
async function transcriptsOn(context, javaProgram, kind) {
  const directory = join(context.directory, kind);
  mkdirSync(directory);
  const cluster = new QuorumCluster(directory, javaProgram);
  const transcripts = [];
  await withCluster(cluster, async () => {
    await start(cluster, kind);
    const first = await runSteps(cluster, true);
    cluster.nodes.get(3).start();
    await first.command('topics delete orders bills large');
    await awaitBrokers(cluster);
    transcripts.push(first.steps, (await runSteps(cluster, false)).steps);
  });
  return transcripts;
}

function compare(actual, expected) {
  expectEqual('steps', actual.length, expected.length);
  const differences = expected.flatMap(({ command, output }, at) =>
    actual[at].output === output
      ? []
      : [`${command}\n--- Apache Kafka\n${output}\n--- instead\n${actual[at].output}`],
  );
  if (differences.length > 0) console.log(differences.join('\n\n'));
  expectEqual('steps with another output', differences.length, 0);
  return `${expected.length} steps`;
}

export async function runReplicationToolsSuite(context, javaProgram) {
  const [reference, ourToolsOnKafka] = await transcriptsOn(context, javaProgram, 'kafka');
  await runCase(context, "Odradek's tools on Apache Kafka", async () =>
    compare(ourToolsOnKafka, reference),
  );
  const [kafkaToolsOnOurs, ourToolsOnOurs] = await transcriptsOn(context, javaProgram, 'odradek');
  await runCase(context, "Apache Kafka's tools on Odradek", async () =>
    compare(kafkaToolsOnOurs, reference),
  );
  await runCase(context, "Odradek's tools on Odradek", async () =>
    compare(ourToolsOnOurs, reference),
  );
}
