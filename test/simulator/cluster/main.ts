/** `npm run suite -- simulate`: runs seeds of the cluster simulation, one after another in this process. */
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { simulateCalm } from './calm/simulation.ts';
import { CALM_SITUATIONS } from './calm/situations.ts';
import { simulateCluster } from './simulation.ts';
import { SITUATIONS } from './situations.ts';

/** A run of `coveringSeeds` seeds must reach every situation. */
const WITH_FAULTS = { simulate: simulateCluster, situations: SITUATIONS, coveringSeeds: 1000 };
const CALM = { simulate: simulateCalm, situations: CALM_SITUATIONS, coveringSeeds: 300 };

const USAGE = `Usage: npm run suite -- simulate [options]

  --calm        simulate ordinary operation without faults, in which the defences must stay silent
  --seed N      the first seed. Default: a fresh one
  --seeds N     the number of seeds. Default: 1 with --seed, and otherwise ${WITH_FAULTS.coveringSeeds}, or ${CALM.coveringSeeds} with --calm
  --minutes N   start no seed after this time
  --history     print everything that happens`;

function refuse(reason: string): never {
  console.error(`${reason}\n\n${USAGE}`);
  process.exit(1);
}

function parseOptions() {
  try {
    return parseArgs({
      options: {
        calm: { type: 'boolean', default: false },
        seed: { type: 'string' },
        seeds: { type: 'string' },
        minutes: { type: 'string', default: 'Infinity' },
        history: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const values = parseOptions();
const { simulate, situations, coveringSeeds } = values.calm ? CALM : WITH_FAULTS;
const firstSeed = Number(values.seed ?? randomInt(1000, 2 ** 31));
const seedsMax = Number(values.seeds ?? (values.seed === undefined ? coveringSeeds : 1));
const endMs = Number(values.minutes) * 60_000;
if (!(Number.isInteger(firstSeed) && seedsMax > 0 && endMs > 0))
  refuse('--seed takes an integer, and --seeds and --minutes take positive numbers');

const counts = new Map(situations.map((situation) => [situation, 0]));
let [passed, failed] = [0, 0];
for (let seed = firstSeed; seed < firstSeed + seedsMax && performance.now() < endMs; seed++) {
  try {
    for (const it of simulate(seed, values.history ? console.log : undefined))
      counts.set(it, counts.get(it)! + 1);
    passed++;
  } catch (error) {
    const { message, cause } = error as Error;
    console.log(`FAILED ${message}\n${values.history ? (cause as Error).stack : ''}`);
    failed++;
  }
}

const seeds = passed + failed;
const { user, system } = process.cpuUsage();
if (seeds > 1) console.log(' SEEDS  SITUATION');
for (const [situation, count] of seeds > 1 ? counts : []) {
  const isMissed = count === 0 && seeds >= coveringSeeds;
  console.log(
    isMissed ? `FAILED never reached: ${situation}` : `${String(count).padStart(6)}  ${situation}`,
  );
  if (isMissed) failed++;
}
const perHour = Math.round((seeds * 3600e6) / (user + system));
console.log(`seeds ${firstSeed} to ${firstSeed + seeds - 1}, at ${perHour} seeds per core-hour`);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
