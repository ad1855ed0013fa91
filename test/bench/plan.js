// Lists the benchmarks of `npm run bench` in order of importance, and plans how many rounds of each fit into a time
// budget.

/**
 * - `rounds`: the minimum, and the most that are useful.
 * - `seconds`: the fixed time and the time per round on two slow cores. The actual speed is estimated after the first
 *   benchmark.
 * - `megabytes`: a reduced data size that is sufficient when time is short.
 */
export const PLAN = {
  startup: { rounds: [3, 5], seconds: [0, 20] },
  produce: { rounds: [1, 3], seconds: [80, 130] },
  consume: { rounds: [1, 3], seconds: [0, 70], megabytes: 1000 },
  cluster: { rounds: [5, 5], seconds: [0, 75] },
  latency: { rounds: [1, 3], seconds: [0, 180] },
  restart: { rounds: [1, 3], seconds: [0, 60] },
  memory: { rounds: [1, 1], seconds: [150, 0], megabytes: 1000 },
  groups: { rounds: [1, 2], seconds: [0, 240] },
  suite: { rounds: [1, 2], seconds: [120, 110] },
  tests: { rounds: [1, 1], seconds: [80, 0] },
  embedded: { rounds: [3, 5], seconds: [40, 30] },
  'profile consume': { rounds: [1, 1], seconds: [30, 0], megabytes: 1000 },
  'profile latency': { rounds: [1, 1], seconds: [20, 0] },
  'profile produce': { rounds: [1, 1], seconds: [12, 0] },
  'profile produce-small': { rounds: [1, 1], seconds: [15, 0], megabytes: 1000 },
  streams: { rounds: [1, 5], seconds: [150, 50] },
  compaction: { rounds: [1, 3], seconds: [0, 80] },
  transactions: { rounds: [1, 2], seconds: [0, 80] },
  metadata: { rounds: [1, 2], seconds: [0, 70] },
  checksums: { rounds: [3, 5], seconds: [0, 3] },
  growth: { rounds: [1, 2], seconds: [0, 180] },
  disk: { rounds: [1, 3], seconds: [0, 110] },
  cores: { rounds: [1, 3], seconds: [0, 45], megabytes: 500 },
  tls: { rounds: [1, 3], seconds: [0, 40], megabytes: 500 },
  share: { rounds: [1, 3], seconds: [0, 60], megabytes: 200 },
  recording: { rounds: [2, 5], seconds: [0, 30], megabytes: 500 },
  beside: { rounds: [5, 9], seconds: [0, 13] },
  client: { rounds: [3, 5], seconds: [10, 40] },
  sql: { rounds: [1, 5], seconds: [30, 45] },
  console: { rounds: [1, 5], seconds: [5, 15] },
  stalls: { rounds: [1, 3], seconds: [0, 60] },
  'groups-large': { rounds: [1, 1], seconds: [12, 0] },
};

export function secondsOf(name, rounds) {
  const [anyway, each] = PLAN[name].seconds;
  return anyway + rounds * each;
}

/**
 * Returns how many rounds of each benchmark fit into `seconds`. Each first gets its minimum, in order, and then one
 * more round in turn. A benchmark whose minimum does not fit is omitted.
 */
export function planRounds(names, seconds) {
  const roundsByName = new Map();
  let left = seconds;
  for (const name of names) {
    const [least] = PLAN[name].rounds;
    const needed = secondsOf(name, least);
    if (needed > left) continue;
    roundsByName.set(name, least);
    left -= needed;
  }
  for (let hasAdded = true; hasAdded; ) {
    hasAdded = false;
    for (const [name, rounds] of roundsByName) {
      const { rounds: limits, seconds: takes } = PLAN[name];
      if (rounds === limits[1] || takes[1] > left) continue;
      roundsByName.set(name, rounds + 1);
      left -= takes[1];
      hasAdded = true;
    }
  }
  return roundsByName;
}
