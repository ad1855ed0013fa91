// npm run test:streams [-- --full] [--target odradek|kafka] [--protocol classic|streams] [--case PATTERN] [--seed N]
// Runs Streams applications as processes on real clusters. It needs Java and Maven. `--full` takes a million
// records, also freezes a broker, and adds an undisturbed run.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster } from './cluster.js';
import { checkExactlyOnce } from './exactly-once.js';
import { checkMove } from './move.js';

const { values: options } = parseArgs({
  options: {
    full: { type: 'boolean', default: false },
    target: { type: 'string', default: 'odradek' },
    protocol: { type: 'string', default: 'classic' },
    case: { type: 'string', default: '' },
    seed: { type: 'string', default: '1' },
  },
});
if (!['odradek', 'kafka'].includes(options.target)) throw new Error('--target is odradek or kafka');
if (!['classic', 'streams'].includes(options.protocol))
  throw new Error('--protocol is classic or streams');

const FAULTS = ['kill instance', 'kill broker', 'freeze instance', 'freeze broker'];
const SHORT_COUNT = 20_000;
const defaults = {
  target: options.target,
  protocol: options.protocol,
  count: options.full ? 1_000_000 : SHORT_COUNT,
};
const cases = [
  {
    name: 'exactly once with faults',
    brokers: 3,
    check: checkExactlyOnce,
    faults: options.full ? FAULTS : FAULTS.slice(0, 3),
  },
  ...(options.full
    ? [{ name: 'exactly once undisturbed', brokers: 3, check: checkExactlyOnce, faults: [] }]
    : []),
  {
    name: 'a streams group on Apache Kafka',
    brokers: 1,
    check: checkExactlyOnce,
    faults: ['kill instance', 'freeze instance'],
    target: 'kafka',
    protocol: 'streams',
    count: SHORT_COUNT,
  },
  { name: 'moves from Java and back', brokers: 1, check: checkMove },
].filter(({ name }) => new RegExp(options.case).test(name));

// On exit, the brokers and instances are killed too.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

let failedCount = 0;
for (const each of cases) {
  const { name, brokers, check, faults, target, protocol, count } = { ...defaults, ...each };
  const directory = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
  const startMs = performance.now();
  const log = (message) =>
    console.log(`${name}: ${message} (${Math.round((performance.now() - startMs) / 1000)} s)`);
  let cluster;
  try {
    cluster = await Cluster.start(target, directory, brokers);
    await check(cluster, directory, { count, faults, protocol, seed: Number(options.seed), log });
    log('passed');
  } catch (error) {
    failedCount++;
    console.log(`FAILED ${name}: ${error.stack}`);
  } finally {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
console.log(`${cases.length - failedCount} passed, ${failedCount} failed`);
process.exit(failedCount === 0 ? 0 : 1);
