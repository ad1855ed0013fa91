// Runs two instances of a program that reads one topic and writes another in transactions. Instances and the broker are
// killed with SIGKILL under load, just after startup, and both at once. The calling suite checks the output
// (eos-matrix.js, streams.js).
//
// An instance has BOOTSTRAP, GROUP, INPUT, OUTPUT, TRANSACTIONAL_ID and STATE (a directory) in its environment, and
// prints `moved COUNT` as it makes progress. After a fatal client error it exits, and is restarted as by a supervisor.
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { connectKafkaJs, connectProducer } from '../groups/group-matrix.js';
import { tryCase } from '../run-case.js';

export const inputTopic = 'input';
export const outputTopic = 'output';
export const group = 'copy';
export const partitionCount = 4;
const deadlineMs = 180_000;
const brokerConfigs = { 'group.min.session.timeout.ms': '1000' };
/** The run fails after this many restarts, so that a client that cannot recover is detected quickly. */
const restartsMax = 30;

/**
 * Each step produces `records` more records, waits until `moved` more have been processed, and then kills the processes
 * in `kill`. A small `moved` makes the kill hit just after a startup.
 */
const steps = [
  { records: 3000, moved: 500, kill: ['a'] },
  { records: 3000, moved: 500, kill: ['broker'] },
  { records: 2000, moved: 50, kill: ['broker'] },
  { records: 3000, moved: 500, kill: ['b'] },
  { records: 3000, moved: 300, kill: ['a', 'broker'] },
  { records: 2000, moved: 500, kill: [] },
];

export class KillRun {
  /**
   * `finish(run, clients)` checks the output after all records have been produced and all kills are over. `configs` are
   * additional broker configs.
   */
  constructor(context, program, finish, configs = {}) {
    this.context = context;
    this.program = program;
    this.finish = finish;
    this.configs = { ...brokerConfigs, ...configs };
    this.instances = new Map();
    this.input = Array.from({ length: partitionCount }, () => []);
    this.movedCount = 0;
    this.restartCount = 0;
    this.said = [];
  }

  get recordCount() {
    return this.input.reduce((sum, values) => sum + values.length, 0);
  }

  async startBroker(port, kind = this.context.target) {
    const dataDir = join(this.context.directory, 'data');
    this.serving = startTarget(kind, dataDir, { port, configs: this.configs });
    this.context.server = await this.serving;
  }

  startInstance(name) {
    const environment = {
      BOOTSTRAP: this.context.server.bootstrap,
      GROUP: group,
      INPUT: inputTopic,
      OUTPUT: outputTopic,
      STATE: join(this.context.directory, `state-${name}`),
      TRANSACTIONAL_ID: `${group}-${name}`,
    };
    const instance = new Program(name, this.program, environment, ([event, count]) => {
      if (event === 'moved') this.movedCount += Number(count);
      return event === 'moved';
    });
    this.instances.set(name, instance);
    instance.ended.then(async () => {
      const last = instance.said.slice(-15).map((line) => `${name}: ${line}`);
      this.said.push(...last, `${name} ended with ${instance.exitCode}`);
      if (instance.isExpectedToEnd) return;
      this.restartCount += 1;
      await this.serving.catch(() => {}); // a failed broker startup fails the run elsewhere
      if (!instance.isExpectedToEnd && this.restartCount <= restartsMax) this.startInstance(name);
    });
  }

  until(what, condition) {
    return until(`${what} (${this.movedCount} are moved)`, deadlineMs, () => {
      if (this.restartCount > restartsMax) throw new Error('the instances keep ending');
      return condition();
    });
  }

  /** Calls `use` with new kafkajs clients, because connections from before a kill would fail first. */
  async withKafkaJs(use) {
    const kafka = connectKafkaJs(this.context.server.bootstrap);
    const clients = { admin: kafka.admin(), producer: connectProducer(kafka) };
    try {
      await clients.admin.connect();
      await clients.producer.connect();
      return await use(clients, kafka);
    } finally {
      await clients.admin.disconnect();
      await clients.producer.disconnect();
    }
  }

  async produce(count) {
    const messages = [];
    for (let i = 0; i < count; i += 1) {
      const partition = i % partitionCount;
      const value = `${partition}-${this.input[partition].length}`;
      this.input[partition].push(value);
      messages.push({ partition, value });
    }
    await this.withKafkaJs(({ producer }) =>
      producer.send({ topic: inputTopic, acks: -1, messages }),
    );
  }

  async kill(name) {
    if (name !== 'broker') {
      await this.instances.get(name).kill();
      this.startInstance(name);
      return;
    }
    const { server } = this.context;
    await server.kill();
    await this.startBroker(server.port);
  }

  /** Starts the broker, and creates the input and output topics. */
  async startFirstBroker() {
    await this.startBroker(await freePort());
    await this.withKafkaJs(({ admin }) => {
      const topics = [inputTopic, outputTopic].map((topic) => ({
        topic,
        numPartitions: partitionCount,
      }));
      return admin.createTopics({ topics });
    });
  }

  async run() {
    await this.startFirstBroker();
    for (const name of ['a', 'b']) this.startInstance(name);
    for (const { records, moved, kill } of steps) {
      await this.produce(records);
      const wanted = this.movedCount + moved;
      await this.until(`${wanted} to be moved`, () => this.movedCount >= wanted);
      // Two victims are killed at once, so that the instance restarts while the broker is still down.
      await Promise.all(kill.map((name) => this.kill(name)));
    }
    await this.withKafkaJs((clients, kafka) => this.finish(this, { ...clients, kafka }));
    return `${this.recordCount} records, ${this.restartCount} instances ended by themselves`;
  }

  async killInstances() {
    for (const instance of this.instances.values()) await instance.kill();
  }
}

/**
 * Returns the output records of each partition. It reads as many records as the input has, kills the instances, and
 * then reads up to a final marker record. With read_committed, the marker appears only when no earlier transaction is
 * open.
 */
export async function readOutput(run, { kafka, producer }) {
  const read = Array.from({ length: partitionCount }, () => []);
  const consumer = kafka.consumer({ groupId: 'reader', maxWaitTimeInMs: 100 });
  let failure;
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    failure = payload.error;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [outputTopic], fromBeginning: true });
  const eachBatch = async ({ batch }) => {
    for (const { key, value } of batch.messages) {
      read[batch.partition].push({ key: key?.toString(), value: value.toString() });
    }
  };
  await consumer.run({ autoCommit: false, eachBatch });
  const wait = (what, condition) =>
    run.until(what, () => {
      if (failure) throw failure;
      return condition();
    });
  try {
    const readCount = () => read.reduce((sum, records) => sum + records.length, 0);
    // A timeout is only logged here, so that the checker can report which records are missing.
    await wait('all of the output', () => readCount() >= run.recordCount).catch(console.log);
    await run.killInstances();
    const last = 'the last';
    const messages = read.map((_, partition) => ({ partition, value: last }));
    await producer.send({ topic: outputTopic, acks: -1, messages });
    await wait('the end of the output', () =>
      read.every((records) => records.at(-1)?.value === last),
    );
  } finally {
    await consumer.disconnect();
  }
  return read.map((records) => records.slice(0, -1));
}

/** Performs the run, and reports it as the suite's only case. */
export function runKills(run, name) {
  const showLogs = async () => {
    await run.killInstances();
    console.log(`${run.said.slice(-80).join('\n')}\nthe end of the broker's log:`);
    console.log(run.context.server?.logTail());
  };
  return tryCase(run.context, name, () => run.run(), showLogs);
}
