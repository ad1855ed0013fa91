// Measures `odradek run -- true` from exec to exit. A fresh installation, as in a CI job, has no code cache yet.
import { spawnSync } from 'node:child_process';
import { cpSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../support/run.js';
import { ENVIRONMENT } from '../broker.js';
import { childrenCpuSeconds } from '../machine.js';
import { median } from '../median.js';

/** A single run is too short for a stable figure. */
const RUNS_PER_ROUND = 5;

/** Copies the files of a build's package to a disk, where saving a cache has its real cost. Returns their directory. */
function install(bench, kind) {
  const build = kind === 'other' ? bench.options.other.directory : root;
  const directory = bench.newDiskDirectory();
  for (const path of ['bin', 'dist/bundle', 'package.json'])
    cpSync(join(build, path), join(directory, path), { recursive: true });
  symlinkSync(realpathSync(join(build, 'node_modules')), join(directory, 'node_modules'));
  // Otherwise the first fsync of the run would also wait for these files.
  spawnSync('sync', ['--file-system', directory]);
  return directory;
}

function measureRun(installation, ...command) {
  const args = [join(installation, 'bin/odradek.js'), 'run', '--', ...command];
  // Node's own compile cache would otherwise be shared by all installations.
  const env = { ...ENVIRONMENT, TMPDIR: join(installation, 'dist/compiled') };
  const [startMs, cpuBefore] = [performance.now(), childrenCpuSeconds()];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: installation, env });
  if (status !== 0) throw new Error(`odradek run ended with ${status}\n${stderr}`);
  return { ms: performance.now() - startMs, cpuMs: (childrenCpuSeconds() - cpuBefore) * 1000 };
}

function measureRound(report, kind, { fresh, used }) {
  const samples = { 'fresh installation': [], 'second run': [], 'with a code cache': [] };
  for (let i = 0; i < RUNS_PER_ROUND; i++) {
    rmSync(join(fresh, 'dist/compiled'), { recursive: true, force: true });
    samples['fresh installation'].push(measureRun(fresh, 'true'));
    samples['second run'].push(measureRun(fresh, 'true'));
    samples['with a code cache'].push(measureRun(used, 'true'));
  }
  for (const [label, runs] of Object.entries(samples)) {
    report.add(kind, `${label}: exec to exit`, 'ms', median(runs.map(({ ms }) => ms)));
    report.add(kind, `${label}: CPU`, 'ms', median(runs.map(({ cpuMs }) => cpuMs)));
  }
}

export async function run(bench) {
  const kinds = bench.kinds.filter((kind) => kind !== 'kafka');
  const report = bench.report('run', '`odradek run -- true`', kinds);
  report.note(
    `Each round is the median of ${RUNS_PER_ROUND} runs. A run of 3 s has saved the code cache.`,
  );
  const installations = new Map();
  for (const kind of kinds) {
    installations.set(kind, { fresh: install(bench, kind), used: install(bench, kind) });
    measureRun(installations.get(kind).used, 'sleep', '3');
  }
  await bench.alternate(bench.rounds(5), (kind) => {
    if (installations.has(kind)) measureRound(report, kind, installations.get(kind));
  });
  return report;
}
