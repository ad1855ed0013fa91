// Lists the benchmarks of `npm run bench` in order of importance, and selects those that fit into a time budget.
import { PUBLISHED_ROUNDS } from './report.js';

/** `npm run bench -- core`: the benchmarks of a single broker that matter most. */
export const CORE = ['startup', 'capacity', 'produce', 'groups', 'suite', 'latency'];

/**
 * - `seconds`: the fixed time and the time per round on two slow cores. The actual speed is estimated after the first
 *   benchmark.
 * - `megabytes`: a reduced data size that is sufficient when time is short.
 * - `rounds`: set if the benchmark's default is too few to publish.
 */
export const PLAN = {
  startup: { seconds: [10, 19] },
  run: { seconds: [5, 7] },
  capacity: { seconds: [70, 28] },
  bursts: { seconds: [60, 7] },
  produce: { seconds: [30, 6] },
  consume: { seconds: [45, 5] },
  replicated: { seconds: [70, 18] },
  cluster: { seconds: [0, 75] },
  latency: { seconds: [40, 16] },
  restart: { seconds: [30, 25] },
  memory: { seconds: [0, 150], megabytes: 1000 },
  groups: { seconds: [95, 16] },
  'consumer-restart': { seconds: [60, 0] },
  acknowledgement: { seconds: [15, 7] },
  waits: { seconds: [95, 30] },
  'idle-consumers': { seconds: [65, 12] },
  'shared-client-id': { seconds: [30, 10] },
  suite: { seconds: [10, 34] },
  hosts: { seconds: [20, 18] },
  tests: { seconds: [0, 80] },
  'profile consume': { seconds: [30, 0], megabytes: 1000 },
  'profile latency': { seconds: [20, 0] },
  'profile produce': { seconds: [12, 0] },
  'profile produce-small': { seconds: [15, 0], megabytes: 1000 },
  streams: { seconds: [70, 35] },
  'oldest-node': { seconds: [15, 24] },
  'streams-state': { seconds: [60, 135] },
  compaction: { seconds: [0, 80] },
  transactions: { seconds: [0, 80] },
  metadata: { seconds: [0, 70] },
  checksums: { seconds: [0, 3] },
  growth: { seconds: [0, 180] },
  disk: { seconds: [40, 18] },
  cores: { seconds: [0, 45], megabytes: 500 },
  tls: { seconds: [40, 11] },
  share: { seconds: [60, 20] },
  tiered: { seconds: [60, 10] },
  recording: { seconds: [0, 8] },
  snapshots: { seconds: [0, 4] },
  beside: { seconds: [0, 13] },
  features: { seconds: [150, 180], rounds: PUBLISHED_ROUNDS },
  client: { seconds: [10, 40] },
  sql: { seconds: [10, 14] },
  console: { seconds: [5, 15] },
  connect: { seconds: [5, 45] },
  'connect-mysql': { seconds: [15, 55] },
  'connect-java': { seconds: [10, 68] },
  stalls: { seconds: [0, 90] },
  'groups-large': { seconds: [0, 12] },
  compose: { seconds: [40, 0] },
  testcontainers: { seconds: [30, 15] },
  embedded: { seconds: [60, 30] },
};

/** Returns the expected duration of a benchmark with enough rounds to be published. */
export function secondsOf(name) {
  const [fixed, perRound] = PLAN[name].seconds;
  return fixed + PUBLISHED_ROUNDS * perRound;
}

/** Returns the first of the benchmarks that fits into `seconds`, or undefined. */
export function findNext(names, seconds) {
  return [...names].find((name) => secondsOf(name) <= seconds);
}
