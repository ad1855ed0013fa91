// Runs the programs that drive each Kafka client with its default settings. A program reads lines of
// `ACTION CLIENT ADDRESS TOPIC CLIENT_ID`, handles them concurrently, and prints a line that begins with the topic for each.
// An empty client id means the library's default.
//
// Both actions create the topic with two partitions, start a consumer in a new group, and produce until it has a record.
// `idle` then leaves the consumer running. `test` closes it, and also prints the milliseconds that all this has taken.
import { spawn, spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { classPath, ENVIRONMENT } from '../broker.js';
import { root } from '../commits.js';
import { driverPath } from '../load.js';

const here = import.meta.dirname;
/** A test that takes longer counts as unfinished. `idle` measures nothing, and its timeout only catches hangs. */
const TIMEOUT_MS_BY_ACTION = { test: 30_000, idle: 120_000 };

function pythonPath() {
  const script = join(root, 'test/suites/clients/prepare.sh');
  const { status, stderr } = spawnSync('bash', [script, 'python'], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`the Python clients cannot be installed: ${stderr}`);
  const cache = process.env['CLIENTS_CACHE'] ?? join(homedir(), '.cache/odradek-clients');
  return join(cache, 'python/bin/python');
}

const node = () => [process.execPath, join(here, 'kafkajs.js')];
const python = () => [pythonPath(), join(here, 'consumers.py')];
const go = () => [driverPath('waits')];
const olderGo = () => [driverPath('waits@sarama-1.43')];
const java = () => [
  'java',
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  '-cp',
  classPath(),
  join(here, 'Consumers.java'),
];

/** With its default settings, this release sends no ApiVersions request, and so reports no name. */
export const OLDER_SARAMA = 'Sarama 1.43';

const COMMAND_BY_CLIENT = {
  KafkaJS: node,
  'confluent-kafka': python,
  aiokafka: python,
  'kafka-python': python,
  Sarama: go,
  'kafka-go': go,
  'franz-go': go,
  Java: java,
  [OLDER_SARAMA]: olderGo,
};

export const CLIENTS = Object.keys(COMMAND_BY_CLIENT).filter((it) => it !== OLDER_SARAMA);

let topicCount = 0;

/** The programs of some clients, for one broker. They also end when this process does, because their input closes. */
export class Consumers {
  constructor(address, clients) {
    this.address = address;
    this.resolveByTopic = new Map();
    const commands = new Set(clients.map((client) => COMMAND_BY_CLIENT[client]));
    this.programByCommand = new Map([...commands].map((it) => [it, this.start(it())]));
  }

  /** Resolves to the test's milliseconds, or to NaN if the client does not finish. */
  async test(client, clientId) {
    return Number(await this.ask('test', client, clientId));
  }

  async idle(client, clientId) {
    if (Number.isNaN(Number(await this.ask('idle', client, clientId))))
      throw new Error(`${client} got no record`);
  }

  stop() {
    for (const program of this.programByCommand.values()) program.kill('SIGKILL');
  }

  ask(action, client, clientId = '') {
    const [library] = client.split(' ');
    const topic = `waits-${topicCount++}`;
    this.programByCommand
      .get(COMMAND_BY_CLIENT[client])
      .stdin.write(`${action} ${library} ${this.address} ${topic} ${clientId}\n`);
    return new Promise((resolve) => {
      this.resolveByTopic.set(topic, resolve);
      setTimeout(resolve, TIMEOUT_MS_BY_ACTION[action]).unref();
    });
  }

  start([command, ...args]) {
    const program = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], env: ENVIRONMENT });
    createInterface({ input: program.stdout }).on('line', (line) => {
      const [topic, ms] = line.split(' ');
      this.resolveByTopic.get(topic)?.(ms);
    });
    return program;
  }
}
