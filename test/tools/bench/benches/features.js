// Measures the CPU time of features, by interface, each at two sizes and beside a peer or a baseline. Each file in
// ../features exports the `cases` of one area.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FeatureContext } from '../feature-context.js';

/**
 * Does the work once, checks its result, and resolves to its CPU time in seconds.
 * @typedef {() => Promise<number>} Measure
 *
 * @typedef {object} Case
 * @property {string} name The interface and the feature, such as `command line: dump-log -r`. `--case` matches it.
 * @property {string} baseline What the feature is compared with.
 * @property {[number, number]} sizes A round of both should take at most two seconds. `--quick` omits the second.
 * @property {string} of What a size counts, such as `records`.
 * @property {number} [ratioMax] The goal.
 * @property {(context: FeatureContext, size: number) => Promise<{ ours: Measure, baseline: Measure }>} prepare
 */

const AREAS = join(import.meta.dirname, '..', 'features');

/** @returns {Promise<Case[]>} */
async function loadCases() {
  const files = readdirSync(AREAS).filter((name) => name.endsWith('.js'));
  const areas = await Promise.all(files.map((name) => import(join(AREAS, name))));
  return areas.flatMap(({ cases }) => cases).sort((a, b) => a.name.localeCompare(b.name));
}

async function measureCase(bench, report, context, feature) {
  const { name, baseline, sizes, of, ratioMax } = feature;
  const goal = ratioMax === undefined ? undefined : { ratioMax };
  for (const size of bench.isQuick ? sizes.slice(0, 1) : sizes) {
    const label = `${name}, ${size.toLocaleString('en-US')} ${of}; baseline: ${baseline}`;
    bench.progress(label);
    const measures = await feature.prepare(context, size);
    for (let round = 0; round < bench.rounds(3); round++) {
      report.add('odradek', label, 'ms', 1000 * (await measures.ours()), { goal });
      report.add('baseline', label, 'ms', 1000 * (await measures.baseline()));
    }
  }
}

export async function run(bench) {
  const report = bench.report('features', 'the CPU time of features', ['odradek', 'baseline']);
  const cases = (await loadCases()).filter(({ name }) => bench.includes(name));
  if (cases.length === 0) throw new Error(`no case matches ${bench.options.casePattern}`);
  for (const feature of cases) {
    const context = new FeatureContext(bench);
    try {
      await measureCase(bench, report, context, feature);
    } finally {
      await context.close();
    }
  }
  report.note("A command's time includes its startup, and not the broker's work.");
  report.note(
    'In sliding windows, each record of the larger input updates seven windows, and each update goes to a changelog. The smaller input has only two records for each key.',
  );
  return report;
}
