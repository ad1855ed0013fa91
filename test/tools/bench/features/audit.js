// What the audit adds to a run. Both times include the broker and a KafkaJS pipeline.
import { join } from 'node:path';
import { usualLauncher } from '../broker.js';

const PIPELINE = join(import.meta.dirname, 'programs', 'pipeline.js');

export const cases = [
  {
    name: 'command line: run --audit',
    baseline: 'without',
    sizes: [2000, 20_000],
    of: 'records',
    async prepare(context, size) {
      const rest = ['--topic=orders', '--topic=bills', '--', process.execPath, PIPELINE, `${size}`];
      const run = (...options) =>
        context.cpu(process.execPath, [usualLauncher, 'run', ...options, ...rest], {
          cwd: context.directory,
        });
      return { ours: () => run('--audit'), baseline: () => run() };
    },
  },
];
