// Runs Streams applications as processes on real clusters. It needs Java and Maven. test/support/suite.js has the options,
// besides these:
//
//   --full                       take a million records, also freeze a broker, and add an undisturbed run. `--all` includes it
//   --target odradek|kafka       the brokers
//   --protocol classic|streams   the group protocol
//   --seed N                     the seed of the input and the faults

import { rmSync } from 'node:fs';
import { kafkaJars } from '../../support/kafka/java.js';
import { temporaryDirectory } from '../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { Cluster } from './cluster.js';
import { checkExactlyOnce } from './exactly-once.js';
import { checkMove } from './move.js';

const options = parseOptions({
  full: { type: 'boolean', default: false },
  target: { type: 'string', default: 'odradek' },
  protocol: { type: 'string', default: 'classic' },
  seed: { type: 'string', default: '1' },
});
const isFull = options.full || options.all;
if (!['odradek', 'kafka'].includes(options.target)) throw new Error('--target is odradek or kafka');
if (!['classic', 'streams'].includes(options.protocol))
  throw new Error('--protocol is classic or streams');

const FAULTS = ['kill instance', 'kill broker', 'freeze instance', 'freeze broker'];
const SHORT_COUNT = 20_000;
const defaults = {
  target: options.target,
  protocol: options.protocol,
  count: isFull ? 1_000_000 : SHORT_COUNT,
};
const scenarios = [
  {
    name: 'exactly once with faults',
    brokers: 3,
    check: checkExactlyOnce,
    faults: isFull ? FAULTS : FAULTS.slice(0, 3),
  },
  {
    name: 'exactly once undisturbed',
    isLong: true,
    brokers: 3,
    check: checkExactlyOnce,
    faults: [],
  },
  {
    name: 'a streams group on Apache Kafka',
    isLong: true,
    brokers: 1,
    check: checkExactlyOnce,
    faults: ['kill instance', 'freeze instance'],
    target: 'kafka',
    protocol: 'streams',
    count: SHORT_COUNT,
  },
  { name: 'moves from Java and back', brokers: 1, check: checkMove },
];

async function runScenario({ name, brokers, check, faults, target, protocol, count }) {
  const directory = temporaryDirectory('streams');
  const startMs = performance.now();
  const log = (message) =>
    console.log(`${name}: ${message} (${Math.round((performance.now() - startMs) / 1000)} s)`);
  let cluster;
  try {
    cluster = await Cluster.start(target, directory, brokers);
    await check(cluster, directory, { count, faults, protocol, seed: Number(options.seed), log });
  } finally {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

const cases = scenarios.map((each) => ({
  ...each,
  run: () => runScenario({ ...defaults, ...each }),
}));
const prepare = () => kafkaJars();
await runSuite({ cases: selectByPattern(cases, { ...options, all: isFull }), prepare }, options);
process.exit();
