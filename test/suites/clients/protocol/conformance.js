// Runs the conformance tests against the target, whose responses must match the fixtures exactly. The fixtures were
// recorded from Apache Kafka, so `--target kafka` verifies that they are still accurate.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startTarget } from '../../../support/process/target.js';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');

/** Each entry names a case, its test file, and the broker configs that it needs. */
const conversations = [
  { name: 'produce', test: 'produce-conformance' },
  { name: 'fetch', test: 'fetch-conformance' },
  {
    name: 'dynamic-configs',
    test: 'dynamic-configs-conformance',
    configs: { 'odradek.strict': 'true' },
  },
  { name: 'release', test: 'release-conformance' },
  {
    name: 'coordination',
    test: 'coordination-conformance',
    configs: {
      'group.consumer.min.heartbeat.interval.ms': '5000',
      'group.consumer.heartbeat.interval.ms': '5000',
    },
  },
];

export async function runConformanceSuite(context) {
  for (const { name, test, configs } of conversations) {
    if (!new RegExp(context.pattern).test(name)) continue;
    const dataDir = join(context.directory, name);
    context.server = await startTarget(context.target, dataDir, { configs });
    const args = [
      vitest,
      'run',
      '--config',
      join(root, 'config', 'build', 'vitest.config.ts'),
      test,
    ];
    const environment = { BROKER_PORT: String(context.server.port) };
    const passed = await context.runProgram(process.execPath, args, environment);
    if (passed) context.report(`ok ${context.suite} ${name}`);
    await context.server.stop();
  }
  context.server = undefined;
}
