// A long-lived application. Its logic is here, so that it is the same for every client. The client's process only runs
// these commands (see command-program.js), and fails them with `TYPE: MESSAGE`:
//
//   open TOPIC idempotent|transactional   create the topic's producer, in place of an earlier one
//   send TOPIC RECORD...                  send the records at once, and wait for their acknowledgements
//   commit|abort TOPIC RECORD...          do the same in a transaction, and end it
//   join MEMBER TOPIC...                  start a group member that reads committed records from the earliest offset
//   leave MEMBER                          close that member
//
// A member prints `record MEMBER TOPIC PARTITION OFFSET RECORD` and `error TEXT`.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startTimeoutMs } from '../../../support/process/node.js';
import { until } from '../../../support/until.js';
import { CommandProgram, decodeWord } from '../command-program.js';
import { javaProgram } from '../installed.js';
import { PERMANENT, WORKLOADS } from './workloads.js';

const cache = (...path) => join(process.env['CLIENTS_CACHE'], ...path);
const python = (...args) => [cache('python', 'bin', 'python'), ['python/day.py', ...args]];

export const CLIENTS = {
  java: (bootstrap) => javaProgram('DayApplication', bootstrap),
  librdkafka: (bootstrap) => python('librdkafka', bootstrap),
  kafkajs: (bootstrap) => [process.execPath, ['node/day-kafkajs.js', bootstrap]],
  aiokafka: (bootstrap) => python('aiokafka', bootstrap),
  sarama: (bootstrap) => [cache('go', 'day-sarama'), [bootstrap]],
};

/** Longer than a session timeout and a rebalance. */
export const GROUP_TIMEOUT_MS = 90_000;
const PAUSE_MS = 300;
/** An idempotent producer is replaced after this many failures in a row, and a transactional one after each. */
const FAILURES_MAX = 3;

export function parseRecord([topic, partition, offset, record]) {
  return {
    workload: topic.split('-')[1],
    partition: Number(partition),
    offset: Number(offset),
    record,
  };
}

export class Application {
  /** `currentPhase()` names the phase to which a call, a delivery or an error belongs. */
  constructor(client, bootstrap, currentPhase) {
    this.client = client;
    this.stamp = () => ({ phase: currentPhase(), atMs: Date.now() });
    /** @type {import('./outcomes.js').History} */
    this.history = { calls: [], deliveries: [], consumerErrors: [], stored: [], readAtMs: 0 };
    this.producers = Object.fromEntries(
      Object.keys(WORKLOADS).map((name) => [name, { isOpen: false, calls: 0, failures: 0 }]),
    );
    this.driver = new CommandProgram(client, CLIENTS[client](bootstrap), {
      record: ([, member, ...words]) =>
        this.history.deliveries.push({ ...this.stamp(), member, ...parseRecord(words) }),
      error: ([, text]) =>
        this.history.consumerErrors.push({ ...this.stamp(), error: decodeWord(text) }),
    });
  }

  topic(workload) {
    return `${this.client}-${workload}`;
  }

  async open(workload) {
    const kind = WORKLOADS[workload].isTransactional ? 'transactional' : 'idempotent';
    await this.driver.run('open', this.topic(workload), kind);
    this.producers[workload].isOpen = true;
  }

  /** Makes the workload's next call, and returns whether it succeeded. The application never repeats a failed call. */
  async call(workload, ownRecords) {
    const { isTransactional, records: recordsOf } = WORKLOADS[workload];
    const producer = this.producers[workload];
    const number = producer.calls++;
    const ending = number % 3 === 1 ? 'abort' : 'commit';
    const command = isTransactional ? ending : 'send';
    const call = { ...this.stamp(), workload, command, records: ownRecords ?? recordsOf(number) };
    this.history.calls.push(call);
    try {
      if (!producer.isOpen) await this.open(workload);
      await this.driver.run(command, this.topic(workload), ...call.records);
      producer.failures = 0;
    } catch (error) {
      if (!this.driver.program.isRunning) throw error;
      call.error = error.message;
      producer.failures += 1;
      if (isTransactional || producer.failures % FAILURES_MAX === 0) producer.isOpen = false;
    }
    call.endMs = Date.now();
    return call.error === undefined;
  }

  /** Makes calls while `isBusy()`, and then until `count` further calls have succeeded. */
  async work(workload, count, isBusy) {
    let succeededAtMs = Date.now();
    for (let left = count; left > 0; await sleep(PAUSE_MS)) {
      const counts = !isBusy();
      if (await this.call(workload)) {
        succeededAtMs = Date.now();
        if (counts) left -= 1;
      } else if (Date.now() - succeededAtMs > startTimeoutMs) {
        const { error } = this.history.calls.findLast((it) => it.workload === workload);
        throw new Error(`the calls to ${this.topic(workload)} keep failing: ${error}`);
      }
    }
  }

  join(member) {
    return this.driver.run('join', member, ...PERMANENT.map((name) => this.topic(name)));
  }

  leave(member) {
    return this.driver.run('leave', member);
  }

  /** Waits until the member has received further records from this many topics. */
  received(member, topicCount) {
    const { deliveries } = this.history;
    const start = deliveries.length;
    return until(`records at the ${member} member of ${this.client}`, GROUP_TIMEOUT_MS, () => {
      const own = deliveries.slice(start).filter((it) => it.member === member);
      return new Set(own.map(({ workload }) => workload)).size >= topicCount;
    });
  }
}
