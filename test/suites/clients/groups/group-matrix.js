// Tests five consumers of one client library in a group. They join, leave, are killed with SIGKILL and rejoin while
// records are produced. No record may be lost, or delivered again after a commit (see group-history.js).
//
// Each consumer is a small program in the client's language, with BOOTSTRAP, GROUP and TOPIC in its environment. It
// prints
//
//     record PARTITION OFFSET MICROSECONDS      for each record that its client returns
//     committed PARTITION OFFSET MICROSECONDS   when a commit has succeeded
//
// and writes the `record` lines before it commits. It commits after every third batch, so that kills find uncommitted
// records, and whenever it is idle. On the input line `leave` it commits, leaves the group and exits.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { run } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { tryCase } from '../run-case.js';
import { GroupHistory } from './group-history.js';
import { reportStandstill } from './group-report.js';

const topic = 'flow';
/** Two partitions for each of the five consumers. */
const partitionCount = 10;
/** A killed member's partitions are reassigned after this timeout. The member programs use the same values. */
const sessionTimeoutMs = 6000;
const heartbeatIntervalMs = 500;
const brokerConfigs = {
  'group.min.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': String(sessionTimeoutMs),
  'group.consumer.heartbeat.interval.ms': String(heartbeatIntervalMs),
};
const deadlineMs = 120_000;

/** Returns the kafkajs client that the test drivers use in this process. */
export function connectKafkaJs(bootstrap) {
  const require = createRequire(join(import.meta.dirname, '..', 'node', 'package.json'));
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
  const { Kafka, logLevel } = require('kafkajs');
  return new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING });
}

/** Returns an idempotent producer, so that retries write no duplicates. */
export function connectProducer(kafka) {
  return kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
}

/**
 * Produces at least `count` records across all partitions. The rate declines, but records keep flowing until the
 * scenario ends.
 */
class Flow {
  constructor(producer, count) {
    this.producer = producer;
    this.remaining = count;
    this.endOffsets = new Array(partitionCount).fill(0);
    this.stopped = false;
    this.error = undefined;
  }

  start() {
    this.finished = this.run();
    this.finished.catch((error) => {
      this.error = error;
    });
  }

  async send(count) {
    const each = Math.ceil(count / partitionCount);
    const messages = [];
    for (let partition = 0; partition < partitionCount; partition += 1) {
      for (let i = 0; i < each; i += 1) {
        messages.push({ partition, value: `${this.endOffsets[partition] + i}` });
      }
      this.endOffsets[partition] += each;
      this.remaining -= each;
    }
    await this.producer.send({ topic, acks: -1, messages });
  }

  async run() {
    while (!this.stopped) {
      await this.send(Math.max(partitionCount, Math.floor(this.remaining / 400)));
      const pauseMs = this.remaining > 400 * partitionCount ? 25 : 250;
      await sleep(pauseMs);
    }
    while (this.remaining > 0) await this.send(Math.min(5000, this.remaining));
  }

  /** Throws if the producer has failed, because a wait for the members to make progress could then only time out. */
  assertAlive() {
    if (this.error) throw new Error(`the producer failed: ${this.error.message}`);
  }
}

class Scenario {
  constructor(context, program, flow) {
    this.context = context;
    this.program = program;
    this.flow = flow;
    this.history = new GroupHistory(partitionCount, sessionTimeoutMs - heartbeatIntervalMs);
    this.members = [];
    this.programs = [];
    this.killCount = 0;
  }

  /**
   * Waits for a condition, and fails if a member exits unexpectedly. `what` may be a function, called at the timeout.
   */
  until(what, condition) {
    return until(what, deadlineMs, () => {
      for (const program of this.programs) program.assertAlive();
      this.flow.assertAlive();
      return condition();
    });
  }

  start(name) {
    const member = new Program(
      name,
      this.program,
      { BOOTSTRAP: this.context.server.bootstrap, GROUP: 'group', TOPIC: topic },
      (words) => this.take(member, words),
    );
    member.readCount = 0;
    member.uncommittedCount = 0;
    this.members.push(member);
    this.programs.push(member);
    return member;
  }

  take(member, [event, partition, offset, timeUs]) {
    if (event === 'record') {
      member.readCount += 1;
      member.uncommittedCount += 1;
      this.history.deliver(member.name, Number(partition), Number(offset), Number(timeUs));
    } else if (event === 'committed') {
      member.uncommittedCount = 0;
      this.history.commit(member.name, Number(partition), Number(offset), Number(timeUs));
    } else {
      return false;
    }
    return true;
  }

