// Three instances process sales exactly once while instances and brokers are killed and frozen. Every sale must
// come out once, and the windows must hold the sums that a plain loop computes, as in an undisturbed run.
import { deepStrictEqual, strictEqual } from 'node:assert';
import { join } from 'node:path';
import { Prng } from '../../../dist/base/prng.js';
import { Program } from '../../support/process/program.js';
import { until } from '../../support/until.js';
import { createTopics, follow, produce, TIMEOUT_MS } from './cluster.js';

const PARTITIONS = 4;
const USERS = 1000;
const START_MS = Date.now() - (Date.now() % 10_000) - 3_600_000;

const regionOf = (user) => `region-${user % 17}`;
const saleOf = (id) => ({ id, user: `user-${(id * 7919) % USERS}`, amount: 1 + (id % 100) });

function* range(from, to, make) {
  for (let at = from; at < to; at++) yield make(at);
}

function expectedRevenue(count) {
  const revenue = new Map();
  for (let id = 0; id < count; id++) {
    const window = `${regionOf((id * 7919) % USERS)}@${START_MS + id - (id % 10_000)}`;
    revenue.set(window, (revenue.get(window) ?? 0) + saleOf(id).amount);
  }
  return revenue;
}

class Run {
  revenue = new Map();
  seenCount = 0;
  duplicates = [];

  constructor(cluster, directory, { count, seed, protocol }) {
    this.protocol = protocol;
    this.cluster = cluster;
    this.directory = directory;
    this.prng = new Prng(seed);
    this.seen = new Uint8Array(count);
    this.instances = [0, 1, 2].map((at) => this.startInstance(at));
    this.output = follow(cluster.bootstrapServers, ['seen', 'revenue'], PARTITIONS, (record) =>
      this.take(record),
    );
  }

  /** The first instance keeps its state in memory, the others on disk. */
  startInstance(at) {
    const stateDir = at === 0 ? [] : [join(this.directory, `state-${at}`)];
    const args = [
      join(import.meta.dirname, 'sales-instance.js'),
      this.cluster.bootstrapServers,
      this.protocol,
      ...stateDir,
    ];
    return new Program(`instance ${at}`, [process.execPath, args]);
  }

  take({ topic, key, value }) {
    if (topic === 'revenue') {
      this.revenue.set(
        `${key.subarray(0, -8)}@${key.readBigInt64BE(key.length - 8)}`,
        Number(value),
      );
    } else if (this.seen[Number(value)]++ === 0) this.seenCount++;
    else this.duplicates.push(Number(value));
  }

  until(what, condition) {
    return until(what, TIMEOUT_MS, () => {
      for (const instance of this.instances) instance.assertAlive();
      return condition();
    });
  }

  /** Applies a fault, and returns the function that ends it. */
  async disturb(fault) {
    const at = this.prng.below(3);
    const node = this.cluster.nodes[at];
    const program = fault.endsWith('instance') ? this.instances[at] : node;
    if (fault.startsWith('freeze')) {
      program.signal('SIGSTOP');
      return () => program.signal('SIGCONT');
    }
    await program.kill();
    if (fault.endsWith('broker')) return () => node.start();
    return () => this.instances.splice(at, 1, this.startInstance(at));
  }
}

/** Each fault begins while a share of the records is being processed, and lasts until that share is done. */
export async function checkExactlyOnce(cluster, directory, { count, faults, protocol, seed, log }) {
  const { client } = cluster;
  await createTopics(client, ['sales', 'regions', 'seen', 'revenue'], PARTITIONS);
  await produce(
    client,
    'regions',
    range(0, USERS, (user) => [`user-${user}`, regionOf(user), START_MS - 1]),
  );
  const run = new Run(cluster, directory, { count, seed, protocol });
  const send = (from, to) =>
    produce(
      client,
      'sales',
      range(from, to, (id) => [`${id}`, JSON.stringify(saleOf(id)), START_MS + id]),
    );
  try {
    await run.until('the instances to start', () =>
      run.instances.every(({ said }) => said.some((line) => line.includes('is running'))),
    );
    for (const [round, fault] of [null, ...faults].entries()) {
      const [from, to] = [round, round + 1].map((it) =>
        Math.floor((it * count) / (faults.length + 1)),
      );
      const sliceSize = Math.ceil((to - from) / 4);
      await send(from, from + sliceSize);
      await run.until('processing to begin', () => run.seenCount > from);
      await send(from + sliceSize, to - sliceSize);
      const end = fault && (await run.disturb(fault));
      await send(to - sliceSize, to);
      await run.until(`the sales after "${fault}"`, () => run.seenCount >= to);
      end?.();
      await cluster.untilComplete();
      log(`${fault ?? 'no fault'}: ${run.seenCount} sales`);
    }
    const expected = expectedRevenue(count);
    await run.until('the sums', () =>
      [...expected].every(([window, sum]) => run.revenue.get(window) >= sum),
    );
    await run.output.drain();
    strictEqual(run.duplicates.length, 0, `duplicates: ${run.duplicates.slice(0, 10)}`);
    deepStrictEqual(run.revenue, expected);
  } catch (error) {
    for (const { name, said } of run.instances)
      console.log(`--- ${name}\n${said.slice(-25).join('\n')}`);
    throw error;
  } finally {
    await run.output.stop();
    await Promise.all(run.instances.map((instance) => instance.kill()));
  }
}
