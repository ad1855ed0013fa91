/** Prints the CPU time of the most expensive test files, and writes that of every file to a report. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';

const REPORT = 'node_modules/.cache/test-cpu.txt';
const PRINTED_FILES_MAX = 20;

export class CpuReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules[0] === undefined) return;
    const secondsOf = (file: TestModule): number =>
      ((file.meta() as { cpuMs?: number }).cpuMs ?? 0) / 1000;
    const lines = modules
      .toSorted((a, b) => secondsOf(b) - secondsOf(a))
      .map((file) => `${secondsOf(file).toFixed(2).padStart(7)} s  ${file.relativeModuleId}\n`);
    const path = join(modules[0].project.config.root, REPORT);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, lines.join(''));
    const total = modules.reduce((sum, file) => sum + secondsOf(file), 0).toFixed(2);
    console.log(
      `\nThe files took ${total} s of CPU time, without vitest's own. ${REPORT} lists them all.`,
    );
    console.log(lines.slice(0, PRINTED_FILES_MAX).join(''));
  }
}