  /** Waits until every member and every partition has made progress, which shows that the group is stable. */
  async settle() {
    for (const member of this.programs) member.readBefore = member.readCount;
    for (const partition of this.history.partitions) partition.endBefore = partition.endOffset;
    const idleMembers = () => this.members.filter((m) => m.readCount === m.readBefore);
    const idlePartitions = () => this.history.partitions.filter((p) => p.endOffset === p.endBefore);
    const missing = () => {
      const names = idleMembers().map((member) => member.name);
      const numbers = idlePartitions().map((p) => this.history.partitions.indexOf(p));
      return `every member and partition to go on: [${names}] and [${numbers}] do not`;
    };
    await this.until(missing, () => idleMembers().length + idlePartitions().length === 0);
  }

  async join(...names) {
    for (const name of names) this.start(name);
    await this.settle();
  }

  /** Kills a member at a moment when it has read records that it has not committed. */
  async kill(name) {
    const member = this.remove(name);
    await this.until(`${name} to read`, () => member.uncommittedCount > 0);
    await member.kill();
    this.killCount += 1;
  }

  async leave(name) {
    const member = this.remove(name);
    member.isExpectedToEnd = true;
    member.command('leave');
    await this.until(`${name} to leave`, () => !member.isRunning);
    if (member.exitCode === 0) return;
    throw new Error(`${name} left with ${member.exitCode}: ${member.said.slice(-3).join(' ')}`);
  }

  remove(name) {
    const member = this.members.find((one) => one.name === name);
    this.members = this.members.filter((one) => one !== member);
    return member;
  }

  async run() {
    await this.join('a', 'b', 'c');
    await this.join('d', 'e');
    await this.kill('a');
    await this.leave('b');
    await this.settle();
    await this.join('a-again', 'b-again');
    await this.kill('c');
    await this.kill('d');
    await this.join('c-again', 'd-again');
  }

  async finish(admin) {
    const { flow } = this;
    flow.stopped = true;
    await flow.finished;
    await this.until('everything to be committed', () =>
      this.history.partitions.every((p, i) => p.committedOffset === flow.endOffsets[i]),
    );
    await Promise.all(this.members.map((member) => this.leave(member.name)));
    const [{ partitions }] = await admin.fetchOffsets({ groupId: 'group', topics: [topic] });
    if (partitions.length !== partitionCount) {
      throw new Error(`offsets of ${partitions.length} partitions are committed at the end`);
    }
    for (const { partition, offset } of partitions) {
      if (Number(offset) === flow.endOffsets[partition]) continue;
      throw new Error(`partition ${partition}: ${offset} is committed at the end`);
    }
    return this.history.check(flow.endOffsets);
  }
}

function commitFirstOffsets(bootstrap) {
  const command = ['groups', 'reset-offsets', 'group', '--topic', topic, '--to-earliest'];
  return run(process.execPath, [launcher, ...command, '--execute', '-b', bootstrap]);
}

async function runFlow(context, program, startsAtCommit) {
  const kafka = connectKafkaJs(context.server.bootstrap);
  const admin = kafka.admin();
  const producer = connectProducer(kafka);
  const flow = new Flow(producer, Number(context.count));
  const scenario = new Scenario(context, program, flow);
  await admin.connect();
  await producer.connect();
  try {
    await admin.createTopics({ topics: [{ topic, numPartitions: partitionCount }] });
    if (startsAtCommit) await commitFirstOffsets(context.server.bootstrap);
    flow.start();
    await scenario.run();
    return `${await scenario.finish(admin)}, ${scenario.killCount} kills`;
  } catch (error) {
    await reportStandstill(scenario);
    throw error;
  } finally {
    for (const member of scenario.programs) await member.kill();
    await producer.disconnect();
    await admin.disconnect();
  }
}

/**
 * Runs the suite for one client. `program` is the command that starts a member. With `startsAtCommit`, the group has
 * committed offsets before its first member joins.
 */
export async function runGroupSuite(context, program, { startsAtCommit = false } = {}) {
  const dataDir = join(context.directory, 'data');
  context.server = await startTarget(context.target, dataDir, { configs: brokerConfigs });
  const showLog = () => console.log(`the end of the broker's log:\n${context.server.logTail()}`);
  await tryCase(context, 'members', () => runFlow(context, program, startsAtCommit), showLog);
}
